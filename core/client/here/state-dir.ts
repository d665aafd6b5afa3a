/** Where the rings of a host keep their state by default: journal, log and the embedded cluster's CIB. */
import { chmodSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

export const STATE_ROOT = '/var/lib/geobooth';

export const stateDirOf = (ring: string): string => `${STATE_ROOT}/${ring}`;

/** Lets another user than root pass through the default parent folder, without being able to list it. */
export function openUpTo(stateDir: string): void {
  if (dirname(stateDir) === STATE_ROOT) chmodSync(STATE_ROOT, statSync(STATE_ROOT).mode | 0o011);
}
