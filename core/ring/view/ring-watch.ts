/**
 * Notices when a member is lost or back, and when this host loses or regains a quorum, so that somebody learns of it
 * before the next member fails. It judges by the same facts as status and explain, and sends nothing itself.
 */
import { msBetween } from '../../base/instant.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { Moment } from '../member/model.ts';
import { lossText, type RingState } from './ring-findings.ts';
import { ownFaultText } from './own-fault.ts';
import { contactAgoMs, hasNeverJoined, type SeenMember } from '../readiness/reachability.ts';
import { NO_QUORUM_NEEDED, toleranceText } from './tolerance.ts';

export interface RingWatch {
  /** By address. */
  readonly members: ReadonlyMap<string, Watched>;
  /** Since when this host has reached no quorum; null: it reaches one. */
  readonly noQuorumSinceEpochMs: number | null;
}

interface Watched {
  /** Since when the member has been lost; null: it can vote. */
  readonly lostSinceEpochMs: number | null;
  /** It refuses the key or the clock of this host, which are wrong: only `quorum-lost` is reported. */
  readonly isBlameless: boolean;
  /** When the member began to look otherwise than it was last reported; null: it does not. */
  readonly changing: Moment | null;
}

export interface WatchOptions {
  /** A change that does not last as long is not reported, so that a shaky connection alarms nobody every minute. */
  readonly delayMs: number;
  readonly formatTime: (epochMs: number) => string;
}

const unchanged: Watched = { lostSinceEpochMs: null, isBlameless: false, changing: null };

export const newRingWatch: RingWatch = { members: new Map(), noQuorumSinceEpochMs: null };

/** Call it regularly. After a start every member counts as present until `delayMs` has passed. */
export function watchRing(
  before: RingWatch,
  ring: RingState,
  moment: Moment,
  options: WatchOptions,
): { readonly watch: RingWatch; readonly events: readonly LogEvent[] } {
  const seen = ring.seen.map((one) => {
    const last = before.members.get(one.address) ?? unchanged;
    // While a ring is set up, a host that has yet to join is no loss.
    const isLost = !ring.present.includes(one) && !(ring.isNew && hasNeverJoined(one));
    const isBlameless = ring.ownFault?.against.includes(one) === true;
    const now = { isLost, isBlameless, moment, delayMs: options.delayMs };
    return { one, last, next: follow(last, one, now) };
  });
  const lostSince = seen.flatMap(({ next }) => next.lostSinceEpochMs ?? []).sort((a, b) => a - b);
  const tolerated = seen.length - ring.quorum;
  const watch = {
    members: new Map(seen.map(({ one, next }) => [one.address, next])),
    noQuorumSinceEpochMs: ring.needsQuorum ? (lostSince[tolerated] ?? null) : null,
  };
  const spare = tolerated - lostSince.length;
  const withQuorum = spare < 0 ? 'this host reaches no quorum' : toleranceText(spare);
  const tolerance = ring.needsQuorum ? withQuorum : NO_QUORUM_NEEDED;
  const context = { seen: ring.seen, spare, tolerance, formatTime: options.formatTime };
  const members = seen.flatMap(({ one, last, next }) =>
    // This member logs by itself why it does not vote.
    one.isSelf || last.isBlameless || next.isBlameless
      ? []
      : memberEvent(one, last.lostSinceEpochMs, next.lostSinceEpochMs, context),
  );
  return { watch, events: [...members, ...quorumEvent(before, watch, ring, context)] };
}

function follow(
  last: Watched,
  one: SeenMember,
  now: Pick<Watched, 'isBlameless'> &
    Pick<WatchOptions, 'delayMs'> & { readonly isLost: boolean; readonly moment: Moment },
): Watched {
  const { isLost, isBlameless, moment, delayMs } = now;
  const wasLost = last.lostSinceEpochMs !== null;
  // A silent booth daemon is neither lost nor back while nobody has a reason to talk to it.
  if (one.isAssumed || isLost === wasLost) return { ...last, changing: null };
  const changing = last.changing ?? moment;
  if (msBetween(changing.now, moment.now) < delayMs) return { ...last, changing };
  const contactEpochMs = moment.epochMs - (contactAgoMs(one) ?? 0);
  const sinceEpochMs = Math.min(changing.epochMs, contactEpochMs);
  return isLost ? { lostSinceEpochMs: sinceEpochMs, isBlameless, changing: null } : unchanged;
}

interface EventContext extends Pick<WatchOptions, 'formatTime'> {
  /** How many more members may be lost; below 0: this host reaches no quorum. */
  readonly spare: number;
  readonly seen: readonly SeenMember[];
  /** What that means for the tickets. */
  readonly tolerance: string;
}

function memberEvent(
  one: SeenMember,
  before: number | null,
  now: number | null,
  { spare, tolerance, formatTime, seen }: EventContext,
): readonly LogEvent[] {
  const sinceEpochMs = now ?? before;
  if (sinceEpochMs === null || (before === null) === (now === null)) return [];
  const { address: member } = one;
  const since = formatTime(sinceEpochMs);
  const fields = { member, sinceEpochMs, spare };
  if (now === null) {
    const message = `${member} is back; it was lost at ${since}; ${tolerance}`;
    return [{ level: 'info', event: 'member-back', message, fields }];
  }
  const message = `${member} ${lossText(one, seen)} since ${since}; ${tolerance}`;
  return [{ level: 'error', event: 'member-lost', message, fields }];
}

function quorumEvent(
  before: RingWatch,
  { members, noQuorumSinceEpochMs: now }: RingWatch,
  { quorum, ownFault }: RingState,
  { spare, formatTime }: EventContext,
): readonly LogEvent[] {
  const was = before.noQuorumSinceEpochMs;
  const sinceEpochMs = now ?? was;
  if (sinceEpochMs === null || (was === null) === (now === null)) return [];
  const since = formatTime(sinceEpochMs);
  const fields = { sinceEpochMs, spare };
  if (now === null) {
    const message = `this host has a quorum again, which it lost at ${since}; ${toleranceText(spare)}`;
    return [{ level: 'info', event: 'quorum-back', message, fields }];
  }
  const reached = `it reaches ${String(quorum + spare)} of ${String(members.size)} members, itself included, and needs ${String(quorum)}`;
  const why = ownFault === null ? reached : ownFaultText(ownFault);
  const message = `this host has had no quorum since ${since}: ${why}; it can neither keep nor take an automatic ticket, but another site may`;
  return [{ level: 'error', event: 'quorum-lost', message, fields }];
}
