// What booth has lost tickets to, one by one, with real daemons on real hosts of a lab.
import { expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { ChaosMember, ChaosRing } from './chaos-ring.ts';
import {
  evidenceOf,
  LIMIT_MS,
  needs,
  PATIENT,
  play,
  startsIn,
  untilRunning,
  untilStopped,
  waitForLeader,
} from './scene.ts';
import { tenuresOf } from './tenure.ts';

/** Room for acks that are late and in time; and no wait for stops, which would hide two holders. */
const noStop = { takesMs: 0, timeoutMs: 2000 };
const slow = { expireMs: 6000, timeoutMs: 700, acquireAfterMs: 0, stops: [noStop, noStop] };

/** The first thing that site1 stored after an instant, once it has stored something. */
const firstStoredAfter = (ring: ChaosRing, sinceMs: number) =>
  waitUntil(
    'site1 to store something',
    async () => (await evidenceOf(ring, 'site1')).stored.find(({ atMs }) => atMs > sinceMs),
    { ...PATIENT, everyMs: 20 },
  );

describeWith(needs, 'a ring of real daemons', () => {
  test.concurrent(
    'arbitrator restarts while the partition flips',
    () =>
      play(async ({ ring, holder, other, arbitrator }) => {
        const sides = [other, holder, other, holder];
        const { network } = ring.lab;
        await network.cut(holder.name, other.name);
        let reconnect = () => Promise.resolve();
        for (const near of sides) {
          const far = near === holder ? other : holder;
          await arbitrator.killDaemon();
          await reconnect();
          reconnect = await network.cut(far.name, arbitrator.name);
          await arbitrator.start();
          // It has promised the far side not to vote for this one, and must still know.
          await waitForLeader(ring, near.name, [near, arbitrator]);
          // A leader is shown while it still waits for the stops of the far side.
          await untilRunning(ring, near);
        }
        // The first start can come before the grant is stored.
        await waitUntil(
          'a tenure for each flip, besides the first',
          async () => {
            const tenures = (await ring.evidence()).sites.flatMap(tenuresOf);
            return tenures.length > sides.length;
          },
          PATIENT,
        );
        await ring.lab.network.heal();
        await waitForLeader(ring, 'site1', ring.members);
      }),
    LIMIT_MS,
  );

  test.concurrent(
    'holder restarted while isolated with the ticket still in its CIB',
    () =>
      play(async ({ ring, holder, other, arbitrator }) => {
        await ring.lab.network.cutOff(holder.name);
        await holder.killDaemon();
        await waitForLeader(ring, other.name, [other, arbitrator]);
        // The guard has done its work, and could not touch the document.
        await untilStopped(ring, holder);
        expect((await evidenceOf(ring, 'site1')).stored.at(-1)?.isGranted).toBe(true);
        const againAtMs = Date.now();
        await holder.start();
        expect(await firstStoredAfter(ring, againAtMs)).toMatchObject({ isGranted: false });
        await waitUntil('it to serve', () => ring.leaderAt(holder), PATIENT);
        await ring.lab.network.heal();
        await waitForLeader(ring, other.name, ring.members);
        expect(startsIn(await evidenceOf(ring, 'site1'), againAtMs)).toBe(0);
      }),
    LIMIT_MS,
  );

  test.concurrent.each([
    ['both ways', true, true],
    ['what it says is lost', true, false],
    ['what it should hear is lost', false, true],
  ])(
    'reconnect after isolation (%s)',
    (_how, isSilent, isDeaf) =>
      play(async ({ ring, holder, other, arbitrator }) => {
        const others = [other.name, arbitrator.name];
        if (isSilent) await ring.lab.network.cutOneWay(holder.name, others);
        if (isDeaf) await ring.lab.network.cutOneWay(others, holder.name);
        await waitForLeader(ring, other.name, [other, arbitrator]);
        // It had given the ticket up before, by itself.
        expect((await evidenceOf(ring, 'site1')).stored.at(-1)?.isGranted).toBe(false);
        await ring.lab.network.heal();
        const healedAtMs = Date.now();
        await waitForLeader(ring, other.name, ring.members);
        expect(startsIn(await evidenceOf(ring, 'site1'), healedAtMs)).toBe(0);
      }),
    LIMIT_MS,
  );

  test.concurrent(
    'a site that missed the grant after a revoke takes over from a holder that released the ticket and died',
    () =>
      play(
        async ({ ring, holder, other, arbitrator }) => {
          const untilUnheld = (member: ChaosMember) =>
            waitUntil(
              `${member.name} to name no holder`,
              async () => (await ring.leaderAt(member))?.toLowerCase() === 'none',
              PATIENT,
            );
          expect((await ring.ask('revoke', holder.name)).outcome).toBe('done');
          await untilUnheld(other);
          await untilStopped(ring, holder);
          await ring.lab.network.cutOff(other.name);
          expect((await ring.ask('grant', holder.name)).outcome).toBe('done');
          await untilRunning(ring, holder);
          // The release ends the arbitrator's promise, so nothing is left that could expire.
          await holder.host.writeConfiguration('sick', '');
          await untilStopped(ring, holder);
          await untilUnheld(arbitrator);
          await holder.killDaemon();
          await ring.lab.network.heal();
          await waitForLeader(ring, other.name, [other, arbitrator]);
          await untilRunning(ring, other);
        },
        { ...slow, handler: '#!/bin/sh\n[ ! -e /etc/booth/sick ]\n' },
      ),
    LIMIT_MS,
  );

  test.concurrent(
    'delayed acks',
    () =>
      play(async ({ ring, holder, other, arbitrator }) => {
        const others = [other, arbitrator];
        const { network } = ring.lab;
        const names = others.map(({ name }) => name);
        // Before anything is sent again, but late: a lease counted from them would outlive the promises it rests on.
        const endDelay = await network.disturb(names, holder.name, {
          delayMs: [0.8 * slow.timeoutMs, 0.9 * slow.timeoutMs],
        });
        const before = (await evidenceOf(ring, holder.name)).stored.length;
        await waitUntil(
          'two renewals on late acks',
          async () => (await evidenceOf(ring, holder.name)).stored.length >= before + 2,
          PATIENT,
        );
        await network.cutOneWay(holder.name, names);
        await waitForLeader(ring, other.name, others);
        await endDelay();
        await network.heal();
        await waitForLeader(ring, other.name, ring.members);
        // Most for a lease that has ended, or for the round before.
        const endLongDelay = await network.disturb([holder.name, arbitrator.name], other.name, {
          delayMs: [0.3 * slow.expireMs, 1.6 * slow.expireMs],
        });
        await waitUntil(
          'the ticket to be lost',
          async () => (await evidenceOf(ring, other.name)).stored.at(-1)?.isGranted === false,
          PATIENT,
        );
        await endLongDelay();
        await waitUntil(
          'a holder, in the eyes of all',
          async () => {
            const shown = await Promise.all(ring.members.map((one) => ring.leaderAt(one)));
            return new Set(shown).size === 1 && shown[0]?.startsWith('10.') === true;
          },
          PATIENT,
        );
      }, slow),
    LIMIT_MS,
  );

  test.concurrent(
    'holder resumed after a long stop revokes before anything else',
    () =>
      play(async ({ ring, holder, other, arbitrator }) => {
        // Not with a renewal half written: what is under way when it stops is finished when it goes on.
        const { length } = (await evidenceOf(ring, 'site1')).stored;
        await waitUntil(
          'a renewal to be stored',
          async () => (await evidenceOf(ring, 'site1')).stored.length > length,
          { ...PATIENT, everyMs: 10 },
        );
        holder.stop();
        await waitForLeader(ring, other.name, [other, arbitrator]);
        await untilStopped(ring, holder);
        expect((await evidenceOf(ring, 'site1')).stored.at(-1)?.isGranted).toBe(true);
        // These are in its queue by the time it goes on, besides all that the ring has said meanwhile.
        const queued = Promise.all([ring.leaderAt(holder), ring.ask('grant', holder.name)]);
        const resumedAtMs = Date.now();
        holder.resume();
        expect(await firstStoredAfter(ring, resumedAtMs)).toMatchObject({ isGranted: false });
        const [leader, grant] = await queued;
        expect(leader).not.toBe(holder.host.address);
        expect(grant.outcome).toBe('refused');
        expect(startsIn(await evidenceOf(ring, 'site1'), resumedAtMs)).toBe(0);
        await waitForLeader(ring, other.name, ring.members);
      }),
    LIMIT_MS,
  );
});
