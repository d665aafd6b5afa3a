// Counts the overlaps that were excused, so that an exception cannot hide a growing number of them.
import { EXCEPTIONS } from '../../simulation/exceptions.ts';
import type { Overlap } from './checker.ts';

/** For each exception that applied: in how many of the schedules, and for how many seconds. */
export const printExceptions = (schedules: readonly (readonly Overlap[])[]): string => {
  const rows = Object.keys(EXCEPTIONS).flatMap((name) => {
    const spansMs = schedules
      .map((overlaps) => overlaps.filter(({ exception }) => exception === name))
      .filter((overlaps) => overlaps.length > 0)
      .map(coveredMs);
    const seconds = spansMs.reduce((sum, spanMs) => sum + spanMs, 0) / 1000;
    return spansMs.length === 0
      ? []
      : [`  ${name}: in ${String(spansMs.length)}, for ${seconds.toFixed(1)} s`];
  });
  const title = `Excused overlaps in ${String(schedules.length)} schedules:`;
  return rows.length === 0 ? `${title} none` : [title, ...rows].join('\n');
};

/** Counts time once, however many resources overlap in it. */
const coveredMs = (overlaps: readonly Overlap[]): number => {
  let sumMs = 0;
  let countedToMs = -Infinity;
  for (const { earlier, later } of overlaps.toSorted((a, b) => a.later.fromMs - b.later.fromMs)) {
    const toMs = Math.min(earlier.toMs, later.toMs);
    sumMs += Math.max(0, toMs - Math.max(later.fromMs, countedToMs));
    countedToMs = Math.max(countedToMs, toMs);
  }
  return sumMs;
};
