/** Requests that a client sends ahead are answered one a turn of the event loop: other work comes between. */
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { apiLimits } from '../../../../core/daemon/http/limits.ts';
import { inTurns } from '../../../../core/daemon/http/one-request-a-turn.ts';
import { waitUntil } from '../../../support/wait-until.ts';

const REQUESTS = apiLimits.aheadMax;
const ahead = Array.from(
  { length: REQUESTS },
  (_, at) => `GET /${String(at)} HTTP/1.1\r\nHost: x\r\n\r\n`,
);

interface Seen {
  readonly url: string | undefined;
  readonly turn: number;
}

const seen: Seen[] = [];
let isAnswering = true;
let turn = 0;
let counting: NodeJS.Immediate;
let client: Socket;
const server = createServer(
  inTurns(({ url }, response) => {
    seen.push({ url, turn });
    if (url === '/last') response.setHeader('connection', 'close');
    if (isAnswering) response.end(`answer ${String(url)}\n`);
  }),
);

beforeEach(async () => {
  const count = (): void => {
    turn += 1;
    counting = setImmediate(count);
  };
  count();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  client = connect((server.address() as AddressInfo).port, '127.0.0.1');
});
afterEach(async () => {
  clearImmediate(counting);
  client.destroy();
  await new Promise((resolve) => server.close(resolve));
  seen.length = 0;
  isAnswering = true;
});

test('all are answered, in their order, each in a turn of its own', async () => {
  let text = '';
  client.on('data', (chunk) => (text += String(chunk)));
  client.write(ahead.join(''));
  await waitUntil('the last answer', () => text.includes(`answer /${String(REQUESTS - 1)}\n`));
  expect(seen.map(({ url }) => url)).toEqual(ahead.map((_, at) => `/${String(at)}`));
  expect(new Set(seen.map((one) => one.turn)).size).toBe(REQUESTS);
  // The connection is as good as before.
  client.write('GET /again HTTP/1.1\r\nHost: x\r\n\r\n');
  await waitUntil('one more answer', () => text.includes('answer /again\n'));
});

test.each([
  ['too many requests', ahead.join('').repeat(3)],
  [
    'a body behind others',
    `${ahead.slice(0, 2).join('')}POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n`,
  ],
])('who sends %s ahead is let go', async (_, requests) => {
  isAnswering = false;
  let isClosed = false;
  client.once('close', () => (isClosed = true)).on('error', () => undefined);
  client.write(requests);
  await waitUntil('the connection to end', () => isClosed);
  expect(seen).toHaveLength(1);
});

test('what was sent behind the last request that is answered is not begun', async () => {
  let isClosed = false;
  client.once('close', () => (isClosed = true)).resume();
  client.write(`GET /last HTTP/1.1\r\nHost: x\r\n\r\n${ahead.slice(1).join('')}`);
  await waitUntil('the connection to end', () => isClosed);
  const endedAt = turn;
  await waitUntil('some turns more', () => turn > endedAt + 10);
  expect(seen.map(({ url }) => url)).toEqual(['/last']);
});
