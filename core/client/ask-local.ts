/** Sends one HTTP request to the daemon of this host over its unix socket. `node:http` loads much faster than undici. */
import { type ClientRequest, request } from 'node:http';
import { type Problem, err, ok, type Result } from '../base/problem.ts';
import { errnoCode } from '../host/errno.ts';
import { unlessStopped } from './stopped-daemon.ts';
import { spanText } from '../base/span.ts';
import { startHangTimer } from '../host/hang-timer.ts';
import { listenersAt } from '../host/socket-holder.ts';

export interface Exchange {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
  readonly timeoutMs: number;
  /** A local daemon that makes progress gets more time than `timeoutMs`, but not more than this. */
  readonly longestMs?: number | undefined;
}

export interface Answered {
  readonly status: number;
  readonly text: string;
}

export type LocalFailure =
  /** The process of the daemon is stopped (SIGSTOP). */
  | { readonly kind: 'stopped'; readonly found: Problem }
  /** There is no whole answer of at most `bytesMax` within the time. */
  | { readonly kind: 'failed'; readonly thrown: unknown };

export async function askLocal(
  socketPath: string,
  question: Exchange,
  bytesMax: number,
): Promise<Result<Answered, LocalFailure>> {
  const { method, path, body } = question;
  const headers = { ...question.headers, 'content-length': Buffer.byteLength(body ?? '') };
  const sent = request({ socketPath, method, path, headers, agent: false }).end(body ?? '');
  const answer = answerTo(sent, { ...question, socketPath }, bytesMax).then(
    (answered): Result<Answered, LocalFailure> => ok(answered),
    (thrown: unknown): Result<Answered, LocalFailure> => err({ kind: 'failed', thrown }),
  );
  try {
    const place = { path: socketPath };
    return await unlessStopped<Answered, LocalFailure>(place, answer, (found) => ({
      kind: 'stopped',
      found,
    }));
  } finally {
    // An open connection would keep the process from ending.
    sent.destroy();
  }
}

const answerTo = (
  sent: ClientRequest,
  { socketPath, timeoutMs, longestMs = Infinity }: Exchange & { readonly socketPath: string },
  bytesMax: number,
): Promise<Answered> =>
  new Promise((resolve, reject) => {
    let server: readonly number[] | undefined;
    const timer = startHangTimer(
      timeoutMs,
      () => (server ??= listenersAt(socketPath)),
      (waitedMs) => {
        const late = new Error(`timeout after ${spanText(waitedMs)}`);
        reject(Object.assign(late, { name: 'TimeoutError' }));
      },
      longestMs,
    );
    const cutOff = (): void => reject(new Error('it closed the connection before it had answered'));
    sent.on('close', () => timer.cancel());
    sent.on('error', (thrown) => (errnoCode(thrown) === 'ECONNRESET' ? cutOff() : reject(thrown)));
    sent.on('response', (response) => {
      const parts: Buffer[] = [];
      let sizeBytes = 0;
      response.on('data', (part: Buffer) => {
        parts.push(part);
        sizeBytes += part.length;
        if (sizeBytes > bytesMax) reject(new Error('its answer is too long'));
      });
      response.on('error', cutOff).on('end', () => {
        resolve({ status: response.statusCode ?? 0, text: Buffer.concat(parts).toString('utf8') });
      });
    });
  });
