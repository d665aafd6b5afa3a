// The guard's last resorts if resources do not stop: self-fence and watchdog (R14). The devices are plain files.
import {
  chmodSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readGuardTrouble } from '../../../../core/client/here/status-files.ts';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import { takeGuardReports } from '../../../../site/guard/link.ts';
import { guardsServing } from '../../../../site/guard/process.ts';
import type { EmbeddedCluster } from '../../../../site/io/run-embedded.ts';
import { type BackgroundProcess, startProcess } from '../../../support/background-process.ts';
import { signalProcess } from '../../../support/process-tree.ts';
import { describeWith } from '../../../support/requirements.ts';
import { runCommand, runOrThrow } from '../../../support/run-command.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import {
  type SiteFiles,
  commit,
  grantOf,
  open,
  revokeOf,
  roles,
  writeCib,
} from '../../../site/io/embedded-site.ts';
import {
  type GuardPrograms,
  SHORT_LEASE_MS,
  buildGuardPrograms,
  isGuard,
  killAlone,
  newestGuardOf,
} from '../../../site/guard/guarded-daemon.ts';
import { folderForAllTests, folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('last-resorts');
const built = folderForAllTests('guard-programs');
let programs: GuardPrograms;
let daemon: BackgroundProcess | null = null;

beforeAll(async () => {
  programs = await buildGuardPrograms(built.path);
});

beforeEach(() => {
  mkdirSync(join(folder.path, 'state'));
  mkdirSync(join(folder.path, 'ocf/resource.d/test'), { recursive: true });
});
afterEach(async () => {
  await daemon?.kill();
  daemon = null;
  await guardToEnd();
});

const at = (name: string): string => join(folder.path, name);

/** Waits until the newest guard has ended. */
const guardToEnd = async (): Promise<void> => {
  const pid = newestGuardOf(folder.path);
  if (pid !== null) await waitUntil('the guard to end', () => !isGuard(pid));
};

/** A site with one resource, whose agent stops it as the given lines of shell say. */
function writeSite(stopLines: string, stopTimeout = '20s'): void {
  const agent = at('ocf/resource.d/test/stubborn');
  const [state, stops] = [at('running'), at('stops')];
  writeFileSync(
    agent,
    `#!/bin/sh
     case $1 in
       start) : >${state} ;;
       stop) echo stop >>${stops}; ${stopLines} ;;
       monitor) [ -e ${state} ] || exit 7 ;;
     esac\n`,
  );
  chmodSync(agent, 0o755);
  writeCib(
    folder.path,
    `<primitive id="web" class="ocf" provider="test" type="stubborn"><operations>
      <op id="t" name="stop" interval="0" timeout="${stopTimeout}"/></operations></primitive>`,
    '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>',
  );
}

/** Starts a daemon with a short lease and kills it once the resource runs. */
async function loseDaemon(
  more: Omit<SiteFiles, 'folder' | 'guardProgram'>,
  first: () => void = () => undefined,
): Promise<void> {
  const args = [programs.daemonProgram, folder.path, programs.guardProgram, String(SHORT_LEASE_MS)];
  daemon = await startProcess(process.execPath, [...args, JSON.stringify(more)]);
  await daemon.waitForOutput(/all started/);
  daemon.signal('SIGSTOP');
  first();
  await killAlone(daemon);
}

const reports = () =>
  waitUntil('the report', async () => {
    const found = await takeGuardReports(at('state'));
    return found.length > 0 && found;
  });
const stopsTried = (): number => readFileSync(at('stops'), 'utf8').split('\n').length - 1;
const armed = /^\0+$/;
const device = (): string => readFileSync(at('watchdog'), 'latin1');
const isFenced = () => existsSync(at('fenced'));
/** A file in place of the watchdog, and a self-fence command that creates a file. */
const resorts = () => {
  writeFileSync(at('watchdog'), '');
  return { watchdog: at('watchdog'), selfFence: ['/usr/bin/touch', at('fenced')] };
};

describe('at the end of the lease', () => {
  it('a successful stop disarms the watchdog and does not fence the host', async () => {
    writeSite(`rm -f ${at('running')}`);
    await loseDaemon(resorts());
    expect(await reports()).toMatchObject([{ stopped: ['web'], failed: [], isFenced: false }]);
    await guardToEnd();
    expect(device()).toMatch(/^\0+V$/);
    expect(isFenced()).toBe(false);
  });

  it('a failed stop is retried, then the host is fenced and the watchdog stays armed', async () => {
    writeSite('exit 1');
    await loseDaemon(resorts());
    expect(await reports()).toMatchObject([{ failed: ['web'], isFenced: true }]);
    await waitUntil('the self-fence command', isFenced);
    expect(stopsTried()).toBe(2);
    await guardToEnd();
    expect(device()).toMatch(armed);
  });

  it('a stop that times out is not retried, because acquire-after covers only one timeout', async () => {
    writeSite('exec sleep 1000', '3s');
    await loseDaemon(resorts());
    expect(await reports()).toMatchObject([{ failed: ['web'], isFenced: true }]);
    await waitUntil('the self-fence command', isFenced);
    expect(stopsTried()).toBe(1);
    await guardToEnd();
    expect(device()).toMatch(armed);
  });

  // Like a process that waits for a dead disk: it ignores TERM, and KILL comes only much later.
  it('a stop that cannot be killed does not delay fencing', async () => {
    writeSite(
      `trap "" TERM; for _ in $(seq 600); do [ -e ${at('resume')} ] && break; sleep 0.1; done`,
      '3s',
    );
    await loseDaemon({ ...resorts(), agentGraceMs: 60_000 });
    await waitUntil('the self-fence command', isFenced);
    expect(await takeGuardReports(at('state'))).toEqual([]);
    const fed = device();
    expect(fed).toMatch(armed);
    // The stop fails in the end; the watchdog was not fed meanwhile.
    writeFileSync(at('resume'), '');
    await reports();
    await guardToEnd();
    expect(device()).toBe(fed);
  });
});

it('a blocked log write does not delay the stop', async () => {
  writeSite(`rm -f ${at('running')}`);
  // Nobody reads this pipe: once it is full, writes to it hang, as on a frozen file system.
  const log = at('state/guard.log');
  await runOrThrow('mkfifo', [log]);
  const reader = openSync(log, constants.O_RDWR | constants.O_NONBLOCK);
  try {
    await loseDaemon(resorts(), () => {
      fill(reader);
    });
    expect(await reports()).toMatchObject([{ stopped: ['web'], failed: [] }]);
    expect(stopsTried()).toBe(1);
    await waitUntil('the watchdog to be called off', () => /^\0+V$/.test(device()));
  } finally {
    closeSync(reader);
    rmSync(log);
  }
  await waitUntil('the guard to end', () => guardsServing(at('state')).length === 0);
});

/** Writes until there is no room left. */
function fill(pipe: number): void {
  for (const size of [4096, 1]) {
    try {
      for (let writes = 0; writes < 4096; writes += 1) writeSync(pipe, Buffer.alloc(size));
    } catch {
      // EAGAIN: it is full.
    }
  }
}

it('the watchdog stays armed if both the guard and the daemon are killed', async () => {
  writeSite(`rm -f ${at('running')}`);
  await loseDaemon(resorts(), () => {
    signalProcess(newestGuardOf(folder.path) ?? expect.unreachable('a guard'), 'SIGKILL');
  });
  await guardToEnd();
  expect(device()).toMatch(armed);
  expect(existsSync(at('stops'))).toBe(false);
});

it('the guard keeps running to feed a watchdog that cannot be disarmed', async () => {
  writeSite(`rm -f ${at('running')}`);
  mkdirSync(at('class/watchdog0'), { recursive: true });
  writeFileSync(at('class/watchdog0/nowayout'), '1\n');
  await loseDaemon({ ...resorts(), watchdogFacts: at('class') });
  expect(await reports()).toMatchObject([{ stopped: ['web'], failed: [] }]);
  const guard = newestGuardOf(folder.path) ?? expect.unreachable('a guard');
  const fed = device().length;
  await waitUntil('the watchdog to be fed', () => device().length > fed + 1);
  signalProcess(guard, 'SIGTERM');
  const later = device().length;
  await waitUntil('it to be fed after a signal', () => device().length > later + 1);
  expect(device()).toMatch(armed);
  signalProcess(guard, 'SIGKILL');
});

describeWith(['root', 'namespaces'], 'when the host shuts down', () => {
  it('a guard without a daemon stops the resources immediately, and exits', async () => {
    writeSite(`rm -f ${at('running')}`);
    // The name by which a guard knows the last phase of a shutdown: the first process has it.
    const init = at('systemd-shutdown');
    const daemon = [process.execPath, programs.daemonProgram, folder.path, programs.guardProgram];
    const guard = `sed -n 's/.* process \\([0-9]*\\) listens.*/\\1/p' ${at('state/guard.log')}`;
    writeFileSync(
      init,
      `#!/bin/bash
       [ $$ = 1 ] || exit 3
       coproc ${daemon.join(' ')} 60000 '{}'
       read -r started <&"\${COPROC[0]}"; echo "$started"
       kill -KILL "$COPROC_PID"
       guard=$(${guard})
       kill -TERM "$guard"
       while kill -0 "$guard" 2>/dev/null; do sleep 0.1; done\n`,
    );
    chmodSync(init, 0o755);
    const alone = ['--pid', '--fork', '--mount-proc', '--kill-child'];
    expect(await runCommand('unshare', [...alone, init])).toMatchObject({
      code: 0,
      stdout: 'all started\n',
    });
    expect(await reports()).toMatchObject([{ stopped: ['web'], failed: [], tookMs: null }]);
  });
});

describe('a watchdog', () => {
  let cluster: EmbeddedCluster;
  let logs: LogEvent[];
  const has = (event: string): boolean => logs.some((one) => one.event === event);

  beforeEach(async () => {
    writeSite(`rm -f ${at('running')}`);
    writeFileSync(at('watchdog'), '');
    logs = [];
    const site = { folder: folder.path, guardProgram: programs.guardProgram };
    cluster = await open({ ...site, watchdog: at('watchdog') }, logs);
  });
  afterEach(() => cluster.stop({ stopResources: true }));

  it.each([
    ['cannot be opened', () => undefined, 'cannot open the watchdog: no such file'],
    [
      'rejects writes',
      (path: string) => symlinkSync('/dev/full', path),
      'cannot write to the watchdog: no space',
    ],
  ])(
    'that %s makes the site give up the ticket before any resource starts',
    async (_title, put, reason) => {
      rmSync(at('watchdog'));
      put(at('watchdog'));
      const givenAway = new Promise<readonly string[]>((resolve) => {
        cluster.onGivingUp?.((tickets) => {
          resolve(tickets);
        });
      });
      await commit(cluster, grantOf('T', 60_000));
      await waitUntil('the device to fail', () => has('watchdog-unusable'));
      cluster.noteSuccessors?.(['T']);
      expect(await givenAway).toEqual(['T']);
      expect(logs.find(({ event }) => event === 'watchdog-unusable')).toMatchObject({
        level: 'error',
        message: expect.stringContaining(reason),
      });
      expect(readGuardTrouble(at('state'))).toContain(reason);
      expect(roles(cluster)).toEqual(['web stopped']);
      expect((await commit(cluster, revokeOf('T')))[0]?.failure).toBe(null);
      const [refused] = await commit(cluster, grantOf('T', 60_000));
      expect(refused?.failure).toMatchObject({ code: 'guard-not-there' });

      rmSync(at('watchdog'), { force: true });
      writeFileSync(at('watchdog'), '');
      await waitUntil('the guard to be relied on again', () => has('guard-back'));
      await waitUntil('geo status to know', () => readGuardTrouble(at('state')) === null);
      expect((await commit(cluster, grantOf('T', 60_000)))[0]?.failure).toBe(null);
      await waitUntil('the resource to run', () => roles(cluster)[0] === 'web started');
      await waitUntil('it to be fed', () => device().endsWith('\0'));
      await commit(cluster, revokeOf('T'));
      await waitUntil('it to be called off', () => device().endsWith('V'));
    },
  );
});
