/** Draws the seeds of the theme `witness`: an ordinary drawn plan in which a witness takes the place of an arbitrator. */
import type { Random } from '../../core/base/random.ts';
import { between, chance, pick, skewed, stream } from '../../site/simulation/engine/streams.ts';
import {
  isFault,
  storeTroubles,
  type HostPlan,
  type Plan,
  type PlanItem,
} from '../../site/simulation/plan.ts';
import { drawPlan, type RingShape } from './draw-plan.ts';

export const WITNESS_THEME = 'witness';

const shape: RingShape = {
  sizes: [
    [2, 1],
    [2, 1],
    [2, 1],
    [2, 1],
    [3, 1],
    [4, 1],
  ],
  // Every site reads the object once in each `timeout`, so an hour of short leases would take long to simulate.
  leasesMax: 40,
};

export function drawWitnessPlan(seed: number): Plan {
  const plan = drawPlan(seed, shape);
  const random = stream(seed, 'witness');
  const arbitrators = plan.hosts.filter(({ role }) => role === 'arbitrator');
  // Where a member is added, the witness is the old member, the new one, or both.
  const witnesses = (chance(random, 0.2) ? arbitrators : [pick(random, arbitrators)]).map(
    ({ name }) => name,
  );
  const spanMs = Math.max(...plan.tickets.map(({ expireMs }) => expireMs));
  const hosts = plan.hosts.map((host) =>
    witnesses.includes(host.name) ? { ...host, isWitness: true } : host,
  );
  const items = withStoreFaults(random, hosts, plan.items, spanMs);
  const troubles = (plan.isRoutine === true ? [] : items.filter(() => chance(random, 0.15))).map(
    ({ atMs }): PlanItem => ({
      atMs: Math.max(0, Math.round(atMs - between(random, 0, spanMs))),
      forMs: skewed(random, 100, 3 * spanMs),
      ...storeFault(random, pick(random, witnesses), spanMs),
    }),
  );
  return { ...plan, hosts, items: [...items, ...troubles].toSorted((a, b) => a.atMs - b.atMs) };
}

/** Replaces the faults that were drawn for a witness as if it were a host. */
export const withStoreFaults = (
  random: Random,
  hosts: readonly HostPlan[],
  items: readonly PlanItem[],
  spanMs: number,
): PlanItem[] =>
  items.flatMap((item) =>
    'host' in item && hosts.some(({ name, isWitness }) => name === item.host && isWitness === true)
      ? atWitness(random, item, spanMs)
      : [item],
  );

/** A store has no process, disk, clock or booth.conf. It may fail in other ways, but it never loses a write. */
function atWitness(random: Random, item: PlanItem & { host: string }, spanMs: number): PlanItem[] {
  if (!isFault(item) || item.kind === 'reload' || item.kind === 'reconfigure') return [];
  const { atMs, forMs, host, kind } = item;
  if (kind === 'members' || kind === 'kill') return [item];
  if (kind === 'reboot') return [{ atMs, forMs, host, kind: 'kill', tornRate: 1 }];
  return [{ atMs, forMs, ...storeFault(random, host, spanMs) }];
}

const storeFault = (random: Random, host: string, spanMs: number) => ({
  kind: 'store' as const,
  host,
  trouble: pick(random, storeTroubles),
  lateMs: skewed(random, 5, chance(random, 0.3) ? 2 * spanMs : spanMs / 10),
});
