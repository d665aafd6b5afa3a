// Switches the members of a running ring between an earlier release and the current programs.
import { join } from 'node:path';
import { expect } from 'vitest';
import { buildRelease } from '../released/build-release.ts';
import { distDirectory } from '../support/requirements.ts';
import { runOrThrow } from '../support/run-command.ts';
import type { Ring } from './ring.ts';
import { play, type ServicePlan, type ServiceRing } from './service-ring.ts';
import { expectUndisturbed, tokenAt } from './undisturbed.ts';

/** Restarts the member with other programs, on the state that it has stored. */
export async function switchTo(ring: ServiceRing, member: number, programs: string): Promise<void> {
  await ring.endDaemon(member);
  ring.setupOf(member).programs = programs;
  await ring.startDaemon(member);
  // A member that cannot read its journal starts, too, but abstains.
  expect(ring.member(member).output()).not.toMatch(/"event":"(?:journal-|abstaining)/);
  // As in `startDaemons`, this must not wait until a short lease depends on the member.
  await ring.ticketAt(member);
}

/** The plan of a ring whose members all begin with these programs. */
export const ringOf = (programs: string, expireMs: number): ServicePlan => ({
  hasHosts: true,
  expireMs,
  renewalMs: Math.min(4100, expireMs / 2),
  // The same at both sites, because 0.1.0-second waits for as long as its own stops would take.
  stops: [{ takesMs: 1000, timeoutMs: 3000 }],
  prepare: (ring: Ring) => {
    for (const member of ring.members) ring.setupOf(member).programs = programs;
  },
});

const versionOf = async (programs: string) =>
  (await runOrThrow(join(programs, 'geo'), ['--version'])).stdout.split(' ')[1];

export async function upgradeAndDowngrade(release: string): Promise<void> {
  const released = await buildRelease(release);
  // Directly after a release, both builds have the same number.
  const isNumberNew = (await versionOf(released)) !== (await versionOf(distDirectory));
  // The lease leaves a daemon time to start on a busy machine before its guard stops the service.
  await play(ringOf(released, 60_000), async (ring) => {
    let token = await tokenAt(ring, 1);
    // In this order the holder is once the only new member, and once the only old member.
    for (const programs of [distDirectory, released]) {
      for (const member of [1, 3, 2]) {
        await switchTo(ring, member, programs);
        await ring.untilRenewed(1, 2);
        await ring.untilLeader(1, [member]);
        const before = token;
        token = await tokenAt(ring, 1);
        // 0.1.0-second takes a new token whenever the daemon of the holder starts.
        if (release === '0.1.0-second' && member === 1 && programs === released)
          expect(token).toBeGreaterThanOrEqual(before);
        else expect(token, `after the restart of member ${member}`).toBe(before);
        if (member === 1 && isNumberNew) await expectReleasesDiffer(ring);
      }
    }
    await expectUndisturbed(ring);
  });
}

/** Old and new members understand each other's reports, and notice that their releases differ. */
async function expectReleasesDiffer(ring: ServiceRing): Promise<void> {
  for (const site of [1, 2]) {
    await ring.until(site, '/readiness', (seen) =>
      JSON.stringify(seen).includes('"version-differs"'),
    );
    expect(await ring.say(site, 'status --output-format json')).toContain('"version-differs"');
  }
}
