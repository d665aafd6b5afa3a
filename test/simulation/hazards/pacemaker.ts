/**
 * Sites that run Pacemaker. Such a cluster has troubles that an embedded one does not know: it rejects lease rules, loses
 * its controller, sees dates late, is changed by hand, and moves the daemon to another node.
 */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick, skewed, some } from '../../../site/simulation/engine/streams.ts';
import { isForgetting, type HostPlan, type PlanItem } from '../../../site/simulation/plan.ts';
import type { DrawnPlan, Hazard } from './hazard.ts';

/** The manual asks for leases of at least 20 s there. */
const LEASE_MS_MIN = 20_000;
const TROUBLES_MAX = 12;

export const pacemaker: Hazard = {
  name: 'pacemaker',
  share: 0.2,
  hosts: (random, { hosts, tickets }) => {
    if (tickets.some(({ expireMs }) => expireMs < LEASE_MS_MIN)) return hosts;
    const version = pick(random, ['2.1.5', '2.1.5', '3.0.0'] as const);
    const sites = hosts.filter(({ role }) => role === 'site');
    const chosen = [pick(random, sites), ...some(random, sites, 0.5)];
    return hosts.map((host): HostPlan =>
      chosen.includes(host) ? { ...host, pacemaker: version } : host,
    );
  },
  draw: (random, plan) => {
    const { hosts, tickets, untilMs } = plan;
    const sites = hosts.flatMap((host) => (host.pacemaker === undefined ? [] : host.name));
    if (sites.length === 0) return [];
    const spanMs = Math.min(...tickets.map(({ expireMs }) => expireMs));
    const movable = movableAmong(plan, sites);
    const atMs = (): number => Math.round(between(random, 0, untilMs));
    const troubles = Array.from({ length: Math.floor(random.next() * TROUBLES_MAX) }, () => {
      const what = { atMs: atMs(), host: pick(random, sites), forMs: skewed(random, 100, spanMs) };
      return drawTrouble(random, plan, what, movable);
    });
    return [...troubles, ...sites.flatMap((host) => drawLate(random, plan, host, atMs()))];
  },
};

function drawTrouble(
  random: Random,
  { tickets }: DrawnPlan,
  what: { readonly atMs: number; readonly host: string; readonly forMs: number },
  movable: string | undefined,
): PlanItem {
  if (movable !== undefined && chance(random, 0.3))
    return { ...what, kind: 'other-node', host: movable, isPlanned: what.atMs % 2 === 0 };
  if (chance(random, 0.3)) return { ...what, kind: 'cluster-trouble', trouble: 'refuses' };
  const change = pick(random, ['-r', '-C'] as const);
  return { ...what, kind: 'by-hand', ticket: pick(random, tickets).name, change };
}

/** A site whose daemon moves, if any: the other node lacks memory, which only a minority may (R7). */
function movableAmong({ items }: DrawnPlan, sites: readonly string[]): string | undefined {
  // Members with other values of a ticket must remember what they promised.
  if (items.some(({ kind }) => kind === 'reconfigure' || kind === 'reload')) return undefined;
  const forgetful = items.flatMap((item) =>
    isForgetting(item) && 'host' in item ? item.host : [],
  );
  return forgetful.length === 0 ? sites[0] : sites.find((name) => forgetful.includes(name));
}

/** Only `acquire-after` covers a cluster that sees a date late, so it is no later than that, and once. */
function drawLate(random: Random, { tickets }: DrawnPlan, host: string, atMs: number): PlanItem[] {
  const trouble = pick(random, ['busy', 'no-controller'] as const);
  const coveredMs = Math.min(...tickets.map(({ acquireAfterMs }) => acquireAfterMs)) / 2;
  if (coveredMs < 1000 || chance(random, 0.5)) return [];
  return [{ atMs, kind: 'cluster-trouble', host, trouble, forMs: skewed(random, 1000, coveredMs) }];
}
