/** Joins the revokes, losses, grants and moves of one ticket to the changes of its holder that they record. */
import { askerOf, isAutomatic, type Asker } from './asker.ts';
import { byTime } from './entry.ts';
import type { HistoryRecord } from './record.ts';

export interface HolderChange {
  /** `takeover`: nobody asked for it; `end`: the holder lost the ticket or gave it up, and no site took over. */
  readonly kind: 'move' | 'takeover' | 'grant' | 'revoke' | 'end';
  /** null: no site, or an unknown one. */
  readonly from: string | null;
  readonly to: string | null;
  readonly asker: Asker;
  /** Oldest first; never empty. */
  readonly records: readonly HistoryRecord[];
}

/** Whether `holderChanges` has a place for the record. */
export const isAboutHolder = ({ event, outcome }: HistoryRecord): boolean =>
  event === 'move' ||
  (outcome === 'done' && ['grant', 'revoke', 'release', 'loss'].includes(event));

export const recordIn = (
  { records }: HolderChange,
  event: HistoryRecord['event'],
): HistoryRecord | undefined => records.findLast((record) => record.event === event);

/** Oldest first. */
export function holderChanges(records: readonly HistoryRecord[]): readonly HolderChange[] {
  const changes: HolderChange[] = [];
  const ordered = records.filter(isAboutHolder).toSorted(byTime);
  let ends: HistoryRecord[] = [];
  for (const record of ordered.filter(({ event }) => event !== 'move')) {
    if (record.event === 'grant') {
      changes.push(...changesUpTo(record, ends));
      ends = [];
    } else if (isRevoke(record)) {
      changes.push(...endOf(ends));
      ends = [record];
    } else if (!isOutdated(record, changes.at(-1))) ends.push(record);
  }
  changes.push(...endOf(ends));
  for (const move of ordered.filter(({ event }) => event === 'move')) addMove(changes, move);
  return changes.toSorted((a, b) => startOf(a) - startOf(b));
}

export const startOf = ({ records }: HolderChange): number => records[0]?.timeEpochMs ?? 0;

/** A member that was down records the loss of the holder that it knew last, although others have followed since. */
const isOutdated = (
  { event, site, term }: HistoryRecord,
  last: HolderChange | undefined,
): boolean =>
  event === 'loss' &&
  last?.records.at(-1)?.told !== undefined &&
  (last.to !== site || (last.records.at(-1)?.term ?? 0) > (term ?? 0));

/** A move uses a plain revoke if its ticket is manual, or if the site runs booth or an old release. */
const isHandOver = ({ event, successor, by }: HistoryRecord): boolean =>
  event === 'revoke' && (successor !== undefined || isAutomatic(askerOf(by)));

const isRevoke = (record: HistoryRecord): boolean =>
  record.event === 'revoke' && !isHandOver(record);

function endOf(ends: readonly HistoryRecord[]): readonly HolderChange[] {
  const [first] = ends;
  if (first === undefined) return [];
  const kind = isRevoke(first) ? 'revoke' : isHandOver(first) ? 'move' : 'end';
  return [{ kind, from: first.site, to: null, asker: askerOf(first.by), records: ends }];
}

function changesUpTo(
  grant: HistoryRecord,
  ends: readonly HistoryRecord[],
): readonly HolderChange[] {
  const asker = askerOf(grant.by);
  const [end] = endOf(ends);
  const alone = { from: null, to: grant.site, asker, records: [grant] };
  const isElected = asker.kind === 'election' || grant.by === 'ring';
  if (end === undefined) return [{ ...alone, kind: isElected ? 'takeover' : 'grant' }];
  const joined = { ...alone, from: end.from, records: [...ends, grant] };
  // The ring takes over if a move dies after its hand-over.
  if (end.kind === 'move' && asker.kind !== 'election')
    return [{ ...joined, kind: 'move', asker: asker.kind === 'unknown' ? end.asker : asker }];
  return isElected && end.kind !== 'revoke'
    ? [{ ...joined, kind: 'takeover' }]
    : [end, { ...alone, kind: 'grant' }];
}

/** The record of a move comes after its steps, and replaces them. */
function addMove(changes: HolderChange[], move: HistoryRecord): void {
  const parts = move.outcome === 'done' ? stepsOf(move, changes) : failedSteps(move, changes);
  const [, from = null] = /^the move from (\S+) /.exec(move.why) ?? [];
  const records = [...parts.flatMap((part) => part.records), move].toSorted(byTime);
  const whole = { kind: 'move', from, to: move.site, asker: askerOf(move.by), records } as const;
  const [first] = parts;
  if (first === undefined) changes.push(whole);
  else changes.splice(changes.indexOf(first), parts.length, whole);
}

function stepsOf(move: HistoryRecord, changes: readonly HolderChange[]): readonly HolderChange[] {
  const index = changes.findLastIndex((change) => {
    const grant = change.to === move.site ? recordIn(change, 'grant') : undefined;
    return grant?.term === move.term && recordIn(change, 'move') === undefined;
  });
  const [before, found] = [changes[index - 1], changes[index]];
  if (found === undefined) return [];
  const isSplit = found.kind === 'grant' && before?.to === null;
  return isSplit ? [before, found] : [found];
}

/** The member that runs a move records its user without a host, but learns of some steps from the sites, which add it. */
const withoutHost = (user: string): string => user.replace(/ at \S+$/, '');

/** The way to the target and the way back, as far as they took place. */
function failedSteps(
  move: HistoryRecord,
  changes: readonly HolderChange[],
): readonly HolderChange[] {
  if (move.why.includes('nothing has changed')) return [];
  const end = changes.findLastIndex(
    (change) => startOf(change) <= move.timeEpochMs && recordIn(change, 'move') === undefined,
  );
  const { kind, user } = askerOf(move.by);
  const isOwn = (change: HolderChange | undefined): boolean =>
    change?.kind === 'move' &&
    recordIn(change, 'move') === undefined &&
    change.asker.kind === kind &&
    withoutHost(change.asker.user) === withoutHost(user);
  const [before, last] = [changes[end - 1], changes[end]];
  // If the target dies, the ticket returns by a failover.
  const isTakenBack = last?.kind === 'takeover' && last.from === move.site && isOwn(before);
  if (!isOwn(last) && !isTakenBack) return [];
  return changes.slice(isOwn(before) ? end - 1 : end, end + 1);
}
