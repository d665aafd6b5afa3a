// Daemons of earlier releases in one ring with the current ones. The resources' ledgers show any overlap.
import { expect, test } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { TICKET } from './member-process.ts';
import { needsOfHosts, play, type ServiceRing } from './service-ring.ts';
import { ringOf, switchTo, upgradeAndDowngrade } from './switch-release.ts';
import { tokenAt } from './undisturbed.ts';

const EARLIER = ['0.1.0-second', '0.1.0-third'];

async function failOver(ring: ServiceRing, from: number, to: number): Promise<void> {
  await ring.lab.network.cutOff(ring.nameOf(from));
  await ring.untilRunning(to);
  await ring.lab.network.heal();
  await ring.untilLeader(to);
  await ring.untilRenewed(to);
}

async function move(ring: ServiceRing, from: number, to: number): Promise<void> {
  await ring.say(from, 'booth ticket move', TICKET, ring.addressOf(to));
  await ring.untilStopped(from);
  await ring.untilRunning(to);
  await ring.untilLeader(to);
}

describeWith(needsOfHosts, 'a ring of release', () => {
  test.concurrent.each([...EARLIER, LAST_RELEASE])(
    '%s with one new site fails over and moves in both directions, with an old and then a new arbitrator',
    async (release) =>
      play(ringOf(await buildRelease(release), 8000), async (ring) => {
        const tokens = [await tokenAt(ring, 1)];
        for (const upgraded of [2, 3]) {
          await switchTo(ring, upgraded, distDirectory);
          await ring.untilRenewed(1, 2);
          for (const handOver of [move, failOver])
            for (const to of [2, 1]) {
              await handOver(ring, 3 - to, to);
              tokens.push(await tokenAt(ring, to));
            }
        }
        expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
      }),
  );

  // test/smoke does this with the last release.
  test.concurrent.each(EARLIER)(
    '%s is upgraded one member at a time, and downgraded, while the service runs',
    upgradeAndDowngrade,
  );
});
