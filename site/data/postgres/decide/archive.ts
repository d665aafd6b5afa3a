/**
 * Keeps the archive complete. The floor says how far it reaches, and a promotion gives all later segments to the archiver again. If
 * the new primary no longer has some of them, the floor stays at that gap until a former primary or a new backup closes it.
 */
import type { DataFloor } from './data-floor.ts';
import type { Data } from './facts.ts';
import { type Upstream } from './actions.ts';
import type { RingRecord } from './ring-record.ts';
import {
  begin,
  lastedMs,
  type FollowerRound,
  type KeeperRound,
  type PrimaryRound,
} from './round.ts';
import { latestTimeline, lsnText } from './wal.ts';

/** The archiver tries three times in a row. */
const FAILING_MS = 5000;

export function watchArchive(
  round: PrimaryRound,
  { floor, others }: RingRecord,
  { wal }: Data,
): void {
  const { state, inspection, warnings } = round;
  const archive = inspection?.archive ?? null;
  const from = floor?.archivedLsn ?? 0;
  if (archive === null) return warnOfStoppedArchive(round, from);
  const until = (state.gapUntil ??= from > 0 && from < archive.oldestLsn ? archive.oldestLsn : 0);
  const isFilled = others.some(
    ({ note }) =>
      note?.archived !== undefined && note.archived.from <= from && note.archived.until >= until,
  );
  if (isFilled || archive.backupLsn >= until) state.gapUntil = 0;
  else
    warnings.push({
      code: 'archive-gap',
      message: `the archive may lack the WAL from ${lsnText(from)} to ${lsnText(until)}; take a new base backup at this site, unless the former primary is about to return`,
    });
  if (!archive.isReadable)
    warnings.push({
      code: 'archive-unreadable',
      message:
        'restore_command is not set, so a standby cannot catch up from the archive, and a promotion cannot avoid the timelines in it',
    });
  if (archive.refused === null) return;
  const { name, timeline } = archive.refused;
  // The former primary may have stored that file already, and many commands refuse it then. It must not block all later ones.
  if (timeline < latestTimeline(wal).timeline) begin(round, { kind: 'set-aside', name });
  else if (lastedMs(round, 'unarchived') >= FAILING_MS)
    warnings.push({
      code: 'archive-failing',
      message: `the server cannot archive ${name}, and keeps all WAL until it can; see its log`,
    });
}

/** Archiving has been switched off on purpose only if that is so at all sites. */
const mayOthersArchive = ({ ring }: KeeperRound): boolean =>
  ring?.others.some(
    ({ note }) =>
      note?.configuration === undefined || 'archive_mode' in note.configuration.settings,
  ) === true;

function warnOfStoppedArchive(round: PrimaryRound, from: number): void {
  if (round.inspection === null) return;
  round.state.gapUntil = null;
  if (from > 0 && mayOthersArchive(round))
    round.warnings.push({
      code: 'archive-gap',
      message: `the archive ends at ${lsnText(from)}, because archive_mode is off at this site; switch it on here or off at all sites`,
    });
}

export function archivedLsnOf(round: PrimaryRound, { archivedLsn }: DataFloor): number {
  const { inspection, state } = round;
  if (inspection === null) return archivedLsn;
  const { archive } = inspection;
  if (archive === null) return mayOthersArchive(round) ? archivedLsn : 0;
  return state.gapUntil === 0 && archive.keptFiles === 0 ? archive.nextLsn : archivedLsn;
}

export function archiveKeptFiles(round: KeeperRound): void {
  if ((round.inspection?.archive?.keptFiles ?? 0) > 0) begin(round, { kind: 'archive-kept' });
}

/** At a standby, before a rewind or a restartpoint removes the WAL of a gap. `commonEnd`: up to where that is the primary's WAL too. */
export function hasKeptUnarchivedWal(
  round: FollowerRound,
  { floor }: RingRecord,
  { wal, oldestLsn }: Upstream,
  commonEnd: number,
): boolean {
  const range = {
    branches: wal.branches,
    from: floor?.archivedLsn ?? 0,
    until: Math.min(oldestLsn, commonEnd),
  };
  if (
    range.from === 0 ||
    range.from >= range.until ||
    round.state.unarchivedWal?.from === range.from
  )
    return true;
  begin(round, { kind: 'keep-unarchived', range });
  return false;
}
