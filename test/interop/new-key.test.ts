// A new key for a ring in which one member is Debian's boothd, which reads its key at the start and knows no other.
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { HostName } from '../lab/standard-ring.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { longLived, startRing, waitForLeader, type MixedRing } from './mixed-ring.ts';

const LONG = { timeoutMs: 90_000 };

describeWith(
  ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'],
  'a new key in a ring with a booth member',
  () => {
    let ring: MixedRing;
    const writeKey = (at: HostName): Promise<unknown> =>
      ring.host(at).writeConfiguration('booth.key', 'the next key of the ring\n', 0o600);
    const logs = (at: HostName, event: string): Promise<true> =>
      waitUntil(`${at} to log ${event}`, () => ring.member(at).log().includes(event), LONG);

    beforeAll(async () => {
      const members = { site1: 'geobooth', site2: 'geobooth', arbitrator: 'c' } as const;
      ring = await startRing({ title: 'new key', ...members, clients: ['geobooth'], key: 'text' });
    }, 120_000);
    afterAll(() => ring.dispose());

    it('is taken by geobooth while it runs, and by booth when it starts again', async () => {
      const ticket = longLived('site1');
      const site = ring.address('site1');
      // Beside a booth member the others abstain for a whole lease after their start.
      const grant = ['booth', 'grant', '-w', '-s', site, ticket] as const;
      const granted = async () => (await ring.run('geobooth', 'site1', grant)).code === 0;
      await waitUntil('the ticket to be granted', granted, LONG);
      await waitForLeader(ring, ticket, site, LONG);
      for (const at of ['site1', 'site2'] as const) {
        await writeKey(at);
        ring.member(at).process.signal('SIGHUP');
        await logs(at, 'a new key is in use');
      }
      // The arbitrator has the old key alone, and is heard all the same.
      await waitForLeader(ring, ticket, site, { at: ['site1', 'site2'], ...LONG });
      expect(ring.member('site1').log()).not.toContain('every member has the new key');
      await writeKey('arbitrator');
      await ring.crashAndRestart('arbitrator');
      for (const at of ['site1', 'site2'] as const) await logs(at, 'every member has the new key');
      await waitForLeader(ring, ticket, site, LONG);
    }, 300_000);
  },
);
