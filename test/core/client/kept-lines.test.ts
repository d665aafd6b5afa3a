import { expect, onTestFinished, test } from 'vitest';
import { parseAddress } from '../../../core/base/address.ts';
import { keptLines } from '../../../core/client/kept-lines.ts';
import { openTcpServer } from '../../../core/daemon/network/tcp-server.ts';
import { encodeAnswer } from '../../../core/ring/wire/encode.ts';
import { freePort } from '../../support/free-port.ts';
import { A } from '../ring/ticket/bench.ts';

const address = '127.0.0.2';

async function serve(port: number, result: 'success' | 'auth-failed' = 'success', limits = {}) {
  const answer = encodeAnswer(
    { form: 'header', result },
    { from: A.id, sentAt: { secs: 0, usecs: 0 }, key: null },
  );
  const opened = await openTcpServer({
    address,
    port,
    limits,
    onRequest: (connection) => server.answer(connection, answer, true),
    onGone: () => undefined,
  });
  const server = opened.ok ? opened.value : expect.unreachable();
  onTestFinished(() => server.close());
  return server;
}

function asker(port: number, command: 'report' | 'list' = 'report') {
  const dial = keptLines()(null);
  return async () => {
    const conversation = dial(
      { ...A, address: parseAddress(address) ?? A.address, port },
      { command, from: A.id },
    );
    return conversation.next(10_000).finally(() => conversation.close());
  };
}

test.each([
  ['reports share one connection', 'report', 'success', {}, 1],
  ['other requests do not', 'list', 'success', {}, 5],
  ['a refused client keeps none', 'report', 'auth-failed', {}, 5],
  [
    'a server that keeps none, like older releases, still answers',
    'report',
    'success',
    { maxIdle: 0 },
    5,
  ],
] as const)('%s', async (...[, command, result, limits, accepted]) => {
  const port = await freePort(address);
  const [server, ask] = [await serve(port, result, limits), asker(port, command)];
  for (let count = 0; count < 5; count += 1)
    expect(await ask()).toMatchObject({ value: { result } });
  expect(server.counters()).toMatchObject({ accepted, requests: 5 });
});

test('an idle connection neither delays the stop of the server nor hides it', async () => {
  const port = await freePort(address);
  const [server, ask] = [await serve(port), asker(port)];
  await ask();
  await server.close();
  expect(await ask()).toMatchObject({ error: { cause: 'ECONNREFUSED' } });
  await serve(port);
  expect(await ask()).toMatchObject({ ok: true });
});
