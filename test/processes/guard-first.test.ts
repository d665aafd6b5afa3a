/**
 * A site's daemon in the hands of its guard: the guard is there first and starts it. Whoever starts,
 * watches, signals or reads `boothd daemon` finds what there would be without a guard.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { guardsServing } from '../../site/guard/process.ts';
import { startProcess, type BackgroundProcess } from '../support/background-process.ts';
import { commandLineOf, daemonFor, isRunning } from '../support/daemon-process.ts';
import { parentOf, signalProcess } from '../support/process-tree.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { readLog } from '../support/ring-daemon.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { makeRing, type Ring } from './ring.ts';

const boothd = join(distDirectory, 'boothd');
const WAIT = { timeoutMs: 60_000, everyMs: 10 };

let ring: Ring;
let folder: string;
let folders = 0;
const daemons: number[] = [];

const lockPath = (): string => join(folder, 'lock.pid');
const stateDir = (): string => join(folder, 'state');
const lockLine = (): string => (existsSync(lockPath()) ? readFileSync(lockPath(), 'utf8') : '');
const guards = (): readonly number[] => guardsServing(stateDir());
const inBackground = (): readonly string[] => [
  ...['daemon', '-c', ring.configOf(1), '--self', ring.addressOf(1)],
  ...['--state-dir', stateDir(), '-l', lockPath()],
  ...['--cluster', 'embedded', '--log-format', 'json'],
];

interface Started {
  /** What was started. */
  readonly front: BackgroundProcess;
  readonly daemon: number;
  readonly guard: number;
}

/** In the foreground; resolves when the daemon serves. */
async function start(env: Readonly<Record<string, string>> = {}): Promise<Started> {
  const front = await startProcess(boothd, [...inBackground(), '-S'], { env });
  const daemon = await daemonFor(front.pid, lockPath());
  daemons.push(daemon);
  const serves = (): boolean =>
    lockLine().includes(`booth_pid=${String(daemon)} booth_state=started`);
  await waitUntil('the daemon to serve', () => serves() || front.end() !== undefined, WAIT);
  return { front, daemon, guard: guards()[0] ?? expect.unreachable(front.output()) };
}

const lineOfBooth = (): string =>
  `boothd ${ring.configOf(1)} site for [${ring.addressOf(1)}]:${String(ring.port)}`;

const untilGone = (...pids: readonly number[]): Promise<unknown> =>
  waitUntil('the processes to end', () => !pids.some(isRunning), WAIT);

