/** Posts to a real HTTPS server with a certificate of its own, directly and through a real proxy. */
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer as createProxy } from 'node:http';
import { createServer } from 'node:https';
import { connect, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { postWebhook } from '../../../../core/daemon/alert/post-webhook.ts';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { webhookMessage } from '../../../../core/ring/alert/webhook.ts';
import { folderForAllTests } from '../../../support/test-folder.ts';

const pem = makePem('127.0.0.1');
const certificate = new X509Certificate(pem);
const portOf = (server: Server): string => String((server.address() as AddressInfo).port);
/** The logins with which the proxy was asked for a tunnel. */
let tunnels: (string | undefined)[] = [];
const receiver = createServer({ key: pem, cert: pem }, (request, response) => {
  request.resume().on('end', () => response.end());
});
const proxy = createProxy().on('connect', (request, client) => {
  tunnels.push(request.headers['proxy-authorization']);
  const server = connect(Number(portOf(receiver)), '127.0.0.1', () => {
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(server).pipe(client);
  });
  for (const socket of [client, server]) socket.on('error', () => undefined);
});
const folder = folderForAllTests('webhook');

beforeAll(async () => {
  for (const server of [receiver, proxy])
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
beforeEach(() => void (tunnels = []));
afterAll(() => {
  for (const server of [receiver, proxy]) server.close();
});

function file(content: string | Uint8Array = certificate.toString()): string {
  const path = join(folder.path, 'ca');
  writeFileSync(path, content);
  return path;
}
const post = (authoritiesPath: string | null, environment: NodeJS.ProcessEnv = {}) =>
  postWebhook(
    `https://127.0.0.1:${portOf(receiver)}/`,
    { headers: {}, body: '{}' },
    { authoritiesPath, environment },
  );

test('an unknown authority is refused, with the setting that helps', async () => {
  expect(await post(null)).toMatch(/self.signed.*webhook-ca/i);
});

test.each([
  ['PEM', certificate.toString()],
  [
    'PEM with a comment, a byte-order mark and CRLF',
    `\uFEFFours\r\n${certificate.toString().replaceAll('\n', '\r\n')}`,
  ],
  ['PEM in UTF-16', Buffer.from(`\uFEFF${certificate.toString()}`, 'utf16le')],
  ['DER', certificate.raw],
])('a private authority is trusted: %s', async (_, content) => {
  expect(await post(file(content))).toBeNull();
});

test('a file without a certificate is named', async () => {
  expect(await post(file('nothing'))).toMatch(/webhook-ca: .*ca has no valid certificate/);
});

test('the store of the system is trusted', async () => {
  expect(await post(null, { SSL_CERT_FILE: file() })).toBeNull();
});

test('HTTPS_PROXY is used with its login, unless NO_PROXY names the host', async () => {
  const HTTPS_PROXY = `ada:secret@127.0.0.1:${portOf(proxy)}`;
  expect(await post(file(), { HTTPS_PROXY, NO_PROXY: 'example.com,127.0.0.1' })).toBeNull();
  expect(tunnels).toEqual([]);
  expect(await post(file(), { HTTPS_PROXY })).toBeNull();
  expect(tunnels).toEqual([`Basic ${btoa('ada:secret')}`]);
});

test.each(['http://ada:secret@127.0.0.1:1', 'http://ada:secret@[no'])(
  'the password of a proxy that fails is not shown: %s',
  async (HTTPS_PROXY) => {
    const failure = await post(file(), { HTTPS_PROXY });
    expect(failure).toContain('HTTPS_PROXY');
    expect(failure).not.toContain('secret');
  },
);

test('a chat shows the text of an event as it is', () => {
  const why = 'web has failed: <!channel> & @all';
  const record = { number: 1, timeEpochMs: 0, ticket: 'db', site: null, term: null, why } as const;
  const rest = {
    event: 'resource-failed',
    by: 'cluster',
    isForced: false,
    outcome: 'failed',
  } as const;
  const { body } = webhookMessage(
    { ...record, ...rest },
    { ring: 'r', member: 'm', secret: null },
    0,
  );
  expect(JSON.parse(body)).toMatchObject({
    why,
    text: 'db: web has failed: &lt;!channel&gt; &amp; @\u200ball [ring r, reported by m]',
  });
});
