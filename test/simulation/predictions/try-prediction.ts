/**
 * Checks the prediction of a failover. A stretch of a seed's faults strikes its ring. At random moments a random member
 * is asked for its status. Once it calls a site ready, the holder loses its power, and nothing else changes any more.
 */
import type { Random } from '../../../core/base/random.ts';
import { readiness } from '../../../core/ring/view/explain.ts';
import type { Readiness } from '../../../core/ring/view/explanation.ts';
import { paceOf } from '../../../core/ring/witness/pace.ts';
import { hand, startDaemon } from '../../../site/simulation/engine/daemon.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import { createRing, runUntil, type Ring } from '../../../site/simulation/engine/ring.ts';
import { between, chance, pick, stream } from '../../../site/simulation/engine/streams.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { configOfPlan } from '../../../site/simulation/plan-config.ts';
import {
  isFault,
  isMoveAct,
  type Fault,
  type Plan,
  type PlanItem,
} from '../../../site/simulation/plan.ts';
import { aim, hostOf, strike } from '../../../site/simulation/strike.ts';
import { drawPlan } from '../draw-plan.ts';
import { createOperators } from '../operators.ts';
import { traceLine } from '../trace.ts';
import { handicaps, startReporting, type Handicap, type Reporting } from './reports.ts';

export type Outcome =
  /** No member called a site ready when it was asked. */
  | { readonly kind: 'none' }
  /** `isAiling`: some fault was in force. */
  | {
      readonly kind: 'right';
      readonly tookMs: number;
      readonly withinMs: number;
      readonly isAiling: boolean;
    }
  | { readonly kind: 'wrong'; readonly text: string };

/** So many leases of the plan are played. */
const LEASES = 4;
const QUESTIONS = 12;

export async function tryPrediction(
  seed: number,
  onLine?: (line: string) => void,
  draw: (seed: number) => Plan = drawPlan,
): Promise<Outcome> {
  const random = stream(seed, 'prediction');
  const { plan, momentsMs } = stretchOf(draw(seed), random);
  const scene = openScene(plan, random, onLine);
  const { ring, reporting, inForce } = scene;
  for (const atMs of momentsMs) {
    await runUntil(ring, atMs);
    const asker = pick(random, [...ring.hosts.values()]);
    const knowledge = isCalm(scene) ? reporting.knowledgeOf(asker) : null;
    const ready = knowledge === null ? null : readiness(knowledge);
    const ticket = ready?.tickets.find(({ verdict }) => verdict?.text.endsWith('(ready)'));
    if (ready === null || ticket === undefined) continue;
    onLine?.(`${asker.name} says: ${JSON.stringify(ticket)}`);
    const outcome = await killHolder(scene, { ticket, unheard: ready.absent });
    return outcome.kind === 'right' ? { ...outcome, isAiling: inForce.size > 0 } : outcome;
  }
  return { kind: 'none' };
}

/** The first grants, then the faults before a random one, so that a run takes a few leases instead of an hour. */
function stretchOf(plan: Plan, random: Random): { plan: Plan; momentsMs: readonly number[] } {
  const leaseMs = Math.max(...plan.tickets.map(({ expireMs }) => expireMs));
  const first = plan.items.filter(({ atMs }) => atMs < 2000);
  const later = plan.items.filter(({ atMs }) => atMs >= 2000);
  const anchorMs = later.length === 0 ? 0 : pick(random, later).atMs;
  const shiftMs = anchorMs - LEASES * leaseMs;
  const stretch = later
    .map((item) => ({ ...item, atMs: item.atMs - shiftMs }))
    .filter(({ atMs }) => atMs >= 2000);
  let atMs = LEASES * leaseMs;
  const momentsMs = Array.from({ length: QUESTIONS }, (_, index) => {
    atMs += between(random, 0, (leaseMs * (index + 1)) / QUESTIONS);
    return atMs;
  });
  return { plan: { ...plan, items: [...first, ...stretch] }, momentsMs };
}

interface Scene {
  readonly ring: Ring;
  readonly reporting: Reporting;
  /** With the time at which each has begun. */
  readonly inForce: Map<Fault, number>;
  readonly handicapOf: ReadonlyMap<string, Handicap>;
  readonly observers: ((seen: Observation) => void)[];
  /** From now on no fault begins or ends, and no operator acts. */
  readonly freeze: () => void;
}

function openScene(plan: Plan, random: Random, onLine?: (line: string) => void): Scene {
  const observers: Scene['observers'] = [];
  const ring = createRing({
    ...plan,
    config: withFailoverSites(configOfPlan(plan), random),
    key: null,
    observe: (seen) => {
      for (const observe of observers) observe(seen);
      const line = onLine === undefined ? null : traceLine(ring, seen);
      if (line !== null) onLine?.(line);
    },
  });
  ring.deliver = (host, bytes) => hand(ring, host, (running) => running.receiveDatagram(bytes));
  const operators = createOperators(ring);
  const inForce = new Map<Fault, number>();
  let isFrozen = false;
  const unlessFrozen = (atMs: number, call: () => void): void =>
    void ring.time.at(atMs, () => (isFrozen ? undefined : call()));
  const begin = (item: PlanItem): void => {
    // A move under way changes the ring after the prediction.
    if (isMoveAct(item)) return;
    if (!isFault(item)) return operators.act(item);
    const fault = aim(ring, item);
    ring.observe({ kind: 'fault', item: fault, isOver: false });
    const end = strike(ring, fault);
    inForce.set(fault, item.atMs);
    unlessFrozen(item.atMs + fault.forMs, () => {
      ring.time.after(echoMsOf(fault), () => inForce.delete(fault));
      ring.observe({ kind: 'fault', item: fault, isOver: true });
      end();
    });
  };
  for (const item of plan.items) unlessFrozen(item.atMs, () => begin(item));
  for (const host of ring.hosts.values()) startDaemon(ring, host);
  const handicapOf = new Map<string, Handicap>();
  for (const { name, role } of plan.hosts)
    if (role === 'site' && chance(random, 0.2)) handicapOf.set(name, pick(random, handicaps));
  onLine?.(`handicaps: ${JSON.stringify([...handicapOf])}`);
  const reporting = startReporting(ring, handicapOf);
  return { ring, reporting, inForce, handicapOf, observers, freeze: () => void (isFrozen = true) };
}

