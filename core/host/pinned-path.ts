/**
 * Resolves a path one part at a time, and notes whose links it follows. The result is held by a descriptor, so no other user can
 * exchange a part of the path between a check and the use of the file.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readlinkSync,
  statSync,
  type Stats,
} from 'node:fs';
import { isAbsolute } from 'node:path';
import { errnoCode } from './errno.ts';

/** Of open(2); Node has no name for it. Such a descriptor only names a file, so opening it starts no device and waits for no pipe. */
const O_PATH = 0o10_000_000;
/** The limit of Linux. */
const LINKS_MAX = 40;

export interface Pinned {
  /** Leads to the same file, whatever is renamed meanwhile. */
  readonly path: string;
  readonly stats: Stats;
  /** The users other than root whose links have led there. */
  readonly linkOwners: readonly number[];
}

const pathOf = (descriptor: number): string => `/proc/self/fd/${String(descriptor)}`;

export const fileError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code });

/** Pins the entry itself, even if it is a link. */
export function withEntry<T>(path: string, use: (entry: Pinned) => T): T {
  const descriptor = openSync(path, O_PATH | constants.O_NOFOLLOW);
  try {
    return use({ path: pathOf(descriptor), stats: fstatSync(descriptor), linkOwners: [] });
  } finally {
    closeSync(descriptor);
  }
}

/** Pins what the path leads to. */
export function withPinned<T>(path: string, use: (pinned: Pinned) => T): T {
  const opened: number[] = [];
  const enter = (part: string, flags = constants.O_NOFOLLOW): number => {
    const descriptor = openSync(part, O_PATH | flags);
    opened.push(descriptor);
    return descriptor;
  };
  try {
    const [parts, owners]: [string[], number[]] = [path.split('/'), []];
    let current = enter(isAbsolute(path) ? '/' : '.');
    for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
      if (part === '') continue;
      const entry = `${pathOf(current)}/${part}`;
      const next = enter(entry);
      const stats = fstatSync(next);
      if (!stats.isSymbolicLink()) {
        current = next;
        continue;
      }
      owners.push(stats.uid);
      // The text of a link in /proc need not be a path, as for a pipe, and only the kernel writes it.
      if (stats.dev === lstatSync('/proc').dev) {
        current = enter(entry, 0);
        continue;
      }
      const target = readlinkSync(entry);
      const after = lstatSync(entry);
      if (owners.length > LINKS_MAX || after.ino !== stats.ino || after.ctimeMs !== stats.ctimeMs)
        throw fileError('ELOOP', `the links in ${path} form a loop, or are being changed`);
      parts.unshift(...target.split('/'));
      if (isAbsolute(target)) current = enter('/');
    }
    const linkOwners = owners.filter((uid) => uid !== 0);
    return use({ path: pathOf(current), stats: fstatSync(current), linkOwners });
  } catch (thrown) {
    if (thrown instanceof Error)
      thrown.message = thrown.message.replace(/'\/proc\/self\/fd\/.*'/, () => `'${path}'`);
    throw thrown;
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

/**
 * Passes a path to the same file. Root follows a user's link only to a file of that user, who could otherwise choose what root works
 * on. Any other user has no rights to lose, and gets the path as it is.
 */
export function withTrusted<T>(path: string, use: (found: string) => T): T {
  if (process.geteuid?.() !== 0) return use(path);
  return withPinned(path, ({ path: found, stats, linkOwners }) => {
    const other = linkOwners.find((uid) => uid !== stats.uid);
    if (other === undefined) return use(found);
    throw fileError(
      'ELOOP',
      `a link of the user ${String(other)} leads from ${path} to the files of another user, and is not followed`,
    );
  });
}

/** The status of what a path leads to; null: it does not exist. Throws if a user's link leads to the files of another user. */
export function trustedStatus(path: string): Stats | null {
  try {
    return withTrusted(path, (found) => statSync(found));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}
