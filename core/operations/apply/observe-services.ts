/** Says whether the services of the file run, and could fail over. After a change, it waits for that. */
import { setTimeout as pause } from 'node:timers/promises';
import type { WantedRing } from '../../apply/file/wanted-ring.ts';
import { haltIn } from '../../apply/site/read-cluster.ts';
import { problem, type Problem, warning } from '../../base/problem.ts';
import type { Readiness } from '../../ring/view/explanation.ts';
import { type Level } from '../../ring/view/explanation.ts';
import { namedReadiness, withNames } from '../../ring/view/member-names.ts';
import { routes } from '../../api/routes.ts';
import type { MemberHandle } from '../../client/member-handle.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import { serviceIncidents } from '../../ring/view/service-incidents.ts';
import { interrupted } from '../runner.ts';

export interface ServiceState {
  readonly ticket: string;
  readonly level: Level;
  readonly text: string;
}

type Seen = Readiness['tickets'][number];

/** How long to wait for the reports of the members, and for the checks of a standby. */
const SETTLE_MS = 20_000;
const [START_MS, AGAIN_MS] = [3_600_000, 500];

/** An operator has decided that it does not run, or has not granted it. */
const isHalted = ({ ticket, verdict }: Seen, { members }: WantedRing): boolean =>
  verdict?.state === 'nobody' ||
  members.some(({ site }) =>
    site.resources.some((one) => one.ticket === ticket && haltIn(one) !== null),
  );

/** While a member is down, a service need not become protected. */
const isAwaited = (seen: Seen, { file, changed, isMemberDown }: Observation): boolean =>
  changed.has(seen.ticket) &&
  !isSettled(seen) &&
  !isHalted(seen, file) &&
  !(isMemberDown && seen.verdict?.state === 'up');

const isSettled = ({ level, failover, verdict }: Seen): boolean =>
  (level === 'protected' && verdict?.state === 'up') ||
  (level === 'unprotected' && failover?.obstacle?.cause === 'manual');

export interface Observation {
  readonly file: WantedRing;
  /** The tickets that the run has changed. It is an error if one of those is down, has failed or has moved. */
  readonly changed: ReadonlySet<string>;
  readonly isMemberDown: boolean;
  /** The reports from before the first step. */
  readonly before: ReportsDocument | null;
  /** By ticket: the site to which the run has granted it. */
  readonly grants: ReadonlyMap<string, string>;
}

export async function observeServices(
  self: MemberHandle,
  observation: Observation,
  signal: AbortSignal,
): Promise<{ readonly states: readonly ServiceState[]; readonly problems: readonly Problem[] }> {
  const { file } = observation;
  const names = new Set(file.tickets.map(({ name }) => name));
  const memberNames = Object.fromEntries(
    file.members.map(({ address, label }) => [address, label]),
  );
  const sinceMs = performance.now();
  for (let startingMs = sinceMs; !signal.aborted; await pause(AGAIN_MS)) {
    const [ring, reports] = [
      await self.request(routes.readiness, {}),
      await self.request(routes.reports, {}),
    ];
    if (!ring.ok) return { states: [], problems: ring.error.problems };
    if (!reports.ok) return { states: [], problems: reports.error.problems };
    const incidents = incidentsIn(observation, reports.value).map((text) =>
      problem('apply-disturbed', withNames(memberNames, text)),
    );
    const tickets = namedReadiness({ ...ring.value, memberNames }).tickets.filter(({ ticket }) =>
      names.has(ticket),
    );
    const awaited = tickets.filter((one) => isAwaited(one, observation));
    const nowMs = performance.now();
    if (awaited.some(({ verdict }) => verdict?.state === 'starting')) startingMs = nowMs;
    const mayWait = nowMs < Math.min(startingMs + SETTLE_MS, sinceMs + START_MS);
    if (awaited.length > 0 && incidents.length === 0 && mayWait) continue;
    return {
      states: tickets.map(({ ticket, level = 'unknown', verdict, summary }) => ({
        ticket,
        level,
        text: verdict?.text ?? summary,
      })),
      problems: [
        ...incidents,
        ...tickets
          .filter((one) => !isSettled(one))
          .map((one) => concernAbout(one, awaited.includes(one))),
      ],
    };
  }
  return { states: [], problems: [interrupted] };
}

const incidentsIn = (
  { file, changed, before, grants }: Observation,
  after: ReportsDocument,
): readonly string[] =>
  file.tickets
    .filter(({ name }) => changed.has(name))
    .flatMap(({ name }) =>
      serviceIncidents(name, { before, after, expectedSite: grants.get(name) }).map(
        ({ message }) => `${name}: during this run, ${message}; see "geo status ${name}"`,
      ),
    );

function concernAbout({ ticket, level, verdict }: Seen, isChanged: boolean): Problem {
  if (verdict?.state === 'nobody')
    return warning(
      'apply-unprotected',
      `no site holds ${ticket}; to start its service: geo grant ${ticket} SITE`,
    );
  const isDown = level !== 'unprotected' && level !== 'protected';
  return (isDown && isChanged ? problem : warning)(
    'apply-unprotected',
    `the service of ${ticket} is not ${isDown ? 'up' : 'protected'}; see "geo status ${ticket}"`,
  );
}
