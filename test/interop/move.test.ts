// A ticket moves to a site with Debian's daemon and back: what runs there cannot be known, so it gets acquire-after.
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { stateDirectoryOf, waitUntilServing, waitUntilVoting } from '../lab/members.ts';
import { hostNames } from '../lab/standard-ring.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import {
  expireMs,
  longLived,
  startRing,
  waitForGranted,
  waitForLeader,
  type MixedRing,
} from './mixed-ring.ts';

describeWith(
  ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'],
  'a move with a booth daemon at one end',
  () => {
    let ring: MixedRing | undefined;
    afterEach(async () => {
      await ring?.dispose();
      ring = undefined;
    });

    it('says what cannot be known, and arrives', async () => {
      ring = await startRing({
        title: 'move',
        site1: 'geobooth',
        site2: 'c',
        arbitrator: 'geobooth',
        clients: ['geobooth'],
        key: 'text',
      });
      const ticket = longLived('site1');
      const [one, two] = [ring.address('site1'), ring.address('site2')];
      const state = stateDirectoryOf(ring.host('arbitrator'));
      const move = (site: string, ...more: readonly string[]) =>
        runCommand(
          join(distDirectory, 'geo'),
          ['booth', 'ticket', 'move', ticket, '--to', site, '--state-dir', state, ...more],
          { timeoutMs: 60_000 },
        );
      for (const name of hostNames) {
        const member = ring.member(name);
        await waitUntilServing(member);
        await waitUntilVoting(member, { ticketCount: ring.tickets.length, expireMs });
      }
      const granted = await ring.run('geobooth', 'site1', ['booth', 'grant', '-w', ticket]);
      expect(granted, `${granted.stderr}${ring.describe()}`).toMatchObject({ code: 0 });
      await waitForLeader(ring, ticket, one);
      const plan = await move(two, '--dry-run');
      expect(plan.stdout, plan.stderr).toContain(`${two} runs booth, which gives no reports`);
      const there = await move(two);
      expect(there, `${there.stderr}${ring.describe()}`).toMatchObject({ code: 0 });
      await waitForGranted(ring, 'site2', ticket, { isGranted: true, timeoutMs: 10_000 });
      await waitForGranted(ring, 'site1', ticket, { isGranted: false, timeoutMs: 10_000 });
      // The lab's cluster has crm_ticket alone, so that nobody can say what would run there.
      const refused = await move(one);
      expect(refused).toMatchObject({ code: 1 });
      expect(refused.stderr).toContain('use --force to override');
      const back = await move(one, '--force');
      expect(back, `${back.stderr}${ring.describe()}`).toMatchObject({ code: 0 });
      await waitForGranted(ring, 'site1', ticket, { isGranted: true, timeoutMs: 10_000 });
      await waitForGranted(ring, 'site2', ticket, { isGranted: false, timeoutMs: 10_000 });
    }, 120_000);
  },
);
