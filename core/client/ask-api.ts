/**
 * Sends HTTP requests to a daemon: on this host over its unix socket, to other hosts over HTTPS. Other
 * hosts must show the certificate that was trusted before; only then the token is sent.
 */
import { SUDO_USER_HEADER } from '../api/caller-rights.ts';
import { sudoUser } from '../host/sudo-user.ts';
import { createHash } from 'node:crypto';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { ProblemDocument } from '../api/documents.ts';
import {
  problem,
  type Problem,
  err,
  ok,
  type Result,
  receivedCode,
  receivedProblem,
  causedBy,
} from '../base/problem.ts';
import { withPort } from '../base/address.ts';
import { errnoCode, errnoText, systemErrorCode } from '../host/errno.ts';
import { type Answered, askLocal, type Exchange } from './ask-local.ts';
import { parseJson } from '../base/json.ts';
import { secondsText } from '../base/span.ts';
import { certificateName } from '../api/token.ts';
import { type HangTimer, startHangTimer } from '../host/hang-timer.ts';

export type ApiPeer =
  /** `longestMs`: see `Exchange`. */
  | { readonly kind: 'local'; readonly socketPath: string; readonly longestMs?: number }
  | {
      readonly kind: 'remote';
      /** Name that the operator uses for the host. */
      readonly name: string;
      readonly address: string;
      readonly port: number;
      readonly fingerprint: string;
      /** `ID.SECRET`; for a pcsd, the token that it returned. */
      readonly token: string;
      /** The host runs pcsd instead of geobooth; use `ask-pcsd.ts`. */
      readonly isPcsd: boolean;
    };

/** Another host, with its token. */
export type RemotePeer = Extract<ApiPeer, { kind: 'remote' }>;

export interface ApiQuestion<T extends TSchema> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: unknown;
  readonly timeoutMs: number;
  /** Schema of a successful answer. */
  readonly answer: T;
}

/** `offline`: unreachable; `refused`: answered with a problem; `strange`: wrong certificate or answer. */
export interface ApiFailure {
  readonly kind: 'offline' | 'refused' | 'strange';
  readonly problems: readonly Problem[];
}

/** Longest answer accepted: enough for the status of a thousand tickets. */
const ANSWER_BYTES_MAX = 8 << 20;
/**
 * Limit for a TCP connection: a host that is up accepts one even if its daemon hangs, so longer silence means that packets
 * are dropped. Three attempts fit in.
 */
const CONNECT_MS = 5000;
/** Error code: the server showed a different certificate than the trusted one. */
const CERTIFICATE_CHANGED = 'ERR_CERTIFICATE_CHANGED';

function callerHeader(peer: ApiPeer): Exchange['headers'] {
  if (peer.kind === 'remote') return { authorization: `Bearer ${peer.token}` };
  const user = sudoUser();
  return user === null ? {} : { [SUDO_USER_HEADER]: user };
}

/** Sends one request and checks the answer against its schema. */
export async function askApi<T extends TSchema>(
  peer: ApiPeer,
  { method, path, body, timeoutMs, answer }: ApiQuestion<T>,
): Promise<Result<Static<T>, ApiFailure>> {
  if (peer.kind === 'remote' && peer.isPcsd)
    return err(strange(peer, 'it runs pcsd, which does not support this request'));
  const headers = {
    ...callerHeader(peer),
    ...(body === undefined ? {} : { 'content-type': 'application/json' }),
  };
  const sent = body === undefined ? null : JSON.stringify(body);
  const answered = await exchange(peer, { method, path, headers, body: sent, timeoutMs });
  if (!answered.ok) return answered;
  const { status, text } = answered.value;
  const value = parseJson(text);
  // A failed operation is a valid answer, although its status is 409.
  if (Check(answer, value)) return ok(value);
  if (status >= 400) return err(refusedBy(peer, status, value));
  return err(strange(peer, 'this release does not understand its answer'));
}

