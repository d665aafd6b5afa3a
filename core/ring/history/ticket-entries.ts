/** Makes the entries of one ticket: each says what happened to the service, for how long, why, and who asked. */
import { askedText, askerOf, isFailover } from './asker.ts';
import { changeEntry, resultOf } from './change-words.ts';
import { entryOf, type Entry } from './entry.ts';
import {
  holderChanges,
  isAboutHolder,
  recordIn,
  startOf,
  type HolderChange,
} from './holder-changes.ts';
import {
  covering,
  downtimeText,
  failureText,
  firstCause,
  isPlanned,
  isTrouble,
  recordedOutages,
  recordsOf,
  withFailures,
  type RecordedOutage,
} from './outages.ts';
import { freezeIn, type HistoryRecord } from './record.ts';
import { grantingRun, removingRun, stoppingRun, type Run } from './runs.ts';

/** Adds the outages that `runs` have planned to those runs, instead of making entries for them. */
export function ticketEntries(
  ticket: string,
  records: readonly HistoryRecord[],
  runs: readonly Run[],
): readonly Entry[] {
  const changes = holderChanges(records).map((change) => withRun(change, ticket, runs));
  const outages = recordedOutages(records);
  const outageOf = new Map<HolderChange, RecordedOutage>();
  const entries: Entry[] = [];
  for (const outage of outages) {
    const change = changes.find((one) => !outageOf.has(one) && cameWith(one, outage));
    const run = outage.up === undefined ? undefined : stoppingRun(runs, outage);
    if (change !== undefined && isSameEvent(change, outage)) outageOf.set(change, outage);
    else if (run === undefined) entries.push(outageEntry(ticket, outage));
    else run.outages.push({ ticket, outage });
  }
  const left = new Set(changes);
  const used = new Set(outages.flatMap(recordsOf));
  for (const record of records.filter((one) => !used.has(one) && !isAboutHolder(one))) {
    if (repeatsGrant(record, changes)) continue;
    const moves = movesOfDrill(record, changes).filter((one) => left.has(one));
    const parts = moves.filter((one) => !changeEntry(ticket, one, outageOf.get(one)).isTrouble);
    for (const part of parts) left.delete(part);
    const more = parts.flatMap((part) => [part.records, outageOf.get(part)?.down ?? []].flat());
    entries.push(entryOf([record, ...more], otherWords(ticket, record)));
  }
  return [...entries, ...[...left].map((one) => changeEntry(ticket, one, outageOf.get(one)))];
}

/** The site sees only the account or the token with which `geo apply` has asked it. */
function withRun(change: HolderChange, ticket: string, runs: readonly Run[]): HolderChange {
  if (change.kind !== 'grant' && change.kind !== 'revoke') return change;
  const run = (change.kind === 'grant' ? grantingRun : removingRun)(runs, ticket, startOf(change));
  return run === undefined
    ? change
    : { ...change, asker: { kind: 'user', user: `${run.user} with geo ${run.operation}` } };
}

/** A member that was down records a change later than the outage, so the term identifies it too. */
function cameWith(change: HolderChange, outage: RecordedOutage): boolean {
  const { down, up, fromEpochMs, untilEpochMs } = outage;
  const grant = recordIn(change, 'grant');
  if (
    up !== undefined &&
    down?.site !== up.site &&
    grant?.site === up.site &&
    grant.term === up.term
  )
    return true;
  // The service may still be stopping when its ticket has gone.
  const endEpochMs = grant?.timeEpochMs ?? startOf(change) + (change.to === null ? POLL_MS : 0);
  return startOf(change) <= untilEpochMs && endEpochMs >= fromEpochMs;
}

const POLL_MS = 12_000;

/** What an operator does about a failure is an event of its own, and so is the grant that ends a stop. */
function isSameEvent({ kind, asker }: HolderChange, outage: RecordedOutage): boolean {
  if (kind === 'grant') return false;
  return isPlanned(outage) || isFailover(asker) || asker.kind === 'unknown';
}

function outageEntry(ticket: string, outage: RecordedOutage): Entry {
  const { down, up } = outage;
  const [site, next] = [(down ?? up)?.site, up?.site].map((one) => one ?? 'an unknown site');
  const end = `then up again at ${next ?? ''}`;
  const text =
    up === undefined
      ? `down at ${site ?? ''}, and not seen up again`
      : `${downtimeText(outage)}${site === next ? '' : ` at ${site ?? ''}`}, ${end}`;
  const entry = entryOf(recordsOf(outage), {
    text: `${ticket}: ${text}`,
    detail: withFailures(firstCause(outage), outage),
    isTrouble: isTrouble(outage),
  });
  return covering(entry, outage);
}

/** The entry of the forced grant says that it had no quorum. */
const repeatsGrant = (
  { event, site, timeEpochMs }: HistoryRecord,
  changes: readonly HolderChange[],
): boolean =>
  event === 'granted-without-quorum' &&
  changes.some((change) => {
    const grant = change.to === site ? recordIn(change, 'grant') : undefined;
    return (
      grant?.why.includes('without a quorum') === true &&
      Math.abs(grant.timeEpochMs - timeEpochMs) < POLL_MS
    );
  });

/** A drill that has succeeded reports the downtime of both its moves. */
function movesOfDrill(
  { event, outcome, timeEpochMs }: HistoryRecord,
  changes: readonly HolderChange[],
): readonly HolderChange[] {
  if (event !== 'drill' || outcome !== 'done') return [];
  return changes
    .filter((change) => startOf(change) <= timeEpochMs)
    .slice(-2)
    .filter(({ asker }) => asker.kind === 'drill');
}

function otherWords(
  ticket: string,
  record: HistoryRecord,
): Pick<Entry, 'text' | 'detail' | 'isTrouble'> {
  const { event, site, by, why, outcome } = record;
  const hasFailed = outcome === 'failed';
  const who = askedText(askerOf(by));
  const words = (text: string, detail: string) => ({
    text: `${ticket}: ${text}`,
    detail,
    isTrouble: hasFailed,
  });
  const freeze = freezeIn(record);
  if (freeze !== null) return words(`${freeze} at ${site ?? 'a member'}${who}`, why);
  if (event === 'drill')
    return words(hasFailed ? `a drill${who} has failed` : `drill${who}`, resultOf(record));
  if (by !== 'cluster' && (event === 'grant' || event === 'revoke'))
    return words(`a ${event}${who} has failed`, why.replace(/^\w+ (?:refused|failed): /, ''));
  return words(failureText(why), '');
}
