import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runBounded } from '../../../../core/host/bounded-program.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

test('a program that reports its progress is ended only once it has become silent', async () => {
  const script =
    'for n in 1 2 3 4 5 6 7 8 9 10 11 12; do printf .; sleep 0.2; done; exec sleep 600';
  const program = { file: '/bin/sh', args: ['-c', script], environment: process.env, graceMs: 0 };
  const end = await new Promise((resolve) =>
    runBounded({ ...program, timeoutMs: 2000, reportsProgress: true }, resolve),
  );
  expect(end).toMatchObject({ cause: 'timeout', stdout: '.'.repeat(12) });
});

test('a program that ends in time has no timeout, even if this process has stalled', async () => {
  const program = { file: '/bin/true', args: [], environment: {}, timeoutMs: 1, graceMs: 0 };
  const end = await new Promise((resolve) => {
    const { pid } = runBounded(program, resolve);
    const untilMs = performance.now() + 30_000;
    const isZombie = () => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
    for (let checks = 0; (checks < 2 || !isZombie()) && performance.now() < untilMs; checks += 1)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  });
  expect(end).toMatchObject({ cause: null, code: 0 });
});

test('output that is still unread at the exit is kept, even if this process then stalls', async () => {
  const folder = await folderForThisTest('late-output');
  const cwd = folder.path;
  const script = 'mkfifo go done; (read _ <go; echo late; echo >done) &';
  const program = { file: '/bin/sh', args: ['-c', script], environment: process.env, cwd };
  const end = await new Promise((resolve) => {
    const { pid } = runBounded({ ...program, timeoutMs: 30_000, graceMs: 0 }, resolve);
    const stallAfterExit = () => {
      if (existsSync(`/proc/${pid}`)) return void setImmediate(stallAfterExit);
      execFileSync('sh', ['-c', 'echo >go; read _ <done; sleep 0.1'], { cwd, timeout: 30_000 });
    };
    stallAfterExit();
  });
  expect(end).toMatchObject({ code: 0, stdout: 'late\n' });
});
