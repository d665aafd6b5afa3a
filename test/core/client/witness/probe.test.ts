/** The probe and the client against a server that breaks one rule at a time. Real stores are in `test/interop`. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { checkStore } from '../../../../core/operations/witness/create-object.ts';
import { withStore } from '../../../../core/client/witness/open-store.ts';
import { settingsOf, type WitnessSettings } from '../../../../core/client/witness/settings.ts';

async function serve(listener: RequestListener): Promise<WitnessSettings> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/bucket/ring`;
  const settings = settingsOf({ url, aws_access_key_id: 'ID', aws_secret_access_key: 'SECRET' });
  if (!settings.ok) throw new Error(settings.error);
  return settings.value;
}

type Flaw =
  | 'none'
  | 'creates-twice'
  | 'ignores-if-match'
  | 'writes-to-missing'
  | 'reads-old'
  | 'refuses-quotes';

function storeWith(flaw: Flaw): RequestListener {
  const objects = new Map<string, readonly string[]>();
  const tagOf = (body: string): string => `"${createHash('sha1').update(body).digest('hex')}"`;
  const isAllowed = (now: string | undefined, match: string | undefined): boolean => {
    if (match === undefined) return now === undefined || flaw === 'creates-twice';
    if (now === undefined) return flaw === 'writes-to-missing';
    return (
      flaw === 'ignores-if-match' ||
      (flaw === 'refuses-quotes' ? `"${match}"` : match) === tagOf(now)
    );
  };
  return (request, response) =>
    void text(request).then((body) => {
      const { method, url = '', headers } = request;
      const [now, before = now] = objects.get(url) ?? [];
      const shown = (flaw === 'reads-old' ? before : now) ?? '';
      if (method === 'GET') return response.writeHead(200, { etag: tagOf(shown) }).end(shown);
      if (!isAllowed(now, headers['if-match'])) return response.writeHead(412).end();
      objects.set(url, now === undefined ? [body] : [body, now]);
      return response.writeHead(200, { etag: tagOf(body) }).end();
    });
}

test.each([
  ['none', true],
  ['refuses-quotes', false],
] as const)('a store with the flaw %s is accepted', async (flaw, quotesVersions) => {
  expect(await checkStore(await serve(storeWith(flaw)))).toEqual({
    ok: true,
    value: quotesVersions,
  });
});

test('a store is accepted although it answers some writes with an internal error', async () => {
  const sound = storeWith('none');
  // The first write, and all four of the first race.
  const failing = [1, 6, 7, 8, 9];
  let writes = 0;
  const settings = await serve((request, response) => {
    if (request.method === 'PUT' && failing.includes((writes += 1)))
      return void response.writeHead(500).end();
    sound(request, response);
  });
  expect(await checkStore(settings)).toEqual({ ok: true, value: true });
});

test.each([
  ['creates-twice', 'created an object that exists'],
  ['ignores-if-match', 'with a wrong ETag'],
  ['writes-to-missing', 'to a missing object'],
  ['reads-old', 'showed an old version'],
] as const)('a store that %s is refused', async (flaw, why) => {
  expect(await checkStore(await serve(storeWith(flaw)))).toMatchObject({
    error: { code: 'witness-unsafe', message: expect.stringContaining(why) as string },
  });
});

test('a proxy that hangs up is left alone after the time limit', async () => {
  let connections = 0;
  const proxy = createTcpServer((socket) => {
    connections += 1;
    socket.on('error', () => undefined).once('data', () => socket.end());
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  const direct = await serve(storeWith('none'));
  const address = `http://127.0.0.1:${String((proxy.address() as AddressInfo).port)}`;
  await withStore({ ...direct, proxy: address }, async (store) => {
    expect(await store.get({ known: null, limitMs: 300 })).toMatchObject({ ok: false });
    const before = connections;
    // A whole probe of another store gives a loop of reconnections time to show.
    await checkStore(direct);
    expect(connections - before).toBeLessThanOrEqual(1);
  });
});

const error = (code: string): string =>
  `<Error><Code>${code}</Code><Message>SECRET</Message></Error>`;

test.for([
  [403, {}, error('RequestTimeTooSkewed'), 'witness-clock', 'time of the host'],
  [400, {}, error('ExpiredToken'), 'witness-expired', 'has expired'],
  [403, {}, error('AccessDenied'), 'witness-denied', 'or the object is missing'],
  [
    301,
    { 'x-amz-bucket-region': 'eu-west-3' },
    '',
    'witness-unreachable',
    'region eu-west-3, not us-east-1',
  ],
  [307, { location: '/elsewhere' }, '', 'witness-unreachable', '(307)'],
  [500, {}, error('InternalError'), 'witness-unreachable', '(500 InternalError)'],
  [200, {}, 'a login page', 'witness-unreachable', 'has no ETag'],
  [200, { etag: '"a"' }, 'x'.repeat(5 << 20), 'witness-garbled', 'exceeds the limit'],
  [0, {}, '', 'witness-unreachable', 'did not answer within'],
] as const)(
  'answer %# is explained after a single request',
  async ([status, headers, body, code, why]) => {
    let requests = 0;
    const settings = await serve((_, response) => {
      requests += 1;
      if (status > 0) response.writeHead(status, headers).end(body);
    });
    const limitMs = status > 0 ? 20_000 : 1000;
    const found = await withStore(settings, (store) => store.get({ known: null, limitMs }));
    expect(found).toMatchObject({
      error: { code, message: expect.stringContaining(why) as string },
    });
    expect(JSON.stringify(found)).not.toContain('SECRET');
    expect(requests).toBeLessThanOrEqual(1);
  },
);
