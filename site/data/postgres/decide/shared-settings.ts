/** Brings a change of settings to the sites that were down during it. The keepers pass on the newest value of each setting. */
import type { SharedSettings } from '../documents/notes.ts';
import { ASSUMED_COPIES, MIN_COPIES } from './options.ts';
import { begin, isCandidate, type KeeperRound } from './round.ts';
import { floorCopiesOf, minCopiesOf } from './slow-standbys.ts';

/** The entries of `others` that are newer than those of `own`. The value decides between two changes of the same moment. */
export function newerSettings(
  own: SharedSettings,
  others: readonly SharedSettings[],
): SharedSettings {
  const newer = new Map<string, SharedSettings[string]>();
  for (const [name, entry] of others.flatMap((one) => Object.entries(one))) {
    const known = newer.get(name) ?? (Object.hasOwn(own, name) ? own[name] : undefined);
    const isLater = (than: SharedSettings[string]): boolean =>
      entry.version > than.version ||
      (entry.version === than.version && (entry.value ?? '') > (than.value ?? ''));
    if (known === undefined || isLater(known)) newer.set(name, entry);
  }
  return Object.fromEntries(newer);
}

/** Call it before anything starts the server, which may need the change to start at all. */
export function takeSharedSettings(round: KeeperRound): void {
  const { data, ring, memory, outcomes, server } = round;
  const taken = outcomes.flatMap(({ action, written }) =>
    action.kind === 'take-settings' ? Object.keys(written ?? {}) : [],
  );
  memory.takenSettings = server === null ? [] : [...new Set([...memory.takenSettings, ...taken])];
  if (ring === null || 'fault' in data) return;
  if (data.settings?.known[MIN_COPIES]?.version === ASSUMED_COPIES.version)
    round.warnings.push({
      code: 'keeper-failing',
      message: `the record of min-copies in PGDATA.geobooth was damaged, so the keeper assumes ${ASSUMED_COPIES.value}; to set it again, run there: geo postgres config ${round.setup.ticket} min-copies=${ASSUMED_COPIES.value}`,
    });
  const known = data.settings?.known ?? {};
  const settings = newerSettings(known, [
    hasMissedMinCopies(round) ? minCopiesOfFloor(round, known) : {},
    ...ring.others.map(({ note }) => note?.settings ?? {}),
  ]);
  if (Object.keys(settings).length > 0) begin(round, { kind: 'take-settings', settings });
  else restartIfMissed(round);
}

/** A forced grant may promote a site that was down when the minimum was raised, and has met no other keeper since. */
export const hasMissedMinCopies = (round: KeeperRound): boolean =>
  isCandidate(round) && round.ring?.isWaived === true && floorCopiesOf(round) > minCopiesOf(round);

/** It is only just newer than the entry of this site, so that the real change replaces it, and so does any later one. */
const minCopiesOfFloor = (round: KeeperRound, known: SharedSettings): SharedSettings => ({
  [MIN_COPIES]: {
    value: String(floorCopiesOf(round)),
    version: (known[MIN_COPIES]?.version ?? 0) + 1,
  },
});

/** A standby has missed the restart too if the primary already runs with a value that it has just taken. */
function restartIfMissed({ memory, ring, intent, inspection, nowMs }: KeeperRound): void {
  const primary = ring?.holder?.note;
  if (
    intent !== 'standby' ||
    memory.order !== null ||
    primary?.role !== 'primary' ||
    inspection?.configError !== null
  )
    return;
  const isMissed = (name: string): boolean =>
    memory.takenSettings.includes(name.toLowerCase()) && !primary.pendingRestart.includes(name);
  if (!inspection.pendingRestart.some(isMissed)) return;
  memory.takenSettings = [];
  memory.order = {
    id: `settings ${String(nowMs)}`,
    after: '',
    task: { kind: 'restart', expectsPrimary: false },
  };
}
