/**
 * Remembers the last record of a journal until the host boots anew, outside the state directory. A journal without that
 * record was put back from a backup while the host ran, and lacks promises of this member (R7). After a boot every
 * journal is doubted anyway.
 */
import { closeSync, constants, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { crc32 } from '../../base/address.ts';

/** A line that outlives the daemon, but no boot. It is kept where that is possible, and nothing depends on it. */
export interface BootNote {
  /** Empty: nothing is known. */
  readonly read: () => string;
  readonly write: (text: string) => void;
}

const FOLDER = '/run/geobooth';
/** Shorter texts are padded, so that one write replaces what was there. */
const LENGTH = 64;

/** In a file of its own for each state directory. */
export function bootNote(stateDir: string, folder = FOLDER): BootNote & { close: () => void } {
  const name = crc32(new TextEncoder().encode(resolve(stateDir))).toString(16);
  const path = join(folder, `journal-${name}`);
  let file: number | null = null;
  return {
    read: () => {
      try {
        return readFileSync(path, 'latin1').trim();
      } catch {
        return '';
      }
    },
    write: (text) => {
      try {
        if (file === null) {
          mkdirSync(folder, { recursive: true, mode: 0o700 });
          file = openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o600);
        }
        writeSync(file, text.padEnd(LENGTH), 0, 'latin1');
      } catch {
        // Without a note a journal that is put back is believed.
      }
    },
    close: () => {
      if (file !== null) closeSync(file);
      file = null;
    },
  };
}
