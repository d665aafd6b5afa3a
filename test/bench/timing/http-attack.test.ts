/**
 * Attacks the HTTP interface with a flood (at least 10,000 requests per second of the daemon's processor time),
 * slow requests, large requests, and invalid HTTP and TLS. Renewals must be on time, legitimate clients must get
 * answers, and memory must stay bounded. An undisturbed ring serves as the baseline.
 */
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { credentialText, readToken } from '../../../core/api/token.ts';
import { assert } from '../../../core/base/assert.ts';
import { API_PORT, askHttp, localPlace } from '../../processes/http-client.ts';
import { ranMsOf, residentMbOf } from '../../processes/process-size.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startFlood, type Flood } from './http-flood.ts';
import { startHeldRing, heldTimes, type HeldRing } from './renewals-watch.ts';

const REQUESTS = 10_000;
const SECRET = 'not-for-logs';
const requests = ['/ring', '/livez'].map(
  (path) =>
    `GET ${path} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${'A'.repeat(12)}.${SECRET.padEnd(43, 'x')}\r\n\r\n`,
);

const worst = ({ renewals }: HeldRing): number => Math.round(Math.max(...renewals.intervalsMs()));

/** Waits for so many more. */
const renewAgain = ({ renewals }: HeldRing, count: number): Promise<true> =>
  renewals.untilRenewed(renewals.intervalsMs().length + count);

/**
 * What the daemon refuses in a second while it renews: by the clock, which others on this machine may hold up, and
 * of its own processor time.
 */
async function refusedPerSecond(held: HeldRing, flood: Flood) {
  const look = () => ({
    count: flood.statuses().get(429) ?? 0,
    atMs: performance.now(),
    ranMs: ranMsOf(held.holder.pid),
  });
  const before = look();
  // The first of them may be just about to come.
  await renewAgain(held, 2);
  const after = look();
  const refused = 1000 * (after.count - before.count);
  return {
    byClock: Math.round(refused / (after.atMs - before.atMs)),
    ofOwnTime: Math.round(refused / (after.ranMs - before.ranMs)),
  };
}

/** A token for who may look at the ring, made on the host itself. */
async function tokenOf({ holder }: HeldRing): Promise<string> {
  const wanted = { method: 'POST', path: '/tokens', body: { user: 'ops', rights: ['read'] } };
  const { status, text } = await askHttp(localPlace(holder.stateDir), wanted);
  expect(status, text).toBe(201);
  const made: { readonly token: string } = JSON.parse(text);
  const token = readToken(made.token);
  assert(token !== null, 'a token');
  return credentialText(token);
}

/** What an operator is answered who asks over and over, while `isOn`; without what a starved machine cut off. */
async function operatorAt(host: string, token: string, isOn: () => boolean): Promise<number[]> {
  const statuses: number[] = [];
  while (isOn()) {
    const asked = askHttp({ host, port: API_PORT }, { path: '/tickets', token });
    const reply = await asked.catch(() => null);
    if (reply !== null) statuses.push(reply.status);
    // Seldom: each time costs the daemon a handshake, as much as many a refusal.
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  return statuses;
}

/** Sends the bytes over TLS, or bare, and waits for the other side to end it. */
function throwAt(host: string, bytes: string | Buffer, isTls: boolean): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const place = { host, port: API_PORT };
    const socket: Socket = isTls
      ? connectTls({ ...place, rejectUnauthorized: false })
      : connect(place);
    socket.on('data', (chunk: Buffer) => (text += chunk.toString('latin1')));
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(text));
    socket.write(bytes);
  });
}

/** What it answers; one of the crowd may have taken the connection's place before it could. */
function answerTo(host: string, bytes: string | Buffer): Promise<string> {
  return waitUntil(
    'an answer to garbage',
    async () => (await throwAt(host, bytes, true)) || false,
    {
      timeoutMs: 20_000,
    },
  );
}

