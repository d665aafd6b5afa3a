import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import type { EmbeddedCluster } from '../../../../site/io/run-embedded.ts';
import { takeGuardReports } from '../../../../site/guard/link.ts';
import { type BackgroundProcess, startProcess } from '../../../support/background-process.ts';
import { signalProcess } from '../../../support/process-tree.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import {
  type SiteFiles,
  commit,
  grantOf,
  linesOf,
  open,
  primitive,
  revokeOf,
  roles,
  writeCib,
} from '../../../site/io/embedded-site.ts';
import {
  SHORT_LEASE_MS,
  buildGuardPrograms,
  isGuard,
  killAlone,
  newestGuardOf,
} from '../../../site/guard/guarded-daemon.ts';
import { folderForAllTests, folderForEachTest } from '../../../support/test-folder.ts';

const programs = folderForAllTests('guard-programs');
let guardProgram: string;
let daemonProgram: string;
const folder = folderForEachTest('guard');
let site: SiteFiles;
let daemon: BackgroundProcess | null = null;
let cluster: EmbeddedCluster | null = null;
let logs: LogEvent[];

beforeAll(async () => {
  ({ guardProgram, daemonProgram } = await buildGuardPrograms(programs.path));
});

beforeEach(() => {
  site = { folder: folder.path, guardProgram };
  logs = [];
  mkdirSync(join(folder.path, 'state'));
  writeCib(
    folder.path,
    `<group id="web">${dummy('ip')}${dummy('httpd')}</group>`,
    '<rsc_ticket id="t" ticket="T" rsc="web" loss-policy="stop"/>',
  );
});

afterEach(async () => {
  await daemon?.kill();
  daemon = null;
  await cluster?.stop({ stopResources: true });
  cluster = null;
  const pid = guardPid();
  if (pid !== null) await waitUntil('the guard to end', () => !isGuard(pid));
});

const calls = (): string => join(folder.path, 'calls');
const dummy = (id: string): string =>
  primitive(id, 'dummy', {
    state: join(folder.path, `${id}.state`),
    log: calls(),
    fail: join(folder.path, 'fail'),
  });

async function startDaemon(leaseMs: number, more: Pick<SiteFiles, 'selfFence' | 'watchdog'> = {}) {
  const args = [daemonProgram, folder.path, guardProgram, String(leaseMs)];
  const started = await startProcess(process.execPath, [...args, JSON.stringify(more)]);
  daemon = started;
  await started.waitForOutput(/all started/);
  return started;
}

const guardPid = (): number | null => newestGuardOf(folder.path);

const stopped = ['start ip', 'start httpd', 'stop httpd', 'stop ip'];
const waitForStops = (): Promise<unknown> =>
  waitUntil('both resources to be stopped', () => linesOf(calls()).length >= stopped.length);

async function letGo(): Promise<void> {
  await commit(opened(), revokeOf('T'));
  await waitUntil('the ticket to be let go of', () => opened().drained('T').isDrained);
}

