/**
 * The supervisor starts the keeper again when it ends or hangs. It needs no monitor, so it also works during a promotion and in
 * maintenance mode. It uses only /proc and /run, so a stalled disk does not block it. The keeper in turn restarts the supervisor.
 */
import { readdirSync } from 'node:fs';
import { uptime } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { SUPERVISOR_NAME } from '../../../io/kill/find-processes.ts';
import {
  HEARTBEAT_MS,
  newSupervisorMemory,
  stepSupervisor,
  SUPERVISE_EVERY_MS,
  type SupervisorStep,
} from '../decide/supervision.ts';
import { processFile, signal } from '../server/server.ts';
import { becomeFindable, keeperOf, renewHeartbeat, startKeeper } from './keeper-process.ts';
import { readRuntimeFile, type Place } from './resource.ts';

/** Ends when the agent has ended the keeper, or another supervisor has been started. */
export async function supervise(place: Place): Promise<void> {
  if (!becomeFindable(place, SUPERVISOR_NAME)) return;
  const check = keeperChecker(place);
  let renewedS = uptime();
  for (;;) {
    await pause(SUPERVISE_EVERY_MS);
    const pid = Number(readRuntimeFile(place, 'keeper'));
    const own = Number.parseInt(readRuntimeFile(place, 'supervisor') ?? '', 10);
    if (pid === 0 || own !== process.pid) return;
    try {
      const { restart } = check();
      if (restart !== null) replaceKeeper(place, pid, restart);
      if (uptime() - renewedS < HEARTBEAT_MS / 1000) continue;
      renewedS = uptime();
      renewHeartbeat(place);
    } catch {
      // /run may be full, or an upgrade may be replacing the program. Meanwhile, status reports that the keeper is silent.
    }
  }
}

function replaceKeeper(place: Place, pid: number, why: 'ended' | 'hung'): void {
  // The programs of a keeper that has ended may still run. Its number may also belong to another process by now.
  if (why === 'hung' || !/\) [^Z] /.test(processFile(pid, 'stat'))) signal(-pid, 'SIGKILL');
  startKeeper(place, why);
}

/** Returns a function that observes the keeper, and makes one step. */
export function keeperChecker(place: Place): () => SupervisorStep {
  let memory = newSupervisorMemory;
  return () => {
    const pid = keeperOf(place);
    const state = readRuntimeFile(place, 'state');
    // The search of /proc is expensive, and a keeper that is on time needs none.
    const isLate =
      memory.silentMs > 2 * HEARTBEAT_MS || (memory.keeper?.movedBytes ?? null) !== null;
    const heartbeat = state?.startsWith(`${String(pid)} `) === true ? state : null;
    const work =
      pid !== null && isLate && heartbeat === memory.keeper?.heartbeat
        ? workOf(pid)
        : { movedBytes: null, waitsForDisk: false };
    const step = stepSupervisor(
      memory,
      pid === null ? null : { pid, heartbeat, ...work },
      performance.now(),
    );
    ({ memory } = step);
    return step;
  };
}

function workOf(keeper: number): { readonly movedBytes: number; readonly waitsForDisk: boolean } {
  const pids = withPrograms(keeper);
  return {
    movedBytes: pids
      .flatMap((pid) => processFile(pid, 'io').match(/(?<=^[rw]char: )\d+/gm) ?? [])
      .reduce((sum, bytes) => sum + Number(bytes), 0),
    waitsForDisk: pids.some((pid) =>
      threadsOf(pid).some((thread) => /\) D /.test(processFile(pid, `task/${thread}/stat`))),
    ),
  };
}

/** The keeper and its descendants. The work of the server and of the supervisor says nothing about the keeper. */
function withPrograms(keeper: number): readonly number[] {
  const parents = readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 1)
    .map((pid) => [pid, Number(/^.*\) . (\d+)/s.exec(processFile(pid, 'stat'))?.[1])] as const);
  const found = new Set([keeper]);
  for (const one of found)
    for (const [pid, parent] of parents) if (parent === one && !isIndependent(pid)) found.add(pid);
  return [...found];
}

/** Only the postmaster has that option; the single-user mode of a rewind does not. */
const isIndependent = (pid: number): boolean =>
  processFile(pid, 'comm').trim() === SUPERVISOR_NAME ||
  processFile(pid, 'cmdline').includes('\0hot_standby=on\0');

function threadsOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${String(pid)}/task`);
  } catch {
    return [];
  }
}
