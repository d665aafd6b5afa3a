/** Tells an operator what a command has begun to stop at this site, and how long that may take. */
import type { Here } from '../../../client/here/here.ts';
import { readGuardFacts } from '../../../client/here/guard-facts.ts';
import { clockText } from '../../../host/local-time.ts';
import { findCluster } from './cluster-state.ts';
import type { ClusterState } from './shown-status.ts';
import { isRunning, type ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import { spanText } from '../../../base/span.ts';

/** What runs at an embedded site, in words for before and after the command; null: another kind of site, or nothing. */
export async function runningHere(
  here: Here,
  isStopped: (resource: ShownResource) => boolean = () => true,
): Promise<string | null> {
  const cluster = await findCluster(here);
  if (!cluster.ok || cluster.value?.kind !== 'embedded') return null;
  return stoppingText(cluster.value, isStopped);
}

/** `first, second stop now, which may take 40 s`; null: nothing of that runs. */
export function stoppingText(
  { resources, longestStops }: Pick<ClusterState, 'resources' | 'longestStops'>,
  isStopped: (resource: ShownResource) => boolean,
): string | null {
  const active = resources.filter((one) => isRunning(one) && isStopped(one));
  if (active.length === 0) return null;
  const tickets = [...new Set(active.flatMap((one) => one.tickets))];
  const longestMs = Math.max(0, ...tickets.map((ticket) => longestStops[ticket] ?? 0));
  const names = active.map(({ id }) => id).join(', ');
  const verb = active.length === 1 ? 'stops' : 'stop';
  const away = tickets.map((ticket) => `geo move ${ticket}`).join('; ');
  return [
    `${names} ${verb} now${longestMs === 0 ? '' : `, within ${spanText(longestMs)}`}`,
    ...(away === ''
      ? []
      : [`to run ${active.length === 1 ? 'it' : 'them'} at another site: ${away}`]),
  ].join('; ');
}

/** What the guard does after the daemon was stopped, at `sinceEpochMs` or later; null: nothing is left to stop. */
export async function afterDaemon(
  { stateDir }: Here,
  sinceEpochMs: number,
): Promise<string | null> {
  const { stopsAt, acts } = await readGuardFacts(stateDir);
  const done = acts
    .filter(({ atEpochMs }) => atEpochMs >= sinceEpochMs)
    .map(
      ({ ticket, atEpochMs }) => `the resources of ${ticket} stopped at ${clockText(atEpochMs)}`,
    );
  const due = Object.entries(stopsAt).map(
    ([ticket, epochMs]) =>
      `the resources of ${ticket} stop at ${clockText(epochMs)}, unless the daemon runs again by then: geo booth start`,
  );
  return done.length + due.length === 0 ? null : [...done, ...due].join('; ');
}
