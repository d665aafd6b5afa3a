/** Mutants of the keeper of DRBD. A directed plan must find a lost write or a site that cannot stop for each. */
import { MOST_SEEDS, type Mutant } from './mutant.ts';

const rows = [
  [
    'drbd-fences-unmarked',
    'writes resume before a quorum has stored the mark',
    'step.ts',
    "return mayWrite ? 'fenced' : null;",
    "return 'fenced';",
    'drbd-holder-is-cut-off',
  ],
  [
    'drbd-stays-suspended',
    'suspended writes are never ended',
    'step.ts',
    "if (isDoomed) return 'fail';",
    '',
    'drbd-holder-is-cut-off',
  ],
  [
    'drbd-trusts-consistent',
    'a disk is promoted after it has failed unnoticed',
    'refusal.ts',
    'doubtAbout(drbd, facts);',
    'null;',
    'drbd-disk-fails-without-a-quorum',
  ],
  [
    'drbd-trusts-old-mark',
    'a mark that has outlasted a resync vouches for a failed disk',
    'refusal.ts',
    'isAhead && ',
    '',
    'drbd-both-disks-fail-after-a-resync',
  ],
  [
    'drbd-discards-after-force',
    'the record settles a split brain after a forced grant',
    'repair.ts',
    'isProven && holder.isProven &&',
    '',
    'drbd-grant-is-forced',
  ],
  [
    'drbd-keeps-failed-write',
    'DRBD 9 is demoted without a new generation, so a failed write stays on one disk',
    'failed-writes.ts',
    "['begin-generation', 'demote']",
    "['demote']",
    'drbd-nine-all-networks-fail',
  ],
  [
    'drbd-forgets-crash',
    'DRBD 9 attaches the disk of a former primary without a resync',
    'failed-writes.ts',
    '!drbd.isPrimary &&',
    'false &&',
    'drbd-nine-disk-fails-with-its-link',
  ],
  [
    'drbd-doubts-for-ever',
    'a standby that was Consistent for a moment refuses the failover',
    'step.ts',
    'nowMs + PASSING_MS',
    'nowMs',
    'drbd-nine-holder-loses-its-power',
  ],
  [
    'drbd-yields-to-stale-disk',
    'a holder whose disk is refused may overwrite the other one',
    'describe.ts',
    'refusal === null &&',
    '',
    'drbd-nine-holder-returns-with-a-stale-disk',
  ],
  [
    'drbd-remembers-connection',
    'DRBD 9 skips the resync after a crash, because it has met the other host since then',
    'repair.ts',
    'before.hasMet &&',
    'false &&',
    'drbd-nine-crashed-holder-meets-no-disk',
  ],
] as const;

export const drbdMutants = rows.map(([name, recreates, file, find, replace, theme]): Mutant => ({
  name,
  rule: 'R20',
  recreates,
  edits: [{ file: `site/data/drbd/decide/${file}`, find, replace }],
  theme,
  seeds: MOST_SEEDS,
}));
