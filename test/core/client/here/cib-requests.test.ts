import { createServer, type Server } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { askCib, type CibRequest } from '../../../../core/client/here/cib-requests.ts';
import { localSocketIn } from '../../../../core/client/here/member-and-key.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('cib-requests');
let daemon: Server;
beforeEach(async () => {
  // Takes a request, and ends without an answer.
  daemon = createServer((socket) => socket.once('data', () => socket.end()));
  await new Promise<void>((resolve) => daemon.listen(localSocketIn(folder.path), resolve));
});
afterEach(async () => {
  await new Promise((resolve) => daemon.close(resolve));
});

test.each<[CibRequest, string]>([
  [{ kind: 'show' }, 'try again'],
  [{ kind: 'pending' }, 'try again'],
  [{ kind: 'cleanup', resources: ['web'] }, 'The change may have been made'],
  [{ kind: 'configure', base: '0.1', document: '' }, 'The change may have been made'],
])('%o without an answer: %s', async (request, says) => {
  const answer = await askCib(folder.path, request);
  expect(answer).toMatchObject({ ok: false, error: { code: 'cib-no-answer' } });
  expect(answer).toHaveProperty('error.message', expect.stringContaining(says));
});

test('a request that a busy daemon has not read in time is not blamed on its release', async () => {
  daemon.removeAllListeners('connection').on('connection', (socket) => {
    socket.resume().end('HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n');
  });
  const answer = await askCib(folder.path, { kind: 'show' });
  expect(answer).toHaveProperty('error.message', expect.stringContaining('overloaded'));
});
