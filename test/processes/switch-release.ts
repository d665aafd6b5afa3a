import { expect } from 'vitest';
import type { ChaosMember } from './chaos/chaos-ring.ts';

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
