// Runs the agent with fake programs in place of the daemon: Pacemaker relies on the exit codes of the agent.
import { spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { runCommand } from '../../support/run-command.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('booth-site');
const at = (name: string): string => join(folder.path, name);

beforeEach(() => {
  mkdirSync(at('agents'));
  copyFileSync(
    join(import.meta.dirname, '../../../site/agents/booth-site'),
    at('agents/booth-site'),
  );
  for (const name of ['booth', 'boothd', 'geo']) install(name, 'exit 0');
});

const install = (name: string, script: string): void => {
  writeFileSync(at(name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
};
const act = (action: string, args = '') =>
  runCommand('sh', [at('agents/booth-site'), action], {
    env: { OCF_RESKEY_args: args, GEOBOOTH_CONFIG: '' },
    timeoutMs: 30_000,
  });

test('has stopped the daemon when nobody holds its lock, whichever process that was at first', async () => {
  const daemon = spawn('sleep', ['60']);
  const ended = new Promise((resolve) => daemon.once('exit', (_, signal) => resolve(signal)));
  // First the pid is unknown, then it is that of a daemon that has ended.
  writeFileSync(at('answers'), `0\n4194304\n${String(daemon.pid)}\n`);
  const next = `pid=$(head -n 1 ${at('answers')}); sed -i 1d ${at('answers')}`;
  install('booth', `${next}; [ -z "$pid" ] || printf 'booth_lockpid=%s ' "$pid"; exit 1`);
  expect(await act('stop')).toMatchObject({ code: 0, stderr: '' });
  expect(await ended).toBe('SIGTERM');
});

test.each(['-l /run/other.pid', '-DS', '--self 192.0.2.1 --state-dir=/srv', '-cother'])(
  'does not start a daemon it would not find again: %s',
  async (args) => {
    const refused = await act('start', args);
    expect(refused.code).toBe(6);
    expect(refused.stderr).toContain('args must not contain ');
  },
);

test('leaves the other options to the daemon', async () => {
  const args = '-D --listen 192.0.2.1 --self-fence /sbin/reboot -l';
  install('boothd', `echo "$@" >${at('line')}`);
  expect(await act('start', args)).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(at('line'), 'utf8')).toContain(args);
});
