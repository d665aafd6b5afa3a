/**
 * What runs under a ticket at one site: started when the cluster has the ticket granted, and given
 * time to stop when the grant is taken away or the lease that came with it ends (R14: the guard).
 */
import type { Due, TrueTime } from './events.ts';
import type { ServiceSettings } from './host.ts';

export type ResourceState = 'stopped' | 'running' | 'stopping';

/** A moment of a host's clock in true time, which moves when the rate of that clock changes. */
export type TrueMoment = () => number;

export interface Resources {
  readonly state: (ticket: string) => ResourceState;
  /** True time at which what stops will have stopped; null: it does not stop at the moment. */
  readonly stoppedAtMs: (ticket: string) => number | null;
  /** A stop has failed: the state stays `stopping` until a stop succeeds. */
  readonly hasFailed: (ticket: string) => boolean;
  /** Maintenance mode has ended, or an operator has cleaned up: catches up with the grants and revokes. */
  readonly catchUp: () => void;
  /** True time at which the guard stops what runs; null: no lease ends it. */
  readonly guardedUntilMs: (ticket: string) => number | null;
  /** When the cluster stops them by itself; at a Pacemaker site that may be before the end of the lease (R19). */
  readonly stopsAtMs: (ticket: string) => number | null;
  /** The cluster has it granted from now on, `until` as the guard is told. */
  readonly grant: (ticket: string, until: TrueMoment | null) => void;
  readonly revoke: (ticket: string) => void;
  /** The host shuts down: all stops, and nothing starts before it has booted. */
  readonly setShuttingDown: (isShuttingDown: boolean) => void;
  /** The clock by which the guard counts runs at another rate. */
  readonly planGuards: () => void;
}

export interface ResourcesScene {
  readonly time: TrueTime;
  readonly settings: () => ServiceSettings;
  readonly onChange: (ticket: string, state: ResourceState, why: string) => void;
}

interface Run {
  state: ResourceState;
  stoppedAtMs: number | null;
  guardedUntil: TrueMoment | null;
  guard: Due | null;
  isWanted: boolean;
  hasFailed: boolean;
}

export function createResources({ time, settings, onChange }: ResourcesScene): Resources {
  const runs = new Map<string, Run>();
  let isShuttingDown = false;
  const runOf = (ticket: string): Run => {
    const found = runs.get(ticket);
    if (found !== undefined) return found;
    const run: Run = {
      state: 'stopped',
      stoppedAtMs: null,
      guardedUntil: null,
      guard: null,
      isWanted: false,
      hasFailed: false,
    };
    runs.set(ticket, run);
    return run;
  };
  const become = (ticket: string, run: Run, state: ResourceState, why: string): void => {
    if (run.state === state) return;
    run.state = state;
    onChange(ticket, state, why);
  };
  const beginStop = (ticket: string, run: Run, why: string): void => {
    run.isWanted = false;
    if (run.state === 'running' && settings().maintenances === 0) runStop(ticket, run, why);
  };
  const runStop = (ticket: string, run: Run, why: string): void => {
    const endsAtMs = time.nowMs() + settings().stopMs;
    run.stoppedAtMs = endsAtMs;
    become(ticket, run, 'stopping', why);
    time.at(endsAtMs, () => {
      // Granted again meanwhile: it runs on, or stops anew.
      if (run.stoppedAtMs !== endsAtMs) return;
      run.stoppedAtMs = null;
      run.hasFailed = settings().stopFaults > 0;
      if (!run.hasFailed) become(ticket, run, 'stopped', 'its stop is done');
    });
  };
  const start = (ticket: string, run: Run): void => {
    run.isWanted = true;
    if (settings().maintenances > 0) return;
    run.stoppedAtMs = null;
    run.hasFailed = false;
    become(ticket, run, 'running', 'granted');
  };
  const endGuard = (run: Run): void => {
    if (run.guard !== null) time.cancel(run.guard);
    run.guard = null;
  };
  const planGuard = (ticket: string, run: Run): void => {
    endGuard(run);
    if (run.guardedUntil === null) return;
    run.guard = time.at(run.guardedUntil(), () => {
      beginStop(ticket, run, 'the guard: its lease is over');
    });
  };
  return {
    state: (ticket) => runOf(ticket).state,
    stoppedAtMs: (ticket) => runOf(ticket).stoppedAtMs,
    hasFailed: (ticket) => runOf(ticket).hasFailed,
    catchUp: () => {
      for (const [ticket, run] of runs) {
        if (run.isWanted) start(ticket, run);
        else if (run.hasFailed && run.stoppedAtMs === null) runStop(ticket, run, 'cleaned up');
        else beginStop(ticket, run, 'maintenance mode has ended');
      }
    },
    guardedUntilMs: (ticket) => runOf(ticket).guardedUntil?.() ?? null,
    stopsAtMs: (ticket) => runOf(ticket).guardedUntil?.() ?? null,
    grant: (ticket, until) => {
      const run = runOf(ticket);
      run.guardedUntil = until;
      endGuard(run);
      // A write that took longer than its lease starts nothing.
      if (until !== null && until() <= time.nowMs())
        return beginStop(ticket, run, 'its lease is over');
      if (isShuttingDown) return;
      start(ticket, run);
      planGuard(ticket, run);
    },
    revoke: (ticket) => {
      const run = runOf(ticket);
      run.guardedUntil = null;
      endGuard(run);
      beginStop(ticket, run, 'revoked');
    },
    setShuttingDown: (isNow) => {
      isShuttingDown = isNow;
      if (isNow) for (const [ticket, run] of runs) beginStop(ticket, run, 'its host shuts down');
    },
    planGuards: () => {
      for (const [ticket, run] of runs) if (run.guard !== null) planGuard(ticket, run);
    },
  };
}
