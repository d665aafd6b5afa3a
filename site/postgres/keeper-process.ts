/**
 * Starts and ends the keeper, the process that looks after replication between the actions of the agent. A monitor would come
 * too late to release commits that wait for a lost standby, and a rewind can take longer than any monitor may.
 */
import { spawn } from 'node:child_process';
import { closeSync, readFileSync } from 'node:fs';
import { keeperLog, signal, waitFor } from '../../core/host/postgres/server.ts';
import { type Resource, openLog, readNote, writeNote } from './resource.ts';

export const KEEP = 'keep';
const END_MS = 1000;

/** null: it does not run. */
function keeperOf(resource: Resource): number | null {
  const pid = Number(readNote(resource, 'keeper'));
  try {
    const line = readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8');
    return line.endsWith(`\0${KEEP}\0${resource.id}\0`) ? pid : null;
  } catch {
    return null;
  }
}

export function ensureKeeper(resource: Resource): void {
  if (keeperOf(resource) !== null) return;
  const log = openLog(resource, keeperLog(resource));
  const args = ['--max-semi-space-size=1', process.argv[1] ?? '', KEEP, resource.id];
  const child = spawn(process.execPath, args, {
    cwd: '/',
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  child.unref();
  writeNote(resource, 'keeper', String(child.pid));
}

/** Also ends the programs that it runs. The server is in a process group of its own. */
export async function endKeeper(resource: Resource): Promise<void> {
  const pid = keeperOf(resource);
  if (pid !== null) signal(-pid, 'SIGKILL');
  await waitFor(() => keeperOf(resource) === null, END_MS, 5);
  writeNote(resource, 'keeper', null);
}
