// When a site may start the service, with real daemons on hosts. The ledgers of the resources are the judge.
import { writeFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT } from './member-process.ts';
import { needsOfHosts, play, RESOURCES, type ServiceRing } from './service-ring.ts';
import { expectUndisturbed, tokenAt } from './undisturbed.ts';

const stop = { takesMs: 0, timeoutMs: 2000 };
const lease = { hasHosts: true, expireMs: 6000, stops: [stop] };
/** Tolerates a renewal that takes 4 s, for tests in which the service must never stop. */
const patientLease = { ...lease, expireMs: 12_000, renewalMs: 4100 };

/** No event says that a failover will not come, so this watches for longer than one would take: two leases and the stops. */
async function expectNoFailover(ring: ServiceRing): Promise<void> {
  await sleep(2 * ring.plan.expireMs + RESOURCES.length * stop.timeoutMs);
  expect(ring.ledger(2)).toEqual([]);
}

async function forceGrant(ring: ServiceRing): Promise<void> {
  expect(await ring.operate('grant', 2, { isForced: true })).toMatchObject({ outcome: 'done' });
  await ring.untilRunning(2);
}

describeWith(needsOfHosts, 'a site that stops more slowly than its successor', () => {
  test.concurrent.each<[string, (ring: ServiceRing) => Promise<unknown>]>([
    ['it is cut off', (ring) => ring.lab.network.cutOff('site1')],
    ['its daemon is dead and its guard stops the service', (ring) => ring.killDaemon()],
  ])('is waited for when %s', (_when, fault) =>
    play({ ...lease, stops: [{ takesMs: 5000, timeoutMs: 7000 }, stop] }, async (ring) => {
      await fault(ring);
      await ring.untilRunning(2);
    }),
  );
});

describeWith(needsOfHosts, 'a site whose handler fails, and then its stop,', () => {
  const plan = { ...lease, handler: '#!/bin/sh\n[ ! -e /etc/booth/sick ]\n' };
  const marksOf = (ring: ServiceRing) => RESOURCES.map((id) => ring.pathOf(1, `${id}.state.stuck`));

  async function failStop(ring: ServiceRing): Promise<void> {
    for (const mark of marksOf(ring)) writeFileSync(mark, '');
    await ring.lab.host('site1').writeConfiguration('sick', '');
    await waitUntil('a stop', () => ring.actions(1).includes('stop second'), PATIENT);
    await expectNoFailover(ring);
  }

  test.concurrent('blocks the failover and a grant until a cleanup has stopped the service', () =>
    play(plan, async (ring) => {
      await failStop(ring);
      expect((await ring.operate('grant', 2)).outcome).toBe('refused');
      for (const mark of marksOf(ring)) rmSync(mark);
      await ring.say(1, 'resource cleanup');
      await ring.untilStopped(1);
      await ring.untilRunning(2);
    }),
  );

  test.concurrent('does not block a forced grant', () =>
    play(plan, (ring) => failStop(ring).then(() => forceGrant(ring)), ['forced-grant']),
  );
});

describeWith(needsOfHosts, 'a holder in maintenance mode that is cut off', () => {
  async function cutInMaintenance(ring: ServiceRing): Promise<void> {
    await ring.say(1, 'property set maintenance-mode=true');
    await ring.untilRenewed(1, 2);
    await ring.lab.network.cutOff('site1');
    await expectNoFailover(ring);
  }

  test.concurrent('pauses the failover, and gets the ticket back when the network heals', () =>
    play(patientLease, async (ring) => {
      await cutInMaintenance(ring);
      await ring.lab.network.heal();
      await ring.untilLeader(1);
      await ring.untilRenewed(1, 2);
      await ring.say(1, 'property set maintenance-mode=false');
      await ring.untilRenewed(1, 2);
      expect(ring.actions(1)).toEqual(['start first', 'start second']);
      // The pause has ended with the maintenance.
      await ring.lab.network.cutOff('site1');
      await ring.untilRunning(2);
    }),
  );

  test.concurrent('blocks a grant unless it is forced', () =>
    play(
      lease,
      async (ring) => {
        await cutInMaintenance(ring);
        expect((await ring.operate('grant', 2)).outcome).toBe('refused');
        await forceGrant(ring);
      },
      ['forced-grant'],
    ),
  );
});

describeWith(needsOfHosts, 'the service keeps running with the same fencing token', () => {
  const routine = (work: (ring: ServiceRing) => Promise<void>) => async (ring: ServiceRing) => {
    const token = await tokenAt(ring, 1);
    await work(ring);
    await ring.untilLeader(1);
    await ring.untilRenewed(1, 3);
    expect(await tokenAt(ring, 1)).toBe(token);
    await expectUndisturbed(ring);
  };

  const cutOffEach = routine(async (ring) => {
    for (const member of [2, 3]) {
      await ring.lab.network.cutOff(ring.nameOf(member));
      await ring.untilRenewed(1, (2 * patientLease.expireMs) / patientLease.renewalMs);
      await ring.lab.network.heal();
      await ring.untilLeader(1, [member]);
      await ring.untilRenewed(1, 2);
    }
  });
  test.concurrent('when the other site, and then the arbitrator, is cut off for two leases', () =>
    play(patientLease, cutOffEach),
  );

  const restartTwice = routine(async (ring) => {
    await ring.endDaemon(1);
    await ring.startDaemon(1);
    await ring.untilRenewed(1, 2);
    await ring.endDaemon(3);
    await ring.killDaemon(1);
    await ring.startDaemon(1);
    await ring.untilRenewed(1, 2);
    await ring.startDaemon(3);
  });
  // The lease leaves a daemon time to start on a busy machine before its guard stops the service.
  test.concurrent('when the daemon of the holder restarts, or crashes without an arbitrator', () =>
    play({ ...patientLease, expireMs: 60_000 }, restartTwice),
  );
});
