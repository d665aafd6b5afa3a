// The HTTP interface of a daemon over real sockets, unix and TLS: streams of any bytes in any pieces. It
// outlives every one, answers in HTTP or not at all, changes nothing, and the next honest client is served.
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from '../../../core/base/address.ts';
import { seededRandom, type Random } from '../../../core/base/random.ts';
import { buildApp } from '../../../core/daemon/http/app.ts';
import { connectionGate } from '../../../core/daemon/http/connection-limit.ts';
import { openIdentity } from '../../../core/daemon/http/load-certificate.ts';
import { apiLimits } from '../../../core/daemon/http/limits.ts';
import { listenLocally, listenRemotely } from '../../../core/daemon/http/listen.ts';
import { assert } from '../../../core/base/assert.ts';
import { apiWorld } from '../../core/daemon/http/api-world.ts';
import { freePort } from '../../support/free-port.ts';
import { below } from '../mutate.ts';
import { bytesOfText, hold, type FuzzTarget } from '../target.ts';
import { converseOver, WAIT_MS } from './conversation.ts';
import { localSocketIn } from '../../../core/client/here/member-and-key.ts';

const address = '127.0.0.1';
/** Events are read so long. */
const STREAM_MS = 200;
/** The limits of a daemon, but for how often one address may connect: that is all this client does. */
const often = 1_000_000_000;

interface Served {
  readonly port: number;
  readonly socketPath: string;
  /** Changes that were asked for, and the configuration as it stands. */
  readonly asked: () => number;
  readonly close: () => Promise<void>;
}

async function serve(): Promise<Served> {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-fuzz-api-'));
  const world = apiWorld();
  const app = await buildApp(world.api);
  const { self } = world.api.member.setup;
  const identity = await openIdentity(folder, self.address.text);
  assert(identity.ok, 'a certificate');
  const port = await freePort(address);
  const gate = connectionGate({ ...apiLimits, handshakesPerSecondMax: often }, () =>
    performance.now(),
  );
  const listening = [
    await listenLocally(folder, app.routing),
    await listenRemotely({ address, port }, { pem: identity.value.pem, gate }, app.routing),
  ];
  return {
    port,
    socketPath: localSocketIn(folder),
    asked: () => world.wanted.length,
    close: async () => {
      for (const one of listening) if (one.ok) await one.value.close();
      await app.close();
      world.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

const probe = 'GET /livez HTTP/1.1\r\nHost: site.example\r\nConnection: close\r\n\r\n';
const token = `Authorization: Bearer ${'A'.repeat(12)}.${'b'.repeat(43)}\r\n`;
const json = (method: string, path: string, body: string): string =>
  `${method} ${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${token}Idempotency-Key: k\r\n` +
  `Content-Type: application/json\r\nContent-Length: ${String(body.length)}\r\n\r\n${body}`;

const requests = [
  probe,
  probe.replace('/livez', '/tickets/db/held-here').replace('GET', 'HEAD'),
  probe.replace('/livez', '/ring').replace('\r\n\r\n', `\r\n${token}\r\n`),
  `${probe.replace('Connection: close\r\n', '')}${probe}`,
  json('POST', '/tickets/db/grant', '{"site":"10.0.0.2","isForced":false,"waitMs":5}'),
  json('PUT', '/config', '{"text":"site = 10.0.0.1\\n"}'),
  json('POST', '/tokens', '{"user":"ops","rights":["read"],"lifetimeMs":1000}'),
  'POST /tickets/a%2Fb/revoke HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nContent-Type: application/json\r\n\r\n2\r\n{}\r\n0\r\n\r\n',
  'GET /events?ticket=db HTTP/1.0\r\nLast-Event-ID: 0011aabb-3\r\n\r\n',
  'OPTIONS * HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n',
];

let served: Promise<Served> | null = null;

/** Half of the streams as the host's own, half over TLS, some of these without a handshake. */
function open({ port, socketPath }: Served, random: Random): { socket: Socket; isLocal: boolean } {
  const drawn = below(random, 20);
  if (drawn < 10)
    return { socket: connect({ path: socketPath, allowHalfOpen: true }), isLocal: true };
  const place = { host: address, port, allowHalfOpen: true };
  const isBare = drawn === 19;
  const socket = isBare ? connect(place) : connectTls({ ...place, rejectUnauthorized: false });
  return { socket, isLocal: false };
}

/** The status of the first answer; what came back without TLS may be an alert. */
function statusOf(received: Uint8Array): string {
  const text = Buffer.from(received).toString('latin1');
  if (text === '' || text.startsWith('\x15')) return 'nothing';
  const status = /^HTTP\/1\.1 (\d{3}) /.exec(text)?.[1];
  hold(status !== undefined, `an answer that is not HTTP: ${JSON.stringify(text.slice(0, 60))}`);
  hold(status !== '500', 'a failure inside');
  return status;
}

export const httpApiTarget: FuzzTarget = {
  name: 'http',
  about: 'streams at the HTTP interface of a daemon, over its unix socket and over TLS',
  seeds: () => requests.map(bytesOfText),
  words: [
    ...[
      '\r\n',
      '\n',
      ': ',
      ' HTTP/1.1',
      ' HTTP/2.0',
      'PRI * HTTP/2.0',
      'CONNECT ',
      'TRACE ',
      '/../',
    ],
    ...['Content-Length: ', '-1', '99999999999999999999', 'Transfer-Encoding: chunked', 'ffffffff'],
    ...[
      'Authorization: Bearer ',
      token,
      'If-Match: "',
      'Last-Event-ID: ',
      'Idempotency-Key: ',
      '%2F',
    ],
    ...[
      '{',
      '}',
      '"__proto__":',
      '"constructor":',
      '\\u0000',
      'null',
      '1e999',
      '%00',
      '\0',
      '\u00ff',
    ],
    ...[
      '/tickets/',
      '/config',
      '/tokens',
      '/events',
      '/operations/',
      '/held-here',
      '/ring',
      'HEAD ',
    ],
  ],
  check: async (bytes) => {
    served ??= serve();
    const server = await served;
    const random = seededRandom(crc32(bytes));
    const { socket, isLocal } = open(server, random);
    const before = server.asked();
    // A stream of events ends when its reader does.
    const received = await converseOver(socket, bytes, {
      random,
      isReset: random.next() < 0.1,
      isEndedAfterMs: STREAM_MS,
    });
    hold(isLocal || server.asked() === before, 'a stranger changed a ticket');
    const honest = connect({ path: server.socketPath, allowHalfOpen: true });
    const how = { random, isReset: false, isEndedAfterMs: WAIT_MS };
    const answer = await converseOver(honest, bytesOfText(probe), how);
    hold(statusOf(answer ?? bytesOfText('reset')) === '200', 'the next client is not answered');
    return received === null ? 'reset' : `${isLocal ? 'own' : 'tls'} ${statusOf(received)}`;
  },
  close: async () => {
    await (await served)?.close();
    served = null;
  },
};
