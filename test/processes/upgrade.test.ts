// The daemons of the last release beside today's, with embedded clusters whose ledgers are the judge.
import { beforeAll, expect, test, vi } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { TICKET, type ChaosMember, type ChaosRing } from './chaos/chaos-ring.ts';
import {
  expectUndisturbed,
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

// Each test has a ring of its own, and mostly waits for it.
vi.setConfig({ maxConcurrency: 3, testTimeout: LIMIT_MS });

const stop = { takesMs: 1000, timeoutMs: 3000 };
const times = { renewalMs: 1250, timeoutMs: 300, stops: [stop, stop] };

/** Restarts the member with other programs, on the state that it has stored. */
async function switchTo(dist: string, member: ChaosMember): Promise<void> {
  await member.endDaemon();
  const { length } = member.log();
  await member.start(dist);
  await member.untilServing();
  expect(member.isRunning(), `${member.name} runs`).toBe(true);
  // A member that cannot read its journal starts, too, but abstains.
  expect(member.log().slice(length)).not.toMatch(/"event":"(?:journal-|abstaining)/);
}

/** Old and new members understand each other's reports, and notice that their releases differ. */
async function untilReleasesDiffer(members: readonly ChaosMember[]): Promise<void> {
  for (const member of members) {
    const isNoticed = async (): Promise<boolean> =>
      (await geoAt(member, 'status', '--json')).includes('"version-differs"');
    await waitUntil(`version-differs at ${member.name}`, isNoticed, {
      timeoutMs: 60_000,
      everyMs: 500,
    });
  }
}

async function failOver(ring: ChaosRing, from: ChaosMember, to: ChaosMember): Promise<void> {
  await from.host.cutOff();
  await untilRunning(ring, to);
  await from.host.heal();
  await waitForLeader(ring, to.name, ring.members);
  await untilRenewed(ring, to);
}

async function move(ring: ChaosRing, from: ChaosMember, to: ChaosMember): Promise<void> {
  await geoAt(from, 'booth', 'ticket', 'move', TICKET, to.host.address);
  await untilStopped(ring, from);
  await untilRunning(ring, to);
  await waitForLeader(ring, to.name, ring.members);
}

describeWith(needs, `a ring of ${LAST_RELEASE}`, () => {
  let released: string;
  beforeAll(async () => {
    released = await buildRelease(LAST_RELEASE);
  }, 600_000);

  test.concurrent('is upgraded one member at a time, and back, while the service runs', () => {
    const scene = async (cast: Cast): Promise<void> => {
      const { ring, holder, other, arbitrator } = cast;
      const token = await tokenAt(holder);
      // In this order the holder is once the only new member, and once the only old member.
      for (const dist of [distDirectory, released]) {
        for (const member of [holder, arbitrator, other]) {
          await switchTo(dist, member);
          await untilRenewed(ring, holder);
          await waitForLeader(ring, holder.name, [member]);
          expect(await tokenAt(holder), `after the restart of ${member.name}`).toBe(token);
          if (member === holder) await untilReleasesDiffer([holder, other]);
        }
      }
      await expectUndisturbed(cast);
    };
    // The lease leaves a daemon time to start on a busy machine before its guard stops the service.
    return play(scene, { ...times, expireMs: 60_000, dist: released });
  });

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
