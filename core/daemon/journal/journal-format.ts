/**
 * Encodes and decodes the journal file. Each line is a frame `crc32 sequence length json\n`. The crc (8 hex
 * digits) covers everything after it up to the newline; the length is that of the JSON in bytes. Frame 0
 * is the header; each later frame holds entries that were written together.
 *
 * Each frame is fsynced before the next one is written, so a crash can leave only the last frame incomplete.
 * An invalid frame before a valid one was damaged after it had been written.
 */
import { crc32 } from '../../base/address.ts';
import type { JournalEntry, JsonValue } from '../../ring/member/ports.ts';

export interface JournalHeader {
  /** False: earlier entries may be missing, and the member must abstain (R7). */
  readonly isComplete: boolean;
}

export type ReadJournal = {
  readonly header: JournalHeader;
  /** Entries of all frames before the first invalid one. */
  readonly entries: readonly JournalEntry[];
  readonly end:
    | { readonly kind: 'whole' }
    /** A crash left the last frame incomplete; it is ignored. */
    | { readonly kind: 'torn'; readonly lostBytes: number }
    /** Damaged from this byte on: acknowledged entries may be missing. */
    | { readonly kind: 'corrupt'; readonly atByte: number }
    /** Written in a format that this program does not know. */
    | { readonly kind: 'other-version'; readonly version: number };
};

const FORMAT = 'geobooth-journal';
const VERSION = 1;
const NEWLINE = 0x0a;
/** The checksum and the space after it. */
const CRC_BYTES = 9;

/** Encodes frame 0 of a file. */
export const encodeHeader = ({ isComplete }: JournalHeader): Uint8Array =>
  encodeFrame(0, { format: FORMAT, version: VERSION, isComplete });

/** Encodes a later frame. `sequence` counts from 1 in each file, without gaps. */
export const encodeEntries = (sequence: number, entries: readonly JournalEntry[]): Uint8Array =>
  encodeFrame(sequence, entries);

function encodeFrame(sequence: number, json: JsonValue): Uint8Array {
  const text = Buffer.from(JSON.stringify(json));
  const head = `${sequence} ${text.length} `;
  const frame = Buffer.allocUnsafe(CRC_BYTES + head.length + text.length + 1);
  frame.write(head, CRC_BYTES, 'latin1');
  text.copy(frame, CRC_BYTES + head.length);
  frame[frame.length - 1] = NEWLINE;
  const crc = crc32(frame.subarray(CRC_BYTES, -1)).toString(16).padStart(8, '0');
  frame.write(`${crc} `, 'latin1');
  return frame;
}

/** Tells a frame from all others that a member ever writes. */
export const markOf = (frame: Uint8Array): string => startOf(frame).split(' ', 2).join(' ');

const startOf = (frame: Uint8Array): string => String.fromCharCode(...frame.subarray(0, 48));

/** Accepts any bytes and never throws. */
export function readJournal(bytes: Uint8Array): ReadJournal {
  const lines = splitLines(bytes);
  const first = lines[0] === undefined ? null : readFrame(lines[0].bytes, 0);
  const version = readVersion(first);
  if (version !== null && version !== VERSION) {
    return { header: { isComplete: false }, entries: [], end: { kind: 'other-version', version } };
  }
  const header = readHeader(first);
  // The header was fsynced before the file got its name, so a missing header means damage.
  if (header === null) {
    return { header: { isComplete: false }, entries: [], end: { kind: 'corrupt', atByte: 0 } };
  }
  const entries: JournalEntry[] = [];
  for (const [index, line] of lines.entries()) {
    if (index === 0) continue;
    const found = readEntries(readFrame(line.bytes, index));
    if (found === null) return { header, entries, end: judgeEnd(lines.slice(index), bytes) };
    entries.push(...found);
  }
  return { header, entries, end: { kind: 'whole' } };
}

/**
 * Tells a crash from damage, for the part after the last valid frame. A crash leaves only the start of the
 * last frame, or zeros where its pages did not reach the disk; anything else is damage.
 */
