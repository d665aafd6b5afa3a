/**
 * Finds the end of the last complete record in the WAL files. A server that is stopped, has not opened yet or has not replayed
 * everything cannot tell that, and pg_waldump reports it only in the text of an error. The layout is that of xlog_internal.h and
 * xlogrecord.h, and is the same in all supported versions.
 */
import { IS_LITTLE_ENDIAN, type ControlDetails } from './control-file.ts';
import { viewOf } from '../../../../core/ring/wire/byte-layout.ts';
import { PostgresFailure } from './failure.ts';

export interface WalSource extends Pick<ControlDetails, 'segmentBytes' | 'pageBytes'> {
  /** The bytes of the page that begins there; null: there is no such file. */
  readonly pageAt: (lsn: number) => Uint8Array | null;
}

const PAGE = { magic: 0, info: 2, address: 8, continued: 16 } as const;
const PAGE_HEADER_BYTES = { short: 24, long: 40 } as const;
const [CONTINUES_RECORD, REPLACES_RECORD] = [0x1, 0x8];
const RECORD = { previous: 8, info: 16, manager: 17, crc: 20 } as const;
const RECORD_HEADER_BYTES = 24;
/** The record that ends a segment early. */
const SWITCH = { manager: 0, info: 0x40 } as const;

export const roundedDown = (lsn: number, unit: number): number => lsn - (lsn % unit);
const roundedUp = (lsn: number, unit: number): number => roundedDown(lsn + unit - 1, unit);

export const pageHeaderBytes = (start: number, segmentBytes: number): number =>
  PAGE_HEADER_BYTES[start % segmentBytes === 0 ? 'long' : 'short'];

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, index) => {
  let value = index;
  for (let bit = 0; bit < 8; bit += 1) value = (value >>> 1) ^ (value & 1 ? 0x82f6_3b78 : 0);
  return value;
});

function withCrc32c(before: number, bytes: Uint8Array): number {
  let crc = before;
  for (const byte of bytes) crc = (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8);
  return crc;
}

interface Page {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly headerBytes: number;
  readonly info: number;
}

type Pages = (start: number) => Page | null;

/** A recycled file still has the pages of its former place. */
function pagesOf({ pageAt, segmentBytes }: WalSource): Pages {
  let last: readonly [number, Page | null] = [-1, null];
  const read: Pages = (start) => {
    const bytes = pageAt(start);
    if (bytes === null) return null;
    const view = viewOf(bytes);
    if (Number(view.getBigUint64(PAGE.address, IS_LITTLE_ENDIAN)) !== start) return null;
    return {
      bytes,
      view,
      headerBytes: pageHeaderBytes(start, segmentBytes),
      info: view.getUint16(PAGE.info, IS_LITTLE_ENDIAN),
    };
  };
  return (start) => {
    if (last[0] !== start) last = [start, read(start)];
    return last[1];
  };
}

/** Throws if the segment with this position has another version of the format, in which a scan could miss records. */
export function checkWalFormat(source: WalSource, magic: number | null, lsn: number): void {
  const first = pagesOf(source)(roundedDown(lsn, source.segmentBytes));
  const found = first?.view.getUint16(PAGE.magic, IS_LITTLE_ENDIAN) ?? magic;
  if (magic !== null && found !== null && found !== magic)
    throw new PostgresFailure(
      `the WAL has the format ${found.toString(16)} instead of ${magic.toString(16)}, so geobooth cannot read it`,
    );
}

interface WalRecord {
  readonly begin: number;
  readonly end: number;
  /** Where it says that the record before it begins. */
  readonly previous: number;
}

/** The record that follows this boundary; null: it is incomplete or damaged. */
function recordAfter(source: WalSource, pages: Pages, lsn: number): WalRecord | null {
  const header = new Uint8Array(RECORD_HEADER_BYTES);
  let [begin, length, read, crc] = [0, 0, 0, -1];
  for (let start = roundedDown(lsn, source.pageBytes); ; start += source.pageBytes) {
    const page = pages(start);
    if (page === null) return null;
    // After a crash in the middle of a record, the server continues on the first missing page.
    if (read > 0 && (page.info & REPLACES_RECORD) !== 0) return recordAfter(source, pages, start);
    const offset = Math.max(lsn - start, page.headerBytes);
    if (read === 0)
      [begin, length] = [start + offset, page.view.getUint32(offset, IS_LITTLE_ENDIAN)];
    if (length < RECORD_HEADER_BYTES) return null;
    const part = page.bytes.subarray(offset, offset + length - read);
    const ofHeader = Math.max(0, RECORD_HEADER_BYTES - read);
    if (ofHeader > 0) header.set(part.subarray(0, ofHeader), read);
    crc = withCrc32c(crc, part.subarray(ofHeader));
    read += part.length;
    if (read < length) continue;
    if (
      ~withCrc32c(crc, header.subarray(0, RECORD.crc)) !==
      viewOf(header).getInt32(RECORD.crc, IS_LITTLE_ENDIAN)
    )
      return null;
    const isSwitch =
      header[RECORD.manager] === SWITCH.manager &&
      ((header[RECORD.info] ?? 0) & 0xf0) === SWITCH.info;
    const end = roundedUp(start + offset + part.length, isSwitch ? source.segmentBytes : 8);
    return {
      begin,
      end,
      previous: Number(viewOf(header).getBigUint64(RECORD.previous, IS_LITTLE_ENDIAN)),
    };
  }
}

/** Where the first record begins on that page or a later one; null: nowhere. */
function firstRecordFrom({ pageBytes }: WalSource, pages: Pages, from: number): number | null {
  for (let start = from; ; start += pageBytes) {
    const page = pages(start);
    if (page === null) return null;
    const continued =
      (page.info & CONTINUES_RECORD) === 0
        ? 0
        : page.view.getUint32(PAGE.continued, IS_LITTLE_ENDIAN);
    const offset = page.headerBytes + roundedUp(continued, 8);
    if (offset < pageBytes) return start + offset;
  }
}

/** The record that ends at this boundary; null: it does not begin on the same page. */
function recordBefore(source: WalSource, pages: Pages, lsn: number): WalRecord | null {
  let end = firstRecordFrom(source, pages, roundedDown(lsn, source.pageBytes)) ?? lsn;
  while (end < lsn) {
    const record = recordAfter(source, pages, end);
    if (record === null || record.end === lsn) return record;
    ({ end } = record);
  }
  return null;
}

/** `known`: a boundary between two records that the copy has reached. A segment is flushed before the next one begins, so only the last ones are read. */
export function endOfWal(source: WalSource, known: number): number {
  const { segmentBytes } = source;
  const pages = pagesOf(source);
  const endAfter = (from: number): number => {
    for (let last = recordBefore(source, pages, from); ;) {
      const end = last?.end ?? from;
      const next = recordAfter(source, pages, end);
      // The rest of a standby's last page can have old records, whose checksums are right.
      if (next === null || (last !== null && next.previous !== last.begin)) return end;
      last = next;
    }
  };
  let unwritten = roundedDown(known, segmentBytes);
  while (pages(unwritten) !== null) unwritten += segmentBytes;
  for (let segment = unwritten - segmentBytes; segment > known; segment -= segmentBytes) {
    const first = firstRecordFrom(source, pages, segment);
    const end = first === null ? null : endAfter(first);
    if (end !== null && end !== first) return end;
  }
  return endAfter(known);
}