/** Asks a daemon for a text. */
export async function askText(
  peer: ApiPeer,
  path: string,
  timeoutMs: number,
): Promise<Result<string, ApiFailure>> {
  const question = {
    method: 'GET',
    path,
    headers: callerHeader(peer),
    body: null,
    timeoutMs,
  } as const;
  const answered = await exchange(peer, question);
  if (!answered.ok) return answered;
  const { status, text } = answered.value;
  return status === 200 ? ok(text) : err(refusedBy(peer, status, parseJson(text)));
}

/** Sends one request without checking the answer; other hosts must show the trusted certificate. */
export async function exchange(
  peer: ApiPeer,
  question: Exchange,
): Promise<Result<Answered, ApiFailure>> {
  if (peer.kind === 'remote') return exchangeRemotely(peer, question);
  const answer = await askLocal(
    peer.socketPath,
    { ...question, longestMs: peer.longestMs },
    ANSWER_BYTES_MAX,
  );
  if (answer.ok) return answer;
  const { error } = answer;
  return err(
    error.kind === 'stopped'
      ? { kind: 'offline', problems: [error.found] }
      : failureOf(peer, error.thrown),
  );
}

/** The work of this process, such as loading TLS on a slow host, does not count as silence of the other host. */
const thisProcess = (): readonly number[] => [process.pid];

/** A completed handshake shows that the other daemon makes progress, so the time begins again then. */
async function exchangeRemotely(
  peer: RemotePeer,
  { method, path, headers, body, timeoutMs }: Exchange,
): Promise<Result<Answered, ApiFailure>> {
  const { Agent, request } = await import('undici');
  const abort = new AbortController();
  const giveUp = (): void => abort.abort(new DOMException('no answer', 'TimeoutError'));
  let timer: HangTimer | undefined;
  const agent = new Agent({
    headersTimeout: 0,
    bodyTimeout: 0,
    maxResponseSize: ANSWER_BYTES_MAX,
    pipelining: 1,
    connect: (_, done) => {
      connectPinned(peer, timeoutMs, (thrown, socket) => {
        if (socket === null) return done(thrown ?? new Error('no connection'), null);
        timer ??= startHangTimer(timeoutMs, thisProcess, giveUp);
        done(null, socket);
      });
    },
  });
  try {
    const response = await request(`https://${withPort(peer.address, peer.port)}${path}`, {
      method,
      headers,
      body,
      dispatcher: agent,
      signal: abort.signal,
    });
    return ok({ status: response.statusCode, text: await response.body.text() });
  } catch (thrown) {
    return err(failureOf(peer, thrown));
  } finally {
    timer?.cancel();
    await agent.destroy();
  }
}

/** SHA-256 of the certificate that a server shows, trusted or not; sends no request. */
export function shownFingerprint(
  place: TlsPlace,
  timeoutMs: number,
): Promise<Result<string, Problem>> {
  return new Promise((resolve) => {
    openTls(place, timeoutMs, (thrown, socket) => {
      if (socket === null) {
        const where = withPort(place.address, place.port);
        const message = `${where} cannot be reached over HTTPS: ${errnoText(thrown)}`;
        resolve(err(problem('host-offline', message)));
        return;
      }
      resolve(ok(fingerprintOf(socket)));
      socket.destroy();
    });
  });
}

interface TlsPlace {
  readonly address: string;
  readonly port: number;
  /** The certificate to ask for, if the server has several. */
  readonly fingerprint?: string;
}

type Connected = (thrown: Error | null, socket: TLSSocket | null) => void;

function connectPinned(peer: RemotePeer, timeoutMs: number, done: Connected): void {
  openTls(peer, timeoutMs, (thrown, socket) => {
    if (socket === null || fingerprintOf(socket) === peer.fingerprint) {
      done(thrown, socket);
      return;
    }
    const shown = fingerprintOf(socket);
    socket.destroy();
    done(Object.assign(new Error(shown), { code: CERTIFICATE_CHANGED }), null);
  });
}

