/** What the keepers store in the floor of the ring. It is a stored format (docs/protocol.md#the-floor). */
import type { Wal } from '../documents/notes.ts';
import { contains, type Position } from './wal.ts';

/** Every current site has the position on disk. Each position is 0 if there is none. */
export interface DataFloor extends Position {
  readonly system: string;
  /** The archive has all earlier WAL. */
  readonly archivedLsn: number;
  /** Where a primary last continued its own WAL. After a clean stop it keeps its timeline, which a snapshot of that stop must not do again. */
  readonly resumedLsn: number;
  /** Where the WAL of a primary begins that has continued after a crash, until all sites follow it. A standby with more of it proves a loss. */
  readonly doubtedLsn: number;
  /** The `min-copies` of the last primary, for a site that has missed the change. Absent: 1. */
  readonly minCopies?: number;
}

/** A minimum is added to the second value. A release that would ignore it thus takes the floor for foreign, and promotes nothing. */
const FORMAT = { plain: 0x01, withMinCopies: 0x80 } as const;
const DIGITS = { system: 16, timeline: 8, lsn: 14 } as const;

const hex = (value: number | bigint, digits: number): string =>
  value.toString(16).padStart(digits, '0');

export const floorText = ({
  system,
  timeline,
  begin,
  lsn,
  archivedLsn,
  resumedLsn,
  doubtedLsn,
  minCopies = 1,
}: DataFloor): string =>
  [
    hex(minCopies > 1 ? FORMAT.withMinCopies + minCopies : FORMAT.plain, 2),
    hex(BigInt(system), DIGITS.system),
    hex(timeline, DIGITS.timeline),
    ...[begin, lsn, archivedLsn, resumedLsn, doubtedLsn].map((one) => hex(one, DIGITS.lsn)),
  ].join('');

/** A floor in another format names no system, so all data counts as foreign. */
export function floorOf(text: string): DataFloor {
  const [, format = '0', system = '0', ...numbers] =
    /^(01|[89a-f].)(.{16})(.{8})(.{14})(.{14})(.{14})(.{14})(.{14})$/.exec(text) ?? [];
  const [timeline = 0, begin = 0, lsn = 0, archivedLsn = 0, resumedLsn = 0, doubtedLsn = 0] =
    numbers.map((one) => Number.parseInt(one, 16));
  const minCopies = Number.parseInt(format, 16) - FORMAT.withMinCopies;
  return {
    system: String(BigInt(`0x${system}`)),
    timeline,
    begin,
    lsn,
    archivedLsn,
    resumedLsn,
    doubtedLsn,
    ...(minCopies > 1 && { minCopies }),
  };
}

export const meetsFloor = (wal: Wal, floor: DataFloor | null): boolean =>
  floor === null || (floor.system === wal.system && contains(wal, floor));

/** The floor from which the holder continues. A waiver drops what its data lacks, and the protection of the sites that have more. */
export function floorToContinue(wal: Wal, floor: DataFloor | null, isWaived: boolean): DataFloor {
  const blank = {
    system: wal.system,
    timeline: 0,
    begin: 0,
    lsn: 0,
    archivedLsn: 0,
    resumedLsn: 0,
    doubtedLsn: 0,
  };
  if (floor === null) return blank;
  if (!isWaived) return floor;
  const below = (lsn: number): number => Math.min(lsn, wal.end);
  return {
    ...(meetsFloor(wal, floor) ? floor : blank),
    archivedLsn: below(floor.archivedLsn),
    resumedLsn: below(floor.resumedLsn),
    doubtedLsn: 0,
    minCopies: floor.minCopies ?? 1,
  };
}