function judgeEnd(rest: readonly Line[], bytes: Uint8Array): ReadJournal['end'] {
  const atByte = rest[0]?.atByte ?? 0;
  const left = bytes.subarray(atByte);
  const isOneLine = rest.length === 1 && rest[0]?.bytes === null;
  const mayBeTorn = (isOneLine && left.length < declaredBytes(left)) || hasHole(bytes, atByte);
  const hasGoodFrame = rest.some((line) => readFrame(line.bytes, null) !== null);
  return mayBeTorn && !hasGoodFrame
    ? { kind: 'torn', lostBytes: left.length }
    : { kind: 'corrupt', atByte };
}

const SECTOR_BYTES = 512;

/** Whether a sector, or its part from the start of the frame, has only zeros. */
function hasHole(bytes: Uint8Array, frameAt: number): boolean {
  for (let from = bytes.indexOf(0, frameAt); from !== -1;) {
    const nextSector = (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES;
    const startsSector = from === frameAt || from % SECTOR_BYTES === 0;
    if (startsSector && bytes.subarray(from, nextSector).every((byte) => byte === 0)) return true;
    from = bytes.indexOf(0, nextSector);
  }
  return false;
}

/** Length that the head of the frame states, including the newline; Infinity: the head is incomplete. */
function declaredBytes(frame: Uint8Array): number {
  const head = readHead(frame);
  return head === null ? Infinity : head.sizeBytes + head.jsonBytes + 1;
}

interface Line {
  readonly atByte: number;
  /** Without the newline; null: the newline is missing. */
  readonly bytes: Uint8Array | null;
}

function splitLines(bytes: Uint8Array): Line[] {
  const lines: Line[] = [];
  let start = 0;
  while (start < bytes.length) {
    const end = bytes.indexOf(NEWLINE, start);
    lines.push({ atByte: start, bytes: end === -1 ? null : bytes.subarray(start, end) });
    if (end === -1) break;
    start = end + 1;
  }
  return lines;
}

interface FrameHead {
  readonly sizeBytes: number;
  readonly crc: number;
  readonly sequence: number;
  readonly jsonBytes: number;
}

function readHead(frame: Uint8Array): FrameHead | null {
  const found = /^([0-9a-f]{8}) (0|[1-9][0-9]{0,14}) (0|[1-9][0-9]{0,9}) /.exec(startOf(frame));
  if (found === null) return null;
  const [text, crc, sequence, jsonBytes] = found;
  return {
    sizeBytes: text.length,
    crc: Number.parseInt(crc ?? '', 16),
    sequence: Number(sequence),
    jsonBytes: Number(jsonBytes),
  };
}

/** The JSON of a valid frame, else null. `sequence` null: accept any number. */
function readFrame(line: Uint8Array | null, sequence: number | null): { json: unknown } | null {
  const head = line === null ? null : readHead(line);
  if (line === null || head === null) return null;
  if (sequence !== null && head.sequence !== sequence) return null;
  const json = line.subarray(head.sizeBytes);
  if (json.length !== head.jsonBytes || crc32(line.subarray(CRC_BYTES)) !== head.crc) return null;
  return parse(json);
}

function parse(json: Uint8Array): { json: unknown } | null {
  try {
    return { json: JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(json)) };
  } catch {
    return null;
  }
}

function readVersion(frame: { readonly json: unknown } | null): number | null {
  const json = frame?.json;
  if (!isRecord(json) || json['format'] !== FORMAT) return null;
  return typeof json['version'] === 'number' ? json['version'] : null;
}

function readHeader(frame: { readonly json: unknown } | null): JournalHeader | null {
  const json = frame?.json;
  if (!isRecord(json) || json['format'] !== FORMAT || json['version'] !== VERSION) return null;
  return typeof json['isComplete'] === 'boolean' ? { isComplete: json['isComplete'] } : null;
}

function readEntries(frame: { readonly json: unknown } | null): readonly JournalEntry[] | null {
  const json = frame?.json;
  return Array.isArray(json) && json.every(isRecord) ? json : null;
}

const isRecord = (json: unknown): json is JournalEntry =>
  typeof json === 'object' && json !== null && !Array.isArray(json);
