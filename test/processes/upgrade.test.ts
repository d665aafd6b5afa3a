// Daemons of earlier releases in one ring with the current ones. The resources' ledgers show any overlap.
import { beforeAll, expect, test, vi } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { TICKET, type ChaosMember, type ChaosRing } from './chaos/chaos-ring.ts';
import {
  geoAt,
  LIMIT_MS,
  needs,
  play,
  tokenAt,
  untilRenewed,
  untilRunning,
  untilStopped,
  waitForLeader,
  type Cast,
} from './chaos/scene.ts';
import { switchTo, upgradeAndDowngrade } from './switch-release.ts';

// Each test has a ring of its own, and mostly waits for it.
vi.setConfig({ maxConcurrency: 3, testTimeout: LIMIT_MS });

/** The same at both sites, because 0.1.0-second waits for as long as its own stops would take. */
const stop = { takesMs: 1000, timeoutMs: 3000 };
const times = { renewalMs: 1250, timeoutMs: 300, stops: [stop, stop] };

async function failOver(ring: ChaosRing, from: ChaosMember, to: ChaosMember): Promise<void> {
  await ring.lab.network.cutOff(from.name);
  await untilRunning(ring, to);
  await ring.lab.network.heal();
  await waitForLeader(ring, to.name, ring.members);
  await untilRenewed(ring, to);
}

async function move(ring: ChaosRing, from: ChaosMember, to: ChaosMember): Promise<void> {
  await geoAt(from, 'booth', 'ticket', 'move', TICKET, to.host.address);
  await untilStopped(ring, from);
  await untilRunning(ring, to);
  await waitForLeader(ring, to.name, ring.members);
}

for (const release of ['0.1.0-second', '0.1.0-third', LAST_RELEASE])
  describeWith(needs, `a ring of ${release}`, () => {
    let released: string;
    beforeAll(async () => {
      released = await buildRelease(release);
    }, 600_000);

    // test/smoke does this with the last release.
    if (release !== LAST_RELEASE)
      test.concurrent(
        'is upgraded one member at a time, and downgraded, while the service runs',
        () => upgradeAndDowngrade(release),
      );

    test.concurrent.for(['old', 'new'])(
      'with one new site and an arbitrator that is %s fails over and moves in both directions',
      (arbitratorAge) => {
        const scene = async ({
          ring,
          holder: old,
          other: young,
          arbitrator,
        }: Cast): Promise<void> => {
          for (const member of arbitratorAge === 'new' ? [young, arbitrator] : [young]) {
            await switchTo(distDirectory, member);
            await untilRenewed(ring, old);
          }
          const tokens = [await tokenAt(old)];
          for (const handOver of [move, failOver]) {
            await handOver(ring, old, young);
            tokens.push(await tokenAt(young));
            await handOver(ring, young, old);
            tokens.push(await tokenAt(old));
          }
          expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
        };
        return play(scene, { ...times, expireMs: 6000, dist: released });
      },
    );
  });
