/**
 * What a ring as somebody has configured it does when a member is lost: the shipped code in virtual time, many times,
 * each time at another moment between two renewals.
 */
import type { Forecast } from '../../core/api/forecast-document.ts';
import type { MemberId } from '../../core/base/address.ts';
import { seededRandom } from '../../core/base/random.ts';
import { areNeighbours } from '../../core/ring/config/locations.ts';
import type { RingConfig, TicketConfig } from '../../core/ring/config/model.ts';
import { missingTime } from '../../core/ring/report/missing-time.ts';
import { shortestLeaseMs } from '../../core/ring/ticket/lease-times.ts';
import type { Fault } from './plan.ts';
import { openStage, UNTIL_LIFTED, type Stage } from './stage.ts';

export interface ForecastRequest {
  /** With the one ticket that the forecast is about. */
  readonly config: RingConfig;
  readonly ticket: TicketConfig;
  /** How long its resources may take to stop. */
  readonly stopMs: number;
  readonly runs: number;
  /** The holder is in this location, and is lost with all of it. */
  readonly location?: string;
}

export async function forecast(request: ForecastRequest): Promise<Forecast> {
  const { config } = request;
  const needed: string[] = [];
  for (const member of config.members) {
    if (!(await isKeptWithout(request, member.id))) needed.push(member.address.text);
  }
  return {
    failoverMs: await failoverSpread(request),
    bridgedMs: await bridgedMs(request),
    neededMembers: needed,
  };
}

export async function failoverSpread(request: ForecastRequest): Promise<Forecast['failoverMs']> {
  const spans: number[] = [];
  for (let seed = 0; seed < request.runs; seed += 1) {
    const spanMs = await failoverMs(request, seed);
    if (spanMs === null) return null;
    spans.push(spanMs);
  }
  const sorted = spans.toSorted((one, other) => one - other);
  const medianMs = sorted[Math.floor(sorted.length / 2)] ?? 0;
  return { medianMs, slowestMs: sorted.at(-1) ?? 0 };
}

interface Scene {
  readonly stage: Stage;
  readonly holder: string;
  /** The hosts on which the resources run. */
  readonly running: ReadonlySet<string>;
}

/** The first site holds the ticket and has renewed it; `phase`, from 0 to 1, is the part of the time to the next renewal. */
async function openScene(request: ForecastRequest, seed: number, phase: number): Promise<Scene> {
  const { config, ticket, stopMs } = request;
  const running = new Set<string>();
  const stage = openStage({
    config,
    seed,
    hasKey: false,
    stopMs,
    onSeen: () => undefined,
    observe: (seen) => {
      if (seen.kind !== 'resource') return;
      if (seen.state === 'running') running.add(seen.host);
      else running.delete(seen.host);
    },
  });
  const at = config.members.findIndex(
    ({ role, location }) => role === 'site' && location === (request.location ?? location),
  );
  const holder = stage.hosts[at] ?? '';
  stage.startAll();
  await stage.run(ticket.timeoutMs);
  const options = { isImmediate: false, isWaiting: false, isWaitingForCommit: false };
  const from = stage.memberOf(holder);
  stage.ask(holder, { command: 'grant', from, ticket: ticket.name, options });
  await stage.run(3 * ticket.expireMs, () => running.has(holder));
  await stage.run((ticket.shortRenewalMs ?? ticket.renewalMs) * (2 + phase));
  return { stage, holder, running };
}

/** null: no other site starts the resources. */
async function failoverMs(request: ForecastRequest, seed: number): Promise<number | null> {
  const { expireMs, acquireAfterMs } = request.ticket;
  const { stage, holder, running } = await openScene(request, seed, seededRandom(seed).next());
  const lost = stage.hosts.filter(
    (host, index) => host === holder || areNeighbours(request.config.members[index], request),
  );
  for (const host of lost) stage.lay(host, { ...UNTIL_LIFTED, kind: 'power-loss', host, draw: 0 });
  const sinceMs = stage.nowMs();
  const hasTaken = (): boolean => [...running].some((host) => host !== holder);
  await stage.run(3 * (expireMs + acquireAfterMs) + 2 * request.stopMs + 60_000, hasTaken);
  return hasTaken() ? stage.nowMs() - sinceMs : null;
}

async function isKeptWithout(request: ForecastRequest, lost: MemberId): Promise<boolean> {
  const { stage, holder, running } = await openScene(request, 0, 0);
  const host = stage.hosts.find((name) => stage.memberOf(name) === lost) ?? '';
  if (host === holder) return true;
  stage.lay('down', { ...UNTIL_LIFTED, kind: 'power-loss', host, draw: 0 });
  await stage.run(3 * request.ticket.expireMs, () => !running.has(holder));
  return running.has(holder);
}

/** Moments between two renewals at which the network fails. */
const PHASES = [0, 0.3, 0.6, 0.9];
/** The result is that exact, as a part of the lease. */
const BRIDGED_STEPS = 6;

async function bridgedMs(request: ForecastRequest): Promise<number> {
  let [survived, failed] = [0, shortestLeaseMs(request.ticket)];
  for (let step = 0; step < BRIDGED_STEPS; step += 1) {
    const spanMs = (survived + failed) / 2;
    if (await survives(request, spanMs)) survived = spanMs;
    else failed = spanMs;
  }
  return survived;
}

async function survives(request: ForecastRequest, spanMs: number): Promise<boolean> {
  for (const phase of PHASES) {
    const { stage, holder, running } = await openScene(request, 0, phase);
    const to = stage.hosts.filter((name) => name !== holder);
    const cut: Fault = { ...UNTIL_LIFTED, kind: 'cut', from: [holder], to, isOneWay: false };
    stage.lay('cut', cut);
    await stage.run(spanMs, () => !running.has(holder));
    stage.lift('cut');
    await stage.run(2 * request.ticket.expireMs, () => !running.has(holder));
    if (!running.has(holder)) return false;
  }
  return true;
}

/** Shorter leases than this are lost on busy hosts. */
const EXPIRE_MS_MIN = 30_000;
/** Enough between sites whose network works; booth's defaults allow a renewal 55 s. */
const quick = { timeoutMs: 2000, retries: 5 };

/** The ticket with the shortest `expire` that leaves renewals and stops their time. */
export function quickTicket(ticket: TicketConfig, stopMs: number): TicketConfig {
  const withExpire = (expireMs: number): TicketConfig => ({
    ...ticket,
    expireMs,
    shortLeaseMs: undefined,
    shortRenewalMs: undefined,
    timeoutMs: Math.min(ticket.timeoutMs, quick.timeoutMs),
    retries: Math.min(ticket.retries, quick.retries),
    renewalMs: Math.floor(expireMs / 2),
    acquireAfterMs: 0,
    isAcquireAfterSet: false,
  });
  const short = withExpire(EXPIRE_MS_MIN);
  return withExpire(missingTime(short, stopMs)?.expireMs ?? EXPIRE_MS_MIN);
}
