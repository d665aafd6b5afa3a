/** Decides what a volume that is full, unwritable, missing or stalled means for the primary and for a standby. */
import type { KeeperFacts, VolumeFault } from './facts.ts';
import { lastedMs, type KeeperRound, type PrimaryRound } from './round.ts';

/** A saturated volume is slow, but finishes a write within this time. */
const LASTING_MS = 10_000;

const HOLDS = {
  tablespace: 'the tablespace',
  temporary: 'the temporary files',
  log: 'the log',
} as const;
const IS = {
  full: 'is full',
  unwritable: 'is read-only or broken',
  missing: 'is missing',
  replaced: 'was replaced while the server ran',
  stalled: 'takes no writes',
} as const;

const textOf = ({ holds, path, kind }: VolumeFault): string =>
  `the volume of ${HOLDS[holds]} in ${path} ${IS[kind]}`;

/** The server commits without its log and its temporary files, unless it has to wait for them. */
const canBlock = ({ holds, kind }: VolumeFault): boolean =>
  holds === 'tablespace' || kind === 'stalled';

const lastingFaults = ({ volumeFaults = [] }: KeeperFacts): readonly VolumeFault[] =>
  volumeFaults.filter(({ kind, forMs }) => kind === 'full' || forMs >= LASTING_MS);

export const hasFullVolume = ({ isDiskFull, volumeFaults = [] }: KeeperFacts): boolean =>
  isDiskFull || volumeFaults.some((one) => one.kind === 'full' && canBlock(one));

/** A standby writes what its primary writes, so equal volumes fill up together. */
const isFullEverywhere = ({ ring }: KeeperFacts): boolean =>
  ring !== null &&
  ring.others.some(({ note }) => note?.hasFullVolume === true) &&
  ring.others.every(({ isBehind, note }) => isBehind || note?.hasFullVolume === true);

function blockingFault(facts: KeeperFacts): string | null {
  const { isDiskFull, volumeFaults = [], writes } = facts;
  const { committed, aborted } = writes ?? { committed: 0, aborted: 0 };
  const isShared = isFullEverywhere(facts);
  if (committed > 0 && (committed >= aborted || isShared)) return null;
  if (isDiskFull && (aborted > 0 || !isShared)) return 'its disk is full';
  // A full tablespace may hold only old data. Writes to a missing or stalled one leave no aborted transaction.
  const fault = volumeFaults.find(
    (one) => canBlock(one) && (aborted > 0 || (one.kind !== 'full' && one.kind !== 'replaced')),
  );
  return fault === undefined ? null : textOf(fault);
}

/** Transactions fail because of a volume, so they would not succeed without a standby either. */
export const areWritesFailing = (facts: KeeperFacts): boolean =>
  (facts.writes?.aborted ?? 0) > 0 && blockingFault(facts) !== null;

/** Why clients cannot commit at the primary; null: they can, and any fault is a warning. */
export function outageOfVolumes(round: PrimaryRound): string | null {
  const why = blockingFault(round);
  // The fault may be older than this keeper, and each restart of the keeper would otherwise delay the report again.
  const isNew = round.nowMs - (round.state.openedMs ?? round.nowMs) < LASTING_MS;
  if (isNew && hasFullVolume(round) && areWritesFailing(round)) {
    round.memory.since.full = { atMs: round.nowMs - LASTING_MS, leftBytes: 0 };
    return why;
  }
  if (why !== null && lastedMs(round, 'full') >= LASTING_MS) return why;
  const texts = [
    ...(round.isDiskFull ? ['the disk of the database is full'] : []),
    ...lastingFaults(round).map(textOf),
  ];
  if (texts.length > 0) round.warnings.push({ code: 'volume-failing', message: texts.join('; ') });
  return null;
}

export function findVolumeFaultsOfStandby(round: KeeperRound): void {
  const { isDiskFull, diskSilentMs, obstacles, warnings } = round;
  const faults = lastingFaults(round);
  const blocking = [
    ...(isDiskFull || diskSilentMs >= LASTING_MS
      ? [`the disk of the database ${isDiskFull ? 'is full' : 'takes no writes'}`]
      : []),
    ...faults.filter(canBlock).map(textOf),
  ];
  const others = faults.filter((one) => !canBlock(one)).map(textOf);
  if (blocking.length > 0)
    obstacles.push({ code: 'database-stalled', message: blocking.join('; ') });
  if (others.length > 0) warnings.push({ code: 'volume-failing', message: others.join('; ') });
}
