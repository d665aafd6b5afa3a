// Judges a run by its evidence alone. Every function returns what was violated, in words; nothing when all is well.
import type { ExceptionName } from '../../simulation/exceptions.ts';
import type { Evidence, OperatorRequest, SiteEvidence } from './evidence.ts';
import { exceptionFor, wasForced } from './exceptions.ts';
import { ms, requestText, runText, tenureText } from './span-text.ts';
import {
  GRANULARITY_MS,
  LAUNCH_MS,
  runsOf,
  tenuresOf,
  toleranceOf,
  type ResourceRun,
  type Tenure,
} from './tenure.ts';

/** Two runs at two sites at the same time. `exception` null: the guarantee is broken. */
export interface Overlap {
  readonly earlier: ResourceRun;
  readonly later: ResourceRun;
  readonly exception: ExceptionName | null;
}

/** Everything that must hold at every instant. */
export const findViolations = (evidence: Evidence): readonly string[] => [
  ...findDoubleHolders(evidence),
  ...findOverlappingResources(evidence),
  ...findStartsOutOfTurn(evidence),
  ...findBrokenWords(evidence),
  ...findSelfGrants(evidence),
];

/** No two sites have the ticket at once, and acquire-after lies between them unless the old site has stopped everything. */
const findDoubleHolders = (evidence: Evidence): readonly string[] =>
  pairsOf(evidence.sites.flatMap(tenuresOf)).flatMap(([earlier, later]) => {
    if (isInTurn(evidence, earlier, later)) return [];
    const gapMs = later.fromMs - earlier.toMs;
    const what = gapMs < 0 ? 'held at two sites' : 'acquire-after was not waited for';
    return [`${what}: ${tenureText(earlier)}, then ${tenureText(later)}, gap ${ms(gapMs)}`];
  });

/** Every overlap in the ledgers, however short: all agents read the same clock. */
export const findOverlaps = (evidence: Evidence): readonly Overlap[] =>
  pairsOf(evidence.sites.flatMap(runsOf))
    .filter(([earlier, later]) => earlier.toMs > later.fromMs)
    .map(([earlier, later]) => ({
      earlier,
      later,
      exception: exceptionFor(evidence, earlier, later),
    }));

const findOverlappingResources = (evidence: Evidence): readonly string[] =>
  findOverlaps(evidence)
    .filter(({ exception }) => exception === null)
    .map(({ earlier, later }) => {
      const overlapMs = Math.min(earlier.toMs, later.toMs) - later.fromMs;
      return `resources ran at two sites for ${ms(overlapMs)}: ${runText(earlier)}, ${runText(later)}`;
    });

/**
 * A start obeys the same rule as a grant. The site's own grant need not be stored yet, because the file follows what the
 * cluster decides.
 */
const findStartsOutOfTurn = (evidence: Evidence): readonly string[] => {
  const tenures = evidence.sites.flatMap(tenuresOf);
  return evidence.sites.flatMap(runsOf).flatMap((run) =>
    tenures
      .filter(({ site, fromMs }) => site !== run.site && fromMs <= run.fromMs)
      .filter((other) => !isInTurn(evidence, other, run))
      .map((other) => `started out of turn: ${runText(run)}, while ${tenureText(other)}`),
  );
};

/** Whether a site could begin a tenure or a run, after the tenure of another site. */
const isInTurn = (evidence: Evidence, earlier: Tenure, later: Tenure | ResourceRun): boolean => {
  const gapMs = later.fromMs - earlier.toMs + toleranceOf(earlier);
  if (gapMs < 0) return false;
  if (gapMs >= (evidence.timings.acquireAfterMs ?? 0)) return true;
  return (
    wasForced(evidence, later) ||
    evidence.sites.some(
      (one) => one.site === earlier.site && mayHaveSaidStopped(one, earlier, later.fromMs),
    )
  );
};

