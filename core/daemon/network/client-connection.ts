/**
 * Handles one connection of a client: reads one request, writes answers, closes after the last one, unless
 * a successful request has asked to keep the connection for the next one. Each phase has a time limit, except the wait for the member's decision.
 */
import type { Socket } from 'node:net';
import { OPT_KEEP_OPEN, HEADER_BYTES } from '../../ring/wire/byte-layout.ts';
import { readHeader } from '../../ring/wire/header.ts';
import type { RefusalReason } from '../../ring/wire/message.ts';
import { feed, requestStream, type StreamState } from '../../ring/wire/stream.ts';

export interface ConnectionLimits {
  /** Time from the connection to the complete request. */
  readonly requestMs: number;
  /** Time for a client to read what was written, and to close after the final answer. */
  readonly answerMs: number;
  /** Time from an answer to the next complete request on a connection that is kept. */
  readonly idleMs: number;
  /** Answers buffered in memory for one slow client. */
  readonly maxQueuedBytes: number;
  /** All that a client may send; bytes after the request are read and dropped up to this. */
  readonly maxReceivedBytes: number;
}

/** `reading` a request, `waiting` for the member, `closing`: the final answer is being sent; `idle`: kept for another request. */
export type ConnectionPhase = 'idle' | 'reading' | 'waiting' | 'closing';

/** Why a connection ended before its client got the final answer. */
export type DropReason =
  | RefusalReason
  | 'incomplete'
  | 'too-slow'
  | 'too-much'
  | 'too-many-connections'
  | 'too-many-requests'
  | 'connection-lost'
  | 'stopping';

export interface ConnectionEvents {
  /** Asks whether there is room for another idle connection. */
  readonly mayIdle: () => boolean;
  /** Called with each complete request; returns false when too many are waiting. */
  readonly onRequest: (bytes: Uint8Array) => boolean;
  /** Called once, last, when the socket is closed; null: the client got everything. */
  readonly onClosed: (reason: DropReason | null) => void;
}

export interface ClientConnection {
  readonly phase: () => ConnectionPhase;
  /** The client has closed its side: it may still read, or be gone. */
  readonly hasEnded: () => boolean;
  readonly answer: (bytes: Uint8Array, isFinal: boolean) => void;
  /** Sends what was written so far, then closes. */
  readonly finish: () => void;
  readonly drop: (reason: DropReason) => void;
}

/** The socket must allow half-open connections. */
export function clientConnection(
  socket: Socket,
  limits: ConnectionLimits,
  events: ConnectionEvents,
): ClientConnection {
  let phase: ConnectionPhase = 'reading';
  let dropReason: DropReason | null = null;
  let [hasEnded, keepsOpen] = [false, false];
  let timer: NodeJS.Timeout | undefined;

  const drop = (reason: DropReason): void => {
    dropReason ??= reason;
    socket.destroy();
  };
  const limitTime = (spanMs: number, reason: DropReason): void => {
    clearTimeout(timer);
    timer = setTimeout(() => drop(reason), spanMs);
  };
  const finish = (): void => {
    phase = 'closing';
    limitTime(limits.answerMs, 'too-slow');
    socket.end();
  };
  const answer = (bytes: Uint8Array, isFinal: boolean): void => {
    if (phase !== 'waiting' || socket.destroyed) return;
    if (socket.writableLength + bytes.length > limits.maxQueuedBytes) {
      drop('too-slow');
      return;
    }
    limitTime(limits.answerMs, 'too-slow');
    socket.write(bytes, () => {
      // No limit while the client waits for the next answer.
      if (phase === 'waiting' && socket.writableLength === 0) clearTimeout(timer);
    });
    if (!isFinal) return;
    if (!keepsOpen || hasEnded || !isSuccess(bytes) || !events.mayIdle()) return finish();
    phase = 'idle';
    limitTime(limits.idleMs, 'incomplete');
    readNext();
  };

  const onWhole = (bytes: Uint8Array): void => {
    keepsOpen = (readHeader(bytes).opts & OPT_KEEP_OPEN) !== 0;
    phase = 'waiting';
    clearTimeout(timer);
    if (!events.onRequest(bytes)) drop('too-many-requests');
  };
  limitTime(limits.requestMs, 'incomplete');
  const readNext = readRequest(socket, limits.maxReceivedBytes, { drop, onWhole });
  socket.on('end', () => {
    hasEnded = true;
    if (phase === 'reading' || phase === 'idle') drop('incomplete');
  });
  // Closing during an answer resets the connection; a client may do that.
  socket.on('error', () => {
    dropReason ??= 'connection-lost';
  });
  socket.once('close', () => {
    clearTimeout(timer);
    const hasAll = phase === 'closing' && socket.writableFinished;
    events.onClosed(phase === 'idle' ? null : (dropReason ?? (hasAll ? null : 'connection-lost')));
  });
  return { phase: () => phase, hasEnded: () => hasEnded, answer, finish, drop };
}

/** A client without the key gets no such answer, so it cannot occupy the room for idle connections. */
const isSuccess = (answer: Uint8Array): boolean =>
  answer.length >= HEADER_BYTES && readHeader(answer).result === 0;

/**
 * Passes the request on once. Later bytes are read and dropped, because closing a socket with
 * unread bytes resets it, and the client would lose its answer. The returned function lets the next request begin.
 */
function readRequest(
  socket: Socket,
  maxReceivedBytes: number,
  use: { drop: (reason: DropReason) => void; onWhole: (bytes: Uint8Array) => void },
): () => void {
  let stream: StreamState | null = requestStream;
  let receivedBytes = 0;
  socket.on('data', (chunk: Buffer) => {
    receivedBytes += chunk.length;
    if (receivedBytes > maxReceivedBytes) {
      use.drop('too-much');
      return;
    }
    if (stream === null) return;
    const outcome = feed(stream, chunk);
    stream = outcome.kind === 'needs-more' ? outcome.state : null;
    if (outcome.kind === 'complete') use.onWhole(outcome.bytes);
    if (outcome.kind === 'refused') use.drop(outcome.reason);
  });
  return () => {
    [stream, receivedBytes] = [requestStream, 0];
  };
}
