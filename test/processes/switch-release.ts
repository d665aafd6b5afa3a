// Switches the members of a running ring between an earlier release and the current programs.
import { join } from 'node:path';
import { expect } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import type { ChaosMember } from './chaos/chaos-ring.ts';
import {
  expectUndisturbed,
  geoAt,
  play,
  tokenAt,
  untilRenewed,
  waitForLeader,
  type Cast,
} from './chaos/scene.ts';
import { runOrThrow } from '../support/run-command.ts';

/** Restarts the member with other programs, on the state that it has stored. */
export async function switchTo(dist: string, member: ChaosMember): Promise<void> {
  await member.endDaemon();
  const { length } = member.log();
  await member.start(dist);
  await member.untilServing();
  expect(member.isRunning(), `${member.name} runs`).toBe(true);
  // A member that cannot read its journal starts, too, but abstains.
  expect(member.log().slice(length)).not.toMatch(/"event":"(?:journal-|abstaining)/);
}

const stop = { takesMs: 1000, timeoutMs: 5000 };

/** Old and new members understand each other's reports, and notice that their releases differ. */
async function untilReleasesDiffer(members: readonly ChaosMember[]): Promise<void> {
  for (const member of members) {
    const isNoticed = async (): Promise<boolean> =>
      (await geoAt(member, 'status', '--output-format', 'json')).includes('"version-differs"');
    await waitUntil(`version-differs at ${member.name}`, isNoticed, {
      timeoutMs: 60_000,
      everyMs: 500,
    });
  }
}

const versionOf = async (dist: string) =>
  (await runOrThrow(join(dist, 'geo'), ['--version'])).stdout.split(' ')[1];

export async function upgradeAndDowngrade(release: string): Promise<void> {
  const released = await buildRelease(release);
  // Directly after a release, both builds have the same number.
  const isNumberNew = (await versionOf(released)) !== (await versionOf(distDirectory));
  const scene = async (cast: Cast): Promise<void> => {
    const { ring, holder, other, arbitrator } = cast;
    let token = await tokenAt(holder);
    // In this order the holder is once the only new member, and once the only old member.
    for (const dist of [distDirectory, released]) {
      for (const member of [holder, arbitrator, other]) {
        await switchTo(dist, member);
        await untilRenewed(ring, holder);
        await waitForLeader(ring, holder.name, [member]);
        const before = token;
        token = await tokenAt(holder);
        // 0.1.0-second takes a new token whenever the daemon of the holder starts.
        if (release === '0.1.0-second' && member === holder && dist === released)
          expect(token).toBeGreaterThanOrEqual(before);
        else expect(token, `after the restart of ${member.name}`).toBe(before);
        if (member === holder && isNumberNew) await untilReleasesDiffer([holder, other]);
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
}