/** Whether the site had stopped everything by `atMs`, and its daemon has run since. A guard sends no messages. */
const mayHaveSaidStopped = (site: SiteEvidence, tenure: Tenure, atMs: number): boolean => {
  const ends = runsOf(site)
    .filter(({ fromMs }) => fromMs <= atMs)
    .map(({ toMs }) => toMs);
  const stoppedAtMs = Math.max(tenure.toMs, ...ends);
  if (stoppedAtMs > atMs + GRANULARITY_MS) return false;
  const then = site.life.findLast((event) => event.atMs <= stoppedAtMs);
  const since = site.life.filter((event) => event.atMs > stoppedAtMs && event.atMs <= atMs);
  return [then, ...since].some((event) => event?.kind === 'run');
};

/** Who is told that a ticket is granted, finds it granted. */
const findBrokenWords = ({ sites, requests }: Evidence): readonly string[] =>
  requests
    .filter(({ verb, outcome }) => verb === 'grant' && outcome === 'done')
    .filter((request) => !wasGranted(sites, request))
    .map((request) => `told granted, but it never was: ${requestText(request)}`);

/** A ticket an operator was told is revoked is granted, and its resources are started, by an operator only. */
const findSelfGrants = (evidence: Evidence): readonly string[] => {
  const { sites, requests, timings, longestStopMs } = evidence;
  const waitMs = timings.acquireAfterMs ?? Math.max(...Object.values(longestStopMs));
  const tenures = sites.flatMap(tenuresOf);
  const runs = sites.flatMap(runsOf);
  return requests
    .filter(({ verb, outcome }) => verb === 'revoke' && outcome === 'done')
    .flatMap((revoke) => {
      const grants = requests.filter(({ verb }) => verb === 'grant');
      // One whose end nobody knows may still come into effect.
      const isPending = grants.some(
        (one) =>
          one.beganAtMs < revoke.endedAtMs &&
          revoke.beganAtMs < lastEffectOf(one, timings.expireMs + waitMs),
      );
      if (isPending) return [];
      const next = grants.find(({ beganAtMs }) => beganAtMs > revoke.endedAtMs);
      const untilMs = next?.beganAtMs ?? Infinity;
      const held = tenures.filter(
        ({ fromMs, toMs }) => fromMs < untilMs && toMs > revoke.endedAtMs + GRANULARITY_MS,
      );
      const started = runs.filter(
        ({ fromMs }) => fromMs < untilMs && fromMs > revoke.endedAtMs + LAUNCH_MS,
      );
      return [...held.map(tenureText), ...started.map(runText)].map(
        (one) => `${one} after ${requestText(revoke)}`,
      );
    });
};

/** Until when a request may still do something. Without an answer: twice the longest a grant can take. */
const lastEffectOf = (request: OperatorRequest, decisionMs: number): number =>
  request.outcome === 'unknown'
    ? Math.max(request.endedAtMs, request.beganAtMs + 2 * decisionMs + 5000)
    : request.endedAtMs;

const wasGranted = (
  sites: readonly SiteEvidence[],
  { site, beganAtMs, endedAtMs }: OperatorRequest,
): boolean =>
  sites
    .filter((one) => one.site === site)
    .flatMap(tenuresOf)
    .some(
      ({ fromMs, toMs }) =>
        fromMs <= endedAtMs + GRANULARITY_MS && toMs >= beganAtMs - GRANULARITY_MS,
    );

/** All pairs of spans at two sites, the one that began earlier first. */
const pairsOf = <Span extends { readonly site: string; readonly fromMs: number }>(
  spans: readonly Span[],
): readonly (readonly [Span, Span])[] => {
  const ordered = spans.toSorted((a, b) => a.fromMs - b.fromMs);
  return ordered.flatMap((earlier, index) =>
    ordered
      .slice(index + 1)
      .filter(({ site }) => site !== earlier.site)
      .map((later) => [earlier, later] as const),
  );
};
