// Gives the programs of a member a wall clock of their own, through libfaketime.
import { writeFileSync } from 'node:fs';
import { findFaketime } from '../support/machine.ts';
import type { Ring } from './ring.ts';

/** The first call affects only the programs that start afterwards. Later calls step their clock while they run. */
export function setClockOffset(ring: Ring, member: number, offsetSecs: number): void {
  const file = ring.pathOf(member, 'clock');
  writeFileSync(file, `${offsetSecs < 0 ? '-' : '+'}${Math.abs(offsetSecs)}s\n`);
  Object.assign(ring.setupOf(member).env, {
    LD_PRELOAD: findFaketime(),
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    DONT_FAKE_MONOTONIC: '1',
    NO_FAKE_STAT: '1',
  });
}
