/** Remembers which promotions of this site have kept every acknowledged commit. A missing entry only means that this is unknown. */
import { join } from 'node:path';
import { readAsOwner, removeDurably, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { ownFolder, type Server } from './server.ts';

const KEPT = 32;

const fileOf = (server: Server): string => join(ownFolder(server), 'lossless-timelines');

export const losslessTimelinesOf = (server: Server): readonly number[] =>
  readAsOwner(server.owner, fileOf(server))?.match(/\d+/g)?.map(Number) ?? [];

/** Never throws, because the promotion has succeeded. */
export function noteLosslessTimeline(server: Server, timeline: number): void {
  try {
    const all = [...losslessTimelinesOf(server), timeline].slice(-KEPT);
    writeAsOwner(server.owner, fileOf(server), `${all.join('\n')}\n`);
  } catch {
    // A standby that cannot be rewound then waits for an operator.
  }
}

const unsyncedFile = (server: Server): string => join(ownFolder(server), 'unsynced-until');

/** Before this position, the server may have acknowledged commits without any standby. */
export const unsyncedLsnOf = (server: Server): number =>
  Number(readAsOwner(server.owner, unsyncedFile(server))) || 0;

export const noteUnsyncedLsn = (server: Server, lsn: number): void =>
  writeAsOwner(server.owner, unsyncedFile(server), `${String(lsn)}\n`);

/** Only one ring keeps the numbers of timelines unique, so those of an earlier setup prove nothing. */
export const forgetLosslessTimelines = (server: Server): void =>
  removeDurably(server.owner, fileOf(server));
