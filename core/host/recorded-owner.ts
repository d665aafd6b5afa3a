/**
 * Remembers, where only root can write, which user owns a data directory. That user can often replace the directory by a link, so the
 * directory itself must not decide as whom root acts.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseJsonObject } from '../base/json.ts';
import { err, ok, type Result } from '../base/problem.ts';
import { findAccount } from './account.ts';
import type { FileOwner } from './atomic-file.ts';
import { errnoCode } from './errno.ts';
import { asOwner, loadText, readText, replaceFile } from './owned-files.ts';
import { withPinned, type Pinned } from './pinned-path.ts';

interface RecordedOwner extends FileOwner {
  /** Empty: the user has no account. */
  readonly user: string;
}

/** Not in the state directory of a ring, because an agent must be able to stop a server without the ring's configuration. Tests set the variable. */
export const ownerFile = (folder: string): string =>
  join(
    process.env['GEOBOOTH_OWNERS'] ?? '/var/lib/geobooth/.owners',
    `${createHash('sha256').update(resolve(folder)).digest('hex').slice(0, 32)}.json`,
  );

/** Without a schema, whose library would enlarge the guard. */
function recordIn(text: string): RecordedOwner | null {
  const { user, uid, gid } = parseJsonObject(text);
  const isId = (id: unknown): id is number => typeof id === 'number' && id > 0;
  return typeof user === 'string' && isId(uid) && isId(gid) ? { user, uid, gid } : null;
}

/** null: there is no record, or it is damaged. */
export function recordedOwner(folder: string): RecordedOwner | null {
  try {
    return recordIn(readText(ownerFile(folder)));
  } catch {
    return null;
  }
}

/** The same for a process that must not wait for a disk. */
export const loadRecordedOwner = (folder: string): Promise<RecordedOwner | null> =>
  loadText(ownerFile(folder)).then(recordIn, () => null);

const NO_GROUP = 65_534;

function accountOf(uid: number): { readonly username: string; readonly gid: number } {
  try {
    return asOwner({ uid, gid: NO_GROUP }, () => userInfo());
  } catch {
    return { username: '', gid: NO_GROUP };
  }
}

/** Synchronous, because another thread would write with whichever user the process has at that moment. */
export function recordOwner(folder: string, { uid, gid }: FileOwner): void {
  if (recordedOwner(folder)?.uid === uid) return;
  const record = {
    folder: resolve(folder),
    user: accountOf(uid).username,
    uid,
    gid,
  };
  mkdirSync(dirname(ownerFile(folder)), { recursive: true, mode: 0o700 });
  replaceFile(
    ownerFile(folder),
    Buffer.from(`${JSON.stringify(record)}\n`).toString('latin1'),
    0o600,
  );
}

export const forgetOwner = (folder: string): void => rmSync(ownerFile(folder), { force: true });

/** After `chown USER`, a file keeps the group root, which the user must not get. */
export const withoutRootsGroup = ({ uid, gid }: FileOwner): FileOwner => ({
  uid,
  gid: gid || accountOf(uid).gid || NO_GROUP,
});

export interface NoOwner {
  readonly reason: 'missing' | 'root' | 'other-user' | 'link';
  /** Begins with the path. */
  readonly message: string;
}

/**
 * The user as whom root works in the folder, which is never root. Without a record, as before a setup, it is the user to whom the
 * folder belongs, unless a link of another user leads there. `usualUser` is accepted even then.
 */
export function ownerOfData(
  folder: string,
  usualUser: string | null = null,
): Result<FileOwner, NoOwner> {
  const refuse = (reason: NoOwner['reason'], what: string): Result<never, NoOwner> =>
    err({ reason, message: `${folder} ${what}` });
  const found = inspect(folder);
  if (found === null) return refuse('missing', 'does not exist');
  const { uid } = found.stats;
  if (uid === 0) return refuse('root', 'belongs to root');
  const recorded = recordedOwner(folder);
  if (recorded === null) {
    const other = found.linkOwners.find((one) => one !== uid);
    return other === undefined || (usualUser !== null && findAccount(usualUser)?.uid === uid)
      ? ok(withoutRootsGroup(found.stats))
      : refuse(
          'link',
          `belongs to the user ${String(uid)}, but a link of the user ${String(other)} leads there; if that link is right, give it to root with "chown -h"`,
        );
  }
  if (recorded.uid === uid) return ok({ uid, gid: recorded.gid });
  // An administrator may have given the same account another number.
  return findAccount(recorded.user)?.uid === uid
    ? ok(withoutRootsGroup(found.stats))
    : refuse(
        'other-user',
        `belongs to the user ${String(uid)}, but was set up for ${recorded.user || String(recorded.uid)}; if that change is right, delete ${ownerFile(folder)}`,
      );
}

function inspect(folder: string): Pinned | null {
  try {
    return withPinned(folder, (found) => found);
  } catch (thrown) {
    if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(errnoCode(thrown))) return null;
    throw thrown;
  }
}
