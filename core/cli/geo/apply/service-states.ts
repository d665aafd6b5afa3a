/** Says whether the services of the file run, and could fail over. After a change, it waits for that. */
import { setTimeout as pause } from 'node:timers/promises';
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { haltIn } from '../../../apply/site/read-cluster.ts';
import { problem, type Problem, warning } from '../../../base/problem.ts';
import type { Readiness } from '../../../ring/view/explanation.ts';
import { type Level } from '../../../ring/view/explanation.ts';
import { namedReadiness } from '../../../ring/view/member-names.ts';
import type { Call } from '../../terminal/command.ts';
import { ringReadiness } from '../fetch/ring-from-http.ts';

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

const isSettled = ({ level, failover, verdict }: Seen): boolean =>
  (level === 'protected' && verdict?.state === 'up') ||
  (level === 'unprotected' && failover?.obstacle?.cause === 'manual');

/** `changed`: the tickets that this run has changed. It is an error if one of those is down. */
export async function serviceStates(
  call: Call,
  file: WantedRing,
  changed: ReadonlySet<string | null>,
): Promise<{ readonly states: readonly ServiceState[]; readonly problems: readonly Problem[] }> {
  const names = new Set(file.tickets.map(({ name }) => name));
  const memberNames = Object.fromEntries(
    file.members.map(({ address, label }) => [address, label]),
  );
  const sinceMs = performance.now();
  for (let startingMs = sinceMs; ; await pause(AGAIN_MS)) {
    const ring = await ringReadiness(call);
    if (!ring.ok) return { states: [], problems: ring.error };
    const tickets = namedReadiness({ ...ring.value, memberNames }).tickets.filter(({ ticket }) =>
      names.has(ticket),
    );
    const awaited = tickets.filter(
      (one) => changed.has(one.ticket) && !isSettled(one) && !isHalted(one, file),
    );
    const nowMs = performance.now();
    if (awaited.some(({ verdict }) => verdict?.state === 'starting')) startingMs = nowMs;
    if (awaited.length > 0 && nowMs < Math.min(startingMs + SETTLE_MS, sinceMs + START_MS))
      continue;
    return {
      states: tickets.map(({ ticket, level = 'unknown', verdict, summary }) => ({
        ticket,
        level,
        text: verdict?.text ?? summary,
      })),
      problems: tickets
        .filter((one) => !isSettled(one))
        .map((one) => concernAbout(one, awaited.includes(one))),
    };
  }
}

function concernAbout({ ticket, level, verdict }: Seen, isChanged: boolean): Problem {
  if (verdict?.state === 'nobody')
    return warning(
      'apply-unprotected',
      `no site holds ${ticket}; to start its service: geo booth ticket grant ${ticket} SITE`,
    );
  const isDown = level !== 'unprotected' && level !== 'protected';
  return (isDown && isChanged ? problem : warning)(
    'apply-unprotected',
    `the service of ${ticket} is not ${isDown ? 'up' : 'protected'}; see "geo status ${ticket}"`,
  );
}
