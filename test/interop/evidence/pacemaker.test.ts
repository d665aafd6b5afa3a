/** The same rules at sites that run Pacemaker. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { distDirectory } from '../../support/machine.ts';
import { testWith } from '../../support/requirements.ts';
import { onPacemakerRing, TICKET } from '../pacemaker/pacemaker-ring.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const lease = { expireSeconds: 30, renewalSeconds: 5, acquireAfterSeconds: 200 };
const PATIENCE = { timeout: 90_000, interval: 500 };

testWith(
  needs,
  'Pacemaker sites notice a start by hand, a missing program and an untied resource, and serve without a quorum',
  () =>
    onPacemakerRing(lease, async ({ one, two, arbitrator, say, untilRunning, runs }) => {
      const hosts = [one, two, arbitrator];
      const geo = async (host: Host, line: string) => {
        const { stdout, stderr } = await host.exec(join(distDirectory, 'geo'), line.split(' '), {
          timeoutMs: 120_000,
        });
        return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
      };
      const eventually = (host: Host, line: string) => expect.poll(() => geo(host, line), PATIENCE);
      const start = (host: Host) => say(host, join(distDirectory, 'booth'), 'daemon');
      for (const host of hosts) await start(host);
      for (const site of [one, two]) {
        await say(site, 'mkdir', '/run/web');
        await geo(
          site,
          `resource create page ocf:pacemaker:Dummy state=/run/web/state --ticket ${TICKET}`,
        );
      }
      await eventually(one, 'status').toContain('geo grant');
      await geo(one, `booth ticket grant ${TICKET} -w`);
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);
      const doctor = await geo(two, 'doctor');
      expect(doctor).toContain('resource op add first monitor interval=11s role=Stopped');
      expect(doctor).not.toContain('resource op add page');

      await say(two, 'touch', '/run/web/state');
      await expect.poll(() => say(two, 'ls', '/run/web'), PATIENCE).toBe('');
      await eventually(arbitrator, 'history --output-format json').toContain('ran-without-ticket');
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);

      await say(two, 'rmdir', '/run/web');
      await eventually(arbitrator, 'status').toMatch(/UNPROTECTED.*page could not run/);
      await say(two, 'mkdir', '/run/web');

      await geo(two, `constraint ticket remove ${TICKET} page --force`);
      await eventually(arbitrator, 'status --check').toMatch(/^CRITICAL: T DANGER: page runs at/);
      await geo(two, `constraint ticket add ${TICKET} page`);
      await expect.poll(() => say(two, 'ls', '/run/web'), PATIENCE).toBe('');
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);

      for (const host of [one, arbitrator]) {
        const [, pid = ''] =
          /booth_pid=(\d+)/.exec(await say(host, join(distDirectory, 'booth'), 'status')) ?? [];
        await say(host, 'kill', '-KILL', pid);
      }
      await expect.poll(() => runs(one).every(({ toMs }) => toMs < Infinity), PATIENCE).toBe(true);
      await geo(two, `booth ticket grant ${TICKET} --force --without-quorum`);
      await untilRunning(two);
      const alone = runs(two);
      for (const host of [one, arbitrator]) await start(host);
      await eventually(two, 'status').toMatch(/^T up at .*\(ready\)/);
      await say(two, 'crm_resource', '--wait');
      expect(runs(two)).toEqual(alone);
    }),
);
