/**
 * What runs under a ticket at one site: started when the cluster has the ticket granted, and given
 * time to stop when the grant is taken away or the lease that came with it ends (R14: the guard).
 */
import type { Due, TrueTime } from './events.ts';

/** How the processes behave that an agent leaves running when it says that its service has stopped. */
export type Leftovers = 'obey-sigterm' | 'ignore-sigterm';

export type ResourceState = 'stopped' | 'running' | 'stopping';

/** A moment of a host's clock in true time, which moves when the rate of that clock changes. */
export type TrueMoment = () => number;

/** How the resources of a site behave now, and how its cluster is configured for them. */
export interface ServiceSettings {
  /** How long the demotes and stops under a ticket take. */
  stopMs: number;
  /** What the configuration allows them. */
  stopTimeoutMs: number;
  /** Faults that keep the cluster in maintenance mode. */
  maintenances: number;
  /** The true time at which the last of them ended; null: none has. */
  maintenanceEndedAtMs: number | null;
  /** Faults that make stops fail. */
  stopFaults: number;
  /** That of a promotable resource; null: the resource is a plain one, and stops. */
  readonly lossPolicy: 'demote' | 'stop' | null;
  /** How long a daemon that starts needs for its first check of the resources of a Pacemaker cluster. */
  readonly firstLookMs: number;
  readonly mayBeKilled: boolean;
  /** null: the agent leaves no processes. */
  readonly leftovers: Leftovers | null;
  /** The model of the promotable resource of an embedded site; absent: every start and promotion succeeds at once. */
  model?: ServiceModel;
}

/** A service whose actions take time and can fail. The cluster monitors it. */
export interface ServiceModel {
  /** Returns the function that kills the action. */
  readonly raise: (
    action: 'start' | 'promote',
    done: (hasSucceeded: boolean) => void,
  ) => () => void;
  /** Returns the function to call when the action ends. */
  readonly lower: (action: 'demote' | 'stop') => () => void;
  /** True: that action takes longer than usual, and has not ended. */
  readonly isLowering?: () => boolean;
  readonly kill: () => void;
  /** Kills a running promotion, after which a probe finds the service unpromoted. False: none runs. Absent: it continues. */
  readonly interruptPromotion?: () => boolean;
  /** True: a monitor finds it stopped, although a demote has succeeded since its stop. */
  readonly isStopped?: () => boolean;
  /** False: the service has failed. */
  readonly monitor: () => boolean;
  readonly score: () => string;
  /** An operator has disabled the resource. */
  readonly isDisabled: () => boolean;
}

export interface Resources {
  readonly state: (ticket: string) => ResourceState;
  /** True time at which what stops will have stopped; null: it does not stop at the moment. */
  readonly stoppedAtMs: (ticket: string) => number | null;
  /** The end of the running stop, even if its instance is already demoted and so counts as stopped; null: none runs. */
  readonly stopEndsAtMs: (ticket: string) => number | null;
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
  readonly ticket: string;
  state: ResourceState;
  stoppedAtMs: number | null;
  guardedUntil: TrueMoment | null;
  guard: Due | null;
  isWanted: boolean;
  hasFailed: boolean;
}

export function createResources(scene: ResourcesScene): Resources {
  const runs = new Map<string, Run>();
  let isShuttingDown = false;
  const runOf = (ticket: string): Run => {
    const found = runs.get(ticket);
    if (found !== undefined) return found;
    const run: Run = {
      ticket,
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
  return {
    state: (ticket) => runOf(ticket).state,
    stoppedAtMs: (ticket) => runOf(ticket).stoppedAtMs,
    stopEndsAtMs: (ticket) => runOf(ticket).stoppedAtMs,
    hasFailed: (ticket) => runOf(ticket).hasFailed,
    catchUp: () => {
      for (const run of runs.values()) {
        if (run.isWanted) start(scene, run);
        else if (run.hasFailed && run.stoppedAtMs === null) runStop(scene, run, 'cleaned up');
        else beginStop(scene, run, 'maintenance mode has ended');
      }
    },
    guardedUntilMs: (ticket) => runOf(ticket).guardedUntil?.() ?? null,
    stopsAtMs: (ticket) => runOf(ticket).guardedUntil?.() ?? null,
    grant: (ticket, until) => {
      const run = runOf(ticket);
      run.guardedUntil = until;
      endGuard(scene, run);
      // A write that took longer than its lease starts nothing.
      if (until !== null && until() <= scene.time.nowMs())
        return beginStop(scene, run, 'its lease is over');
      if (isShuttingDown) return;
      start(scene, run);
      planGuard(scene, run);
    },
    revoke: (ticket) => {
      const run = runOf(ticket);
      run.guardedUntil = null;
      endGuard(scene, run);
      beginStop(scene, run, 'revoked');
    },
    setShuttingDown: (isNow) => {
      isShuttingDown = isNow;
      if (isNow) for (const run of runs.values()) beginStop(scene, run, 'its host shuts down');
    },
    planGuards: () => {
      for (const run of runs.values()) if (run.guard !== null) planGuard(scene, run);
    },
  };
}

function become({ onChange }: ResourcesScene, run: Run, state: ResourceState, why: string): void {
  if (run.state === state) return;
  run.state = state;
  onChange(run.ticket, state, why);
}

function start(scene: ResourcesScene, run: Run): void {
  run.isWanted = true;
  if (scene.settings().maintenances > 0) return;
  run.stoppedAtMs = null;
  run.hasFailed = false;
  become(scene, run, 'running', 'granted');
}

function beginStop(scene: ResourcesScene, run: Run, why: string): void {
  run.isWanted = false;
  if (run.state === 'running' && scene.settings().maintenances === 0) runStop(scene, run, why);
}

function runStop(scene: ResourcesScene, run: Run, why: string): void {
  const { time, settings } = scene;
  const endsAtMs = time.nowMs() + settings().stopMs;
  run.stoppedAtMs = endsAtMs;
  become(scene, run, 'stopping', why);
  time.at(endsAtMs, () => {
    // The ticket was granted again in the meantime, so this stop is obsolete.
    if (run.stoppedAtMs !== endsAtMs) return;
    run.stoppedAtMs = null;
    run.hasFailed = settings().stopFaults > 0;
    if (!run.hasFailed) become(scene, run, 'stopped', 'its stop is done');
  });
}

function endGuard({ time }: ResourcesScene, run: Run): void {
  if (run.guard !== null) time.cancel(run.guard);
  run.guard = null;
}

function planGuard(scene: ResourcesScene, run: Run): void {
  endGuard(scene, run);
  if (run.guardedUntil === null) return;
  run.guard = scene.time.at(run.guardedUntil(), () => {
    beginStop(scene, run, 'the guard: its lease is over');
  });
}
