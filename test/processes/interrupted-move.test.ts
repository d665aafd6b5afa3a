// A host dies between the hand-over of a move and its grant (R25). The resources' ledgers show any overlap.
import { expect, test } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { describeWith } from '../support/requirements.ts';
import { PATIENT, TICKET } from './member-process.ts';
import type { Ring } from './ring.ts';
import { needsOfHosts, play, type ServiceRing } from './service-ring.ts';

/** The first run of the handler at the target hangs, which keeps the grant of the move from its election. */
const handler = `#!/bin/sh
[ -e /etc/booth/armed ] || exit 0
rm /etc/booth/armed
exec sleep 60
`;
const stops = [{ takesMs: 100, timeoutMs: 2000 }];
const plan = { hasHosts: true, expireMs: 12_000, renewalMs: 4100, stops, handler };

/** Returns when the holder has handed the ticket over, and the grant waits for the handler of the target. */
async function handOver(ring: ServiceRing, driver: number): Promise<void> {
  await ring.lab.host('site2').writeConfiguration('armed', '');
  void ring.geo(driver, 'booth ticket move', TICKET, ring.addressOf(2)).catch(() => undefined);
  await ring.member(2).waitForEvent('grant-requested', PATIENT);
  expect(ring.member(1).output()).toContain('handed it over to');
}

/** The grant is lost with the daemon of the target, and no driver is left to repeat it. */
async function loseHolder(ring: ServiceRing): Promise<void> {
  await handOver(ring, 1);
  await ring.killDaemon(1);
  await ring.killDaemon(2);
  await ring.startDaemon(2);
  await ring.untilRunning(2);
}

describeWith(needsOfHosts, 'a move that is interrupted after its hand-over', () => {
  test.concurrent('R25: ends at the target if the holder that drives it dies', () =>
    play(plan, loseHolder),
  );

  test.concurrent('R25: does so with an arbitrator of the last release, too', async () => {
    const programs = await buildRelease(LAST_RELEASE);
    const prepare = (ring: Ring) => (ring.setupOf(3).programs = programs);
    await play({ ...plan, prepare }, loseHolder);
  });

  test.concurrent('R25: ends at the last holder if the target that drives it dies', () =>
    play(plan, async (ring) => {
      await handOver(ring, 2);
      await ring.killDaemon(2);
      await ring.untilRunning(1);
    }),
  );

  test.concurrent("R25: ends without a holder after an operator's revoke", () =>
    play(plan, async (ring) => {
      await handOver(ring, 3);
      await ring.say(1, 'booth ticket revoke', TICKET, ring.addressOf(1), '-w');
      await ring.member(3).waitForEvent('move-ended', PATIENT);
      expect(ring.member(3).output()).toContain('somebody else revoked it during the move');
      for (const member of ring.members)
        expect(await ring.ticketAt(member)).toMatchObject({ state: 'nobody' });
      expect(ring.ledger(2)).toEqual([]);
    }),
  );
});
