/** Decides when a holder has failed to serve for so long that it hands the ticket over (`move-on-failure`). */
import { spanText } from '../../base/span.ts';
import { ruleOf } from '../readiness/obstacles.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { isUnseen } from '../report/member-report.ts';
import { isNeeded, isUp } from '../report/resource-report.ts';

export interface ServiceWatch {
  /** The sum of the fail counts in the last report. */
  readonly failCount: number;
  readonly observedAtMs: number;
  /** The last report showed the service down, without a start or promotion that may still succeed. */
  readonly isDown: boolean;
  /** How long it has been down in that way since it was last up. */
  readonly downMs: number;
  /** How long the present start or promotion has lasted; null: none is under way. */
  readonly startingMs: number | null;
  /** A start or promotion has failed since the service was last up, so further ones count as down. */
  readonly hasFailedToStart: boolean;
  /** When its latest failures were noticed. */
  readonly failedAtMs: readonly number[];
  /** null: it is not up here. */
  readonly upSinceMs: number | null;
  /** The moves that this site has tried since it last ran the service for `STABLE_MS`; null: none. */
  readonly tried: {
    readonly times: number;
    readonly lastMs: number;
    /** Their targets, each once, and the latest last. */
    readonly sites: readonly string[];
  } | null;
}

const STABLE_MS = 600_000;
/** The pause doubles with each move, or two broken sites would pass the ticket back and forth all the time. */
const PAUSE_MS = { first: 60_000, max: 3_600_000 } as const;
export const DOWN_MS_MAX = 30_000;
/** A service keeps crashing if it fails this often within `STABLE_MS`. */
const FAILURES_MAX = 3;

type Resource = SiteTicketReport['resources'][number];

/** A move interrupts the service, so only the resources that it needs are a reason for one. */
const withoutOptional = (report: SiteTicketReport): SiteTicketReport => ({
  ...report,
  resources: report.resources.filter(isNeeded),
});

/** The resources that should be up, and are not. A stalled disk can block the keeper of a database before it has reported that. */
const missing = ({ resources, obstacles }: SiteTicketReport): readonly Resource[] =>
  resources.filter(
    (one) =>
      one.isSwitchedOff !== true &&
      (!isUp(one) ||
        (one.state === 'promoted' &&
          one.servesWithoutKeeper !== true &&
          obstacles.some(({ code }) => code === 'keeper-silent'))),
  );

/** A move would start at another site what an operator has stopped, or is working on. */
const isLeftToOperator = ({ resources, obstacles }: SiteTicketReport): boolean =>
  resources.every((one) => one.isSwitchedOff === true) ||
  obstacles.some((one) => ruleOf(one).pinsService);

export function watchService(
  before: ServiceWatch | undefined,
  whole: SiteTicketReport,
  nowMs: number,
): ServiceWatch {
  const report = withoutOptional(whole);
  if (before !== undefined && isUnseen(report)) return { ...before, isDown: false };
  const failCount = report.resources.reduce((sum, { failures }) => sum + (failures?.count ?? 0), 0);
  const calm: ServiceWatch = {
    failCount,
    observedAtMs: nowMs,
    isDown: false,
    downMs: 0,
    startingMs: null,
    hasFailedToStart: false,
    failedAtMs: [],
    upSinceMs: null,
    tried: before?.tried ?? null,
  };
  if (before === undefined || !report.isHeldHere || isLeftToOperator(report)) return calm;
  const hasFailed = failCount > before.failCount;
  const failedAtMs = [...before.failedAtMs, ...(hasFailed ? [nowMs] : [])]
    .filter((atMs) => nowMs - atMs < STABLE_MS)
    .slice(-FAILURES_MAX);
  if (missing(report).length === 0) {
    const upSinceMs = hasFailed ? nowMs : (before.upSinceMs ?? nowMs);
    return {
      ...calm,
      failedAtMs,
      upSinceMs,
      tried: nowMs - upSinceMs < STABLE_MS ? before.tried : null,
    };
  }
  return {
    ...calm,
    failedAtMs,
    ...downtime(before, report, hasFailed, nowMs - before.observedAtMs),
  };
}

/** Only its agent knows whether a start makes progress. If it fails or times out, it has made none, and all of its time counts. */
function downtime(
  before: ServiceWatch,
  { resources, keeper }: SiteTicketReport,
  hasFailed: boolean,
  passedMs: number,
): Pick<ServiceWatch, 'isDown' | 'downMs' | 'startingMs' | 'hasFailedToStart'> {
  const isAny = (wanted: Resource['state']): boolean =>
    resources.some(({ state }) => state === wanted);
  const startingMs = before.startingMs === null ? 0 : before.startingMs + passedMs;
  const isInVain = hasFailed && before.startingMs !== null;
  const hasFailedToStart = before.hasFailedToStart || isInVain;
  return {
    isDown:
      hasFailedToStart ||
      !(isAny('starting') || isAny('stopping') || keeper?.awaitsCatchUp === true),
    downMs: before.downMs + (before.isDown ? passedMs : isInVain ? startingMs : 0),
    startingMs: isAny('starting') ? startingMs : null,
    hasFailedToStart,
  };
}

export const withAttempt = (watch: ServiceWatch, site: string, nowMs: number): ServiceWatch => ({
  ...watch,
  tried: {
    times: (watch.tried?.times ?? 0) + 1,
    lastMs: nowMs,
    sites: [...(watch.tried?.sites ?? []).filter((one) => one !== site), site],
  },
});

function mayTry({ tried, observedAtMs }: ServiceWatch, report: SiteTicketReport): boolean {
  // Keepers observe whether a database could commit, also at the target, so such a move is no blind attempt.
  if (tried === null || report.obstacles.some(({ code }) => code === 'database-stalled'))
    return true;
  const pauseMs = Math.min(PAUSE_MS.first * 2 ** (tried.times - 1), PAUSE_MS.max);
  return missing(report).length > 0 && observedAtMs - tried.lastMs >= pauseMs;
}

export interface ServiceFailure {
  readonly resource: string;
  readonly why: string;
}

/** null: the holder keeps the ticket. */
export function serviceFailure(
  watch: ServiceWatch,
  whole: SiteTicketReport,
): ServiceFailure | null {
  const report = withoutOptional(whole);
  if (!report.isHeldHere || isLeftToOperator(report)) return null;
  if (report.keeper?.declines === true)
    return { resource: 'the database', why: 'must not run with the data here' };
  if (!mayTry(watch, report)) return null;
  const down = missing(report);
  const dead = down.find(({ isFinal }) => isFinal === true);
  if (dead !== undefined) return { resource: dead.id, why: 'cannot be restarted here' };
  const [newest] = report.resources.toSorted(
    (a, b) => (b.failures?.lastEpochMs ?? 0) - (a.failures?.lastEpochMs ?? 0),
  );
  // If no site was ready at the time of the crash, a service that has recovered stays where it is. Crashes move it only once.
  const isRecent = watch.observedAtMs - (watch.failedAtMs.at(-1) ?? -Infinity) < DOWN_MS_MAX;
  if (
    newest !== undefined &&
    isRecent &&
    watch.tried === null &&
    watch.failedAtMs.length >= FAILURES_MAX
  )
    return { resource: newest.id, why: 'keeps failing here' };
  const [first] = down;
  return first !== undefined && watch.isDown && watch.downMs >= DOWN_MS_MAX
    ? { resource: first.id, why: `has been down here for ${spanText(watch.downMs)}` }
    : null;
}
