/** Tells which program this process runs, and where its other files are. */
import { realpathSync } from 'node:fs';
import { basename, dirname } from 'node:path';

/** The folder of the programs, also when this one was started through a link. */
export const programFolder = (): string => dirname(realpathSync(process.argv[1] ?? ''));

/** Whether this process was started under that name, or only loaded its code (as boothd does). */
export function isProgram(name: string): boolean {
  try {
    return basename(realpathSync(process.argv[1] ?? '')) === name;
  } catch {
    return false;
  }
}
