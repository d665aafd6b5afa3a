/** Looks up users and groups, and gives them files. */
import { join } from 'node:path';
import { chownSync, readdirSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { errnoText } from './errno.ts';
import type { FileOwner } from './atomic-file.ts';
import { withEntry } from './pinned-path.ts';

/** The packages create this user, and their unit runs an arbitrator as it. */
export const PACKAGE_USER = 'geobooth';

const TOOL_MS = 10_000;

/** The fields of an entry; empty: there is none. `getent` also asks directories such as LDAP. */
function entryOf(database: 'passwd' | 'group', key: string): readonly string[] {
  const found = spawnSync('getent', [database, '--', key], { encoding: 'utf8', timeout: TOOL_MS });
  return found.status === 0 ? found.stdout.trim().split(':') : [];
}

/** Takes names or numbers. `group` null: the user's own group. Returns null if either is unknown. */
export function findAccount(user: string, group: string | null = null): FileOwner | null {
  const [, , uid, ownGroup] = entryOf('passwd', user);
  const gid = group === null || uid === undefined ? ownGroup : entryOf('group', group)[2];
  return uid === undefined || gid === undefined ? null : { uid: Number(uid), gid: Number(gid) };
}

/** Changes the owner of files, and of everything in folders, except links. Returns why it failed, or null. */
export function handOver(paths: readonly string[], owner: FileOwner): string | null {
  try {
    for (const path of paths) giveTo(owner, path, path);
    return null;
  } catch (thrown) {
    return `cannot change the owner of ${paths.join(', ')}: ${errnoText(thrown)}`;
  }
}

function giveTo(owner: FileOwner, path: string, shown: string): void {
  withEntry(path, ({ path: pinned, stats }) => {
    if (stats.isSymbolicLink()) return;
    if (stats.isDirectory())
      for (const name of readdirSync(pinned)) giveTo(owner, join(pinned, name), join(shown, name));
    // The new owner may have made that link to a file of somebody else.
    else if (stats.nlink > 1 && stats.uid !== owner.uid && owner.uid !== 0)
      throw new Error(`${shown} has a hard link; replace it by a copy`);
    chownSync(pinned, owner.uid, owner.gid);
  });
}
