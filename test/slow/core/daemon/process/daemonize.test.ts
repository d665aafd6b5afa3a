import { readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  startInBackground,
  takeReadyReport,
} from '../../../../../core/daemon/process/daemonize.ts';
import { bundleProgram } from '../../../../support/bundle-program.ts';
import { signalProcess } from '../../../../support/process-tree.ts';
import { runCommand } from '../../../../support/run-command.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';

/** Parent and child in one program, as boothd is; the first argument says how the child fares. */
const source = `
  import { spawnSync } from 'node:child_process';
  import { startInBackground, takeReadyReport } from '../../../../../core/daemon/process/daemonize.ts';
  const [how] = process.argv.slice(2);
  const report = takeReadyReport(process.env);
  if (report === null) {
    void startInBackground({
      command: process.argv.slice(1), name: 'boothd', environment: process.env, output: 'ignore',
      readyMs: how === 'hangs' ? 300 : how === 'slow' ? 1000 : 20_000,
    }).then((started) => {
      console.log(started.ok ? 'pid ' + started.value : started.error.message);
      process.exitCode = started.ok ? 0 : 1;
    });
  } else if (how === 'ready') {
    const marked = spawnSync('env', { encoding: 'utf8' }).stdout.includes('GEOBOOTH_READY_FD');
    if (marked) report.failed('the mark was inherited');
    report.ready();
    setInterval(() => {}, 1000);
  } else if (how === 'slow') {
    while (process.uptime() < 2.5);
    report.ready();
  } else if (how === 'fails') {
    report.failed('cannot listen on UDP 10.0.0.1:9929: not here');
    process.exit(1);
  } else if (how === 'crashes') {
    process.kill(process.pid, 'SIGSEGV');
  } else if (how === 'exits') {
    process.exit(3);
  } else {
    setInterval(() => {}, 1000);
  }`;

const folder = folderForEachTest('daemonize');
let program: string;
beforeEach(async () => {
  program = join(folder.path, 'boothd');
  await bundleProgram(source, import.meta.dirname, program);
});

const start = (how: string) =>
  runCommand(process.execPath, [program, how, '-c', '/etc/booth/booth.conf']);

describe('going into the background', () => {
  it('returns 0 when the daemon is ready, which then runs on its own', async () => {
    const { code, stdout } = await start('ready');
    const pid = Number(/^pid (\d+)$/m.exec(stdout)?.[1]);
    try {
      expect(code).toBe(0);
      const commandLine = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
      expect(commandLine).toBe(`boothd ${program} ready -c /etc/booth/booth.conf`);
      // What Pacemaker's agent looks for.
      expect(commandLine).toMatch(/\bboothd\b.*\/etc\/booth\/booth\.conf\b/);
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
      expect(stat[3]).toBe(String(pid)); // its own session
      expect([0, 1, 2].map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`))).toEqual([
        '/dev/null',
        '/dev/null',
        '/dev/null',
      ]);
    } finally {
      signalProcess(pid, 'SIGKILL');
    }
  });

  it('waits beyond the limit for a daemon that makes progress', async () => {
    expect(await start('slow')).toMatchObject({ code: 0 });
  });

  it.each([
    ['fails', 'cannot listen on UDP 10.0.0.1:9929: not here\n'],
    [
      'exits',
      'the daemon exited before it was ready (exit code 3); repeat the command with -S to see why\n',
    ],
    [
      'crashes',
      'the daemon exited before it was ready (SIGSEGV); repeat the command with -S to see why\n',
    ],
    ['hangs', expect.stringMatching(/^the daemon was not ready after [\d.]+ s and was killed/)],
  ])('returns non-zero with the reason when the daemon %s', async (how, reason) => {
    expect(await start(how)).toMatchObject({ code: 1, stdout: reason });
  });

  it('leaves no process when the daemon was not ready in time', async () => {
    const started = await startInBackground({
      command: ['-e', 'setInterval(() => {}, 1000)', folder.path],
      name: 'boothd',
      environment: process.env,
      output: 'ignore',
      readyMs: 200,
    });
    expect(started).toMatchObject({ ok: false, error: { code: 'daemon-not-ready' } });
    await waitUntil('its end', async () => {
      const { stdout } = await runCommand('ps', ['-e', '-o', 'cmd']);
      return !stdout.includes(folder.path);
    });
  });

  it('is not taken for a child when nobody asked for a report', () => {
    expect(takeReadyReport({})).toBeNull();
    expect(takeReadyReport({ GEOBOOTH_READY_FD: '0' })).toBeNull();
  });
});