describeWith(['linux', 'geobooth-build'], 'a site whose guard is there first', () => {
  beforeAll(async () => {
    ring = await makeRing({ ticket: ['expire = 60', 'timeout = 1'] });
  });
  afterAll(() => ring.close());
  afterEach(async () => {
    const all = [...daemons.splice(0), ...guards()];
    for (const pid of all) signalProcess(pid, 'SIGKILL');
    await untilGone(...all);
  });
  const inFolder = (name: string, tell: () => Promise<void>): void => {
    test(name, async () => {
      folders += 1;
      folder = join(ring.folder, String(folders));
      mkdirSync(folder);
      await tell();
    });
  };

  inFolder('in the foreground: lock, process line and streams are the daemon’s', async () => {
    const { front, daemon, guard } = await start();
    expect([parentOf(daemon), parentOf(guard)]).toEqual([guard, front.pid]);
    expect(commandLineOf(daemon)).toBe(lineOfBooth());
    expect(commandLineOf(guard)).toBe(`geobooth-guard ${stateDir()}`);
    // Whoever looks for boothd finds one.
    expect(commandLineOf(front.pid)).toBe('geobooth-stand-in');
    const { stdout } = await ring.run(1, [`boothd status -c ${ring.configOf(1)} -l ${lockPath()}`]);
    expect(stdout).toContain(`booth_pid=${String(daemon)} `);
    const output = readlinkSync(`/proc/${String(daemon)}/fd/1`);
    expect(descriptorsOf(front.pid)).toContain(output);
    // Whoever reads it sees its end when the daemon ends, whatever the guard still has to do.
    expect(descriptorsOf(guard)).not.toContain(output);
    expect(readLog(front.output()).map(({ event }) => event)).toContain('journal-new');
    expect(environmentOf(guard).filter((name) => !name.startsWith('NODE_CHANNEL_'))).toEqual([
      'PATH',
    ]);
  });

  inFolder('an orderly stop ends all three, with the daemon’s exit code', async () => {
    const { front, daemon, guard } = await start();
    front.signal('SIGTERM');
    expect(await front.ended).toEqual({ code: 0, signal: null });
    await untilGone(daemon, guard);
    expect(existsSync(lockPath())).toBe(false);
  });

  inFolder('a signal to every process there is stops the daemon once, not twice', async () => {
    const { front, daemon, guard } = await start();
    for (const pid of [guard, front.pid, daemon]) signalProcess(pid, 'SIGTERM');
    expect(await front.ended).toEqual({ code: 0, signal: null });
    await untilGone(guard);
    expect(front.output()).not.toContain('ending at once');
  });

  inFolder(
    'other signals reach the daemon, and how it ends is how what was started ends',
    async () => {
      const { front, daemon, guard } = await start();
      // It says that it has started a little before it is through with that.
      const hasTold = (): boolean => front.output().includes('"event":"snapshot"');
      await waitUntil(
        'a snapshot',
        () => hasTold() || (front.signal('SIGUSR1') && hasTold()),
        WAIT,
      );
      front.signal('SIGQUIT');
      expect(await front.ended).toEqual({ code: null, signal: 'SIGQUIT' });
      await untilGone(daemon, guard);
      const again = await start();
      signalProcess(again.daemon, 'SIGKILL');
      expect(await again.front.ended).toEqual({ code: null, signal: 'SIGKILL' });
    },
  );

  inFolder('a refusal comes from the daemon, with its exit code', async () => {
    const { daemon, guard } = await start();
    const second = await runCommand(boothd, [...inBackground(), '-S']);
    expect(second).toMatchObject({ code: 1, signal: null });
    expect(second.stderr).toContain(`(pid ${String(daemon)})`);
    expect(guards()).toEqual([guard]);
    signalProcess(daemon, 'SIGTERM');
    await untilGone(daemon, guard);
    // Found by the daemon alone, which its guard has started for it.
    const unbound = await runCommand(boothd, [...inBackground(), '-S', '--listen', '203.0.113.1']);
    expect(unbound).toMatchObject({ code: 1, signal: null });
    expect(unbound.stderr).toMatch(/error: .*203\.0\.113\.1/);
    expect(guards()).toEqual([]);
  });

  inFolder('killed itself it takes the daemon with it, and the next one starts', async () => {
    const { front, daemon, guard } = await start();
    signalProcess(daemon, 'SIGSTOP');
    front.signal('SIGKILL');
    await untilGone(daemon, guard);
    await start();
  });

  inFolder('guard killed: another stands, signals and exit code go on', async () => {
    const { front, daemon, guard } = await start();
    signalProcess(guard, 'SIGKILL');
    await front.waitForOutput(/"event":"guard-back"/);
    const other = guards()[0] ?? expect.unreachable('another guard');
    expect([parentOf(other), other === guard]).toEqual([daemon, false]);
    front.signal('SIGTERM');
    expect(await front.ended).toEqual({ code: 0, signal: null });
    await untilGone(daemon, other);

    const again = await start();
    signalProcess(again.guard, 'SIGKILL');
    await again.front.waitForOutput(/"event":"guard-back"/);
    again.front.signal('SIGKILL');
    await untilGone(again.daemon);
  });

  inFolder('systemd is told by what it has started', async () => {
    const told = join(folder, 'told');
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    const notify = `#!/bin/sh\necho "$PPID $NOTIFY_SOCKET $*" >>${told}\n`;
    writeFileSync(join(bin, 'systemd-notify'), notify, { mode: 0o755 });
    const env = { PATH: `${bin}:${String(process.env['PATH'])}`, NOTIFY_SOCKET: '/run/notify' };
    // The shell's pid is that of what it becomes, as systemd's child has the pid it was given.
    const script = 'WATCHDOG_USEC=400000 WATCHDOG_PID=$$ exec "$@"';
    const args = ['-c', script, 'sh', boothd, ...inBackground(), '-S'];
    const front = await startProcess('sh', args, { env });
    daemons.push(await daemonFor(front.pid, lockPath()));
    const lines = (): readonly string[] =>
      existsSync(told) ? readFileSync(told, 'utf8').trimEnd().split('\n') : [];
    const says = (word: string): boolean => lines().some((line) => line.includes(word));
    await waitUntil('a heartbeat', () => says('WATCHDOG=1'), WAIT);
    front.signal('SIGTERM');
    expect(await front.ended).toEqual({ code: 0, signal: null });
    expect(lines()[0]).toMatch(/ READY=1 STATUS=site /);
    expect(lines().at(-1)).toMatch(/ STOPPING=1$/);
    for (const line of lines())
      expect(line).toMatch(new RegExp(`^${String(front.pid)} /run/notify `));
  });

  inFolder('in the background: two processes, and none between', async () => {
    const started = await runCommand(boothd, inBackground());
    expect(started).toMatchObject({ code: 0, stdout: '', stderr: '' });
    const daemon = Number(/^booth_pid=(\d+) /.exec(lockLine())?.[1]);
    daemons.push(daemon);
    const [guard = 0] = guards();
    expect(parentOf(daemon)).toBe(guard);
    expect(commandLineOf(daemon)).toBe(lineOfBooth());
    const streams = [0, 1, 2].map((one) =>
      readlinkSync(`/proc/${String(daemon)}/fd/${String(one)}`),
    );
    const log = join(stateDir(), 'daemon.log');
    expect(streams).toEqual(['/dev/null', log, log]);
    const second = await runCommand(boothd, inBackground());
    expect(second).toMatchObject({ code: 1, stdout: '' });
    expect(second.stderr).toContain(`(pid ${String(daemon)})`);
    expect(guards()).toEqual([guard]);
    signalProcess(daemon, 'SIGTERM');
    await untilGone(daemon, guard);
    const refused = await runCommand(boothd, [...inBackground(), '--listen', '203.0.113.1']);
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toMatch(/error: .*203\.0\.113\.1/);
  });
});

const descriptorsOf = (pid: number): readonly string[] =>
  readdirSync(`/proc/${String(pid)}/fd`).map((name) => {
    try {
      return readlinkSync(`/proc/${String(pid)}/fd/${name}`);
    } catch {
      return '';
    }
  });

/** Names only. */
const environmentOf = (pid: number): readonly string[] =>
  readFileSync(`/proc/${String(pid)}/environ`, 'utf8')
    .split('\0')
    .filter((word) => word !== '')
    .map((word) => word.split('=')[0] ?? '');
