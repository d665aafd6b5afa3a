/** One ring with Debian's booth. test/interop/rings tests every mix of daemons and clients. */
import { expect } from 'vitest';
import { addressOf, onBoothRing, ticketLines } from '../lab/booth-ring.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;
const lines = ticketLines(['T'], { expireSeconds: 20, timeoutSeconds: 2, retries: 3 });

testWith(
  needs,
  'a geobooth site takes over from a booth site, with the vote of a booth arbitrator',
  () =>
    onBoothRing({ lines, key: 'the key of the ring\n' }, async (ring) => {
      await ring.start({ site1: 'c', site2: 'geobooth', arbitrator: 'c' });
      await ring.untilVoting();
      const granted = await ring.run('geobooth', 'site1', ['booth', 'grant', '-w', 'T']);
      expect(granted).toMatchObject({ code: 0 });
      await ring.untilLeader('T', addressOf.site1);
      await ring.untilGranted('site1', 'T', true);

      await ring.member('site1').process.kill();
      await ring.untilLeader('T', addressOf.site2, { at: ['site2', 'arbitrator'] });
      await ring.untilGranted('site2', 'T', true);

      const revoked = await ring.run('c', 'site2', ['booth', 'revoke', '-w', 'T']);
      expect(revoked).toMatchObject({ code: 0 });
      await ring.untilGranted('site2', 'T', false);
    }),
);
