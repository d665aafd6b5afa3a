/** Sends conditional reads and writes to S3 and compatible stores, signed with SigV4, and to Azure with a SAS token. */
import { createSecureContext } from 'node:tls';
import { md5 } from '@noble/hashes/legacy.js';
import aws4 from 'aws4';
import { Agent, type Dispatcher, ProxyAgent } from 'undici';
import { err, ok, type Result } from '../../base/problem.ts';
import { secondsText } from '../../base/span.ts';
import { errnoText, errnoCode } from '../../host/errno.ts';
import { isUntrustedCertificate, trustedAuthorities } from '../../host/trusted-authorities.ts';
import { OBJECT_BYTES_MAX } from '../../ring/witness/memory.ts';
import {
  credentialProgram,
  type CredentialProgram,
  type OnSasToken,
} from './credential-program.ts';
import {
  PATIENT_MS,
  type ObjectStore,
  type StoreFailure,
  type StoreRequest,
} from './object-store.ts';
import { failureOf, type Refusal, isFailedCondition } from './refusals.ts';
import { type Credentials, type WitnessSettings, namesOnlyBucket } from './settings.ts';

/** Longer than the time between two regular reads, so that they share one connection. */
const IDLE_MS = 15_000;
const AZURE_HEADERS = { 'x-ms-version': '2020-10-02', 'x-ms-blob-type': 'BlockBlob' };

interface Connection {
  readonly settings: WitnessSettings;
  readonly source: CredentialProgram;
  /** null: not opened yet. */
  dispatcher: Dispatcher | null;
}

interface Request extends StoreRequest {
  readonly method: Refusal['method'];
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}

type Answer = Refusal;
type Outcome<T> = Result<T, StoreFailure>;

const unreachable = (message: string): Outcome<never> =>
  err({ code: 'witness-unreachable', message });

const fixed = (credentials: Credentials): CredentialProgram => ({
  credentials: () => Promise.resolve(ok(credentials)),
  doubt: () => undefined,
});

export function httpStore(settings: WitnessSettings, onSasToken?: OnSasToken): ObjectStore {
  const { access, quotesVersions } = settings;
  const source =
    access.kind === 'program' ? credentialProgram(access.argv, onSasToken) : fixed(access);
  const connection: Connection = { settings, source, dispatcher: null };
  const spelled = (version: string): string =>
    quotesVersions ? version : version.replaceAll('"', '');
  return {
    get: async ({ known, ...request }) => {
      const headers = known === null ? {} : { 'if-none-match': spelled(known) };
      const answer = await exchange(connection, { ...request, method: 'GET', headers });
      if (!answer.ok) return answer;
      const { status, body: text, url: location } = answer.value;
      if (status === 304) return ok(null);
      const version = versionIn(connection, answer.value);
      return version.ok ? ok({ text, version: version.value, location }) : version;
    },
    put: async ({ text: body, version, ...request }) => {
      if (Buffer.byteLength(body) > OBJECT_BYTES_MAX) return err(tooLarge(settings.url));
      const condition =
        version === null ? { 'if-none-match': '*' } : { 'if-match': spelled(version) };
      // A bucket with a default Object Lock retention refuses a write without a checksum.
      const checksum = Buffer.from(md5(Buffer.from(body))).toString('base64');
      const headers = { ...condition, 'content-type': 'application/json', 'content-md5': checksum };
      const answer = await exchange(connection, { ...request, method: 'PUT', headers, body });
      if (!answer.ok) return answer;
      return isFailedCondition(answer.value) ? ok(null) : versionIn(connection, answer.value);
    },
    close: () => disconnect(connection),
  };
}

const tooLarge = (url: string): StoreFailure => ({
  code: 'witness-garbled',
  message: `the object ${url} exceeds the limit of ${String(OBJECT_BYTES_MAX >> 20)} MiB`,
});

function versionIn({ settings, source }: Connection, answer: Answer): Outcome<string> {
  if (answer.status !== 200 && answer.status !== 201) {
    const failure = failureOf(answer, settings);
    const isRefused = failure.code === 'witness-denied' || failure.code === 'witness-expired';
    if (isRefused) source.doubt();
    return err(failure);
  }
  if (/^(?:<\?xml[^>]*>)?\s*<ListBucketResult\b/.test(answer.body))
    return unreachable(namesOnlyBucket(answer.url));
  const version = answer.header('etag') ?? '';
  return /^[!-~]{1,200}$/.test(version)
    ? ok(version)
    : unreachable(`the answer for ${answer.url} has no ETag, so it is not from an object store`);
}

