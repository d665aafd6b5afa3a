/**
 * The HTTP interface of real daemons, and the commands of geo that use it: trust, tokens, rights, grant
 * and revoke, events, booth.conf of other members.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect as connectTls } from 'node:tls';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { API_PORT, askHttp, type Place, type Question } from './http-client.ts';
import { TICKET, type MemberProcess } from './member-process.ts';
import { startRing, type Ring } from './ring.ts';

describeWith(['linux', 'geobooth-build'], 'the HTTP interface', () => {
  let ring: Ring;
  /** Everything secret that the tests have seen. */
  const secrets: string[] = [];

  const member = (index: number): MemberProcess => ring.member(index);
  const https = (index: number): Place => ({ host: ring.addressOf(index), port: API_PORT });
  const ask = (index: number, question: Question) => askHttp(https(index), question);
  const local = (index: number, question: Question) => ring.http(index, question);
  /** As on a host that is no member, and has only its known hosts. */
  const geo = (line: string, input = '') =>
    ring.run(1, ['geo', line, ring.knownHostsOf(1)], { input });
  const keep = (token: string): string => {
    secrets.push(token.split('.').at(-1) ?? '');
    return token;
  };
  const makeToken = async (index: number, options: string): Promise<string> =>
    keep((await ring.say(index, 'token create', options)).trim());
  /** `ID.SECRET` with these rights. */
  const credential = async (index: number, ...rights: readonly string[]): Promise<string> => {
    const made = await local(index, {
      method: 'POST',
      path: '/tokens',
      body: { user: 'ops', rights },
    });
    return keep((made.body as { token: string }).token)
      .split('.')
      .slice(-2)
      .join('.');
  };

  beforeAll(async () => {
    ring = await startRing();
  });
  afterAll(() => ring.close());

  test('certificate, tokens and socket are for the owner only', async () => {
    await makeToken(1, '--right read');
    const { stateDir } = member(1);
    const modeOf = (name: string): string =>
      (statSync(join(stateDir, name)).mode & 0o777).toString(8);
    expect(modeOf('api-identity.pem')).toBe('600');
    expect(modeOf('api-tokens.json')).toBe('600');
    expect(modeOf('api.sock')).toBe('600');
    const stored = readFileSync(join(stateDir, 'api-tokens.json'), 'utf8');
    for (const secret of secrets) expect(stored).not.toContain(secret);
  });

  test('every member, the arbitrator too, says how the whole ring stands', async () => {
    for (const index of [1, 2, 3]) {
      const token = await credential(index, 'read');
      const { status, body } = await ask(index, { path: '/ring', token });
      expect(status).toBe(200);
      expect(body).toMatchObject({
        name: 'ring',
        server: ring.addressOf(index),
        tickets: [{ ticket: TICKET, mode: 'automatic' }],
        members: ring.addresses.map((address) => ({
          address,
          isServer: address === ring.addressOf(index),
        })),
      });
    }
  });

  const needs: readonly (readonly [string, Question, string])[] = [
    ['ring', { path: '/ring' }, 'read'],
    ['tickets', { path: '/tickets' }, 'read'],
    ['a ticket', { path: `/tickets/${TICKET}` }, 'read'],
    ['configuration', { path: '/config' }, 'read'],
    ['fingerprint', { path: '/config/fingerprint' }, 'read'],
    ['operation', { path: '/operations/none' }, 'read'],
    ['grant', { method: 'POST', path: '/tickets/none/grant', body: {} }, 'operate'],
    ['revoke', { method: 'POST', path: '/tickets/none/revoke', body: {} }, 'operate'],
    ['push', { method: 'PUT', path: '/config', body: { text: 'nonsense' } }, 'administer'],
  ];
  test('each right opens what it is for and nothing else; without a good token all is closed', async () => {
    const all = ['read', 'operate', 'administer'] as const;
    const tokens = new Map<string, string>();
    for (const right of all) tokens.set(right, await credential(2, right));
    for (const [name, question, need] of needs) {
      for (const right of all) {
        const token = tokens.get(right) ?? '';
        const { status } = await ask(2, { ...question, token });
        if (right === need) expect([200, 404, 422], `${name} with ${right}`).toContain(status);
        else expect(status, `${name} with ${right}`).toBe(403);
      }
      expect((await ask(2, question)).status, name).toBe(401);
      const wrong = `${'A'.repeat(12)}.${'B'.repeat(43)}`;
      expect((await ask(2, { ...question, token: wrong })).status, name).toBe(401);
    }
    for (const question of [
      { path: '/tokens' },
      { method: 'POST', path: '/tokens', body: { user: 'x', rights: ['administer'] } },
      { method: 'DELETE', path: '/tokens/x' },
      { path: '/cluster' },
      { method: 'PUT', path: '/cluster', body: { base: '0.1', document: '' } },
    ]) {
      const token = tokens.get('administer') ?? '';
      expect((await ask(2, { ...question, token })).status).toBe(403);
    }
    expect((await local(2, { path: '/tokens' })).status).toBe(200);
    const none = { status: 404, body: { code: 'cluster-not-running' } };
    expect(await local(2, { path: '/cluster' })).toMatchObject(none);
  });

  test('grant and revoke from any member, once for each Idempotency-Key', async () => {
    const token = await credential(3, 'read', 'operate');
    const headers = { 'idempotency-key': 'first' };
    const grant = { method: 'POST', path: `/tickets/${TICKET}/grant`, token, headers } as const;
    const body = { site: ring.addressOf(1) };
    const [one, two] = await Promise.all([ask(3, { ...grant, body }), ask(3, { ...grant, body })]);
    expect(one).toMatchObject({ status: 200, body: { outcome: 'succeeded', state: 'ended' } });
    expect(two.body).toEqual(one.body);
    expect((await ask(3, { ...grant, body })).body).toEqual(one.body);
    const asked = member(3).log();
    expect(asked.filter(({ message }) => message?.includes('sent to')).length).toBe(1);
    const other = await ask(3, { ...grant, body: { site: ring.addressOf(2) } });
    expect(other).toMatchObject({ status: 422, body: { code: 'change-key-reused' } });

    const held = await Promise.all(
      [1, 2, 3].map((index) => ask(index, { path: `/tickets/${TICKET}/held-here` })),
    );
    expect(held.map(({ status }) => status)).toEqual([200, 503, 503]);
    const head = await ask(1, { method: 'HEAD', path: `/tickets/${TICKET}/held-here` });
    expect(head).toMatchObject({ status: 200, text: '' });
    // Somebody else holds it: told as a failure, with the reason.
    const second = await ask(3, { ...grant, headers: {}, body: { site: ring.addressOf(2) } });
    expect(second).toMatchObject({ status: 409, body: { outcome: 'failed' } });
    expect(second.text).toContain('already granted');

    const revoked = await ask(3, {
      method: 'POST',
      path: `/tickets/${TICKET}/revoke`,
      token,
      body: {},
      // By default the member asked; this one is an arbitrator.
    });
    expect(revoked).toMatchObject({ status: 422, body: { code: 'change-not-a-site' } });
    const done = await ask(3, {
      method: 'POST',
      path: `/tickets/${TICKET}/revoke`,
      token,
      body: { site: ring.addressOf(2) },
    });
    expect(done).toMatchObject({ status: 200, body: { outcome: 'succeeded' } });
    await ring.until<{ state: string }>(1, `/tickets/${TICKET}`, ({ state }) => state === 'nobody');
  });

  test('a change that takes long is told as under way, and can be looked at', async () => {
    const token = await credential(1, 'read', 'operate');
    await member(2).stop();
    const path = `/tickets/${TICKET}/grant`;
    const begun = await ask(1, { method: 'POST', path, token, body: { waitMs: 0 } });
    expect(begun).toMatchObject({ status: 202, body: { state: 'under-way', outcome: null } });
    const { location = '' } = begun.headers;
    const look = () => ask(1, { path: location, token });
    expect((await look()).body).toMatchObject({ state: 'under-way' });
    await ring.start(2);
    await waitUntil(
      'the grant to end',
      async () => JSON.stringify((await look()).body).includes('"outcome":"succeeded"'),
      { timeoutMs: 30_000 },
    );
    const revoke = { method: 'POST', path: `/tickets/${TICKET}/revoke`, token, body: {} } as const;
    expect((await ask(1, revoke)).status).toBe(200);
  });

  test('a link to the page logs in once; its session is a token, for changes from the page alone', async () => {
    const body = { user: 'alice', rights: ['read', 'operate'] };
    const made = await local(1, { method: 'POST', path: '/ui-links', body });
    const { url } = made.body as { readonly url: string };
    const [page = '', secret = ''] = url.split('#login=');
    expect(page).toBe(`https://${ring.addressOf(1)}:${String(API_PORT)}/ui/`);
    const served = await ask(1, { path: '/ui/' });
    expect(served).toMatchObject({ status: 200, text: expect.stringContaining('<title>') });
    expect(served.headers['content-security-policy']).toContain("frame-ancestors 'none'");
    expect((await ask(1, { path: '/ui/..%2Fgeo' })).status).toBe(404);

    const own = { 'sec-fetch-site': 'same-origin' };
    const logIn = (headers: Readonly<Record<string, string>>) =>
      ask(1, { method: 'POST', path: '/session', headers, body: { secret } });
    expect((await logIn({ 'sec-fetch-site': 'cross-site' })).status).toBe(403);
    const session = await logIn(own);
    expect(session).toMatchObject({ status: 200, body });
    expect((await logIn(own)).body).toMatchObject({ code: 'login-expired' });
    const [whole = ''] = session.headers['set-cookie'] ?? [];
    expect(whole).toMatch(/^geobooth-19929=\S+; Max-Age=43200; HttpOnly; Secure; SameSite=Strict$/);
    const [cookie = ''] = whole.split(';');

    const get = (path: string) => ask(1, { path, headers: { cookie } });
    expect((await get('/caller')).body).toMatchObject({ user: 'alice' });
    const revoke = (headers: Readonly<Record<string, string>>) =>
      ask(1, { method: 'POST', path: '/tickets/none/revoke', body: {}, headers });
    expect((await revoke({ cookie })).body).toMatchObject({ code: 'api-other-page' });
    expect((await revoke({ cookie, ...own })).body).toMatchObject({ code: 'ticket-unknown' });

    const out = { method: 'DELETE', path: '/session', headers: { cookie, ...own } };
    expect(await ask(1, out)).toMatchObject({ status: 200 });
    expect((await get('/ring')).status).toBe(401);
  });

  test('events: what happens, and after an interruption what was missed', async () => {
    const token = await credential(1, 'read', 'operate');
    const first = await openEvents(https(1), token);
    const path = (change: string): string => `/tickets/${TICKET}/${change}`;
    const change = (which: string) =>
      ask(1, { method: 'POST', path: path(which), token, body: {} });
    expect((await change('grant')).status).toBe(200);
    await waitUntil('the grant to be told', () => first.text().includes('"isHeldHere":true'));
    const lastId = [...first.text().matchAll(/^id: (.+)$/gm)].at(-1)?.[1] ?? '';
    first.close();
    expect((await change('revoke')).status).toBe(200);
    const again = await openEvents(https(1), token, lastId);
    await waitUntil('the revoke to be told', () => again.text().includes('"isHeldHere":false'));
    expect(again.text()).not.toContain('event: gap');
    const numbers = [...again.text().matchAll(/^id: .+-(\d+)$/gm)].map(([, digits]) =>
      Number(digits),
    );
    expect(numbers[0]).toBe(Number(lastId.split('-')[1]) + 1);
    again.close();
    const stranger = await openEvents(https(1), token, 'abc-7');
    await waitUntil('the gap to be told', () => stranger.text().includes('event: gap'));
    stranger.close();
  });

  test('host auth pins the certificate; config, status, pull and sync go over it', async () => {
    const files: string[] = [];
    for (const index of [1, 2, 3])
      files.push(await makeToken(index, '--right read --right administer --user ops'));
    const tokens = join(ring.folder, 'tokens');
    writeFileSync(tokens, `# of all three\n${files.join('\n')}\n`, { mode: 0o600 });
    const auth = (line: string) => geo(`${line} --token ${tokens}`);
    const wrongUser = await auth(`host auth ${ring.addressOf(1)} -u somebody`);
    expect(wrongUser).toMatchObject({ code: 1 });
    expect(wrongUser.stderr).toContain('the token is for ops, not for somebody');
    const absent = `${ring.addressOf(1)}9`;
    const partly = await auth(`host auth ${absent} ${ring.addressOf(1)} -u ops`);
    expect(partly).toMatchObject({ code: 4 });
    expect(partly.stderr).toContain(`${ring.addressOf(1)}: Authorized`);
    expect(partly.stderr).toContain(`${absent}:19929 cannot be reached`);
    const both = await auth(`cluster auth site-b addr=${ring.addressOf(2)} ${ring.addressOf(3)}`);
    expect(both, both.stderr).toMatchObject({ code: 0 });
    expect((statSync(ring.pathOf(1, 'known-hosts')).mode & 0o777).toString(8)).toBe('600');

    const { text } = ring;
    const config = await geo('booth config site-b');
    expect(config).toMatchObject({ code: 0, stdout: text });
    expect(config.stdout).not.toContain('a shared secret');
    const status = await geo(`status --node ${ring.addressOf(3)}`);
    expect(status, status.stderr).toMatchObject({ code: 0 });
    expect(status.stdout).toContain(TICKET);

    const pulled = join(ring.folder, 'pulled', 'booth.conf');
    const pull = () => geo(`booth pull site-b -c ${pulled}`);
    expect(await pull()).toMatchObject({ code: 0, stdout: '' });
    expect(readFileSync(pulled, 'utf8')).toBe(text);
    writeFileSync(pulled, 'site = 127.0.0.1\n');
    expect((await pull()).stderr).toContain(`${pulled}: copied from site-b\n`);
    expect(readFileSync(`${pulled}.old-1`, 'utf8')).toBe('site = 127.0.0.1\n');
  });

  test('sync: who is down, or not trusted, is named; all others have it, and the exit code says partly', async () => {
    const { text } = ring;
    const changed = `${text}ticket = "another"\n  expire = 60\n  timeout = 1\n  retries = 3\n`;
    ring.editConfig(() => changed, [1]);
    const restore = () => ring.editConfig(() => text, [2, 3]);
    const sync = (...words: readonly string[]) =>
      ring.geo(1, 'booth sync', ring.knownHostsOf(1), ...words);
    const synced = await sync();
    expect(synced, synced.stderr).toMatchObject({ code: 0 });
    expect(readFileSync(ring.configOf(2), 'utf8')).toBe(changed);
    expect(readFileSync(`${ring.configOf(2)}.old-1`, 'utf8')).toBe(text);
    const print = await local(2, { path: '/config/fingerprint' });
    expect(print.body).toMatchObject({ isActive: false });

    restore();
    await member(3).stop();
    const partly = await sync();
    expect(partly).toMatchObject({ code: 4 });
    expect(partly.stderr).toContain(`${ring.addressOf(2)}: Succeeded\n`);
    expect(partly.stderr).toMatch(
      new RegExp(`Error: ${ring.addressOf(3)} cannot be reached.*use --skip-offline to override`),
    );
    expect(readFileSync(ring.configOf(2), 'utf8')).toBe(changed);
    restore();
    const borne = await sync('--skip-offline');
    expect(borne).toMatchObject({ code: 0 });
    expect(borne.stderr).toContain(`Warning: ${ring.addressOf(3)} cannot be reached`);
    restore();
    await member(2).stop();
    const alone = await sync();
    expect(alone).toMatchObject({ code: 1 });
    expect(alone.stderr).toContain('nothing was sent: no daemon answers on another member');
    expect(alone.stderr).not.toContain('--skip-offline');
    await Promise.all([ring.start(2), ring.start(3)]);

    await geo(`host deauth ${ring.addressOf(3)}`);
    const some = await sync();
    expect(some).toMatchObject({ code: 4 });
    expect(some.stderr).toContain('use --skip-offline to override');
    ring.editConfig(() => text);
  });

  test('an invalid configuration is refused as a whole, with every problem', async () => {
    const token = await credential(2, 'administer', 'read');
    const before = readFileSync(ring.configOf(2), 'utf8');
    const push = (text: string, headers: Readonly<Record<string, string>> = {}) =>
      ask(2, { method: 'PUT', path: '/config', token, headers, body: { text } });
    const refused = await push('site = x\nzzz = 1\n');
    expect(refused.status).toBe(422);
    const { findings } = refused.body as { findings: readonly unknown[] };
    expect(findings.length).toBeGreaterThan(1);
    expect(readFileSync(ring.configOf(2), 'utf8')).toBe(before);
    expect((await push(before, { 'if-match': '"sha256:0"' })).status).toBe(412);
    const { body, headers } = await ask(2, { path: '/config', token });
    expect(body).toMatchObject({ name: 'ring', text: before });
    const same = await push(before, { 'if-match': headers.etag ?? '' });
    expect(same).toMatchObject({ status: 200, body: { isChanged: false, isActive: true } });
    // The rest of it may still be on its way when the answer is given and the connection ended.
    const tooLarge = push('x'.repeat(2 << 20)).then(
      ({ status }) => status,
      ({ code }: NodeJS.ErrnoException) => code,
    );
    expect([413, 'EPIPE', 'ECONNRESET']).toContain(await tooLarge);
    expect(readFileSync(ring.configOf(2), 'utf8')).toBe(before);
    expect((await push('#'.repeat(300 << 10))).status).toBe(422);
  });

  test('a certificate that has changed is refused, with what to do; a new token mends it', async () => {
    const config = () => geo('booth config site-b');
    expect(await config()).toMatchObject({ code: 0 });
    await member(2).stop();
    rmSync(join(member(2).stateDir, 'api-identity.pem'));
    await ring.start(2);
    const refused = await config();
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain('a different certificate than the trusted one');
    expect(refused.stderr).toContain('geo host auth site-b');
    const token = await makeToken(2, '--right read');
    // Piped in, as a person would type it.
    const words = `host auth site-b addr=${ring.addressOf(2)}`;
    expect(await geo(words, `${token}\n`)).toMatchObject({ code: 0 });
    expect(await config()).toMatchObject({ code: 0 });
    // A token of another host is not sent to this one.
    const other = await geo(`host auth ${ring.addressOf(3)}`, `${token}\n`);
    expect(other).toMatchObject({ code: 1 });
    expect(other.stderr).toContain('nothing was sent');
  });

  test('a token that is deleted, or over, is worthless', async () => {
    const token = await credential(1, 'read');
    const [id = ''] = token.split('.');
    expect((await ask(1, { path: '/caller', token })).status).toBe(200);
    const list = await ring.geo(1, 'token list');
    expect(list.stdout).toContain(id);
    expect(await ring.geo(1, 'token delete', id)).toMatchObject({ code: 0 });
    expect((await ask(1, { path: '/caller', token })).status).toBe(401);
    expect(await ring.geo(1, 'token delete', id)).toMatchObject({ code: 1 });
    const text = await makeToken(1, '--right read --lifetime 1s');
    const short = text.split('.').slice(-2).join('.');
    await waitUntil('the token to be over', async () => {
      return (await ask(1, { path: '/caller', token: short })).status === 401;
    });
  });

  test('damaged tokens close HTTPS, and not the host itself', async () => {
    const { stateDir } = member(3);
    await member(3).stop();
    writeFileSync(join(stateDir, 'api-tokens.json'), '{');
    const again = await ring.start(3);
    expect((await again.waitForEvent('api-tokens')).message).toContain('HTTPS is off');
    expect(await local(3, { path: '/ring' })).toMatchObject({ status: 200 });
    await expect(ask(3, { path: '/livez' })).rejects.toThrow('ECONNREFUSED');
    expect((await local(3, { path: '/tokens' })).body).toMatchObject({ tokens: [] });
  });

  test('no secret is in any log, nor anywhere but where it belongs', () => {
    expect(secrets.length).toBeGreaterThan(10);
    const members = [1, 2, 3].map(member);
    const logs = members.map((one) => one.output()).join('\n');
    expect(logs).toContain('token-made');
    for (const secret of [...secrets, 'a shared secret of the ring'])
      expect(logs).not.toContain(secret);
    for (const { stateDir } of members)
      for (const name of readdirSync(stateDir)) {
        const path = join(stateDir, name);
        if (!existsSync(path) || !statSync(path).isFile()) continue;
        const text = readFileSync(path, 'latin1');
        for (const secret of secrets) expect(text, name).not.toContain(secret);
      }
  });
});

interface Events {
  readonly text: () => string;
  readonly close: () => void;
}

/** Reads the stream as it comes; resolves when its head is there. */
async function openEvents(place: Place, token: string, lastId?: string): Promise<Events> {
  if (!('host' in place)) throw new Error('over HTTPS only');
  const socket = connectTls({ ...place, rejectUnauthorized: false });
  let text = '';
  socket.on('data', (chunk: Buffer) => (text += chunk.toString('utf8')));
  socket.on('error', () => undefined);
  const last = lastId === undefined ? '' : `Last-Event-ID: ${lastId}\r\n`;
  socket.write(`GET /events HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${token}\r\n${last}\r\n`);
  await waitUntil('the stream to begin', () => text.includes('text/event-stream'));
  return { text: () => text, close: () => socket.destroy() };
}
