import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { askLocal, type Exchange } from '../../../core/client/ask-local.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('ask-local');
let server: Server;
const path = (): string => join(folder.path, 'api.sock');

beforeEach(async () => {
  server = createServer({ requireHostHeader: true }, (request, response) => {
    const parts: Buffer[] = [];
    request
      .on('data', (part: Buffer) => parts.push(part))
      .on('end', () => {
        if (request.url === '/silent') return;
        const body = `${request.method ?? ''} ${Buffer.concat(parts).toString()}`;
        const sizeBytes = Buffer.byteLength(body) + (request.url === '/cut' ? 1 : 0);
        response.writeHead(201, { 'content-length': sizeBytes }).write(body);
        if (request.url === '/cut') response.destroy();
        else response.end();
      });
  });
  await new Promise<void>((resolve) => server.listen(path(), resolve));
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

/** The answer, or why there is none. */
async function ask(at: string, more: Partial<Exchange> = {}, bytesMax = 1 << 20) {
  const question = { method: 'GET', path: at, headers: {}, body: null, timeoutMs: 5000 } as const;
  const answer = await askLocal(path(), { ...question, ...more }, bytesMax);
  if (answer.ok) return answer.value;
  return answer.error.kind === 'failed' ? String(answer.error.thrown) : answer.error.found.code;
}

test('a body arrives whole, and so does the answer', async () => {
  const body = 'Zürich\r\n\r\n'.repeat(50_000);
  expect(await ask('/', { method: 'PUT', body })).toEqual({ status: 201, text: `PUT ${body}` });
  expect(await ask('/')).toEqual({ status: 201, text: 'GET ' });
});

test('an answer that is cut off, too long or late is an error', async () => {
  expect(await ask('/cut')).toContain('it closed the connection before it had answered');
  const long = { method: 'PUT', body: 'x'.repeat(500) } as const;
  expect(await ask('/', long, 400)).toContain('its answer is too long');
  expect(await ask('/silent', { timeoutMs: 50 })).toMatch(/timeout after [\d.]+ s/);
});

test('a daemon that makes progress may answer after the limit, unless the user has set it', async () => {
  const socketPath = `${path()}.slow`;
  const program = `require('node:http').createServer((_, response) => {
    for (const untilMs = performance.now() + 1500; performance.now() < untilMs;);
    response.end('late');
  }).listen(process.argv[1], () => console.log('listening'))`;
  const daemon = spawn(process.execPath, ['-e', program, socketPath]);
  onTestFinished(() => void daemon.kill('SIGKILL'));
  await once(daemon.stdout, 'data');
  const question = { method: 'GET', path: '/', headers: {}, body: null, timeoutMs: 700 } as const;
  expect(await askLocal(socketPath, question, 100)).toMatchObject({ value: { text: 'late' } });
  const strict = { ...question, timeoutMs: 300, longestMs: 300 };
  expect(await askLocal(socketPath, strict, 100)).toMatchObject({ error: { kind: 'failed' } });
});