/** Does not verify the certificate, because it is self-signed: the caller compares its fingerprint. */
function openTls(
  { address, port, fingerprint }: TlsPlace,
  timeoutMs: number,
  done: Connected,
): void {
  let isOver = false;
  const settle: Connected = (thrown, socket) => {
    if (isOver) return;
    isOver = true;
    timer.cancel();
    done(thrown, socket);
  };
  const named = fingerprint === undefined ? {} : { servername: certificateName(fingerprint) };
  const socket = connectTls({ host: address, port, rejectUnauthorized: false, ...named }, () => {
    settle(null, socket);
  });
  const giveUpAfter = (limitMs: number): HangTimer =>
    startHangTimer(limitMs, thisProcess, () => {
      socket.destroy(new Error(`no connection within ${secondsText(limitMs)}`));
    });
  let timer = giveUpAfter(Math.min(CONNECT_MS, timeoutMs));
  socket.once('connect', () => {
    timer.cancel();
    if (!isOver) timer = giveUpAfter(timeoutMs);
  });
  socket.once('error', (thrown) => {
    settle(thrown, null);
  });
  socket.once('close', () => {
    settle(new Error('the connection was closed'), null);
  });
}

const fingerprintOf = (socket: TLSSocket): string =>
  createHash('sha256').update(socket.getPeerCertificate().raw).digest('hex');

const nameOf = (peer: ApiPeer): string => (peer.kind === 'local' ? 'the daemon' : peer.name);

function refusedBy(peer: ApiPeer, status: number, value: unknown): ApiFailure {
  if (!Check(ProblemDocument, value))
    return strange(peer, `it answered with status ${String(status)}, without a reason`);
  const { code, message, findings = [] } = value;
  const first = problem(receivedCode(code), `${nameOf(peer)}: ${message}`);
  const rest = findings.filter((found) => found.code !== code || found.message !== message);
  return { kind: 'refused', problems: [first, ...rest.map(receivedProblem)] };
}

/** A failure because the answer, or the server itself, is not as expected. */
export const strange = (peer: ApiPeer, what: string): ApiFailure => ({
  kind: 'strange',
  problems: [problem('host-answer', `${nameOf(peer)}: ${what}`)],
});

function failureOf(peer: ApiPeer, thrown: unknown): ApiFailure {
  const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown;
  if (errnoCode(cause) === CERTIFICATE_CHANGED) return changed(peer, cause);
  if (peer.kind === 'local' && ['ENOENT', 'ECONNREFUSED'].includes(errnoCode(cause))) {
    const message = `no daemon answers at ${peer.socketPath}: start it with "geo booth start", or name the right ring with -c or --state-dir`;
    return { kind: 'offline', problems: [problem('daemon-offline', message)] };
  }
  // Undici and AbortSignal have names of their own for it.
  const isTimeout = cause instanceof Error && /timeout/i.test(cause.name);
  const message = isTimeout
    ? `${nameOf(peer)} does not answer in time: it hangs, or its host is too busy`
    : `${nameOf(peer)} cannot be reached: ${errnoText(cause)}`;
  return {
    kind: 'offline',
    problems: [causedBy(systemErrorCode(cause), problem('host-offline', message))],
  };
}

function changed(peer: ApiPeer, thrown: unknown): ApiFailure {
  const shown = thrown instanceof Error ? thrown.message : '';
  const was = peer.kind === 'remote' ? peer.fingerprint : '';
  const message =
    `${nameOf(peer)} shows a different certificate than the trusted one (${shown}, not ${was}), so ` +
    `nothing was sent. If the certificate was replaced on purpose, run "geo token create" on ` +
    `${nameOf(peer)} and then "geo host auth ${nameOf(peer)}" here; otherwise another server may be ` +
    `intercepting the connection`;
  return { kind: 'strange', problems: [problem('certificate-changed', message)] };
}

/** For requests that earlier releases do not know. */
export const withUpgradeHint = (peer: ApiPeer, found: Problem): Problem =>
  found.code === 'api-unknown'
    ? problem(
        'release-differs',
        `${nameOf(peer)} runs an earlier release of geobooth; upgrade it, and restart its daemon`,
      )
    : found;
