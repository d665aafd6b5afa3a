// The situations in which booth has lost tickets, with real daemons on hosts. Site 1 holds the ticket, and member 3 arbitrates.
import { expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { PATIENT } from '../member-process.ts';
import { needsOfHosts, play, type ServiceRing } from '../service-ring.ts';
import { tenuresOf } from './tenure.ts';

const usual = { hasHosts: true, expireMs: 5000, stops: [{ takesMs: 100, timeoutMs: 2000 }] };
/** Leaves room for late acks. It does not wait for stops, because that would hide two holders. */
const slow = {
  ...usual,
  expireMs: 6000,
  timeoutMs: 700,
  acquireAfterMs: 0,
  stops: [{ takesMs: 0, timeoutMs: 2000 }],
};
const others = ['site2', 'arbitrator1'];

const isStoredGranted = (ring: ServiceRing, site: number) =>
  ring.evidenceOf(site).stored.at(-1)?.isGranted;

const firstStoredAfter = (ring: ServiceRing, sinceMs: number) =>
  waitUntil(
    'site 1 to store something',
    () => ring.evidenceOf(1).stored.find(({ atMs }) => atMs > sinceMs),
    { ...PATIENT, everyMs: 10 },
  );

const expectNoStart = (ring: ServiceRing, sinceMs: number): void =>
  expect(ring.actions(1, sinceMs).filter((action) => action.startsWith('start'))).toEqual([]);

describeWith(needsOfHosts, 'a ring of real daemons', () => {
  test.concurrent('arbitrator restarts while the partition flips', () =>
    play(usual, async (ring) => {
      const sides = [2, 1, 2, 1];
      const { network } = ring.lab;
      await network.cut('site1', 'site2');
      let reconnect = () => Promise.resolve();
      for (const near of sides) {
        await ring.killDaemon(3);
        await reconnect();
        reconnect = await network.cut(ring.nameOf(3 - near), 'arbitrator1');
        await ring.startDaemon(3);
        // It has promised the far side not to vote for this one, and must still know.
        await ring.untilLeader(near, [near, 3]);
        // A leader is shown while it still waits for the stops of the far side.
        await ring.untilRunning(near);
      }
      // The first start can come before the grant is stored.
      const hasFlipped = () => ring.evidence().sites.flatMap(tenuresOf).length > sides.length;
      await waitUntil('a tenure for each flip, besides the first', hasFlipped, PATIENT);
      await network.heal();
      await ring.untilLeader(1);
    }),
  );

  test.concurrent('holder restarted while isolated with the ticket still in its CIB', () =>
    play(usual, async (ring) => {
      await ring.lab.network.cutOff('site1');
      await ring.killDaemon();
      await ring.untilLeader(2, [2, 3]);
      // The guard has done its work, and could not touch the document.
      await ring.untilStopped(1);
      expect(isStoredGranted(ring, 1)).toBe(true);
      const againAtMs = Date.now();
      await ring.startDaemon();
      expect(await firstStoredAfter(ring, againAtMs)).toMatchObject({ isGranted: false });
      await ring.lab.network.heal();
      await ring.untilLeader(2);
      expectNoStart(ring, againAtMs);
    }),
  );

  test.concurrent.each([
    ['both ways', true, true],
    ['what it says is lost', true, false],
    ['what it should hear is lost', false, true],
  ])('reconnect after isolation (%s)', (_how, isSilent, isDeaf) =>
    play(usual, async (ring) => {
      if (isSilent) await ring.lab.network.cutOneWay('site1', others);
      if (isDeaf) await ring.lab.network.cutOneWay(others, 'site1');
      await ring.untilLeader(2, [2, 3]);
      // It had given the ticket up before, by itself.
      expect(isStoredGranted(ring, 1)).toBe(false);
      await ring.lab.network.heal();
      const healedAtMs = Date.now();
      await ring.untilLeader(2);
      expectNoStart(ring, healedAtMs);
    }),
  );

  test.concurrent(
    'a site that missed the grant after a revoke takes over from a holder that released the ticket and died',
    () =>
      play({ ...slow, handler: '#!/bin/sh\n[ ! -e /etc/booth/sick ]\n' }, async (ring) => {
        expect((await ring.operate('revoke', 1)).outcome).toBe('done');
        await ring.untilLeader(null, [2]);
        await ring.untilStopped(1);
        await ring.lab.network.cutOff('site2');
        expect((await ring.operate('grant', 1)).outcome).toBe('done');
        await ring.untilRunning(1);
        // The release ends the arbitrator's promise, so nothing is left that could expire.
        await ring.lab.host('site1').writeConfiguration('sick', '');
        await ring.untilStopped(1);
        await ring.untilLeader(null, [3]);
        await ring.killDaemon();
        await ring.lab.network.heal();
        await ring.untilLeader(2, [2, 3]);
        await ring.untilRunning(2);
      }),
  );

  test.concurrent('delayed acks', () =>
    play(slow, async (ring) => {
      const { network } = ring.lab;
      // Before anything is sent again, but late: a lease counted from them would outlive the promises it rests on.
      const endDelay = await network.disturb(others, 'site1', {
        delayMs: [0.8 * slow.timeoutMs, 0.9 * slow.timeoutMs],
      });
      await ring.untilRenewed(1, 2);
      await network.cutOneWay('site1', others);
      await ring.untilLeader(2, [2, 3]);
      await endDelay();
      await network.heal();
      await ring.untilLeader(2);
      await ring.untilRunning(2);
      // Most for a lease that has ended, or for the round before.
      const sinceMs = Date.now();
      const endLongDelay = await network.disturb(['site1', 'arbitrator1'], 'site2', {
        delayMs: [0.3 * slow.expireMs, 1.6 * slow.expireMs],
      });
      const isLost = () =>
        ring.evidenceOf(2).stored.some(({ atMs, isGranted }) => atMs > sinceMs && !isGranted);
      await waitUntil('the ticket to be lost', isLost, PATIENT);
      await endLongDelay();
      const isAgreed = async () => {
        const shown = await Promise.all(ring.members.map((member) => ring.ticketAt(member)));
        return shown.every(({ leader }) => leader !== null && leader === shown[0].leader);
      };
      await waitUntil('a holder, in the eyes of all', isAgreed, PATIENT);
    }),
  );

  test.concurrent('holder resumed after a long stop revokes before anything else', () =>
    play(usual, async (ring) => {
      // Not with a renewal half written: what is under way when it stops is finished when it goes on.
      await firstStoredAfter(ring, Date.now());
      ring.pause();
      await ring.untilLeader(2, [2, 3]);
      await ring.untilStopped(1);
      expect(isStoredGranted(ring, 1)).toBe(true);
      // These are in its queue by the time it goes on, besides all that the ring has said meanwhile.
      const queued = Promise.all([ring.ticketAt(1), ring.operate('grant', 1)]);
      const resumedAtMs = Date.now();
      ring.resume();
      expect(await firstStoredAfter(ring, resumedAtMs)).toMatchObject({ isGranted: false });
      const [{ leader }, grant] = await queued;
      expect(leader).not.toBe(ring.addressOf(1));
      expect(grant.outcome).toBe('refused');
      expectNoStart(ring, resumedAtMs);
      await ring.untilLeader(2);
    }),
  );
});
