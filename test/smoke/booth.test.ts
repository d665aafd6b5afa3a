/** One ring with Debian's booth. test/interop/rings tests every mix of daemons and clients. */
import { expect, onTestFailed, onTestFinished } from 'vitest';
import {
  longLived,
  startRing,
  waitForGranted,
  waitForLeader,
  type Mix,
} from '../interop/mixed-ring.ts';
import { waitUntilServing, waitUntilVoting } from '../lab/members.ts';
import { hostNames } from '../lab/standard-ring.ts';
import { testWith } from '../support/requirements.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;
const mix: Mix = {
  title: 'smoke',
  site1: 'c',
  site2: 'geobooth',
  arbitrator: 'c',
  clients: [],
  key: 'text',
};
const lease = { expireSeconds: 20, timeoutSeconds: 2, retries: 3 };
const timeoutMs = 120_000;

testWith(
  needs,
  'a geobooth site takes over from a booth site, with the vote of a booth arbitrator',
  async () => {
    const ring = await startRing(mix, lease);
    onTestFinished(() => ring.dispose());
    onTestFailed(() => console.error(ring.describe()));
    const ticket = longLived('site1');
    for (const member of hostNames.map(ring.member)) {
      await waitUntilServing(member);
      await waitUntilVoting(member, {
        ticketCount: ring.tickets.length,
        expireMs: lease.expireSeconds * 1000,
      });
    }
    expect(await ring.run('geobooth', 'site1', ['booth', 'grant', '-w', ticket])).toMatchObject({
      code: 0,
    });
    await waitForLeader(ring, ticket, ring.address('site1'), { timeoutMs });
    await waitForGranted(ring, 'site1', ticket, { isGranted: true, timeoutMs });

    await ring.member('site1').process.kill();
    await waitForLeader(ring, ticket, ring.address('site2'), {
      at: ['site2', 'arbitrator'],
      timeoutMs,
    });
    await waitForGranted(ring, 'site2', ticket, { isGranted: true, timeoutMs });

    expect(await ring.run('c', 'site2', ['booth', 'revoke', '-w', ticket])).toMatchObject({
      code: 0,
    });
    await waitForGranted(ring, 'site2', ticket, { isGranted: false, timeoutMs });
  },
);
