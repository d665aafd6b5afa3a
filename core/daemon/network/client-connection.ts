/**
 * Handles one connection of a client: reads one request, writes answers, closes
 * after the last one. Each phase has a time limit, except the wait for the member's decision.
 */
import type { Socket } from 'node:net';
import type { RefusalReason } from '../../ring/wire/message.ts';
import { feed, requestStream, type StreamState } from '../../ring/wire/stream.ts';

export interface ConnectionLimits {
  /** Time from the connection to the complete request. */
  readonly requestMs: number;
  /** Time for a client to read what was written, and to close after the final answer. */
  readonly answerMs: number;
  /** Answers buffered in memory for one slow client. */
  readonly maxQueuedBytes: number;
  /** All that a client may send; bytes after the request are read and dropped up to this. */
  readonly maxReceivedBytes: number;
}

/** `reading` a request, `waiting` for the member, `closing`: the final answer is being sent. */
export type ConnectionPhase = 'reading' | 'waiting' | 'closing';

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
  /** Called at most once, with the complete request; returns false when too many are waiting. */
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
  let hasEnded = false;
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
    if (isFinal) finish();
  };

  const onWhole = (bytes: Uint8Array): void => {
    phase = 'waiting';
    clearTimeout(timer);
    if (!events.onRequest(bytes)) drop('too-many-requests');
  };
  limitTime(limits.requestMs, 'incomplete');
  readRequest(socket, limits.maxReceivedBytes, { drop, onWhole });
  socket.on('end', () => {
    hasEnded = true;
    if (phase === 'reading') drop('incomplete');
  });
  // Closing during an answer resets the connection; a client may do that.
  socket.on('error', () => {
    dropReason ??= 'connection-lost';
  });
  socket.once('close', () => {
    clearTimeout(timer);
    const hasAll = phase === 'closing' && socket.writableFinished;
    events.onClosed(dropReason ?? (hasAll ? null : 'connection-lost'));
  });
  return { phase: () => phase, hasEnded: () => hasEnded, answer, finish, drop };
}

/**
 * Passes the request on once. Later bytes are read and dropped, because closing a socket with
 * unread bytes resets it, and the client would lose its answer.
 */
function readRequest(
  socket: Socket,
  maxReceivedBytes: number,
  use: { drop: (reason: DropReason) => void; onWhole: (bytes: Uint8Array) => void },
): void {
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
}
