/**
 * Remembers the last record of a journal until the host boots anew, outside the state directory. A journal without that
 * record was put back from a backup while the host ran, and lacks promises of this member (R7). After a boot every
 * journal is doubted anyway.
 */
import {
  closeSync,
  constants,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { crc32 } from '../../base/address.ts';

/** A line that outlives the daemon, but no boot. The daemon also works if it cannot be kept. */
export interface BootNote {
  /** Empty: nothing is known. */
  readonly read: () => string;
  readonly write: (text: string) => void;
}

const ROOT_FOLDER = '/run/geobooth';
/** Shorter texts are padded, so that one write replaces what was there. */
const LENGTH = 64;

/** Only root can create a folder in /run. The unit of an arbitrator provides one, because systemd empties its /dev/shm. */
function folderOf(uid: number): string {
  if (uid === 0) return ROOT_FOLDER;
  const parent = process.env['RUNTIME_DIRECTORY']?.split(':')[0] ?? '/dev/shm';
  return join(parent, `geobooth-${String(uid)}`);
}

/** Any user can create a name in /dev/shm, and could then forge a note or redirect the write. */
function isPrivate(folder: string, uid: number): boolean {
  const found = lstatSync(folder);
  return found.isDirectory() && found.uid === uid && (found.mode & 0o022) === 0;
}

/** In a file of its own for each state directory. */
export function bootNote(stateDir: string, otherFolder?: string): BootNote & { close: () => void } {
  const uid = process.geteuid?.() ?? 0;
  const folder = otherFolder ?? folderOf(uid);
  const isUsable = (): boolean => folder === ROOT_FOLDER || isPrivate(folder, uid);
  const name = crc32(new TextEncoder().encode(resolve(stateDir))).toString(16);
  const path = join(folder, `journal-${name}`);
  let file: number | null = null;
  return {
    read: () => {
      try {
        return isUsable() ? readFileSync(path, 'latin1').trim() : '';
      } catch {
        return '';
      }
    },
    write: (text) => {
      try {
        if (file === null) {
          mkdirSync(folder, { recursive: true, mode: 0o700 });
          if (!isUsable()) return;
          file = openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
        }
        writeSync(file, text.padEnd(LENGTH), 0, 'latin1');
      } catch {
        // The next start finds no note: see `needsNote` in open-journal.ts.
      }
    },
    close: () => {
      if (file !== null) closeSync(file);
      file = null;
    },
  };
}
