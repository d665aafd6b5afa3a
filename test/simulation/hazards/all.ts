/** The hazards that drawn plans may have. */
import type { Random } from '../../../core/base/random.ts';
import { isRoutineSeed } from '../draw-routine.ts';
import { chance, stream } from '../../../site/simulation/engine/streams.ts';
import { backups } from './backups.ts';
import { busyMainThreads } from './busy-main-threads.ts';
import { failingStops } from './failing-stops.ts';
import { firstLooks } from './first-looks.ts';
import type { DrawnPlan, Hazard } from './hazard.ts';
import { kills } from './kills.ts';
import { leftovers } from './leftovers.ts';
import { maintenance } from './maintenance.ts';
import { members } from './members.ts';
import { moves } from './moves.ts';
import { nodeChanges } from './node-changes.ts';
import { pacemaker } from './pacemaker.ts';
import { promotion } from './promotion.ts';
import { shutdowns } from './shutdowns.ts';
import { slews } from './slews.ts';
import { stopTimes } from './stop-times.ts';
import { stops } from './stops.ts';
import { suspensions } from './suspensions.ts';

export const allHazards: readonly Hazard[] = [
  backups,
  shutdowns,
  slews,
  pacemaker,
  suspensions,
  stops,
  members,
  stopTimes,
  promotion,
  failingStops,
  maintenance,
  firstLooks,
  nodeChanges,
  moves,
  kills,
  leftovers,
  busyMainThreads,
];

/** The random stream of the hazard in that seed; null: the seed does not have it. */
function streamOf({ name, share }: Hazard, seed: number): Random | null {
  const random = stream(seed, `hazard ${name}`);
  return chance(random, share) ? random : null;
}

/** The first seeds from that one on that have the hazard. */
export function seedsWith(hazard: Hazard, from: number, count: number): readonly number[] {
  const found: number[] = [];
  for (let seed = from; found.length < count; seed += 1)
    if (streamOf(hazard, seed) !== null && !isRoutineSeed(seed)) found.push(seed);
  return found;
}

/** The plan's hosts and items with those of every hazard that its seed has; each sees the earlier ones. */
export function withHazards(plan: DrawnPlan): Pick<DrawnPlan, 'hosts' | 'items'> {
  const { hosts, items } = allHazards.reduce((before, hazard) => {
    const random = streamOf(hazard, plan.seed);
    if (random === null) return before;
    const recast = { ...before, hosts: hazard.hosts?.(random, before) ?? before.hosts };
    const added = hazard.draw(random, recast).filter(({ atMs }) => atMs < plan.untilMs);
    return added.length === 0 ? recast : { ...recast, items: [...before.items, ...added] };
  }, plan);
  return { hosts, items: items === plan.items ? items : items.toSorted((a, b) => a.atMs - b.atMs) };
}
