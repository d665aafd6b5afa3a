/** Upgrades real daemons of the last release. test/processes/upgrade.test.ts fails over between releases. */
import { expect } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { LAST_RELEASE } from '../released/releases.ts';
import { testWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { type ChaosMember } from '../processes/chaos/chaos-ring.ts';
import {
  expectUndisturbed,
  geoAt,
  needs,
  play,
  tokenAt,
  untilRenewed,
  waitForLeader,
  type Cast,
} from '../processes/chaos/scene.ts';
import { switchTo } from '../processes/switch-release.ts';

const stop = { takesMs: 1000, timeoutMs: 5000 };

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

testWith(
  needs,
  `a ring of ${LAST_RELEASE} is upgraded one member at a time, and downgraded, while the service runs`,
  async () => {
    const released = await buildRelease(LAST_RELEASE);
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
    await play(scene, {
      expireMs: 60_000,
      renewalMs: 4100,
      timeoutMs: 1000,
      stops: [stop, stop],
      dist: released,
    });
  },
);
