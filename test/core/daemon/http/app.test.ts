/** The HTTP application without a network: what is refused before anything is done. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { TASK_ABANDONED_MS } from '../../../../core/api/task-routes.ts';
import { buildApp, type App } from '../../../../core/daemon/http/app.ts';
import { apiWorld, tokensIn, type PlayedWorld } from './api-world.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

let world: PlayedWorld;
let app: App;

beforeEach(async () => {
  world = apiWorld();
  app = await buildApp({ ...world.api, geoOptions: [] });
});
afterEach(async () => {
  await app.close();
  world.close();
});

// Injected requests have no TLS below them: they count as the host's own.
const post = (url: string, payload: string, headers: Readonly<Record<string, string>> = {}) =>
  app.inject({
    method: 'POST',
    url,
    payload,
    headers: { 'content-type': 'application/json', ...headers },
  });

describe('a body', () => {
  const rows: readonly (readonly [string, string, number])[] = [
    ['nothing asked', '{}', 404],
    ['no JSON', '{', 400],
    ['an array', '[]', 400],
    ['a member nobody knows', '{"force":true}', 400],
    ['a word for a truth', '{"isForced":"yes"}', 400],
    ['a number for an address', '{"site":1}', 400],
    ['a wait beyond bounds', '{"waitMs":60001}', 400],
    ['a prototype', '{"__proto__":{"isForced":true}}', 400],
    ['a constructor', '{"constructor":{"prototype":{}}}', 400],
    ['too large', JSON.stringify({ site: 'x'.repeat(5000) }), 413],
  ];
  test.each(rows)('%s', async (_, body, status) => {
    const { statusCode, payload } = await post('/tickets/db/grant', body);
    expect(statusCode, payload).toBe(status);
    expect(JSON.parse(payload)).toMatchObject({
      code: expect.any(String),
      message: expect.any(String),
    });
    expect(world.wanted.length).toBe(body === '{}' ? 1 : 0);
  });

  test('that is no JSON at all, or compressed, is refused', async () => {
    expect(
      (await post('/tickets/db/grant', 'x', { 'content-type': 'text/plain' })).statusCode,
    ).toBe(415);
    expect(
      (await post('/tickets/db/grant', '{}', { 'idempotency-key': 'two words' })).statusCode,
    ).toBe(400);
  });
});

test.each([
  [TASK_ABANDONED_MS - 1, false],
  [TASK_ABANDONED_MS, true],
])('a task that nobody has asked about for %i ms was abandoned: %s', async (ms, wasAbandoned) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const folder = await folderForThisTest('task');
  writeFileSync(join(folder.path, 'geo'), 'setTimeout(() => {}, 60_000);');
  const { argv } = process;
  process.argv = ['node', join(folder.path, 'geo')];
  onTestFinished(() => void (process.argv = argv));
  const { id } = (await post('/apply/tasks', '{"input":"","isChange":false}')).json();
  vi.advanceTimersByTime(ms);
  const method = wasAbandoned ? 'GET' : 'DELETE';
  const answer = await app.inject({ method, url: `/apply/tasks/${id}` });
  expect(answer.json()).toMatchObject({ wasAbandoned });
});

test('a change carries who asked, and the key', async () => {
  await post('/tickets/a%2Fb/revoke', '{"site":"10.0.0.2"}', { 'idempotency-key': 'k1' });
  expect(world.wanted).toEqual([
    { change: 'revoke', ticket: 'a/b', site: '10.0.0.2', user: 'root', idempotencyKey: 'k1' },
  ]);
});

test.each([
  ['/livez', 200],
  ['/tickets/db/held-here', 503],
  ['/tickets/nowhere/held-here', 404],
  ['/tickets/db', 200],
  ['/tickets/%00', 404],
  [`/tickets/${'x'.repeat(300)}`, 414],
  ['/tickets/%zz', 400],
  ['/nothing', 404],
  ['//livez', 404],
  ['/events?ticket=a&ticket=b', 400],
  ['/events?nonsense=1', 400],
])('GET %s is %i', async (url, status) => {
  const reply = await app.inject({ method: 'GET', url });
  expect(reply.statusCode, reply.payload).toBe(status);
  expect(JSON.parse(reply.payload)).toBeTypeOf('object');
});

test('an unexpected failure is told in the log, not to the client', async () => {
  const broken = { ...world.api, moment: () => JSON.parse('secret') as never };
  const other = await buildApp(broken);
  const reply = await other.inject({ method: 'GET', url: '/readyz' });
  expect(reply.statusCode).toBe(500);
  expect(reply.payload).not.toContain('secret');
  expect(world.logged.map(({ event }) => event)).toEqual(['api-failed']);
  await other.close();
});

test('lists are made at most every so often; a single ticket is looked at anew', async () => {
  let looks = 0;
  const moment = () => {
    looks += 1;
    return world.api.moment();
  };
  const counted = await buildApp({ ...world.api, moment }, { limits: { snapshotMs: 60_000 } });
  for (let count = 0; count < 20; count += 1) {
    await counted.inject({ method: 'GET', url: '/ring' });
    await counted.inject({ method: 'GET', url: '/tickets' });
  }
  expect(looks).toBe(1);
  await counted.inject({ method: 'GET', url: '/tickets/db' });
  expect(looks).toBe(2);
  await counted.close();
});

test('tokens survive a restart, are shown once, and a damaged file lets nobody in', async () => {
  const tokens = await tokensIn(world.folder, () => 10);
  const made = await tokens.make({ user: 'ops', rights: ['read'], lifetimeMs: 5 });
  if (!made.ok) throw new Error(made.error.message);
  const { credential, record } = made.value;
  expect(tokens.find(credential)).toEqual(record);
  expect((await tokensIn(world.folder, () => 14)).find(credential)).toEqual(record);
  expect((await tokensIn(world.folder, () => 15)).find(credential)).toBeNull();
  expect(await tokens.remove(record.id)).toEqual({ ok: true, value: true });
  expect((await tokensIn(world.folder, () => 11)).list()).toEqual([]);
});

test('an invitation is replaced by a new one, and remembered when it is over', async () => {
  let nowMs = 10;
  const tokens = await tokensIn(world.folder, () => nowMs);
  const invite = async (user: string) => {
    const wanted = { user, rights: ['key'], lifetimeMs: 5, purpose: 'invitation' } as const;
    const made = await tokens.make(wanted);
    if (!made.ok) throw new Error(made.error.message);
    return made.value;
  };
  const first = await invite('10.0.0.2');
  const other = await invite('10.0.0.3');
  const second = await invite('10.0.0.2');
  expect(tokens.list()).toEqual([other.record, second.record]);
  expect([tokens.find(first.credential), tokens.findOver(first.credential)]).toEqual([null, null]);

  expect(tokens.findOver(second.credential)).toBeNull();
  await tokens.useUp(second.record.id);
  const used = { ...second.record, rights: [], isUsed: true };
  const later = await tokensIn(world.folder, () => nowMs);
  expect([later.find(second.credential), later.findOver(second.credential)]).toEqual([null, used]);
  nowMs = 15;
  expect(tokens.findOver(other.credential)).toEqual(other.record);
  expect(tokens.findOver({ ...other.credential, secret: 's'.repeat(43) })).toBeNull();
});

test('the run of a command is logged with the credential that the member has seen', async () => {
  const run = { operation: 'apply', state: 'begun', user: 'alice', host: 'paris' };
  const body = { ...run, changes: ['restart web'], tickets: ['db'], credential: 'invented' };
  expect((await post('/history/changes', JSON.stringify(body))).statusCode).toBe(200);
  expect(world.logged.filter(({ event }) => event === 'change')).toMatchObject([
    { fields: { ...run, credential: 'root at this member' } },
  ]);
  expect(world.api.runs.changeOf('db', world.api.moment().now)).toContain('alice');
  const wrong = JSON.stringify({ ...body, state: 'maybe' });
  expect((await post('/history/changes', wrong)).statusCode).toBe(400);
});
