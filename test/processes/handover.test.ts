// When a site may start the service, with real daemons and embedded clusters. The ledgers of the resources are the judge.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { RESOURCES, type ChaosRing } from './chaos/chaos-ring.ts';
import {
  evidenceOf,
  expectUndisturbed,
  geoAt,
  LIMIT_MS,
  needs,
  PATIENT,
  play,
  tokenAt,
  untilRenewed,
  untilRunning,
  untilStopped,
  waitForLeader,
  type Cast,
} from './chaos/scene.ts';

// Each test has a ring of its own, and mostly waits for it.
vi.setConfig({ maxConcurrency: 3, testTimeout: LIMIT_MS });

const stop = { takesMs: 0, timeoutMs: 2000 };
const lease = { expireMs: 5000, renewalMs: 1250, timeoutMs: 300, stops: [stop, stop] };
/** Tolerates a renewal that takes 4 s. With `lease`, a busy machine that delays one renewal by 1.2 s stops the service. */
const patientLease = { ...lease, expireMs: 12_000, renewalMs: 4500, timeoutMs: 1000 };
/** Leaves a daemon time to start again on a busy machine before its guard stops the service. */
const longLease = { ...lease, expireMs: 60_000 };

/** No event says that a failover will not come, so this watches for longer than one would take: two leases and the stops. */
async function expectNoFailover({ ring, other }: Cast): Promise<void> {
  await sleep(2 * ring.plan.expireMs + RESOURCES.length * stop.timeoutMs);
  expect((await evidenceOf(ring, other.name)).ledger).toEqual([]);
}

async function forceGrant({ ring, other }: Cast): Promise<void> {
  expect(await ring.ask('grant', other.name, { isForced: true })).toMatchObject({
    outcome: 'done',
  });
  await untilRunning(ring, other);
}

const untilStopBegins = (ring: ChaosRing, site: string): Promise<boolean> =>
  waitUntil(
    `a stop at ${site}`,
    async () => (await evidenceOf(ring, site)).ledger.some(({ action }) => action === 'stop'),
    PATIENT,
  );

describeWith(needs, 'a site that stops more slowly than its successor', () => {
  const stops = [{ takesMs: 5000, timeoutMs: 7000 }, stop];

  test.concurrent('is waited for when it is cut off', () =>
    play(
      async ({ ring, holder, other }) => {
        await ring.lab.network.cutOff(holder.name);
        await untilRunning(ring, other);
      },
      { ...lease, stops },
    ),
  );

  test.concurrent('is waited for when its daemon is dead and its guard stops the service', () =>
    play(
      async ({ ring, holder, other }) => {
        await holder.killDaemon();
        await untilRunning(ring, other);
      },
      { ...lease, stops },
    ),
  );
});

describeWith(needs, 'a site whose handler fails, and then its stop,', () => {
  const plan = { ...lease, handler: '#!/bin/sh\n[ ! -e /etc/booth/sick ]\n' };

  async function failStop(cast: Cast): Promise<void> {
    const { ring, holder } = cast;
    await holder.setStopsFailing(true);
    await holder.host.writeConfiguration('sick', '');
    await untilStopBegins(ring, holder.name);
    await expectNoFailover(cast);
  }

  test.concurrent('blocks the failover and a grant until a cleanup has stopped the service', () =>
    play(async (cast) => {
      const { ring, holder, other } = cast;
      await failStop(cast);
      expect((await ring.ask('grant', other.name)).outcome).toBe('refused');
      await holder.setStopsFailing(false);
      await geoAt(holder, 'resource', 'cleanup');
      await untilStopped(ring, holder);
      await untilRunning(ring, other);
    }, plan),
  );

  test.concurrent('does not block a forced grant', () =>
    play(
      async (cast) => {
        await failStop(cast);
        await forceGrant(cast);
      },
      plan,
      ['forced-grant'],
    ),
  );
});

describeWith(needs, 'a holder in maintenance mode that is cut off', () => {
  async function cutInMaintenance(cast: Cast): Promise<void> {
    const { ring, holder } = cast;
    await geoAt(holder, 'property', 'set', 'maintenance-mode=true');
    await untilRenewed(ring, holder);
    await ring.lab.network.cutOff(holder.name);
    await expectNoFailover(cast);
  }

  test.concurrent('pauses the failover, and gets the ticket back when the network heals', () =>
    play(async (cast) => {
      const { ring, holder, other } = cast;
      await cutInMaintenance(cast);
      await ring.lab.network.heal();
      await waitForLeader(ring, holder.name, ring.members);
      await untilRenewed(ring, holder);
      await geoAt(holder, 'property', 'set', 'maintenance-mode=false');
      await untilRenewed(ring, holder);
      const { ledger } = await evidenceOf(ring, holder.name);
      expect(ledger.filter(({ action }) => action === 'stop')).toEqual([]);
      // The pause has ended with the maintenance.
      await ring.lab.network.cutOff(holder.name);
      await untilRunning(ring, other);
    }, patientLease),
  );

  test.concurrent('blocks a grant unless it is forced', () =>
    play(
      async (cast) => {
        await cutInMaintenance(cast);
        expect((await cast.ring.ask('grant', cast.other.name)).outcome).toBe('refused');
        await forceGrant(cast);
      },
      lease,
      ['forced-grant'],
    ),
  );
});

describeWith(needs, 'the service keeps running with the same fencing token', () => {
  const routine = (work: (cast: Cast) => Promise<void>) => async (cast: Cast) => {
    const { ring, holder } = cast;
    const token = await tokenAt(holder);
    await work(cast);
    await waitForLeader(ring, holder.name, ring.members);
    await untilRenewed(ring, holder, 3);
    expect(await tokenAt(holder)).toBe(token);
    await expectUndisturbed(cast);
  };

  test.concurrent(
    'when the other site, and then the arbitrator, is cut off for two leases and returns',
    () =>
      play(
        routine(async ({ ring, holder, other, arbitrator }) => {
          const { expireMs, renewalMs } = patientLease;
          for (const member of [other, arbitrator]) {
            await ring.lab.network.cutOff(member.name);
            await untilRenewed(ring, holder, (2 * expireMs) / renewalMs);
            await ring.lab.network.heal();
            await waitForLeader(ring, holder.name, [member]);
            await untilRenewed(ring, holder);
          }
        }),
        patientLease,
      ),
  );

  test.concurrent(
    'when the daemon of the holder restarts or crashes, also with the arbitrator down',
    () =>
      play(
        routine(async ({ ring, holder, arbitrator }) => {
          const restart = async (end: () => Promise<void>): Promise<void> => {
            await end();
            await holder.start();
            await holder.untilServing();
            await untilRenewed(ring, holder);
          };
          await restart(holder.endDaemon);
          await arbitrator.endDaemon();
          await restart(holder.killDaemon);
          await arbitrator.start();
        }),
        longLease,
      ),
  );
});