describeWith(['linux', 'geobooth-build'], 'hostile clients of the HTTP interface', () => {
  test('do not delay renewals, and cause only limited memory use and logging', async () => {
    const [held, calm] = await Promise.all([startHeldRing(), startHeldRing()]);
    const { holder, ring } = held;
    const host = ring.addressOf(1);
    const before = residentMbOf(holder.pid);
    const token = await tokenOf(held);
    const flood = startFlood({ host, port: API_PORT, requests });
    let isFlooding = true;
    onTestFinished(() => {
      isFlooding = false;
      flood.stop();
    });
    const operator = operatorAt(host, token, () => isFlooding);
    // Not at once: the daemon has yet to compile what refuses them.
    const rate = await waitUntil(
      `${String(REQUESTS)} requests in a second of the daemon's processor time`,
      async () => {
        const seen = await refusedPerSecond(held, flood);
        if (seen.ofOwnTime >= REQUESTS) return seen;
        throw new Error(JSON.stringify(seen));
      },
      { timeoutMs: 100_000 },
    );
    isFlooding = false;
    const told = `refused in a second: ${JSON.stringify(rate)}; in all: ${JSON.stringify([...flood.statuses()])}`;
    // From the very address of the flood.
    expect(new Set(await operator), told).toEqual(new Set([200]));
    // Clients that never finish: half a request, a byte at a time, more of them than there is room for.
    const slow: Socket[] = [];
    const trickle = setInterval(() => {
      for (const socket of slow) if (socket.writable) socket.write('a');
      if (slow.length >= 200) return;
      const socket = connectTls({ host, port: API_PORT, rejectUnauthorized: false });
      socket.on('error', () => undefined);
      socket.write('POST /tickets/t/grant HTTP/1.1\r\nHost: x\r\nX-Slow: ');
      slow.push(socket);
    }, 25);
    const endSlow = (): void => {
      clearInterval(trickle);
      for (const socket of slow) socket.destroy();
    };
    onTestFinished(endSlow);
    await renewAgain(held, 2);
    flood.stop();
    const large = `PUT /config HTTP/1.1\r\nHost: x\r\nContent-Length: 900000000\r\n\r\n${'x'.repeat(65_536)}`;
    const garbage: readonly (readonly [string | Buffer, boolean, RegExp])[] = [
      // What was still on its way when the connection ended resets it, and may take the answer along.
      [large, true, /^$|^HTTP\/1\.1 (401|413|429) /],
      ['nonsense\r\n\r\n', true, /^HTTP\/1\.1 400 /],
      [
        `GET / HTTP/1.1\r\nHost: x\r\nX: ${'y'.repeat(20_000)}\r\n\r\n`,
        true,
        /^$|^HTTP\/1\.1 431 /,
      ],
      ['GET / HTTP/1.1\r\n\r\n', true, /^HTTP\/1\.1 400 /],
      ['CONNECT x:1 HTTP/1.1\r\nHost: x\r\n\r\n', true, /^$/],
      [
        'GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n',
        true,
        /^$/,
      ],
      ['GET /livez HTTP/1.1\r\nHost: x\r\n\r\n', false, /^$|^HTTP\/1\.1 400|^\x15/],
      [Buffer.alloc(4096, 0x16), false, /^$|^\x15/],
    ];
    for (const [bytes, isTls, answer] of garbage) {
      const mayBeEmpty = answer.test('');
      const told = mayBeEmpty ? await throwAt(host, bytes, isTls) : await answerTo(host, bytes);
      expect(told, String(bytes).slice(0, 30)).toMatch(answer);
    }
    await renewAgain(held, 1);
    endSlow();

    const lateMs = Math.round(held.renewals.worstOwnLateMs());
    const seen = `${told}; slowest renewal after ${String(worst(held))} ms, ${String(lateMs)} ms late by itself; after ${String(worst(calm))} ms in the calm ring`;
    console.log(seen);
    const calmLateMs = Math.max(0, worst(calm) - heldTimes.renewalMs);
    // Within that all its repeats have their time before the next one is due.
    expect(lateMs - calmLateMs, seen).toBeLessThan(heldTimes.timeoutMs);
    expect(holder.log().some(({ event }) => event === 'lease-lost')).toBe(false);
    expect(residentMbOf(holder.pid) - before).toBeLessThan(128);
    // The host itself is answered all the time; others once the window is over.
    const own = await askHttp(localPlace(holder.stateDir), { path: '/tickets/t/held-here' });
    expect(own).toMatchObject({ status: 200, body: { isHeldHere: true } });
    await waitUntil(
      'a load balancer to be answered again',
      async () => (await askHttp({ host, port: API_PORT }, { path: '/livez' })).status === 200,
      { timeoutMs: 20_000 },
    );
    expect(holder.output()).not.toContain(SECRET);
    const refusals = holder.log().filter(({ event }) => event === 'api-refused');
    expect(refusals.length).toBeLessThan(20);
  });
});
