/** What pcs sends to a pcsd, and is answered here; the real pcs is in test/interop/chapter. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readCookie, readForm, readSecret } from '../../../core/api/pcsd.ts';
import { credentialText, printToken } from '../../../core/api/token.ts';
import { fileBytes } from '../../../core/base/file-text.ts';
import { buildApp, type App } from '../../../core/daemon/http/app.ts';
import { apiWorld, tokensIn, type PlayedWorld } from '../daemon/http/api-world.ts';

const credential = { id: 'AAAAbbbb0-_9', secret: 's'.repeat(43) };
const word = credentialText(credential);
const whole = printToken({ fingerprint: 'ab'.repeat(32), ...credential });

test.each([
  [`token=${word}`, credential],
  [`token=${word};CIB_user=somebody;CIB_user_groups=YQ==`, credential],
  [`CIB_user=somebody; token=${word}`, credential],
  [`token=${Buffer.from(`${whole}\n`).toString('base64')}`, credential],
  [`token=${Buffer.from(word).toString('base64')}`, credential],
  [`xtoken=${word}`, null],
  ['token=', null],
  [`token=${word}x`, null],
  [`token=${'A'.repeat(5000)}`, null],
  [undefined, null],
])('the cookie %s', (header, expected) => {
  expect(readCookie(header)).toEqual(expected);
});

test('a password is a token, whole or in part', () => {
  expect(readSecret(whole)).toMatchObject(credential);
  expect(readSecret(` ${word}\n`)).toEqual(credential);
  expect(readSecret('hacluster')).toBeNull();
});

test('a form: the first of a name counts, and no name is special', () => {
  expect(readForm('a=1&a=2&b=%2F+x')).toEqual({ a: '1', b: '/ x' });
  const odd = readForm('__proto__=x&constructor=y');
  expect(Object.getPrototypeOf(odd)).toBe(Object.prototype);
  expect(Object.keys(odd)).toEqual(expect.arrayContaining(['__proto__', 'constructor']));
});

describe('the requests', () => {
  let world: PlayedWorld;
  let app: App;
  const at = (name: string): string => join(world.folder, name);
  beforeEach(async () => {
    world = apiWorld();
    app = await buildApp(world.api);
  });
  afterEach(async () => {
    await app.close();
    world.close();
  });

  // Without TLS below them they count as the host's own.
  const ask = (command: string, form: Readonly<Record<string, string>>) =>
    app.inject({
      method: 'POST',
      url: `/remote/${command}`,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      payload: new URLSearchParams(form).toString(),
    });
  const config = 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n# new\n';
  const key = { name: 'booth.key', data: Buffer.from('a shared secret').toString('base64') };
  const set = (files: unknown) => ask('booth_set_config', { data_json: JSON.stringify(files) });

  test('auth gives the token for the right user only, and nothing for any other', async () => {
    const tokens = await tokensIn(world.folder, () => 0);
    const made = await tokens.make({ user: 'ops', rights: ['read'], lifetimeMs: null });
    if (!made.ok) throw new Error(made.error.message);
    const own = await buildApp({ ...world.api, tokens });
    const password = credentialText(made.value.credential);
    const logIn = async (payload: string) => {
      const headers = { 'content-type': 'application/x-www-form-urlencoded' };
      const { statusCode, body } = await own.inject({
        method: 'POST',
        url: '/remote/auth',
        headers,
        payload,
      });
      return [statusCode, body];
    };
    expect(await logIn(`username=ops&password=${password}`)).toEqual([200, password]);
    expect(await logIn(`username=root&password=${password}`)).toEqual([200, '']);
    expect(await logIn('username=ops&password=x')).toEqual([200, '']);
    expect((await logIn('username=ops'))[0]).toBe(400);
    expect((await logIn(`username=ops&password=${'x'.repeat(5000)}`))[0]).toBe(413);
    await own.close();
  });

  test('a configuration without a key is answered with nulls, which pcs can read', async () => {
    const reply = await ask('booth_get_config', {});
    expect(reply.json()).toEqual({
      config: { name: 'booth.conf', data: readFileSync(at('booth.conf'), 'utf8') },
      authfile: { name: null, data: null },
    });
    expect((await ask('booth_get_config', { name: '../booth' })).statusCode).toBe(400);
  });

  test('a comment that pcs cannot transfer is named, and members get its bytes', async () => {
    const bytes = Buffer.from(`${config}# Büro\n`, 'latin1');
    writeFileSync(at('booth.conf'), bytes);
    const { statusCode, body } = await ask('booth_get_config', {});
    expect([statusCode, body]).toEqual([
      400,
      'line 5 of booth.conf is not UTF-8, and pcs transfers nothing else: write that line in UTF-8',
    ]);
    const reply = await app.inject({ method: 'GET', url: '/config' });
    expect(Buffer.from(fileBytes(reply.json<{ text: string }>().text))).toEqual(bytes);
  });

  test('both files are replaced, and what was there is kept', async () => {
    const old = readFileSync(at('booth.conf'), 'utf8');
    const text = `authfile = ${at('booth.key')}\n${config}`;
    const files = { config: { name: 'booth.conf', data: text }, authfile: key };
    expect((await set(files)).statusCode).toBe(200);
    expect(readFileSync(at('booth.conf'), 'utf8')).toBe(text);
    expect(readFileSync(at('booth.conf.old-1'), 'utf8')).toBe(old);
    expect(readFileSync(at('booth.key'), 'utf8')).toBe('a shared secret');
    expect((await ask('booth_get_config', {})).json()).toMatchObject({ authfile: key });
  });

  test.each<readonly [string, unknown]>([
    ['no object', []],
    ['no configuration', { authfile: key }],
    ['another ring', { config: { name: 'other.conf', data: config } }],
    ['a path', { config: { name: '../booth.conf', data: config } }],
    ['an invalid configuration', { config: { name: 'booth.conf', data: 'nonsense' } }],
    ...['booth.local.conf', 'booth.conf', '../key', '.key', ''].map(
      (name) =>
        [
          `a key named "${name}"`,
          { config: { name: 'booth.conf', data: config }, authfile: { ...key, name } },
        ] as const,
    ),
    [
      'a key that is none',
      { config: { name: 'booth.conf', data: config }, authfile: { name: 'booth.key', data: '' } },
    ],
  ])('%s changes nothing', async (_, files) => {
    const before = readFileSync(at('booth.conf'), 'utf8');
    const { statusCode, body } = await set(files);
    expect([statusCode, body.length > 0]).toEqual([400, true]);
    expect(readFileSync(at('booth.conf'), 'utf8')).toBe(before);
    expect(existsSync(at('booth.key'))).toBe(false);
  });

  test('files of a whole host: ours are taken if they may be, others are named', async () => {
    const files = [
      { name: 'booth.conf', data: `authfile = ${at('booth.key')}\n${config}`, is_authfile: false },
      { ...key, is_authfile: true },
      { name: 'other.conf', data: config, is_authfile: false },
    ];
    const save = async (more: Readonly<Record<string, string>>): Promise<unknown> =>
      (await ask('booth_save_files', { data_json: JSON.stringify(files), ...more })).json();
    const failed = { 'other.conf': expect.stringContaining('serves only the configuration') };
    const names = ['booth.conf', 'booth.key'];
    expect(await save({})).toEqual({ existing: names, saved: [], failed });
    expect(existsSync(at('booth.key'))).toBe(false);
    expect(await save({ rewrite_existing: '' })).toEqual({ existing: names, saved: [], failed });
    expect(readFileSync(at('booth.key'), 'utf8')).toBe('a shared secret');
  });

  test('a key elsewhere is not sent', async () => {
    writeFileSync(at('booth.conf'), `authfile = /elsewhere/booth.key\n${config}`);
    const { statusCode, body } = await ask('booth_get_config', {});
    expect([statusCode, body]).toEqual([400, expect.stringContaining('is not sent, because')]);
  });
});

test('a host without a member knows its configuration and its tokens, and says so of the rest', async () => {
  const world = apiWorld();
  const { server, tokens, config, log, certificate, knownHosts, trustedProxies } = world.api;
  const host = { server, tokens, config, log, certificate, knownHosts };
  const app = await buildApp({ ...host, trustedProxies });
  const get = async (url: string) => (await app.inject({ method: 'GET', url })).statusCode;
  expect(await get('/config')).toBe(200);
  expect(await get('/caller')).toBe(200);
  for (const url of ['/livez', '/readyz', '/ring', '/tickets/db/held-here'])
    expect(await get(url), url).toBe(503);
  await app.close();
  world.close();
});
