/** Both listeners create their server on the first connection. All limits must already apply to that connection. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { assert } from '../../../../../core/base/assert.ts';
import { localSocketIn } from '../../../../../core/client/here/member-and-key.ts';
import { connectionGate } from '../../../../../core/daemon/http/connection-limit.ts';
import { apiLimits } from '../../../../../core/daemon/http/limits.ts';
import { listenLocally, listenRemotely } from '../../../../../core/daemon/http/listen.ts';
import { identityPath, openIdentity } from '../../../../../core/daemon/http/load-certificate.ts';
import { makePem } from '../../../../../core/host/make-certificate.ts';
import { freePort } from '../../../../support/free-port.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';

const host = '127.0.0.1';
const answer: RequestListener = (_, reply) => reply.end('here');

async function newFolder(): Promise<string> {
  const folder = await makeTemporaryDirectory('listen');
  onTestFinished(() => folder.remove());
  return folder.path;
}

const listeners = {
  'the unix socket': async (listener = answer) => {
    const folder = await newFolder();
    const dial = (): Socket => connect(localSocketIn(folder));
    return { listening: await listenLocally(folder, listener), dial };
  },
  HTTPS: async (listener = answer) => {
    const port = await freePort(host);
    const gate = connectionGate(apiLimits, () => performance.now());
    const dial = (): Socket => connectTls({ host, port, rejectUnauthorized: false });
    const listening = await listenRemotely(
      { address: host, port },
      { pem: makePem(host), gate },
      listener,
    );
    return { listening, dial };
  },
};

describe.each(Object.entries(listeners))('%s', (_, listen) => {
  const open = async (): Promise<{ dial: () => Socket; close: () => Promise<void> }> => {
    const { listening, dial } = await listen();
    assert(listening.ok, 'it listens');
    onTestFinished(listening.value.close);
    return { dial, close: listening.value.close };
  };

  test('answers concurrent first requests', async () => {
    const { dial } = await open();
    const sockets = [dial(), dial(), dial()];
    for (const one of sockets) one.write('GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
    for (const one of sockets) expect(await text(one)).toMatch(/^HTTP\/1.1 200 [^]*here$/);
  });

  test('times out a first request with incomplete headers', async () => {
    const socket = (await open()).dial();
    socket.write('GET / HTTP/1.1\r\nHost: ');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 408 /);
  });

  test('closes even if a connection is still open', async () => {
    const { dial, close } = await open();
    const socket = dial().on('error', () => undefined);
    socket.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
    await once(socket, 'data');
    const closed = new Promise((resolve) => socket.once('close', resolve));
    await close();
    await closed;
    await expect(once(dial(), 'connect')).rejects.toThrow(/ENOENT|ECONNREFUSED/);
  });
});

// A browser sends a request again if a connection that it had opened before ends without the answer, or with status 408.
test('after a stall of the process, a request is only carried out if it is answered', async () => {
  const post = (path: string): string =>
    `POST ${path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbody`;
  const ping = 'GET /ping HTTP/1.1\r\nHost: x\r\n\r\n';
  const carriedOut: string[] = [];
  const listener: RequestListener = (request, reply) =>
    request.resume().once('end', () => {
      if (request.method === 'POST') carriedOut.push(request.url ?? '');
      reply.end(request.url);
    });
  const clients: { path: string; socket: Socket; rest: string }[] = [];
  for (const [index, listen] of Object.values(listeners).entries()) {
    const { listening, dial } = await listen(listener);
    assert(listening.ok, 'it listens');
    onTestFinished(listening.value.close);
    for (const kind of ['unused', 'without-body', 'used']) {
      const [path, socket] = [`/${index}/${kind}`, dial().on('error', () => undefined)];
      await once(socket, 'encrypted' in socket ? 'secureConnect' : 'connect');
      const sent = kind === 'without-body' ? post(path).length - 'body'.length : 0;
      socket.write(kind === 'used' ? ping : post(path).slice(0, sent));
      if (kind === 'used') await once(socket, 'data');
      clients.push({ path, socket, rest: post(path).slice(sent) });
    }
  }

  // After this turn, Node runs its timers before it reads the sockets.
  await nextTurn();
  const answered: string[] = [];
  const ends = clients.map(({ path, socket, rest }) => {
    socket.on('data', (data) => String(data).endsWith(path) && answered.push(path)).write(rest);
    return new Promise((resolve) => socket.once('close', resolve));
  });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, apiLimits.requestMs + 500);
  await Promise.all(ends);
  expect(carriedOut.sort()).toEqual(answered.sort());
}, 60_000);

test('a client that does not start the TLS handshake is disconnected', async () => {
  const port = await freePort(host);
  const https = { pem: makePem(host), gate: connectionGate(apiLimits, () => performance.now()) };
  const listening = await listenRemotely({ address: host, port }, https, answer);
  assert(listening.ok, 'it listens');
  onTestFinished(listening.value.close);
  expect(await text(connect(port, host))).toBe('');
}, 60_000);

test('rejected clients that keep their connections open do not exhaust the connection limit', async () => {
  const folder = await newFolder();
  const listening = await listenLocally(folder, answer);
  assert(listening.ok, 'it listens');
  onTestFinished(listening.value.close);
  for (let count = 0; count <= apiLimits.localConnectionsMax; count += 1) {
    const socket = connect({ path: localSocketIn(folder), allowHalfOpen: true });
    onTestFinished(() => void socket.destroy());
    socket.write('no HTTP\r\n\r\n');
    expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 400 /);
  }
});

test('a certificate that TLS rejects is reported once, and every connection is closed', async () => {
  const port = await freePort(host);
  const gate = connectionGate(apiLimits, () => performance.now());
  const told: unknown[] = [];
  const https = { pem: 'none', gate, onFailure: (thrown: unknown) => void told.push(thrown) };
  const listening = await listenRemotely({ address: host, port }, https, answer);
  assert(listening.ok, 'it listens');
  onTestFinished(listening.value.close);
  expect([await text(connect(port, host)), await text(connect(port, host))]).toEqual(['', '']);
  expect(told).toEqual([expect.any(Error)]);
});

const certificateAt = (pem: string): number => pem.indexOf('-----BEGIN CERTIFICATE');

test.each([
  ['without its key', ''],
  ['with the wrong key', makePem(host)],
])('a certificate %s is rejected at startup, before the first connection', async (_, other) => {
  const [folder, own] = [await newFolder(), makePem(host)];
  const pem = other.slice(0, certificateAt(other)) + own.slice(certificateAt(own));
  await writeFile(identityPath(folder), pem, { mode: 0o600 });
  expect(await openIdentity(folder, host)).toMatchObject({
    error: { code: 'api-identity', message: expect.stringContaining('HTTPS is off') },
  });
});
