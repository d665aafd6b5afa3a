/** The same rules at sites that run Pacemaker. */
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { untilSaid } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import {
  killDaemon,
  onPacemakerRing,
  soleTicket,
  startDaemons,
} from '../pacemaker/pacemaker-ring.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const ticket = { ...soleTicket, expireSeconds: 30, acquireAfterSeconds: 200 };

testWith(
  needs,
  'Pacemaker sites notice a start by hand, a missing program and an untied resource, and serve without a quorum',
  () =>
    onPacemakerRing([ticket], async (ring) => {
      const [one, two, arbitrator] = ring.lab.hosts;
      const says = ({ name }: Host, line: string, expected: RegExp) =>
        untilSaid(ring.lab, name, line, expected);
      const untilReady = (host: Host) => says(host, 'geo status', /^T up at .*\(ready\)/);
      await startDaemons(ring);
      for (const site of [one, two]) {
        await site.say('mkdir /run/web');
        await site.say(
          'geo resource create page ocf:pacemaker:Dummy state=/run/web/state --ticket T',
        );
      }
      await says(one, 'geo status', /geo grant/);
      await one.say('geo booth ticket grant T -w');
      await untilReady(arbitrator);
      const doctor = await says(two, 'geo doctor', /./);
      expect(doctor).toContain('resource op add first monitor interval=11s role=Stopped');
      expect(doctor).not.toContain('resource op add page');

      await two.say('touch /run/web/state');
      await says(two, 'ls /run/web', /^$/);
      await says(arbitrator, 'geo history --output-format json', /ran-without-ticket/);
      await untilReady(arbitrator);

      await two.say('rmdir /run/web');
      await says(arbitrator, 'geo status', /UNPROTECTED.*page could not run/);
      await two.say('mkdir /run/web');

      await two.say('geo constraint ticket remove T page --force');
      await says(arbitrator, 'geo status --check', /^CRITICAL: T DANGER: page runs at/);
      await two.say('geo constraint ticket add T page');
      await says(two, 'ls /run/web', /^$/);
      await untilReady(arbitrator);

      for (const host of [one, arbitrator]) await killDaemon(host);
      await ring.untilStopped(ring.one, ticket);
      await two.say('geo booth ticket grant T --force --without-quorum');
      await ring.untilRunning(ring.two, ticket);
      const alone = await ring.runs(ticket, ring.two);
      for (const host of [one, arbitrator]) await host.say('booth daemon');
      await untilReady(two);
      await two.say('crm_resource --wait');
      expect(await ring.runs(ticket, ring.two)).toEqual(alone);
    }),
);
