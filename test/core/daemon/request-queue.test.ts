import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { requestQueue } from '../../../core/daemon/network/request-queue.ts';

test('requests wait for the member, which gets one in each turn, and datagrams do not wait', async () => {
  const { listener, passTo } = requestQueue(() => undefined);
  const seen: string[] = [];
  const bytes = new Uint8Array();
  listener.datagram(bytes, 'early');
  for (const connection of [1, 2]) listener.request(connection, bytes, 'client');
  passTo({
    datagram: (_, source) => void seen.push(String(source)),
    request: (connection) => void seen.push(`request ${String(connection)}`),
  });
  listener.datagram(bytes, 'datagram');
  listener.request(3, bytes, 'client');
  expect(seen).toEqual(['request 1', 'datagram']);
  await nextTurn();
  expect(seen.slice(2)).toEqual(['request 2']);
  await nextTurn();
  expect(seen.slice(2)).toEqual(['request 2', 'request 3']);
});
