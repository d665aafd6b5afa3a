/**
 * Sends client requests over TCP: one request per connection, which is never
 * half-closed. Each answer is authenticated, and limited in size and time.
 */
import { connect, type Socket } from 'node:net';
import { withPort } from '../base/address.ts';
import { errnoText, systemErrorCode } from '../host/errno.ts';
import { problem, type Problem, err, ok, type Result, causedBy } from '../base/problem.ts';
import type { RingMember } from '../ring/config/model.ts';
import type { AuthKey } from '../ring/wire/authentication.ts';
import { decodeAnswer, type OpenedAnswer } from '../ring/wire/decode-answer.ts';
import { encodeRequest } from '../ring/wire/encode.ts';
import type { ClientAnswer, ClientRequest, RefusalReason } from '../ring/wire/message.ts';
import { nextSentAt } from '../ring/wire/sent-at.ts';
import { answerStream, feed, type StreamState } from '../ring/wire/stream.ts';
import { silence, type Conversation, type Dial } from './dial.ts';

/** The same as booth's client. */
const CONNECT_MS = 10_000;

/** Connects with the ring's key; null: without authentication. */
export const tcpDial =
  (key: AuthKey | null, leadMs = 0): Dial =>
  (to, request) => {
    const line = openLine(to);
    return {
      next: line.ask(request, { key, leadMs, keepsOpen: false }),
      close: () => void line.socket.destroy(),
    };
  };

/** A connection to a member. */
export interface Line {
  readonly socket: Socket;
  /** Sends a request as soon as the connection is open. Returns the reader of its answers. */
  readonly ask: (
    request: ClientRequest,
    how: { readonly key: AuthKey | null; readonly leadMs: number; readonly keepsOpen: boolean },
  ) => Conversation['next'];
}

export function openLine({ address, port }: RingMember): Line {
  const socket = connect({ host: address.text, port, keepAlive: true, noDelay: true });
  const timer = setTimeout(() => {
    socket.destroy(new Error('no connection in 10 s'));
  }, CONNECT_MS);
  socket.once('connect', () => clearTimeout(timer)).once('close', () => clearTimeout(timer));
  const read = readerOf(socket);
  return {
    socket,
    ask: (request, { key, leadMs, keepsOpen }) => {
      const write = (): void =>
        void socket.write(
          encodeRequest(request, nextSentAt(null, epochMsExactly() + leadMs), key, keepsOpen),
        );
      if (socket.connecting) socket.once('connect', write);
      else write();
      return answersOf(socket, read, { peer: withPort(address.text, port), key });
    },
  };
}

/**
 * The wall clock in microseconds. Otherwise two clients that send the same request in the same
 * millisecond would send the same bytes, and the second would be refused as a replay.
 */
const epochMsExactly = (): number =>
  Date.now() + Number(process.hrtime.bigint() % 1_000_000n) / 1_000_000;

interface Talk {
  /** Address and port, for messages. */
  readonly peer: string;
  readonly key: AuthKey | null;
}

type Reading =
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'end' }
  | { readonly kind: 'too-late' }
  | { readonly kind: 'failed'; readonly error: Error };

function answersOf(
  socket: Socket,
  read: () => Promise<Reading>,
  { peer, key }: Talk,
): Conversation['next'] {
  let surplus: Uint8Array = new Uint8Array(0);

  return async (silenceMs: number): Promise<Result<ClientAnswer, Problem>> => {
    const deadline = deadlineIn(silenceMs);
    let state: StreamState = answerStream;
    let bytes = surplus;
    try {
      for (;;) {
        const outcome = feed(state, bytes);
        if (outcome.kind === 'refused') return err(invalidAnswer(peer, outcome.reason));
        if (outcome.kind === 'complete') {
          surplus = outcome.surplus;
          const opened = decodeAnswer(outcome.bytes, key);
          return opened.ok ? ok(timed(opened.value)) : err(invalidAnswer(peer, opened.error));
        }
        state = outcome.state;
        const reading = await Promise.race([read(), deadline.passed]);
        if (reading.kind !== 'bytes') return err(describe(reading, { peer, silenceMs, socket }));
        bytes = reading.bytes;
      }
    } finally {
      deadline.cancel();
    }
  };
}

/** The time of a refusal shows whose clock is wrong. */
const timed = ({ answer, sentAt }: OpenedAnswer): ClientAnswer =>
  answer.form === 'header' && answer.result === 'auth-failed' ? { ...answer, sentAt } : answer;

/** Reads one chunk per call; later ones wait in the socket's buffer. */
function readerOf(socket: Socket): () => Promise<Reading> {
  let ending: Reading | null = null;
  let wake: () => void = () => undefined;
  const finish = (reading: Reading): void => {
    ending ??= reading;
    wake();
  };
  socket.on('readable', () => {
    wake();
  });
  socket.once('end', () => {
    finish({ kind: 'end' });
  });
  socket.on('error', (error) => {
    finish({ kind: 'failed', error });
  });
  socket.once('close', () => {
    finish({ kind: 'end' });
  });
  return async () => {
    for (;;) {
      const chunk: unknown = socket.read();
      if (chunk instanceof Uint8Array) return { kind: 'bytes', bytes: chunk };
      if (ending !== null) return ending;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
}

function deadlineIn(spanMs: number): {
  readonly passed: Promise<Reading>;
  readonly cancel: () => void;
} {
  let timer: NodeJS.Timeout | undefined;
  const passed = new Promise<Reading>((resolve) => {
    timer = setTimeout(() => {
      resolve({ kind: 'too-late' });
    }, spanMs);
  });
  return {
    passed,
    cancel: () => {
      clearTimeout(timer);
    },
  };
}

function describe(
  reading: Exclude<Reading, { kind: 'bytes' }>,
  talk: { readonly peer: string; readonly silenceMs: number; readonly socket: Socket },
): Problem {
  const { peer } = talk;
  if (reading.kind === 'end') {
    return problem('closed-early', `${peer} closed the connection before the answer was complete`);
  }
  if (reading.kind === 'too-late') {
    const secs = talk.silenceMs / 1000;
    return talk.socket.connecting
      ? problem(
          'no-connection',
          `cannot connect to ${peer} within ${secs} s; is that host up, and its port open?`,
        )
      : problem(silence, `no answer from ${peer} within ${secs} s`);
  }
  const [cause, reason] = [systemErrorCode(reading.error), errnoText(reading.error)];
  // Only a host that is up refuses a connection.
  const question =
    cause === 'ECONNREFUSED'
      ? 'is boothd running?'
      : cause === 'EHOSTUNREACH'
        ? 'is that host up, and its port open?'
        : 'is the network up?';
  return talk.socket.bytesWritten === 0
    ? causedBy(cause, problem('no-connection', `cannot connect to ${peer}: ${reason}; ${question}`))
    : problem('connection-lost', `lost the connection to ${peer}: ${reason}`);
}

/** Explains why an answer is invalid, and what to check. */
function invalidAnswer(peer: string, reason: RefusalReason): Problem {
  const isAuthentication = ['not-authenticated', 'bad-hash-id', 'bad-mac'].includes(reason);
  return isAuthentication
    ? problem(
        'answer-not-authentic',
        `the answer of ${peer} is not authentic (${reason}); compare the authfiles of both hosts`,
      )
    : problem(
        'answer-unreadable',
        `the answer of ${peer} does not come from a booth daemon (${reason}); is this the port of boothd?`,
      );
}