/** Some rings have `failover-sites`, in reverse order and perhaps without one site. */
function withFailoverSites(config: ReturnType<typeof configOfPlan>, random: Random) {
  if (!chance(random, 0.2)) return config;
  const sites = config.members.filter(({ role }) => role === 'site').map(({ id }) => id);
  const failoverSites = sites.toReversed().slice(Number(chance(random, 0.3)));
  return { ...config, tickets: config.tickets.map((ticket) => ({ ...ticket, failoverSites })) };
}

/**
 * The prediction holds "if nothing else fails". These faults keep making single packets, writes or stops fail, and no
 * report says which one is next. All others may stay in force: the prediction has to know them.
 */
const FAILING_ON: ReadonlySet<Fault['kind']> = new Set([
  ...(['weather', 'slow-disk', 'slow-commits', 'failing-commits', 'cluster-trouble'] as const),
  ...(['failing-stops', 'handler-hangs', 'slew', 'copy', 'by-hand', 'broken-service'] as const),
  // The simulated reports do not wait for the main thread, as real ones do.
  'busy-main-thread',
]);

/** Packets, writes and handlers that the fault has delayed are still under way for so long after its end. */
function echoMsOf(fault: Fault): number {
  if (fault.kind === 'weather') return fault.latencyMs + fault.jitterMs;
  if (fault.kind === 'slow-disk') return fault.fsyncMs;
  if (fault.kind === 'store') return fault.lateMs;
  if (fault.kind === 'slow-commits') return fault.commitMs;
  return fault.kind === 'handler-hangs' ? fault.handlerMs : 0;
}

/** The store of a witness is its disk. A failure shows at the holder's next write, and at another site after the next report and its own write. */
function noticeMs({ options: { config } }: Ring): number {
  const { readMs, limitMs } = paceOf(config);
  return 2 * (Math.max(...config.tickets.map(({ renewalMs }) => renewalMs)) + limitMs) + readMs;
}

function isCalm({ ring, inForce }: Scene): boolean {
  const isAboutToFail = (fault: Fault): boolean => {
    if (!('host' in fault)) return false;
    if (fault.kind === 'store')
      return (
        fault.trouble === 'slow-answers' ||
        fault.trouble === 'late-writes' ||
        ring.time.nowMs() < (inForce.get(fault) ?? 0) + noticeMs(ring)
      );
    const { running } = hostOf(ring, fault.host);
    if (fault.kind === 'shutdown') return running !== null;
    const isDisk = fault.kind === 'full-disk' || fault.kind === 'failing-disk';
    return isDisk && running?.member.journalFailure === null;
  };
  // No report says how long a datagram is under way, and a vote that arrives after the election does not count.
  const tickets = [...ring.hosts.values()].flatMap(
    ({ running }) => running?.member.setup.config.tickets ?? [],
  );
  if (tickets.some(({ timeoutMs }) => 2 * ring.options.latencyMs >= timeoutMs)) return false;
  return ![...inForce.keys()].some((fault) => FAILING_ON.has(fault.kind) || isAboutToFail(fault));
}

interface Prediction {
  readonly ticket: Readiness['tickets'][number];
  /** Members of which the prediction had no current report. */
  readonly unheard: readonly string[];
}

async function killHolder(scene: Scene, { ticket, unheard }: Prediction): Promise<Outcome> {
  const { ring, observers } = scene;
  const { sites = [], withinMs = null } = ticket.failover ?? {};
  const addressOf = ({ member }: Host): string => member.address.text;
  const holder = [...ring.hosts.values()].find((host) => addressOf(host) === ticket.holder);
  if (holder === undefined)
    return { kind: 'wrong', text: 'a site is called ready without a holder' };
  scene.freeze();
  const sinceMs = ring.time.nowMs();
  const taken: { host: Host | null } = { host: null };
  observers.push((seen) => {
    const isStart = seen.kind === 'resource' && seen.state === 'running';
    if (isStart && seen.ticket === ticket.ticket && seen.host !== holder.name)
      taken.host ??= hostOf(ring, seen.host);
  });
  strike(ring, { kind: 'power-loss', host: holder.name, draw: 0, forMs: Infinity });
  const longestMs = withinMs ?? 0;
  await runUntil(ring, sinceMs + longestMs, () => taken.host !== null);
  const said = `${ticket.ticket} at ${holder.name}, killed at ${String(sinceMs / 1000)} s: ${sites.join(' or ')} was to take over within ${String(longestMs / 1000)} s`;
  if (taken.host === null) return { kind: 'wrong', text: `${said}, but no site did` };
  // As the manual says, a site may come first that has become ready meanwhile, or of which there was no current report.
  const isFit = !scene.handicapOf.has(taken.host.name);
  if (!isFit && ![...sites, ...unheard].includes(addressOf(taken.host)))
    return { kind: 'wrong', text: `${said}, but ${addressOf(taken.host)} did` };
  return {
    kind: 'right',
    tookMs: ring.time.nowMs() - sinceMs,
    withinMs: longestMs,
    isAiling: false,
  };
}
