/** Finds the majorities whose members can all talk to each other, however the other links are cut. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import type { ObservedHost } from './checker.ts';

export interface Majority {
  readonly members: readonly ObservedHost[];
  /** Its members, and every host that can still send to one of them or receive from one. */
  readonly inTouch: readonly ObservedHost[];
}

const isCut = (faults: readonly PlanItem[], from: string, to: string): boolean =>
  faults.some(
    (cut) =>
      cut.kind === 'cut' &&
      ((cut.from.includes(from) && cut.to.includes(to)) ||
        (!cut.isOneWay && cut.from.includes(to) && cut.to.includes(from))),
  );

/** Returns only those that no further member could join. */
export function majoritiesOf(
  ring: readonly ObservedHost[],
  faults: readonly PlanItem[],
): Majority[] {
  const serving = ring.filter((host) => host.isServing());
  const openWays = (one: ObservedHost, other: ObservedHost): number =>
    Number(!isCut(faults, one.name, other.name)) + Number(!isCut(faults, other.name, one.name));
  const mayJoin = (group: readonly ObservedHost[], host: ObservedHost): boolean =>
    group.every((member) => member !== host && openWays(member, host) === 2);
  let groups: ObservedHost[][] = [[]];
  for (const host of serving)
    groups = groups.flatMap((group) =>
      mayJoin(group, host) ? [[...group, host], group] : [group],
    );
  return groups
    .filter((group) => 2 * group.length > ring.length)
    .filter((group) => !serving.some((host) => mayJoin(group, host)))
    .map((members) => ({
      members,
      inTouch: serving.filter((host) =>
        members.some((member) => member === host || openWays(member, host) > 0),
      ),
    }));
}
