/** Keeps root from taking orders from files that the unprivileged arbitrator may have written. */
import { lstatSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { problem, type Problem } from '../../base/problem.ts';
import { findAccount, PACKAGE_USER } from '../../host/account.ts';
import type { FileOwner } from '../../host/atomic-file.ts';
import { readWithOwner } from '../../host/owned-files.ts';
import { authFileIn } from '../../ring/config/edit/authfile.ts';
import { FILE_BYTES_MAX } from '../../ring/config/line-syntax.ts';

let account: FileOwner | null | undefined;

/** The name service may be slow, so it is asked once. */
const packageUser = (): FileOwner | null =>
  account === undefined ? (account = findAccount(PACKAGE_USER)) : account;

/** Always false for another user than root, who has no rights to lose. */
export const isUntrustedUser = (uid: number): boolean =>
  uid !== 0 && process.geteuid?.() === 0 && uid === packageUser()?.uid;

export const untrusted = (file: string): Problem =>
  problem(
    'config-untrusted',
    `the file belongs to the user ${PACKAGE_USER}, which runs arbitrators, so it cannot make anything run as root; check its contents, then run: chown root: ${file}`,
    { file },
  );

/** For a booth.conf that has been read, and names programs. If it is gone, that user may have deleted it to evade this check. */
export function untrustedConfig(path: string): readonly Problem[] {
  const file = lstatSync(path, { throwIfNoEntry: false });
  const isUntrusted =
    file === undefined
      ? process.geteuid?.() === 0 &&
        (statSync(dirname(path), { throwIfNoEntry: false })?.gid ?? 0) === packageUser()?.gid
      : isUntrustedUser(file.uid);
  return isUntrusted ? [untrusted(path)] : [];
}

/** Whether a configuration beside `own` names the key. Those of unprivileged arbitrators do not count. */
export const isKeyOfOtherRing = (key: string, own: string): boolean =>
  readdirSync(dirname(own))
    .filter((name) => name.endsWith('.conf') && name !== basename(own))
    .map((name) => join(dirname(own), name))
    .some((file) => {
      const read = readWithOwner(file, { bytesMax: FILE_BYTES_MAX });
      return (
        read.ok && authFileIn(read.value.bytes, file) === key && !isUntrustedUser(read.value.uid)
      );
    });

/**
 * Root reads, sends, replaces and hands over the file that `authfile` names. A booth.conf of the unprivileged arbitrator may
 * therefore name only a file beside it, which is that user's already, or is called like a key and serves no other ring.
 */
export function untrustedKey(path: string, bytes: Uint8Array): Problem | null {
  const named = authFileIn(bytes, path);
  if (named === null) return null;
  const { uid = 0 } = lstatSync(named, { throwIfNoEntry: false }) ?? {};
  const isAllowed =
    named === join(dirname(resolve(path)), basename(named)) &&
    (isUntrustedUser(uid) || (named.endsWith('key') && !isKeyOfOtherRing(named, path)));
  return isAllowed
    ? null
    : problem(
        'config-untrusted',
        `the file belongs to the user ${PACKAGE_USER}, which runs arbitrators, so it cannot make root use ${named} as its key; check its contents, then run: chown root: ${path}`,
        { file: path },
      );
}
