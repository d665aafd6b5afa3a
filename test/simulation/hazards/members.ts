/**
 * Members that are added, removed or replaced while the ring is at work: every host gets its new booth.conf when its turn
 * comes, in any order and at any pace, and sometimes the old one again. No member loses its journal meanwhile (R18).
 */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { isForgetting, type HostPlan, type PlanItem } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';

export const members: Hazard = {
  name: 'members',
  share: 0.15,
  hosts: (random, { hosts, items }) => {
    if (items.some(isForgetting) || hosts.length > 8 || chance(random, 0.3)) return hosts;
    const [model] = hosts;
    const name = String.fromCharCode(65 + hosts.length);
    const before = hosts.map((host) => host.name);
    const added: HostPlan = { ...pick(random, hosts), ...model, name, isAbsent: true };
    const role = chance(random, 0.7) ? 'arbitrator' : 'site';
    return [
      ...hosts.map((host) => ({ ...host, ring: before })),
      { ...added, role, ring: [...before, name] },
    ];
  },
  draw: (random, { hosts, tickets, items, untilMs }) => {
    if (items.some(isForgetting) || hosts.length < 2) return [];
    const added = hosts.find(({ isAbsent }) => isAbsent === true)?.name;
    const before = hosts.filter(({ isAbsent }) => isAbsent !== true).map(({ name }) => name);
    const isRemoving = added === undefined || chance(random, 0.6);
    // The first host is a site: one has to stay.
    const removed = isRemoving ? pick(random, before.slice(1)) : undefined;
    const after = hosts.map(({ name }) => name).filter((name) => name !== removed);
    const spanMs = Math.max(...tickets.map(({ expireMs }) => expireMs));
    const startMs = between(random, 0, untilMs / 2);
    const steps = (ring: readonly string[], names: readonly string[], fromMs: number) =>
      drawSteps(random, {
        ring,
        names,
        fromMs,
        all: hosts.map(({ name }) => name),
        spanMs: Math.min(spanMs, (untilMs - fromMs) / 40),
      });
    const common = before.filter((name) => name !== removed);
    const isBack = chance(random, 0.3);
    const there = steps(after, isBack ? common : [...after], startMs);
    const lastMs = Math.max(...there.map(({ atMs }) => atMs));
    const back = isBack
      ? [...steps(before, common, lastMs), ...steps(after, after, (lastMs + untilMs) / 2)]
      : [];
    const all = [...there, ...back];
    const endMs = Math.max(...all.map(({ atMs }) => atMs)) + 1;
    return removed === undefined ? all : [...all, stepOf(random, removed, [], endMs)];
  },
};

/** One host after the other. Mostly the ring falls apart on the way, into those that had their turn and the others. */
function drawSteps(
  random: Random,
  scope: {
    readonly ring: readonly string[];
    readonly names: readonly string[];
    readonly all: readonly string[];
    readonly fromMs: number;
    readonly spanMs: number;
  },
): PlanItem[] {
  let atMs = scope.fromMs;
  const order = scope.names
    .map((name) => ({ name, place: random.next() }))
    .sort((a, b) => a.place - b.place);
  const cutAt = chance(random, 0.7) ? Math.floor(random.next() * order.length) : 0;
  return order.flatMap(({ name }, index) => {
    atMs += skewed(random, 1, 3 * scope.spanMs);
    if (index !== cutAt || cutAt === 0) return [stepOf(random, name, scope.ring, atMs)];
    const from = order.slice(0, index).map((one) => one.name);
    const to = scope.all.filter((one) => !from.includes(one));
    const cut = { atMs: Math.round(atMs), forMs: Math.round(4 * scope.spanMs) };
    atMs += scope.spanMs * between(random, 2, 5);
    return [
      { ...cut, kind: 'cut' as const, from, to, isOneWay: false },
      stepOf(random, name, scope.ring, atMs),
    ];
  });
}

const stepOf = (random: Random, host: string, ring: readonly string[], atMs: number): PlanItem => ({
  atMs: Math.round(atMs),
  kind: 'members',
  host,
  ring,
  isReload: chance(random, 0.5),
  forMs: skewed(random, 100, 5000),
});
