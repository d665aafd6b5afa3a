/**
 * Themes: what a directed plan tells, told otherwise by every seed. Other members play it, at
 * another pace and not to the millisecond, on other clocks and slower or faster links, and other
 * faults and operators come between. A theme has the name of its directed plan.
 */
import type { Random } from '../../../core/base/random.ts';
import { drawAct } from '../draw-acts.ts';
import { drawFault, faultKinds, type FaultKind } from '../draw-faults.ts';
import { RATE_SPREAD, healingMs, lastStopsMs } from '../draw-plan.ts';
import { withStoreFaults } from '../draw-witness.ts';
import { between, chance, pick, stream } from '../../../site/simulation/engine/streams.ts';
import {
  valuesIn,
  type HostPlan,
  type Plan,
  type PlanItem,
} from '../../../site/simulation/plan.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { drawCast, recastHosts, recastItem } from './recast.ts';
import { pacedValues, retimed, type Timing } from './retime.ts';

/** Shares of the lease that moments are off by; many stories are told only by one at the right time. */
const LOOSENESS = [0, 0.0001, 0.001, 0.01, 0.05] as const;
/** Who loses its memory is the story's own affair: it must stay a minority (R7). */
const otherKinds: readonly FaultKind[] = faultKinds.filter(
  (kind) => kind !== 'forget' && kind !== 'damage',
);

/** The same theme and seed give the same plan on every machine. */
export function drawThemed({ name, plan }: Scenario, seed: number): Plan {
  const random = stream(seed, `theme ${name}`);
  const cast = drawCast(random, plan);
  const timing = drawTiming(random, plan);
  const { pace } = timing;
  const tickets = plan.tickets.map((ticket) => ({ ...ticket, ...pacedValues(ticket, pace) }));
  const hosts = drawMachines(random, recastHosts(plan.hosts, cast), pace);
  const story = oldGrantsFirst(
    plan.items.flatMap((item) => recastItem(retimed(random, item, timing), cast)),
  );
  const faultsUntilMs = Math.round(plan.faultsUntilMs * pace);
  const themed = {
    ...plan,
    seed: random.nextU32(),
    tickets,
    hosts,
    hasKey: plan.hasKey || chance(random, 0.25),
    latencyMs: plan.latencyMs * pace * between(random, 0.5, 1.5),
    journalBytes: Math.min(plan.journalBytes, pick(random, [4 << 20, 64 << 10, 4 << 10])),
    faultsUntilMs,
  };
  const items = [...story, ...drawOthers(random, { ...themed, items: story })]
    .filter(({ atMs }) => atMs < faultsUntilMs)
    .sort((a, b) => a.atMs - b.atMs);
  const endsAtMs =
    faultsUntilMs +
    Math.max(...healingTimesMs({ ...themed, items })) +
    lastStopsMs({ hosts, items });
  return { ...themed, items, endsAtMs };
}

/** After the ring's first grant, one by hand would be an operator's own decision to run the service twice. */
function oldGrantsFirst(items: readonly PlanItem[]): readonly PlanItem[] {
  const firstMs = Math.min(...items.flatMap(({ kind, atMs }) => (kind === 'grant' ? atMs : [])));
  return items.map((item) =>
    item.kind === 'grant-by-hand' ? { ...item, atMs: Math.min(item.atMs, firstMs) } : item,
  );
}

const healingTimesMs = (plan: Plan): number[] =>
  plan.tickets.flatMap(({ name }) => valuesIn(plan, name).map(healingMs));

function drawTiming(random: Random, { tickets }: Plan): Timing {
  const pace = between(random, 0.7, 1.5);
  const looseness = pick(random, LOOSENESS);
  const leaseMs = Math.min(...tickets.map(({ expireMs }) => expireMs)) * pace;
  return { pace, jitterMs: leaseMs * looseness, stretch: Math.min(0.5, 10 * looseness) };
}

/** Where the story does not set the rates of the clocks, they may be any that are allowed. */
function drawMachines(random: Random, hosts: readonly HostPlan[], pace: number): HostPlan[] {
  const isSet = hosts.some(({ clockRate }) => clockRate !== 1);
  const spread = isSet ? 0 : pick(random, [0, 0.0001, RATE_SPREAD]);
  return hosts.map((host) => ({
    ...host,
    clockRate: host.clockRate + between(random, -spread, spread),
    wallOffsetMs: Math.round(between(random, -60_000, 60_000)),
    uptimeMs: Math.round(between(random, 60_000, 10_000_000)),
    stopMs: Math.round(host.stopMs * pace),
  }));
}

/** Faults at any time; operators behind the story, which says what they ask for in it. */
function drawOthers(random: Random, plan: Plan): PlanItem[] {
  const { tickets, hosts, faultsUntilMs } = plan;
  const spanMs = Math.max(...tickets.map(({ expireMs }) => expireMs));
  const scope = { tickets, hosts, kinds: otherKinds, forgetful: [], spanMs };
  const lastMs = Math.max(...plan.items.map(({ atMs }) => atMs));
  const faults = Array.from({ length: pick(random, [0, 0, 1, 2, 4]) }, () => ({
    atMs: Math.round(between(random, 0, faultsUntilMs)),
    ...drawFault(random, scope),
  })).filter((fault) => !mayHideCopy(plan, fault));
  const acts = Array.from({ length: pick(random, [0, 0, 1, 2]) }, (): PlanItem => ({
    atMs: Math.round(between(random, lastMs + spanMs, faultsUntilMs)),
    ...drawAct(random, scope),
  }));
  return withStoreFaults(random, hosts, [...faults, ...acts], spanMs);
}

/**
 * A copy of a member can only be told from a restart by who hears both. If a fault keeps each side from one of them, two
 * majorities know nothing of each other, and no rule could keep them apart.
 */
const mayHideCopy = ({ items }: Plan, { atMs, forMs }: { atMs: number; forMs: number }): boolean =>
  items.some(
    (item) => item.kind === 'copy' && atMs < item.atMs + item.forMs && item.atMs < atMs + forMs,
  );
