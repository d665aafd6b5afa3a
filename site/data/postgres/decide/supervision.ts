/** Decides when a keeper is started again or replaced. The supervisor process and the simulator both run this function. */

export const SUPERVISE_EVERY_MS = 1000;
/** A keeper renews its state this often, at the end of a step. */
export const HEARTBEAT_MS = 5000;
const HUNG_MS = 20_000;
/** The keeper bounds its own work by progress. An action of the agent fails if the keeper itself makes none for this long. */
export const SILENT_MS = 50_000;
/** A rewind, a copy or a scan of the WAL moves far more within `HUNG_MS`. The keeper's talk with the daemon moves far less. */
const PROGRESS_BYTES = 1 << 20;
/** A keeper that has worked for this long ends a series of restarts. */
const STABLE_MS = 60_000;
const PAUSE_MS = { first: 1000, max: 30_000 } as const;
const DOUBLINGS_MAX = 4;

export interface SupervisedKeeper {
  readonly pid: number;
  /** Changes whenever the keeper renews its state; null: it has not finished its first step. */
  readonly heartbeat: string | null;
  /** What the keeper and its programs have read and written; null: it was not measured. */
  readonly movedBytes: number | null;
  readonly waitsForDisk: boolean;
}

export interface SupervisorMemory {
  readonly checkedMs: number | null;
  /** As it was at its last progress. */
  readonly keeper: SupervisedKeeper | null;
  /** For how long the keeper has made no progress, or has been gone. */
  readonly silentMs: number;
  /** The part of `silentMs` since it last waited for a disk. */
  readonly hungMs: number;
  readonly ageMs: number;
  /** Since a keeper last worked for `STABLE_MS`. */
  readonly restarts: number;
  /** Keepers in a row that were replaced in their first step. That step may just be slow, so each gets twice the time. */
  readonly slowStarts: number;
}

export const newSupervisorMemory: SupervisorMemory = {
  checkedMs: null,
  keeper: null,
  silentMs: 0,
  hungMs: 0,
  ageMs: 0,
  restarts: 0,
  slowStarts: 0,
};

export interface SupervisorStep {
  readonly memory: SupervisorMemory;
  /** Why the keeper and its programs must now be killed, and a new keeper started; null: nothing is to be done. */
  readonly restart: 'ended' | 'hung' | null;
}

/** `keeper` null: none runs. Call it every `SUPERVISE_EVERY_MS` from the start of the resource until its stop. */
export function stepSupervisor(
  before: SupervisorMemory,
  keeper: SupervisedKeeper | null,
  nowMs: number,
): SupervisorStep {
  const memory = observe(before, keeper, nowMs);
  const { restarts, slowStarts, silentMs, hungMs } = memory;
  const pauseMs = restarts === 0 ? 0 : Math.min(PAUSE_MS.first * 2 ** (restarts - 1), PAUSE_MS.max);
  const isDue =
    keeper === null
      ? silentMs >= pauseMs
      : hungMs >= HUNG_MS * 2 ** Math.min(slowStarts, DOUBLINGS_MAX);
  if (!isDue) return { memory, restart: null };
  return {
    memory: {
      ...newSupervisorMemory,
      checkedMs: nowMs,
      restarts: restarts + 1,
      slowStarts: slowStarts + (keeper?.heartbeat === null ? 1 : 0),
    },
    restart: keeper === null ? 'ended' : 'hung',
  };
}

function observe(
  before: SupervisorMemory,
  keeper: SupervisedKeeper | null,
  nowMs: number,
): SupervisorMemory {
  // While the whole host was paused, the keeper could not run either.
  const passedMs = Math.min(nowMs - (before.checkedMs ?? nowMs), 2 * SUPERVISE_EVERY_MS);
  const last = before.keeper;
  const memory = { ...before, checkedMs: nowMs, ageMs: before.ageMs + passedMs };
  const fresh = { ...memory, keeper, silentMs: 0, hungMs: 0 };
  if (keeper?.pid !== last?.pid) return { ...fresh, ageMs: 0 };
  const silentMs = before.silentMs + passedMs;
  if (keeper === null || last === null) return { ...memory, silentMs };
  if (keeper.heartbeat !== last.heartbeat)
    return { ...fresh, slowStarts: 0, restarts: memory.ageMs >= STABLE_MS ? 0 : before.restarts };
  if (hasMovedData(last, keeper)) return fresh;
  return {
    ...memory,
    keeper: { ...last, movedBytes: last.movedBytes ?? keeper.movedBytes },
    silentMs,
    // A new keeper would wait for the same disk.
    hungMs: keeper.waitsForDisk ? 0 : before.hungMs + passedMs,
  };
}

/** The sum also falls, when a program ends whose parent has ended before it. */
const hasMovedData = (last: SupervisedKeeper, now: SupervisedKeeper): boolean =>
  last.movedBytes !== null &&
  now.movedBytes !== null &&
  Math.abs(now.movedBytes - last.movedBytes) >= PROGRESS_BYTES;
