/** Finds a server that keeps running after its data directory was renamed or unmounted, or its lock file was removed. */
import { statSync } from 'node:fs';
import {
  identityIn,
  identityOf,
  PID_FILE_BYTES_MAX,
  pidsWith,
  serverTrait,
  startTimeOf,
} from '../../../io/kill/find-processes.ts';
import { readRuntimeFile, writeRuntimeFile, type Resource } from './resource.ts';
import { closing, openAsOwner, readAll } from '../../../../core/host/owned-files.ts';

/** Notes the server while its lock file names it. Returns its processes if that file is gone. */
export function lostProcesses(place: Resource): readonly number[] {
  const trait = serverTrait(place.pgdata);
  const noted = readRuntimeFile(place, 'server');
  const listed = place.isPresent ? pidIn(place, trait.pidFile) : null;
  const pid = Number.parseInt(noted ?? '', 10);
  const isListed = listed !== null && identityOf(listed, trait) === identityAt(trait.path);
  // Another volume that is mounted over the directory may have a lock file too.
  if (nameOf(pid) === noted && identityOf(pid, trait) !== '')
    return isListed && listed === pid ? [] : pidsWith(trait, identityOf(pid, trait));
  if (isListed) writeRuntimeFile(place, 'server', nameOf(listed));
  return [];
}

const nameOf = (pid: number): string => `${String(pid)} ${startTimeOf(pid) ?? ''}`;
const identityAt = (path: string): string => identityIn(statSync(path, { bigint: true }));

function pidIn({ owner }: Resource, path: string): number | null {
  try {
    const bytes = closing(openAsOwner(owner, path, 'r'), (file) =>
      readAll(file, path, PID_FILE_BYTES_MAX),
    );
    return Number.parseInt(bytes.toString(), 10);
  } catch {
    return null;
  }
}
