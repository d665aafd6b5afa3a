/**
 * Keeps the contract of `ClusterPort.onStops` at a Pacemaker site. The cluster announces nothing, so it is polled: every
 * minute, after a change of its configuration, and every second while resources stop or nothing is known. The daemon
 * supplies real timers and reports, the simulator virtual ones.
 */
import { type Instant, after, earliest, later, msBetween } from '../../core/base/instant.ts';
import type { ClusterPort, TicketCommit, TicketStops } from '../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../core/ring/report/member-report.ts';
import type { PacemakerDriver } from './drive.ts';
import { isGrantedThere } from './state.ts';
import {
  type SeenStops,
  type TicketPhase,
  stopsAfterLoss,
  stopsIn,
  stopsWhileHeld,
} from './stops.ts';

const CALM_MS = 60_000;
const URGENT_MS = 1000;
/** Pacemaker 3 changes its configuration with every renewal, so the pause after a poll is this many times its duration. */
const PAUSE_FACTOR = 4;

/** Without `cibadmin` the resources can never be read, and the daemon has warned that leases are not enforced. */
const unreadable: ClusterTicketReport = {
  resources: [],
  waitingFor: [],
  obstacles: [],
  longestStopMs: 0,
};

type Reports = ReadonlyMap<string, ClusterTicketReport>;

export interface StopsWorld {
  readonly now: () => Instant;
  /** Calls after that time, never from within this call. Returns what cancels it. */
  readonly after: (ms: number, call: () => void) => () => void;
  /** Reads the cluster; `done` is called later. A report without `longestStopMs` means that it did not answer. */
  readonly report: (tickets: readonly string[], done: (reports: Reports) => void) => void;
}

export interface StopsWatch {
  /** The port of the driver, with `onStops`. */
  readonly port: ClusterPort;
  /** The configuration of the cluster has changed. */
  readonly pollSoon: () => void;
  /** Reads the cluster once, for tickets that are held here; a ticket is absent if it does not answer. */
  readonly readStops: (
    tickets: readonly string[],
    done: (stops: ReadonlyMap<string, TicketStops>) => void,
  ) => void;
  readonly close: () => void;
}

interface Watched {
  /** A new object for each phase, so that an answer can tell whether the phase has changed since its question. */
  period: { readonly phase: TicketPhase };
  /** null: the cluster was not read yet. */
  seen: SeenStops | null;
}

interface Watch {
  readonly driver: Pick<PacemakerDriver, 'port' | 'state'>;
  readonly world: StopsWorld;
  readonly tickets: Map<string, Watched>;
  /** Changes that the listener has not received yet. */
  readonly unsent: Map<string, TicketStops>;
  /** null: nobody listens yet, or any more. */
  listener: ((ticket: string, stops: TicketStops) => void) | null;
  /** When all tickets are polled next. */
  allAt: Instant;
  /** When the tickets that stop, or are unknown, may be polled next. */
  urgentAt: Instant;
  /** A change of the configuration causes no poll before this. */
  pausedUntil: Instant;
  isPolling: boolean;
  cancelTimer: () => void;
}

export function watchStops(driver: Watch['driver'], world: StopsWorld): StopsWatch {
  const now = world.now();
  const watch: Watch = {
    driver,
    world,
    tickets: new Map(),
    unsent: new Map(),
    listener: null,
    allAt: now,
    urgentAt: now,
    pausedUntil: now,
    isPolling: false,
    cancelTimer: () => undefined,
  };
  return {
    port: {
      ...driver.port,
      load: (tickets, done) => {
        driver.port.load(tickets, (loaded) => {
          for (const ticket of tickets) noteLoaded(watch, ticket);
          pollAtOnce(watch);
          done(loaded);
        });
      },
      commit: (changes, done) => {
        commit(watch, changes, done);
      },
      onStops: (listener) => {
        watch.listener = listener;
        planPoll(watch);
      },
    },
    pollSoon: () => {
      watch.allAt = world.now();
      planPoll(watch);
    },
    readStops: (tickets, done) => {
      world.report(tickets, (reports) => done(stopsOfHeld(reports, world.now())));
    },
    close: () => {
      watch.listener = null;
      watch.cancelTimer();
    },
  };
}

const stopsOfHeld = (reports: Reports, now: Instant): ReadonlyMap<string, TicketStops> =>
  new Map(
    [...reports].flatMap(([ticket, report]) => {
      const seen = stopsIn(report, null, { now, phase: 'granted' });
      return seen === null ? [] : [[ticket, seen.stops]];
    }),
  );

/** A ticket that returns to the ring is reported again, like a new one. */
function noteLoaded(watch: Watch, ticket: string): void {
  const phase = mayBeGranted(watch, ticket) ? 'granted' : 'revoked';
  const period = watch.tickets.get(ticket)?.period ?? { phase };
  watch.tickets.set(ticket, { period, seen: null });
}

function mayBeGranted({ driver }: Watch, ticket: string): boolean {
  const state = driver.state();
  return state.stored === null || isGrantedThere(state, ticket);
}

