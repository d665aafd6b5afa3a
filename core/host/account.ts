/** Looks up users and groups, and gives them files. */
import { spawnSync } from 'node:child_process';
import { errnoText } from './errno.ts';
import type { FileOwner } from './atomic-file.ts';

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

/** Changes the owner of files, and of everything in folders, without following links. Returns why it failed, or null. */
export function handOver(paths: readonly string[], { uid, gid }: FileOwner): string | null {
  const args = ['-h', '-R', `${String(uid)}:${String(gid)}`, '--', ...paths];
  const done = spawnSync('chown', args, { encoding: 'utf8', timeout: TOOL_MS });
  if (done.error !== undefined) return `cannot run chown: ${errnoText(done.error)}`;
  return done.status === 0 ? null : done.stderr.trim().replaceAll('\n', '; ');
}
