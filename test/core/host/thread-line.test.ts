/** The line between this thread and a real worker. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { newLine, openLine } from '../../../core/host/thread-line.ts';

const contents = `
import { workerData } from 'node:worker_threads';
import { openLine } from './core/host/thread-line.ts';
const line = openLine(workerData, 'worker');
const main = line.remote();
const added = [];
process.on('uncaughtException', line.fail);
line.serve({
  add: (item) => void added.push(item),
  list: () => added,
  echo: (item, afterTurns) => new Promise((resolve) => {
    const turn = (left) => (left === 0 ? resolve(item) : setImmediate(turn, left - 1));
    turn(afterTurns);
  }),
  hearSoon: (item) => main.tellSoon('hear', item),
  hear: (item) => main.tell('hear', item),
  uncopyable: () => () => undefined,
});`;
const program = buildSync({
  stdin: { contents, resolveDir: process.cwd() },
  bundle: true,
  platform: 'node',
  write: false,
}).outputFiles[0].text;

function connect() {
  const [own, end] = newLine();
  const transferList = [end.port, end.results, end.mailbox];
  const worker = new Worker(program, { eval: true, workerData: end, transferList });
  onTestFinished(async () => void (await worker.terminate()));
  const line = openLine(own, 'main');
  const heard = [];
  line.serve({ hear: (item) => heard.push(item) });
  return { line, worker, heard, ...line.remote() };
}

test('a question sees the effect of all earlier calls, in their order', () => {
  const { line, tell, tellSoon, askNow } = connect();
  tellSoon('add', 1);
  tell('add', 2);
  expect(line.hasCallsUnderWay()).toBe(true);
  expect(askNow('list')).toEqual([1, 2]);
  expect(line.hasCallsUnderWay()).toBe(false);
});

test('each answer reaches its own question', async () => {
  const { ask } = connect();
  const answers = [ask('echo', 'slow', 100), ask('echo', 'quick', 0)];
  expect(await Promise.all(answers)).toEqual(['slow', 'quick']);
});

test('a call that may wait arrives before the next one, and also without one', async () => {
  const { tell, heard } = connect();
  tell('hearSoon', 1);
  tell('hear', 2);
  tell('hearSoon', 3);
  await expect.poll(() => heard, { timeout: 30_000 }).toEqual([1, 2, 3]);
});

test('an error in the worker reaches the main thread with its text, instead of blocking it', async () => {
  const { worker, askNow } = connect();
  const failed = once(worker, 'error');
  for (const name of ['uncopyable', 'list']) expect(() => askNow(name)).toThrow('DataCloneError');
  expect(String(await failed)).toContain('DataCloneError');
});
