/**
 * Reports a journal write as failed when the disk hangs. Otherwise the member would neither vote nor renew
 * without saying why, and clients would wait for an answer until the disk works again (R3, R17).
 */
import { problem } from '../../base/problem.ts';
import type { Journal } from '../../ring/member/ports.ts';
import { secondsText } from '../../base/span.ts';

/** A hanging write is given up after one to two times this span. */
export const HANG_MS = 10_000;

const hanging = problem(
  'journal-stuck',
  `the disk hangs: it has not stored a change of the journal for more than ${secondsText(HANG_MS)}`,
);

/** The same journal; `later` calls back after that many milliseconds. */
export function withoutHangs(
  journal: Journal,
  later: (afterMs: number, call: () => void) => void,
): Journal {
  let fresh = new Set<() => void>();
  let old = new Set<() => void>();
  let isWatching = false;
  const watch = (): void => {
    if (isWatching || fresh.size + old.size === 0) return;
    isWatching = true;
    later(HANG_MS, () => {
      isWatching = false;
      const hung = old;
      [old, fresh] = [fresh, new Set()];
      for (const giveUp of hung) giveUp();
      watch();
    });
  };
  return {
    append: (entries, done) => {
      const giveUp = (): void => done(hanging);
      fresh.add(giveUp);
      journal.append(entries, (failure) => {
        // False: the write was given up, and nothing waits for it any more.
        if (fresh.delete(giveUp) || old.delete(giveUp)) done(failure);
      });
      watch();
    },
  };
}
