/** The periods of the chart of holders, and which of them it opens on. */
const HOUR_MS = 3_600_000;
export const SHORTEST_MS = HOUR_MS / 12;
export const LONGEST_MS = 720 * HOUR_MS;

export const periods = [
  ['5 min', SHORTEST_MS],
  ['hour', HOUR_MS],
  ['day', 24 * HOUR_MS],
  ['week', 168 * HOUR_MS],
  ['month', LONGEST_MS],
] as const;

/** The shortest period that has all changes of the last hour, or else the last change. `changes`: oldest first. */
export function openingPeriodMs(changes: readonly number[], nowEpochMs: number): number {
  const first = changes.find((epochMs) => nowEpochMs - epochMs < HOUR_MS) ?? changes.at(-1) ?? 0;
  return periods.find(([, ms]) => nowEpochMs - first < ms)?.[1] ?? LONGEST_MS;
}
