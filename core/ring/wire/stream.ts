/**
 * Splits a TCP stream into messages by their length field, and limits how many bytes are kept for a
 * peer. The caller handles timeouts.
 */
import { KEEPER_REQUEST } from './codes.ts';
import { judgeMagicAndVersion, readHeader, type Header } from './header.ts';
import {
  HEADER_BYTES,
  MAX_ANSWER_BYTES,
  MAX_KEEPER_BYTES,
  MAX_REQUEST_BYTES,
} from './byte-layout.ts';
import type { RefusalReason } from './message.ts';

/** The part of a message that has arrived. Never changed in place. */
export interface StreamState {
  readonly maxBytes: number;
  /** The header, or the part of it that has arrived. */
  readonly head: Uint8Array;
  /** The bytes after the header, newest piece first, so that many small pieces need no copying. */
  readonly body: Piece | null;
  readonly sizeBytes: number;
}

interface Piece {
  readonly bytes: Uint8Array;
  readonly before: Piece | null;
}

export type StreamOutcome =
  | { readonly kind: 'needs-more'; readonly state: StreamState }
  | {
      readonly kind: 'complete';
      /** Exactly one message. */
      readonly bytes: Uint8Array;
      /** The bytes after the message: the start of the next answer. Ignore them after a request. */
      readonly surplus: Uint8Array;
    }
  | { readonly kind: 'refused'; readonly reason: RefusalReason };

const empty = new Uint8Array(0);

/** For a server: one request of at most 1024 bytes, unless it is that of a keeper. */
export const requestStream: StreamState = {
  maxBytes: MAX_REQUEST_BYTES,
  head: empty,
  body: null,
  sizeBytes: 0,
};

/** For a client: answers of at most 4 MiB, one after another (each from a fresh state). */
export const answerStream: StreamState = { ...requestStream, maxBytes: MAX_ANSWER_BYTES };

/**
 * Adds the next chunk. Its bytes are copied, so the caller may reuse it. A message with an invalid header is refused as
 * soon as the header is complete. Do not call this again after `complete` or `refused`.
 */
export function feed(state: StreamState, chunk: Uint8Array): StreamOutcome {
  const missing = HEADER_BYTES - state.head.length;
  const head = missing > 0 ? concat(state.head, chunk.subarray(0, missing)) : state.head;
  const body = missing > 0 ? chunk.subarray(missing) : chunk;
  if (head.length < HEADER_BYTES) {
    return { kind: 'needs-more', state: { ...state, head, sizeBytes: head.length } };
  }
  const reason = judgeHeader(head, state.maxBytes);
  if (reason !== null) return { kind: 'refused', reason };
  const { length } = readHeader(head);
  const wanted = length - (missing > 0 ? HEADER_BYTES : state.sizeBytes);
  const taken: Piece = { bytes: body.slice(0, wanted), before: state.body };
  const sizeBytes = length - wanted + taken.bytes.length;
  if (sizeBytes < length) {
    // Ignore empty chunks, so that they cannot make the list grow without limit.
    const pieces = taken.bytes.length === 0 ? state.body : taken;
    return { kind: 'needs-more', state: { ...state, head, body: pieces, sizeBytes } };
  }
  return { kind: 'complete', bytes: join(head, taken, length), surplus: body.slice(wanted) };
}

function judgeHeader(head: Uint8Array, maxBytes: number): RefusalReason | null {
  const foreign = judgeMagicAndVersion(head);
  if (foreign !== null) return foreign;
  const header = readHeader(head);
  if (header.length < HEADER_BYTES) return 'bad-length';
  return header.length > Math.max(maxBytes, requestBytesMax(header)) ? 'too-long' : null;
}

export const requestBytesMax = ({ reason }: Header): number =>
  reason === KEEPER_REQUEST ? MAX_KEEPER_BYTES : MAX_REQUEST_BYTES;

function concat(a: Uint8Array, b: Uint8Array): Uint8Array {
  const joined = new Uint8Array(a.length + b.length);
  joined.set(a);
  joined.set(b, a.length);
  return joined;
}

function join(head: Uint8Array, last: Piece, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  bytes.set(head);
  let end = sizeBytes;
  for (let piece: Piece | null = last; piece !== null; piece = piece.before) {
    end -= piece.bytes.length;
    bytes.set(piece.bytes, end);
  }
  return bytes;
}
