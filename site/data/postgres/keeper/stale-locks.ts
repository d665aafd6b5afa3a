/**
 * Removes the lock files of a server that has crashed. PostgreSQL refuses to start if such a file is empty, or if any process of
 * its user has the pid in it. After a reboot that can be a client or a second server, because pids are assigned in the same order.
 */
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { asOwner, readAsOwner } from '../../../../core/host/owned-files.ts';
import { type Server, configured, processesOf } from '../server/server.ts';

/** A server that starts fills its new lock file at once. */
const FILLED_WITHIN_MS = 1000;

export async function removeStaleLocks(server: Server & { readonly port: number }): Promise<void> {
  const { owner, pgdata, port } = server;
  const dataLock = join(pgdata, 'postmaster.pid');
  const paths = (await socketFolders(server)).map((folder) =>
    resolve(pgdata, folder, `.s.PGSQL.${String(port)}.lock`),
  );
  if (paths.some((path) => readAsOwner(owner, path) === '')) await pause(FILLED_WITHIN_MS);
  // A socket in /tmp survives a reboot. Its lock file names the data directory, which may by now be that of another server.
  const ownNames = [pgdata, readAsOwner(owner, dataLock)?.split('\n')[1]];
  const socketLocks = paths.filter((path) => {
    const text = readAsOwner(owner, path);
    const named = text?.split('\n')[1];
    return text === '' || (named !== undefined && ownNames.includes(named));
  });
  // The backends of a killed postmaster can still write, so the locks must keep a new server out until they have ended.
  if (processesOf(server).length > 0) return;
  for (const path of [...socketLocks, dataLock])
    asOwner(owner, () => rmSync(path, { force: true }));
}

async function socketFolders(server: Server): Promise<readonly string[]> {
  const list = await configured(server, 'unix_socket_directories');
  return [...list.matchAll(/"([^"]*)"|[^,\s][^,]*/g)].map(
    ([plain, quoted]) => quoted ?? plain.trim(),
  );
}
