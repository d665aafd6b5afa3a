/** Reads parts of the WAL for another site, and stores those that another site has sent (`decide/wal-transfer.ts`). */
import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  openSync,
  readSync,
  renameSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { latestTimeline } from '../decide/wal.ts';
import type { Wal, WalChunk, WalRequest } from '../documents/notes.ts';
import { PostgresFailure } from '../server/failure.ts';
import { asOwner, flushPath, readAsOwner, writeAsOwner } from '../server/owner.ts';
import { walFolder, type Server } from '../server/server.ts';
import { isHistory, segmentFile, timelineOf, walFiles } from '../server/wal-files.ts';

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
  const path = join(walFolder(server), segmentFile(wal.branches, from, segmentBytes));
  const descriptor = asOwner(server.owner, () => openSync(path, 'r'));
  try {
    if (readSync(descriptor, plain, 0, plain.length, offset) < plain.length)
      throw new PostgresFailure(`${path} is shorter than a WAL segment`);
  } finally {
    closeSync(descriptor);
  }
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
    .map((name) => [name, readAsOwner(server.owner, join(walFolder(server), name)) ?? ''] as const);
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
  const pathAt = (lsn: number): string =>
    join(walFolder(server), segmentFile(historyAt(branches, lsn), from, segmentBytes));
  const path = pathAt(from);
  asOwner(server.owner, () => {
    if (!existsSync(path)) createSegment(path, pathAt(from - 1), offset, segmentBytes);
    const descriptor = openSync(path, 'r+');
    try {
      if (writeSync(descriptor, plain, 0, plain.length, offset) < plain.length)
        throw new PostgresFailure(`cannot write all of ${path}; its disk may be full`);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  });
  // A standby heads for the last of consecutive numbers, so it must not see an abandoned timeline before the one that follows it.
  for (const name of Object.keys(histories).filter(isHistory).toSorted().toReversed())
    writeAsOwner(server.owner, join(walFolder(server), name), histories[name] ?? '');
}

/** The first segment of a timeline begins with the WAL of the timeline before it, which is in `earlier`. */
function createSegment(path: string, earlier: string, offset: number, segmentBytes: number): void {
  const temporary = join(dirname(path), 'geobooth-segment');
  if (offset === 0) writeFileSync(temporary, '', { mode: 0o600 });
  else copyFileSync(earlier, temporary);
  truncateSync(temporary, offset);
  truncateSync(temporary, segmentBytes);
  flushPath(temporary);
  renameSync(temporary, path);
  flushPath(dirname(path));
}
