/** The names of the files in pg_wal, and the history that they make up. */
import { existsSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Wal } from '../documents/notes.ts';
import type { ControlDetails, ControlFile } from './control-file.ts';
import {
  asOwner,
  closing,
  listAsOwner,
  openAsOwner,
  readAsOwner,
} from '../../../../core/host/owned-files.ts';
import { type Server, walFolder } from './server.ts';
import type { WalRange } from '../decide/actions.ts';
import {
  parseTimelineHistory,
  contains,
  latestTimeline,
  lsnOf,
  positionAt,
  type TimelineEntry,
} from '../decide/wal.ts';
import { checkWalFormat, endOfWal, roundedDown } from './wal-scan.ts';

const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, '0');
const HIGH = 2 ** 32;

export const historyFile = (timeline: number): string => `${hex(timeline)}.history`;
export const isHistory = (name: string): boolean => /^[0-9A-F]{8}\.history$/.test(name);
export const isSegment = (name: string): boolean => /^[0-9A-F]{24}$/.test(name);
export const timelineOf = (name: string): number => Number.parseInt(name.slice(0, 8), 16);

/** Where the segment of that name begins. */
export const segmentLsn = (name: string, segmentBytes: number): number =>
  Number.parseInt(name.slice(8, 16), 16) * HIGH +
  Number.parseInt(name.slice(16, 24), 16) * segmentBytes;

/** The first segment of a timeline begins with a copy of the WAL before it. */
export function segmentFile(branches: Wal['branches'], lsn: number, segmentBytes: number): string {
  const { timeline } = positionAt({ branches }, roundedDown(lsn, segmentBytes) + segmentBytes);
  return [timeline, Math.floor(lsn / HIGH), Math.floor((lsn % HIGH) / segmentBytes)]
    .map(hex)
    .join('');
}

/** The segments that end within the range. */
export function segmentsIn(
  { branches, from, until }: WalRange,
  segmentBytes: number,
): readonly string[] {
  const first = roundedDown(from, segmentBytes);
  return Array.from({ length: Math.floor((until - first) / segmentBytes) }, (_, index) =>
    segmentFile(branches, first + index * segmentBytes, segmentBytes),
  );
}

export const walFiles = (server: Server): readonly string[] =>
  listAsOwner(server.owner, walFolder(server));

/** For reading. A `restore_command` may have made a link instead of a copy. */
export const openSegment = (server: Server, name: string): number =>
  openAsOwner(server.owner, join(walFolder(server), name), 'r', { mayBeLink: true });

/** Where a recovery begins; null: at the checkpoint in the control file. */
export function backupStart({
  owner,
  pgdata,
}: Server): Pick<ControlFile, 'redoLsn' | 'timeline'> | null {
  const [, lsn, file = ''] =
    /^START WAL LOCATION: (\S+) \(file (\w+)/.exec(
      readAsOwner(owner, join(pgdata, 'backup_label')) ?? '',
    ) ?? [];
  return lsn === undefined ? null : { redoLsn: lsnOf(lsn), timeline: timelineOf(file) };
}

export interface Timelines {
  /** The histories that a recovery could follow, the latest first. The last one is that of its checkpoint. */
  readonly candidates: readonly Wal['branches'][];
  /** All later timelines that have a history file. A file without ancestors only reserves its number. */
  readonly later: readonly TimelineEntry[];
  readonly newest: number;
}

export function timelinesOf(
  server: Server,
  { timeline, redoLsn }: Pick<ControlFile, 'redoLsn' | 'timeline'>,
): Timelines {
  const files = walFiles(server);
  const historyOf = (one: number): Wal['branches'] =>
    parseTimelineHistory(
      one,
      readAsOwner(server.owner, join(walFolder(server), historyFile(one)), { mayBeLink: true }) ??
        '',
    );
  const [withWal, withHistory] = [
    new Set(files.filter(isSegment).map(timelineOf)),
    files.filter(isHistory).map(timelineOf),
  ];
  const later = withHistory
    .filter((one) => one > timeline)
    .map(historyOf)
    .filter(({ length }) => length > 1);
  const continues = (branches: Wal['branches']): boolean =>
    withWal.has(latestTimeline({ branches }).timeline) &&
    contains({ system: '', branches, end: Infinity }, { timeline, begin: 0, lsn: redoLsn });
  return {
    candidates: [...later.filter(continues).toReversed(), historyOf(timeline)],
    later: later.map((branches) => latestTimeline({ branches })),
    newest: Math.max(timeline, ...withWal, ...withHistory),
  };
}

/** `known`: see `endOfWal`. */
export function scanWal(
  server: Server,
  sizes: ControlDetails,
  branches: Wal['branches'],
  known: number,
): number {
  const { segmentBytes, pageBytes } = sizes;
  const pageAt = (lsn: number): Uint8Array | null => {
    const name = segmentFile(branches, lsn, segmentBytes);
    if (!existsSync(join(walFolder(server), name))) return null;
    const bytes = new Uint8Array(pageBytes);
    closing(openSegment(server, name), (file) =>
      readSync(file, bytes, 0, pageBytes, lsn % segmentBytes),
    );
    return bytes;
  };
  return asOwner(server.owner, () => {
    checkWalFormat({ ...sizes, pageAt }, sizes.walMagic, known);
    return endOfWal({ ...sizes, pageAt }, known);
  });
}
