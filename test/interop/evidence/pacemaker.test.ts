/** The same rules at sites that run Pacemaker. */
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { testWith } from '../../support/requirements.ts';
import {
  killDaemon,
  onPacemakerRing,
  soleTicket,
  startDaemons,
} from '../pacemaker/pacemaker-ring.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const ticket = { ...soleTicket, expireSeconds: 30, acquireAfterSeconds: 200 };
const PATIENCE = { timeout: 90_000, interval: 500 };

testWith(
  needs,
  'Pacemaker sites notice a start by hand, a missing program and an untied resource, and serve without a quorum',
  () =>
    onPacemakerRing([ticket], async (ring) => {
      const [one, two, arbitrator] = ring.lab.hosts;
      const geo = async (host: Host, line: string) =>
        (await host.say(`geo ${line} || :`)).replaceAll(/\s+/g, ' ');
      const eventually = (host: Host, line: string) => expect.poll(() => geo(host, line), PATIENCE);
      await startDaemons(ring);
      for (const site of [one, two]) {
        await site.say('mkdir /run/web');
        await geo(site, 'resource create page ocf:pacemaker:Dummy state=/run/web/state --ticket T');
      }
      await eventually(one, 'status').toContain('geo grant');
      await geo(one, 'booth ticket grant T -w');
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);
      const doctor = await geo(two, 'doctor');
      expect(doctor).toContain('resource op add first monitor interval=11s role=Stopped');
      expect(doctor).not.toContain('resource op add page');

      await two.say('touch /run/web/state');
      await expect.poll(() => two.say('ls /run/web'), PATIENCE).toBe('');
      await eventually(arbitrator, 'history --output-format json').toContain('ran-without-ticket');
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);

      await two.say('rmdir /run/web');
      await eventually(arbitrator, 'status').toMatch(/UNPROTECTED.*page could not run/);
      await two.say('mkdir /run/web');

      await geo(two, 'constraint ticket remove T page --force');
      await eventually(arbitrator, 'status --check').toMatch(/^CRITICAL: T DANGER: page runs at/);
      await geo(two, 'constraint ticket add T page');
      await expect.poll(() => two.say('ls /run/web'), PATIENCE).toBe('');
      await eventually(arbitrator, 'status').toMatch(/^T up at .*\(ready\)/);

      for (const host of [one, arbitrator]) await killDaemon(host);
      await ring.untilStopped(ring.one, ticket);
      await geo(two, 'booth ticket grant T --force --without-quorum');
      await ring.untilRunning(ring.two, ticket);
      const alone = await ring.runs(ticket, ring.two);
      for (const host of [one, arbitrator]) await host.say('booth daemon');
      await eventually(two, 'status').toMatch(/^T up at .*\(ready\)/);
      await two.say('crm_resource --wait');
      expect(await ring.runs(ticket, ring.two)).toEqual(alone);
    }),
);
