/** Reads parts of the WAL for another site, and stores those that another site has sent (`decide/wal-transfer.ts`). */
import { existsSync, fsyncSync, ftruncateSync, readSync, renameSync, writeSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { latestTimeline } from '../decide/wal.ts';
import type { Wal, WalChunk, WalRequest } from '../documents/notes.ts';
import { PostgresFailure } from '../server/failure.ts';
import {
  asOwner,
  closing,
  flushAsOwner,
  openAsOwner,
  readAsOwner,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { walFolder, type Server } from '../server/server.ts';
import { isHistory, openSegment, segmentFile, timelineOf, walFiles } from '../server/wal-files.ts';

/** A note has room for this much beside its other content. */
const COMPRESSED_MAX = 18_000;
const PLAIN_MAX = 1 << 20;

export interface WalPlace {
  readonly server: Server;
  readonly wal: Wal;
  readonly segmentBytes: number;
}

/**
 * WAL is passed on one timeline after the other, as a WAL sender does. A standby ends with an error if it has read the segment of a
 * later timeline, and that ends before the fork.
 */
const historyAt = (branches: Wal['branches'], lsn: number): Wal['branches'] =>
  branches.filter(({ begin }) => begin <= lsn);

export function readChunk({ server, wal, segmentBytes }: WalPlace, request: WalRequest): WalChunk {
  const { from } = request;
  const offset = from % segmentBytes;
  const end = wal.branches.find(({ begin }) => begin > from)?.begin ?? wal.end;
  const plain = Buffer.alloc(Math.min(PLAIN_MAX, segmentBytes - offset, end - from));
  const segment = segmentFile(wal.branches, from, segmentBytes);
  if (
    closing(openSegment(server, segment), (file) =>
      readSync(file, plain, 0, plain.length, offset),
    ) < plain.length
  )
    throw new PostgresFailure(`${join(walFolder(server), segment)} is shorter than a WAL segment`);
  let [length, bytes] = [plain.length, deflateRawSync(plain, { level: 1 })];
  while (bytes.length > COMPRESSED_MAX) {
    length = Math.floor((0.9 * length * COMPRESSED_MAX) / bytes.length);
    bytes = deflateRawSync(plain.subarray(0, length), { level: 1 });
  }
  const { timeline } = latestTimeline({ branches: historyAt(wal.branches, from) });
  const histories = walFiles(server)
    .filter(
      (name) =>
        isHistory(name) && timelineOf(name) > request.timeline && timelineOf(name) <= timeline,
    )
    .map(
      (name) =>
        [
          name,
          readAsOwner(server.owner, join(walFolder(server), name), { mayBeLink: true }) ?? '',
        ] as const,
    );
  return {
    request,
    timeline: latestTimeline(wal).timeline,
    until: from + length,
    bytes: bytes.toString('base64'),
    histories: Object.fromEntries(histories),
  };
}

/** Changes no byte before the end of the WAL. `branches` is the history of the site that has sent the chunk. */
export function appendChunk(
  { server, wal, segmentBytes }: WalPlace,
  branches: Wal['branches'],
  { request: { from }, until, bytes, histories }: WalChunk,
): void {
  const offset = from % segmentBytes;
  const plain = inflateRawSync(Buffer.from(bytes, 'base64'), { maxOutputLength: PLAIN_MAX });
  if (from < wal.end || plain.length !== until - from || offset + plain.length > segmentBytes)
    throw new PostgresFailure('the WAL from the other site does not continue the WAL here');
  const nameAt = (lsn: number): string => segmentFile(historyAt(branches, lsn), from, segmentBytes);
  const path = join(walFolder(server), nameAt(from));
  if (!existsSync(path)) createSegment({ server, segmentBytes }, path, nameAt(from - 1), offset);
  closing(openAsOwner(server.owner, path, 'r+', { mayBeLink: true }), (file) => {
    if (writeSync(file, plain, 0, plain.length, offset) < plain.length)
      throw new PostgresFailure(`cannot write all of ${path}; its disk may be full`);
    fsyncSync(file);
  });
  // A standby heads for the last of consecutive numbers, so it must not see an abandoned timeline before the one that follows it.
  for (const name of Object.keys(histories).filter(isHistory).toSorted().toReversed())
    writeAsOwner(server.owner, join(walFolder(server), name), histories[name] ?? '');
}

/** The first segment of a timeline begins with the WAL of the timeline before it, which is in `earlier`. */
function createSegment(
  { server, segmentBytes }: Omit<WalPlace, 'wal'>,
  path: string,
  earlier: string,
  offset: number,
): void {
  const { owner } = server;
  const temporary = join(dirname(path), 'geobooth-segment');
  closing(openAsOwner(owner, temporary, 'w'), (file) => {
    for (let start = 0; start < offset; start += PLAIN_MAX) {
      const part = Buffer.alloc(Math.min(PLAIN_MAX, offset - start));
      closing(openSegment(server, earlier), (source) =>
        readSync(source, part, 0, part.length, start),
      );
      if (writeSync(file, part) < part.length)
        throw new PostgresFailure(`cannot write all of ${temporary}; its disk may be full`);
    }
    ftruncateSync(file, segmentBytes);
    fsyncSync(file);
  });
  asOwner(owner, () => renameSync(temporary, path));
  flushAsOwner(owner, dirname(path));
}
