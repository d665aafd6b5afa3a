/** Keeps the names of the members, and what they run, in the state directory. */
import { readRemembered, rememberedPath } from '../../client/here/remembered-file.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import type { HeardReport, Remembered } from '../../ring/report/heard-reports.ts';
import type { MemberReport } from '../../ring/report/member-report.ts';
import { remember } from '../../ring/view/remembered-members.ts';

/** Returns a function that learns from the reports of all members, and adds what is remembered to each. */
export function memberMemory(
  stateDir: string,
): (members: readonly HeardReport[]) => readonly HeardReport[] {
  let known = new Map(Object.entries(readRemembered(stateDir)));
  let written = Promise.resolve();
  const learned = new WeakSet<MemberReport>();
  const learn = ({ address, report }: HeardReport): Remembered | undefined => {
    const before = known.get(address);
    if (report === null || learned.has(report)) return before;
    learned.add(report);
    const now = remember(before, report);
    return JSON.stringify(now) === JSON.stringify(before) ? before : now;
  };
  return (members) => {
    const next = new Map<string, Remembered>();
    const heard = members.map((one) => {
      const remembered = learn(one);
      if (remembered === undefined) return one;
      next.set(one.address, remembered);
      return { ...one, remembered };
    });
    if (next.size !== known.size || [...next].some(([key, one]) => known.get(key) !== one)) {
      const text = `${JSON.stringify(Object.fromEntries(next))}\n`;
      // After a failure, only names and hints are missing until the members answer again.
      written = written
        .then(() => writeFileAtomic(rememberedPath(stateDir), text, 0o600))
        .catch(() => undefined);
    }
    known = next;
    return heard;
  };
}