function commit(
  watch: Watch,
  changes: readonly TicketCommit[],
  done: Parameters<ClusterPort['commit']>[1],
): void {
  const hadUnsent = watch.unsent.size > 0;
  const periods = new Map(changes.map((change) => [change.ticket, noteCommit(watch, change)]));
  if (!hadUnsent && watch.unsent.size > 0) watch.world.after(0, () => send(watch));
  watch.driver.port.commit(changes, (outcomes) => {
    for (const { ticket, failure } of outcomes) {
      const watched = watch.tickets.get(ticket);
      if (watched?.period.phase !== 'revoking' || watched.period !== periods.get(ticket)) continue;
      if (failure === null) watched.period = { phase: 'revoked' };
      pollAtOnce(watch);
    }
    // The ring must know of a stop before it tells other members that the ticket is free.
    send(watch);
    done(outcomes);
  });
}

/** Returns the period that the change belongs to; null: the ticket was never loaded. */
function noteCommit(watch: Watch, { ticket, granted }: TicketCommit): Watched['period'] | null {
  const watched = watch.tickets.get(ticket);
  if (watched === undefined) return null;
  const { period, seen } = watched;
  // A site without the ticket also writes a revoke whenever the holder changes. That stops nothing.
  const isIdleRevoke = period.phase === 'revoked' && !mayBeGranted(watch, ticket);
  const phase = granted ? 'granted' : isIdleRevoke ? 'revoked' : 'revoking';
  if (phase === period.phase) return period;
  watched.period = { phase };
  if (seen !== null) {
    const now = watch.world.now();
    const stops = granted ? stopsWhileHeld(seen.stops) : stopsAfterLoss(seen.stops, now);
    note(watch, ticket, watched, { ...seen, stops });
  }
  return watched.period;
}

function note({ unsent }: Watch, ticket: string, watched: Watched, seen: SeenStops): void {
  if (JSON.stringify(watched.seen?.stops) !== JSON.stringify(seen.stops))
    unsent.set(ticket, seen.stops);
  watched.seen = seen;
}

function send(watch: Watch): void {
  const changes = [...watch.unsent];
  watch.unsent.clear();
  for (const [ticket, stops] of changes) watch.listener?.(ticket, stops);
}

const isUrgent = ({ seen }: Watched): boolean => seen === null || seen.stops.stopping !== undefined;

function pollAtOnce(watch: Watch): void {
  watch.urgentAt = watch.world.now();
  planPoll(watch);
}

function planPoll(watch: Watch): void {
  const { world, tickets } = watch;
  if (watch.listener === null || watch.isPolling) return;
  const allAt = later(watch.allAt, watch.pausedUntil);
  const at = earliest([allAt, [...tickets.values()].some(isUrgent) ? watch.urgentAt : null]);
  watch.cancelTimer();
  const afterMs = Math.max(0, msBetween(world.now(), at ?? allAt));
  watch.cancelTimer = world.after(afterMs, () => poll(watch, at === allAt));
}

function poll(watch: Watch, isAllDue: boolean): void {
  const { world, driver } = watch;
  const startedAt = world.now();
  const isAll = isAllDue || later(watch.allAt, watch.pausedUntil) <= startedAt;
  const asked = [...watch.tickets].filter(([, watched]) => isAll || isUrgent(watched));
  const periods = new Map(asked.map(([ticket, { period }]) => [ticket, period]));
  if (isAll) watch.allAt = after(startedAt, CALM_MS);
  watch.urgentAt = after(startedAt, CALM_MS);
  watch.isPolling = true;
  const take = (reports: Reports): void => {
    const now = world.now();
    const isAnswered = noteReports(watch, periods, reports);
    const againAt = after(now, URGENT_MS);
    if (againAt < watch.urgentAt) watch.urgentAt = againAt;
    if (isAll) watch.pausedUntil = later(againAt, after(now, PAUSE_FACTOR * (now - startedAt)));
    // The poll may have been for a change of the configuration, which must not wait a minute.
    if (isAll && !isAnswered) watch.allAt = now;
    watch.isPolling = false;
    send(watch);
    planPoll(watch);
  };
  if (!driver.state().isCibadminMissing) world.report([...periods.keys()], take);
  else take(new Map(asked.map(([ticket]) => [ticket, unreadable])));
}

/** `periods`: those of the tickets when the poll began. Returns whether the cluster has answered for all of them. */
function noteReports(
  watch: Watch,
  periods: ReadonlyMap<string, Watched['period']>,
  reports: Reports,
): boolean {
  const now = watch.world.now();
  let isAnswered = true;
  for (const [ticket, watched] of watch.tickets) {
    if (!periods.has(ticket)) continue;
    const { period } = watched;
    // A poll that began before the revoke was stored cannot show that the resources have stopped.
    const isEarly = period.phase === 'revoked' && period !== periods.get(ticket);
    const phase = isEarly ? 'revoking' : period.phase;
    const report = reports.get(ticket);
    const seen = report === undefined ? null : stopsIn(report, watched.seen, { now, phase });
    if (seen === null) isAnswered = false;
    else note(watch, ticket, watched, seen);
  }
  return isAnswered;
}
