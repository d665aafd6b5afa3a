/**
 * Draws the seeds that have only routine operations, one after the other. Each may happen while one other member is down,
 * as long as a quorum is left. None of them may stop the service, except for a planned move.
 */
import type { Random } from '../../core/base/random.ts';
import { between, chance, pick, skewed, stream } from '../../site/simulation/engine/streams.ts';
import { firstLooks } from './hazards/first-looks.ts';
import type { DrawnPlan } from './hazards/hazard.ts';
import { pacemaker } from './hazards/pacemaker.ts';
import { promotion } from './hazards/promotion.ts';
import type { HostPlan, PlanItem, TicketPlan } from '../../site/simulation/plan.ts';

const SHARE = 0.15;
const OPERATIONS_MAX = 25;
/** By then every daemon has started and has looked at its cluster. */
const GRANT_AT_MS = 6000;

export const isRoutineSeed = (seed: number): boolean => chance(stream(seed, 'is routine'), SHARE);

/** The ring as the operations so far have left it. */
interface Scope {
  readonly random: Random;
  readonly ticket: TicketPlan;
  readonly hosts: readonly HostPlan[];
  members: readonly HostPlan[];
  holder: HostPlan;
}

interface Operation {
  readonly items: readonly PlanItem[];
  /** The members that it takes away for a while, and those that it needs. */
  readonly absent?: HostPlan;
  readonly needed?: readonly HostPlan[];
}

/** Of the drawn plan only the first ticket and the machines are kept. */
export function drawRoutine(drawn: DrawnPlan): Pick<DrawnPlan, 'hosts' | 'tickets' | 'items'> {
  const random = stream(drawn.seed, 'routine');
  const ticket: TicketPlan = {
    ...pick(random, drawn.tickets),
    mode: 'automatic',
    prerequisite: null,
  };
  const hosts = drawHosts(random, { ...drawn, tickets: [ticket] });
  const members = hosts.filter(({ isAbsent }) => isAbsent !== true);
  const holder = pick(random, members.filter(isSite));
  const scope: Scope = { random, ticket, hosts, members, holder };
  const grant = { kind: 'grant', isForced: false, isWaitingForCommit: true } as const;
  const items: PlanItem[] = [
    { ...grant, atMs: GRANT_AT_MS, host: holder.name, ticket: ticket.name },
  ];
  const calmMs = 2 * ticket.expireMs + Math.max(...hosts.map(({ stopMs }) => stopMs));
  let atMs = GRANT_AT_MS + ticket.acquireAfterMs;
  for (let count = 0; count < OPERATIONS_MAX; count += 1) {
    const drawnItems = drawOperation(
      scope,
      Math.round(atMs + ticket.expireMs * between(random, 2, 3)),
    );
    atMs = Math.max(atMs, ...drawnItems.map(endOf)) + calmMs;
    if (atMs > drawn.untilMs) break;
    items.push(...drawnItems);
  }
  return { hosts, tickets: [ticket], items: items.toSorted((a, b) => a.atMs - b.atMs) };
}

const isSite = ({ role }: HostPlan): boolean => role === 'site';
const endOf = (item: PlanItem): number => item.atMs + ('forMs' in item ? item.forMs : 0);

/** The last host is a spare arbitrator, which can replace a member. */
function drawHosts(random: Random, plan: DrawnPlan): readonly HostPlan[] {
  const kinds = [pacemaker, firstLooks, promotion].filter(() => chance(random, 0.6));
  const hosts = kinds.reduce(
    (before, kind) => kind.hosts?.(random, { ...plan, hosts: before }) ?? before,
    plan.hosts,
  );
  const ring = hosts.map(({ name }) => name);
  const name = String.fromCharCode(65 + hosts.length);
  const { clockRate, wallOffsetMs, uptimeMs } = pick(random, hosts);
  const machine = { name, clockRate, wallOffsetMs, uptimeMs, stopMs: 0 };
  return [
    ...hosts.map((host) => ({ ...host, ring })),
    { ...machine, role: 'arbitrator', ring: [...ring, name], isAbsent: true },
  ];
}

