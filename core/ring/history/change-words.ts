/** Describes a change of the holder, and the outage that came with it. */
import { askedText, isFailover } from './asker.ts';
import { entryOf, type Entry } from './entry.ts';
import { recordIn, startOf, type HolderChange } from './holder-changes.ts';
import {
  covering,
  downtimeText,
  firstCause,
  isPlanned,
  isTrouble,
  recordsOf,
  withFailures,
  type RecordedOutage,
} from './outages.ts';
import type { HistoryRecord } from './record.ts';

/** `outage`: absent if this member has recorded none, as for a ticket without resources. */
export function changeEntry(ticket: string, change: HolderChange, outage?: RecordedOutage): Entry {
  const { kind, asker, records } = change;
  const hasFailed = recordIn(change, 'move')?.outcome === 'failed';
  const isFault = isFailover(asker) || kind === 'end' || hasFailed || isSecondGrant(change);
  const text = `${ticket}: ${actionText(change)}`;
  const note = noteOf(change);
  if (outage === undefined) {
    const isLate = records.some(({ why }) => why.includes('learned of it late'));
    const detail = joined(endCause(change), note, isLate && !note.includes(LATE) ? LATE : '');
    return entryOf(records, { text, detail, isTrouble: isFault });
  }
  // A failure during a change that an operator has asked for is not its cause.
  const lead = isPlanned(outage) && !isFault ? 'meanwhile, ' : '';
  const cause = withFailures(causeOf(change, outage), outage, lead);
  const entry = entryOf([...records, ...recordsOf(outage)], {
    text: `${text}; ${downtimeText(outage)}`,
    detail: joined(cause, note),
    isTrouble: isFault || isTrouble(outage),
  });
  return covering(entry, outage);
}

const LATE = 'this member learned of it late, so it may have happened earlier';

const joined = (...parts: readonly string[]): string =>
  parts.filter((part) => part !== '').join('; ');

const at = (word: string, site: string | null): string => (site === null ? '' : ` ${word} ${site}`);

function actionText(change: HolderChange): string {
  const { kind, from, to, asker } = change;
  switch (kind) {
    case 'move':
      return moveText(change);
    case 'takeover':
      if (from === to) return `lost and regained${at('by', to)}`;
      // A member that was down does not know whether the ticket has been elsewhere.
      if (from === null) return `acquired${at('by', to)}`;
      return `${isFailover(asker) ? 'failover' : 'passed'}${at('from', from)}${at('to', to)}`;
    case 'grant': {
      const force = recordIn(change, 'grant')?.isForced === true ? ', forced' : '';
      return `granted${at('to', to)}${askedText(asker)}${force}`;
    }
    case 'revoke':
      return `revoked${at('at', from)}${askedText(asker)}`;
    case 'end':
      return `${recordIn(change, 'release') === undefined ? 'lost' : 'given up'}${at('by', from)}`;
  }
}

function moveText(change: HolderChange): string {
  const { from, to, asker, records } = change;
  const way = `${at('from', from)}${at('to', to ?? records[0]?.successor ?? null)}`;
  const isDone = to !== null && recordIn(change, 'move')?.outcome !== 'failed';
  const state = isDone ? '' : to === null ? ' has begun' : ' has failed';
  if (asker.kind === 'failover' || asker.kind === 'failback') return `${asker.kind}${way}${state}`;
  return `${isDone ? 'moved' : 'the move'}${way}${askedText(asker)}${state}`;
}

/** A poll may show a stop before it shows its reason, and then takes it for the wish of an operator. */
const GUESSED = /^(?:the ticket was (?:revoked|put into standby)|an operator revoked)/;
/** No move stops its resources earlier than this before it hands the ticket over, unless they are slow. */
const STOP_MS = 60_000;

function causeOf(change: HolderChange, outage: RecordedOutage): string {
  const cause = firstCause(outage);
  const own = endCause(change);
  if (cause.startsWith('a move from ')) {
    if (change.kind !== 'move') return joined(own, `it began as ${cause}`);
    return /, while (\S+ was in standby)$/.exec(cause)?.[1] ?? '';
  }
  const isGuessed = GUESSED.test(cause) && startOf(change) - outage.fromEpochMs < STOP_MS;
  return isGuessed ? own : cause;
}

/** Why the holder lost the ticket or gave it up; empty: unknown, or it was asked to. */
function endCause(change: HolderChange): string {
  const end = recordIn(change, 'release') ?? recordIn(change, 'loss');
  if (end === undefined || change.kind === 'move' || end.by === 'ring') return '';
  const site = end.site ?? 'its holder';
  if (end.event === 'loss') return end.why.replace(/; revoking the ticket .*/, '');
  return `${site} gave up the ticket${/^releasing the ticket(: .*)/.exec(end.why)?.[1] ?? ''}`;
}

/** What a move or a forced grant has to add. */
function noteOf(change: HolderChange): string {
  const move = recordIn(change, 'move');
  if (move !== undefined) {
    const result = resultOf(move);
    return move.outcome === 'failed' ? result : (/ \((.*)\)$/.exec(result)?.[1] ?? '');
  }
  const grant = recordIn(change, 'grant');
  const isRoutine = /acknowledged its lease|reports it|^an operator granted this/;
  if (grant === undefined) return '';
  const isUnusual = isSecondGrant(change) || (grant.isForced && !isRoutine.test(grant.why));
  return isUnusual ? resultOf(grant) : '';
}

/** Another site still holds this manual ticket. */
const isSecondGrant = (change: HolderChange): boolean =>
  /^this manual ticket is (?:also granted|held twice)/.test(recordIn(change, 'grant')?.why ?? '');

/** How a move or a drill has ended. */
export const resultOf = ({ why }: HistoryRecord): string =>
  why.replace(/^the (?:move|drill) .*? has ended: /, '').replace(/; reported by \S+$/, '');
