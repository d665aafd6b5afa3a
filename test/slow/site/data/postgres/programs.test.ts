import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { identityOfProgram } from '../../../../../site/data/postgres/agent/keeper-process.ts';
import { runTransfer } from '../../../../../site/data/postgres/copy/progress.ts';
import {
  stallWatch,
  workWithPrograms,
} from '../../../../../site/data/postgres/server/work-done.ts';
import { runAsOwner } from '../../../../../site/data/postgres/server/programs.ts';
import { childrenOf, processFile } from '../../../../../site/data/postgres/server/server.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

const owner = userInfo();
const WITH_CHILD = ['sh', '-c', 'sleep 60 & echo $! >&2; wait'];
const commandOf = (pid: string) => () => processFile(Number.parseInt(pid, 10), 'cmdline');

test('a program gets its input and its folder, and its exit code is reported', async () => {
  const run = { input: 'in ', cwd: '/usr' };
  expect(await runAsOwner(owner, ['sh', '-c', 'cat; pwd; exit 3'], run)).toEqual({
    code: 3,
    stdout: 'in /usr\n',
    stderr: '',
  });
});

test('a timeout also kills the children of a program', async () => {
  const { code, stderr } = await runAsOwner(owner, WITH_CHILD, { timeoutMs: 1500 });
  expect([code, stderr]).toEqual([null, expect.stringMatching(/^\d+\n/)]);
  await expect.poll(commandOf(stderr)).toBe('');
});

test('a program and its children end when the caller is killed', async () => {
  const { buildSync } = await import('esbuild');
  const contents = `require('./site/data/postgres/server/programs.ts').runAsOwner(${JSON.stringify(owner)},
    ${JSON.stringify(WITH_CHILD)}, { onStderr: (text) => process.stdout.write(text) })`;
  const built = buildSync({
    stdin: { contents, resolveDir: '.' },
    bundle: true,
    platform: 'node',
    write: false,
  });
  const caller = spawn(process.execPath, ['-']);
  onTestFinished(() => void caller.kill('SIGKILL'));
  caller.stdin.end(built.outputFiles[0]?.text);
  const [pid] = await once(caller.stdout.setEncoding('utf8'), 'data');
  await expect.poll(commandOf(pid)).toContain('sleep');
  caller.kill('SIGKILL');
  await expect.poll(commandOf(pid)).toBe('');
});

test('a copy runs while it advances, and is ended when it only repeats its progress', async () => {
  const directory = await folderForThisTest('copy');
  const script = `for n in 1 2 3 4 5 6 $(yes 6 | head -n 200); do echo "$n/10 kB (\${n}0%), 0/1 tablespace" >&2; sleep 0.3; done`;
  writeFileSync(join(directory.path, 'pg_basebackup'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const [server, seen] = [
    { owner, bindir: directory.path, pgdata: '', config: '' },
    new Set<number>(),
  ];
  const silenceMs = { before: 20_000, during: 1500, after: 20_000 };
  const ended = await runTransfer(server, 'pg_basebackup', [], {
    onPercent: (one) => void seen.add(one),
    silenceMs,
  });
  expect([ended.code, Math.max(...seen), ended.stderr]).toEqual([
    null,
    60,
    expect.stringContaining('not advanced'),
  ]);
});

test('a recovery advances while a program of it works, but not while that only sleeps', async () => {
  const script = 'sleep 60 & read line; (cat /dev/urandom >/dev/null; true); true';
  const recovery = spawn('sh', ['-c', script], { detached: true });
  const pid = Number(recovery.pid);
  onTestFinished(() => void process.kill(-pid, 'SIGKILL'));
  await expect.poll(() => childrenOf(pid)).toHaveLength(1);
  await expect.poll(() => workWithPrograms(pid)).not.toMatch(/[1-9 ]/);
  recovery.stdin.write('\n');
  await expect.poll(() => workWithPrograms(pid)).toMatch(/[1-9]/);
});

test('an upgrade is noticed even if the new program has the inode of the old one', async () => {
  const directory = await folderForThisTest('program');
  const program = join(directory.path, 'keeper');
  writeFileSync(program, 'old');
  const before = identityOfProgram(program);
  expect(identityOfProgram(program)).toBe(before);
  writeFileSync(program, 'newer');
  expect(identityOfProgram(program)).not.toBe(before);
});

test('processes that only sleep count as stalled after the limit', async () => {
  const { pid } = spawn('sh', ['-c', 'sleep 60; true'], { detached: true });
  onTestFinished(() => void process.kill(-pid, 'SIGKILL'));
  const [soon, late] = [stallWatch(pid, 500), stallWatch(pid, 60_000)];
  await expect.poll(soon, { timeout: 10_000 }).toBe(true);
  expect(late()).toBe(false);
});