function drawOperation(scope: Scope, atMs: number): readonly PlanItem[] {
  const { random, ticket, members, holder } = scope;
  const draw = pick(random, [atHolder, atHolder, atOtherMember, atOtherMember, move, replacement]);
  const { items, absent, needed = [] } = draw(scope, atMs);
  const spare = members.length - Math.floor(members.length / 2) - 1;
  if (absent !== undefined && spare === 0) return atHolder(scope, atMs).items;
  const others = members.filter((one) => one !== holder && one !== absent && !needed.includes(one));
  if (spare < (absent === undefined ? 1 : 2) || others.length === 0 || chance(random, 0.5))
    return items;
  const fromMs = Math.round(atMs - ticket.expireMs * between(random, 0.1, 1.5));
  const stopMs = items.some(({ kind }) => kind === 'move') ? holder.stopMs : 0;
  const forMs = Math.max(atMs, ...items.map(endOf)) + stopMs + 2 * ticket.expireMs - fromMs;
  const { name: host } = pick(random, others);
  return [{ atMs: fromMs, kind: 'reboot', host, forMs }, ...items];
}

/** The daemon is back within one `timeout`, so that a renewal which it has missed still has its retries. */
function atHolder({ random, ticket, holder }: Scope, atMs: number): Operation {
  const what = { atMs, host: holder.name, forMs: skewed(random, 10, ticket.timeoutMs) };
  const { name, expireMs, timeoutMs, retries, renewalMs, acquireAfterMs } = ticket;
  const values = { expireMs, timeoutMs, retries, renewalMs, acquireAfterMs };
  if (holder.pacemaker !== undefined && chance(random, 0.6))
    return { items: [{ ...what, kind: 'other-node', isPlanned: true }] };
  if (chance(random, 0.3)) return { items: [{ ...what, kind: 'reload', ticket: name, values }] };
  return { items: [{ ...what, kind: 'kill', tornRate: 1 }] };
}

function atOtherMember({ random, ticket, members, holder }: Scope, atMs: number): Operation {
  const absent = pick(
    random,
    members.filter((one) => one !== holder),
  );
  const what = { atMs, forMs: skewed(random, 100, 4 * ticket.expireMs) };
  const host = absent.name;
  const to = members.filter((one) => one !== absent).map(({ name }) => name);
  const item = pick<PlanItem>(random, [
    { ...what, kind: 'kill', host, tornRate: 1 },
    { ...what, kind: 'reboot', host },
    { ...what, kind: 'cut', from: [host], to, isOneWay: false },
    { ...what, kind: 'cut', from: [host], to, isOneWay: false },
  ]);
  return { items: [item], absent };
}

/** Half of the targets have just booted. */
function move(scope: Scope, atMs: number): Operation {
  const { random, ticket, members, holder } = scope;
  const targets = members.filter((one) => isSite(one) && one !== holder);
  if (targets.length === 0) return atHolder(scope, atMs);
  const target = pick(random, targets);
  const forMs = skewed(random, 10, ticket.timeoutMs);
  const movedAtMs = atMs + forMs + (target.firstLookMs ?? 0) + skewed(random, 1000, 5000);
  const boot: PlanItem = { atMs, kind: 'reboot', host: target.name, forMs };
  const moved = { host: holder.name, ticket: ticket.name, to: target.name };
  scope.holder = target;
  return {
    items: [...(chance(random, 0.5) ? [boot] : []), { atMs: movedAtMs, kind: 'move', ...moved }],
    needed: [target],
  };
}

/** The members reload their new booth.conf one after the other, and the member that is replaced is switched off last. */
function replacement(scope: Scope, startMs: number): Operation {
  const { random, ticket, hosts, members, holder } = scope;
  const added = hosts.find((one) => one.isAbsent === true && !members.includes(one));
  if (added === undefined || members.length < 3) return atHolder(scope, startMs);
  const removed = pick(
    random,
    members.filter((one) => one !== holder),
  );
  scope.members = [...members.filter((one) => one !== removed), added];
  const ring = scope.members.map(({ name }) => name);
  let atMs = startMs;
  const items = [...scope.members, removed].map(({ name: host }): PlanItem => {
    atMs += skewed(random, 100, ticket.expireMs);
    return { atMs, kind: 'members', host, ring, isReload: true, forMs: 1 };
  });
  return { items, needed: members };
}
