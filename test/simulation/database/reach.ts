/** Says which members can reach each other, from the faults of the plan alone. */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { hostOf } from '../../../site/simulation/strike.ts';

export type Reach = ReturnType<typeof watchReach>;

/** With these, a member still answers. */
const HARMLESS: ReadonlySet<PlanItem['kind']> = new Set([
  'data',
  'maintenance',
  'stop-timeout',
  'failing-stops',
  'broken-service',
  'handler-refuses',
  'handler-hangs',
  'slew',
] as const);

/** The fault may keep the messages of `from` and `to` from each other. */
function separates(item: PlanItem, from: string, to: string): boolean {
  if (item.kind === 'weather') return item.hosts.includes(from) || item.hosts.includes(to);
  if (item.kind !== 'cut' || from === to) return false;
  return (
    (item.from.includes(from) && item.to.includes(to)) ||
    (item.from.includes(to) && item.to.includes(from))
  );
}

const strikes = (item: PlanItem, name: string): boolean => 'host' in item && item.host === name;

export function watchReach(ring: Ring) {
  /** With the end of each. */
  const faults = new Map<PlanItem, number>();
  let changedMs = 0;
  const since = (agoMs: number): PlanItem[] =>
    [...faults].flatMap(([item, endMs]) => (endMs > ring.time.nowMs() - agoMs ? [item] : []));
  const isUp = (name: string): boolean => {
    const { store, running, paused, downs } = hostOf(ring, name);
    return store === null ? running !== null && paused === null : downs === 0;
  };
  const wasSilent = (name: string, to: string, agoMs: number): boolean =>
    !isUp(name) ||
    since(agoMs).some(
      (item) =>
        separates(item, name, to) ||
        (!HARMLESS.has(item.kind) &&
          // A wall clock that is wrong makes signed messages unacceptable in both directions.
          (strikes(item, name) || (item.kind === 'wall-step' && strikes(item, to)))),
    );
  return {
    observe: (seen: Observation): void => {
      if (seen.kind === 'fault') faults.set(seen.item, seen.isOver ? ring.time.nowMs() : Infinity);
      if (seen.kind === 'fault' || seen.kind === 'healed') changedMs = ring.time.nowMs();
    },
    /** When a fault last began or ended. */
    changedMs: () => changedMs,
    disturbedUntilMs: () =>
      Math.max(0, ...[...faults].map(([{ kind }, endMs]) => (kind === 'data' ? 0 : endMs))),
    /** At some moment of the last `agoMs`, that member may not have answered `to`. */
    wasSilent,
    isLinked: (from: string, to: string) => !since(0).some((item) => separates(item, from, to)),
    isAiling: (name: string) =>
      since(0).some(
        (item) => strikes(item, name) && item.kind !== 'data' && item.kind !== 'maintenance',
      ),
    membersAt: (name: string): string[] => {
      const { members } = hostOf(ring, name).configInForce;
      return [...ring.hosts.values()]
        .filter(({ member }) => members.some(({ id }) => id === member.id))
        .map((host) => host.name);
    },
  };
}