describe('the guard (R14)', () => {
  it('stops everything in reverse order when the daemon is killed', async () => {
    const started = await startDaemon(SHORT_LEASE_MS);
    await killAlone(started);
    expect(linesOf(calls())).toEqual(['start ip', 'start httpd']);
    await waitForStops();
    expect(linesOf(calls())).toEqual(stopped);
    const pid = guardPid();
    await waitUntil('the guard to end', () => pid !== null && !isGuard(pid));
    expect(readFileSync(join(folder.path, 'state', 'guard-report.json'), 'utf8')).toMatch(
      /"tookMs":[0-9]+,"stopped":\["httpd","ip"\]/,
    );
    expect(await takeGuardReports(join(folder.path, 'state'))).toMatchObject([
      { ticket: 'T', stopped: ['httpd', 'ip'], failed: [], isFenced: false },
    ]);
  });

  it('stops the resources when the daemon is suspended', async () => {
    const started = await startDaemon(SHORT_LEASE_MS);
    started.signal('SIGSTOP');
    await waitForStops();
    expect(linesOf(calls())).toEqual(stopped);
  });

  it('does nothing before the deadline, and a restarted daemon adopts the running resources', async () => {
    const started = await startDaemon(120_000);
    const guard = guardPid();
    await killAlone(started);
    cluster = await open(site, logs);
    expect(guardPid()).toBe(guard);
    await waitUntil('both to be found running', () =>
      roles(opened()).every((role) => role.endsWith('started')),
    );
    await commit(opened(), grantOf('T', 120_000));
    expect(linesOf(calls())).toEqual(['start ip', 'start httpd']);
    await letGo();
    expect(linesOf(calls())).toEqual(stopped);
  });

  it('feeds the watchdog, and disarms it once the resources have stopped', async () => {
    const device = join(folder.path, 'watchdog');
    writeFileSync(device, '');
    const started = await startDaemon(SHORT_LEASE_MS, { watchdog: device });
    await waitUntil('it to be fed', () => readFileSync(device).length > 1);
    expect(readFileSync(device, 'latin1')).toMatch(/^\0+$/);
    await killAlone(started);
    await waitForStops();
    await waitUntil('it to be called off', () => /^\0+V$/.test(readFileSync(device, 'latin1')));
  });

  it('lets the watchdog fire when a resource cannot be stopped', async () => {
    const device = join(folder.path, 'watchdog');
    writeFileSync(device, '');
    const started = await startDaemon(SHORT_LEASE_MS, { watchdog: device });
    writeFileSync(join(folder.path, 'fail'), 'stop');
    await killAlone(started);
    const pid = guardPid();
    await waitUntil('the guard to end', () => pid !== null && !isGuard(pid));
    expect(readFileSync(device, 'latin1')).toMatch(/^\0+$/);
    writeFileSync(join(folder.path, 'fail'), '');
  });

  it('prevents the cluster from starting if the watchdog is missing', async () => {
    const broken = { ...site, watchdog: join(folder.path, 'no-such-device') };
    await expect(open(broken, logs)).rejects.toThrow(/cannot use the watchdog/);
  });

  it('is replaced if it dies, and the resources still stop at the deadline', async () => {
    cluster = await open(site, logs);
    await commit(opened(), grantOf('T', 12_000));
    const first = await waitUntil('a guard', guardPid);
    await waitUntil('both to run', () => roles(opened()).every((one) => one.endsWith('started')));
    signalProcess(first, 'SIGKILL');
    await waitUntil('another guard', () => guardPid() !== first);
    await waitUntil('it to be back', () => logs.some(({ event }) => event === 'guard-back'));
    expect(logs.map(({ event }) => event)).toContain('guard-gone');
    expect(opened().drained('T')).toMatchObject({ isDrained: false });
    // The daemon is alive, so it stops everything just before the guard would.
    await waitForStops();
    expect(linesOf(calls())).toEqual(stopped);
    expect(logs.map(({ event }) => event)).toContain('lease-lapsed');
  });

  it('is replaced before the daemon shuts down, and the new guard stops the resources at the deadline', async () => {
    cluster = await open(site, logs);
    await commit(opened(), grantOf('T', 12_000));
    const first = await waitUntil('a guard', guardPid);
    await waitUntil('both to run', () => roles(opened()).every((one) => one.endsWith('started')));
    signalProcess(first, 'SIGKILL');
    await waitUntil('it to be missed', () => logs.some(({ event }) => event === 'guard-gone'));
    await opened().stop({ stopResources: false });
    cluster = null;
    expect(guardPid()).not.toBe(first);
    expect(linesOf(calls())).toEqual(['start ip', 'start httpd']);
    await waitForStops();
    expect(linesOf(calls())).toEqual(stopped);
  });

  it('is killed and replaced if it hangs', async () => {
    cluster = await open(site, logs);
    await commit(opened(), grantOf('T', 120_000));
    const first = await waitUntil('a guard', guardPid);
    await waitUntil('both to run', () => roles(opened()).every((one) => one.endsWith('started')));
    signalProcess(first, 'SIGSTOP');
    await waitUntil('it to be back', () => logs.some(({ event }) => event === 'guard-back'));
    expect(isGuard(first)).toBe(false);
    expect(logs.map(({ event }) => event)).toContain('guard-silent');
    expect(linesOf(calls())).toEqual(['start ip', 'start httpd']);
    await letGo();
  });

  it('is killed and replaced by the next daemon if it hung while no daemon was running', async () => {
    const started = await startDaemon(120_000);
    const first = await waitUntil('a guard', guardPid);
    signalProcess(first, 'SIGSTOP');
    await killAlone(started);
    cluster = await open(site, logs);
    expect(isGuard(first)).toBe(false);
    await waitUntil('another guard', () => guardPid() !== first);
    await commit(opened(), grantOf('T', 120_000));
    await waitUntil('both to run', () => roles(opened()).every((one) => one.endsWith('started')));
    expect(linesOf(calls())).toEqual(['start ip', 'start httpd']);
    await letGo();
  });

  it('exits with the daemon if there are no resources to stop', async () => {
    cluster = await open(site, logs);
    const pid = await waitUntil('a guard', guardPid);
    expect(isGuard(pid)).toBe(true);
    await cluster.stop({ stopResources: true });
    cluster = null;
    await waitUntil('the guard to end', () => !isGuard(pid));
  });

  it('reports the reason and exits if it cannot listen', async () => {
    mkdirSync(join(folder.path, 'state/guard.sock'));
    const state = join(folder.path, 'state');
    const guard = await startProcess(process.execPath, [guardProgram, state]);
    await guard.waitForOutput(/cannot listen on .*guard\.sock/);
    expect(await guard.ended).toEqual({ code: 1, signal: null });
  });

  it('prevents the cluster from starting if its program is missing', async () => {
    const broken = { ...site, guardProgram: join(folder.path, 'no-such-program') };
    await expect(open(broken, logs)).rejects.toThrow(/the guard does not answer/);
  });
});

function opened(): EmbeddedCluster {
  if (cluster === null) throw new Error('no cluster is open');
  return cluster;
}