/** The limit includes the time for credentials and for the connection. */
async function exchange(connection: Connection, request: Request): Promise<Outcome<Answer>> {
  const { host } = new URL(connection.settings.url);
  const abort = new AbortController();
  const late = new Promise<Outcome<never>>((resolve) => {
    abort.signal.addEventListener('abort', () =>
      resolve(unreachable(`${host} did not answer within ${secondsText(request.limitMs)}`)),
    );
  });
  const timer = setTimeout(() => abort.abort(), request.limitMs);
  const sent = send(connection, request, abort.signal).catch((thrown: unknown) =>
    unreachable(`no connection to ${host}: ${causeText(thrown, connection.settings)}`),
  );
  const outcome = await Promise.race([late, sent]);
  clearTimeout(timer);
  // undici keeps an aborted request that has no connection yet, and reconnects for it without end if a proxy hangs up.
  if (abort.signal.aborted) await disconnect(connection);
  return outcome;
}

async function disconnect(connection: Connection): Promise<void> {
  const { dispatcher } = connection;
  connection.dispatcher = null;
  await dispatcher?.destroy();
}

/** How OpenSSL, depending on its version, reports an answer in plain HTTP. */
const NOT_TLS: ReadonlySet<string> = new Set([
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_PACKET_LENGTH_TOO_LONG',
]);

function causeText(thrown: unknown, { proxy }: WitnessSettings): string {
  const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown;
  if (NOT_TLS.has(errnoCode(cause)))
    return `${proxy === null ? 'that port' : 'that port, or that of the proxy,'} does not speak TLS; check the port, or write http:// on a private network`;
  const hint = isUntrustedCertificate(cause) ? '; name its authority with ca_bundle' : '';
  return `${errnoText(cause)}${proxy === null ? '' : ' (through the proxy)'}${hint}`;
}

async function send(
  connection: Connection,
  request: Request,
  signal: AbortSignal,
): Promise<Outcome<Answer>> {
  const { method, suffix = '', body: sent = null } = request;
  const url = new URL(`${connection.settings.url}${suffix}`);
  const signed = await sign(connection, url, request);
  if (!signed.ok) return signed;
  signal.throwIfAborted();
  const dispatcher =
    connection.dispatcher === null ? connect(connection) : ok(connection.dispatcher);
  if (!dispatcher.ok) return dispatcher;
  const options = { origin: url.origin, method, body: sent, signal, idempotent: false };
  const { statusCode, headers, body } = await dispatcher.value.request({
    ...options,
    ...signed.value,
  });
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of body as AsyncIterable<Uint8Array>) {
    bytes += part.length;
    if (bytes > OBJECT_BYTES_MAX) return err(tooLarge(url.href));
    parts.push(part);
  }
  const header = (name: string): string | undefined => [headers[name]].flat()[0];
  const text = Buffer.concat(parts).toString();
  return ok({ method, url: url.href, status: statusCode, header, body: text });
}

async function sign(
  { settings: { region }, source }: Connection,
  { host, pathname: path }: URL,
  { method, headers, body }: Request,
): Promise<Outcome<{ readonly path: string; readonly headers: Request['headers'] }>> {
  const found = await source.credentials();
  if (!found.ok) return found;
  const credentials = found.value;
  if (credentials.kind === 'sas')
    return ok({ path: `${path}?${credentials.query}`, headers: { ...headers, ...AZURE_HEADERS } });
  const signed = aws4.sign(
    { service: 's3', region, host, path, method, headers, ...(body === undefined ? {} : { body }) },
    credentials.keys,
  );
  const entries = Object.entries(signed.headers ?? {}).map(
    ([name, value]) => [name, String(value)] as const,
  );
  return ok({ path, headers: Object.fromEntries(entries) });
}

function connect(connection: Connection): Outcome<Dispatcher> {
  const { url, proxy, authoritiesPath } = connection.settings;
  const isSecure = [url, proxy].some((one) => one?.startsWith('https:'));
  const ca = isSecure ? trustedAuthorities(authoritiesPath, process.env) : ok(null);
  if (!ca.ok) return err({ code: 'witness-unset', message: `ca_bundle: ${ca.error}` });
  const secure =
    ca.value === null ? {} : { secureContext: createSecureContext({ ca: [...ca.value] }) };
  const tls = { timeout: PATIENT_MS, ...secure };
  const options = { keepAliveTimeout: IDLE_MS, connect: tls };
  connection.dispatcher =
    proxy === null
      ? new Agent(options)
      : new ProxyAgent({ ...options, uri: proxy, requestTls: tls, proxyTls: tls });
  return ok(connection.dispatcher);
}
