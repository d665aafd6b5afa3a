/** Decides which resources a Pacemaker cluster should monitor where they are stopped, to notice a start by hand. */
import type { Cib, Primitive } from '../../cib/model.ts';
import { operationTimeoutMs } from '../../cib/query.ts';
import { membersOf, type Member } from '../host-primitives.ts';
import { gatedResources } from './dependents.ts';
import { linksOf, stopOrdersOf } from './links.ts';

/** These provide no files, so they do not explain why a program is missing. */
const WITHOUT_FILES: ReadonlySet<string> = new Set([
  'IPaddr',
  'IPaddr2',
  'IPv6addr',
  'IPsrcaddr',
  'Route',
  'Dummy',
  'dummy',
]);

export const isMonitor = ({
  name,
  intervalMs,
  isEnabled,
}: Primitive['operations'][number]): boolean => name === 'monitor' && intervalMs > 0 && isEnabled;

export const BASES_MAX = 32;

/**
 * Returns what each resource needs in order to run. The search continues only past the bases that `isPassed` accepts, and
 * ends at `BASES_MAX`, so that a long group costs no more than a short one.
 */
export function basesIn(
  cib: Cib,
  isPassed = ({ primitive }: Member): boolean => WITHOUT_FILES.has(primitive.type),
): (id: string) => readonly Member[] {
  const members = membersOf(cib);
  const bases = new Map<string, Member[]>();
  for (const { base, follower } of [...linksOf(cib, members), ...stopOrdersOf(cib, members)])
    bases.set(follower.primitive.id, [...(bases.get(follower.primitive.id) ?? []), base]);
  return (id) => {
    const found = new Set(bases.get(id));
    for (const one of found)
      if (isPassed(one) && found.size < BASES_MAX)
        for (const base of bases.get(one.primitive.id) ?? []) found.add(base);
    return [...found];
  };
}

export interface StopMonitor {
  readonly resource: string;
  readonly options: ReadonlyMap<string, string>;
}

const SHORTEST_INTERVAL_S = 11;

/**
 * Pacemaker has no such monitor for clones. A resource on a file system gets none either: its agent would fail without
 * its files, and the monitor of the file system notices a start by hand.
 */
export function missingStopMonitors(cib: Cib, tickets: readonly string[]): readonly StopMonitor[] {
  const basesOf = basesIn(cib);
  const tied = new Map(
    tickets
      .flatMap((ticket) => gatedResources(cib, ticket).flat())
      .map((one) => [one.primitive.id, one]),
  );
  return [...tied].flatMap(([resource, { primitive, clone, inBundle }]) => {
    const isPossible =
      clone === null &&
      inBundle === undefined &&
      !basesOf(resource).some((base) => base.primitive.type === 'Filesystem');
    if (
      !isPossible ||
      primitive.operations.some((one) => one.name === 'monitor' && one.role === 'Stopped')
    )
      return [];
    // Pacemaker tells monitors apart by their intervals.
    const used = new Set(primitive.operations.map(({ intervalMs }) => intervalMs / 1000));
    let intervalS = SHORTEST_INTERVAL_S;
    while (used.has(intervalS)) intervalS += 1;
    // Otherwise an error of the agent could ban the resource from the node, and so prevent a failover.
    const options = new Map([
      ['interval', `${String(intervalS)}s`],
      ['role', 'Stopped'],
      ['on-fail', 'ignore'],
    ]);
    // It does the work of a probe. As the most frequent monitor, it would also shorten the probe's timeout to its own.
    const timeoutMsAt = (intervalMs: number): number =>
      operationTimeoutMs(cib, primitive, { name: 'monitor', intervalMs });
    if (timeoutMsAt(0) > timeoutMsAt(intervalS * 1000))
      options.set('timeout', `${String(Math.ceil(timeoutMsAt(0) / 1000))}s`);
    return { resource, options };
  });
}
