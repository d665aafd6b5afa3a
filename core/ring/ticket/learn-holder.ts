/** Learns from the answers of other members who holds the ticket. That alone never starts an election. */
import { after } from '../../base/instant.ts';
import { liveHolder } from './holders.ts';
import { isSite, isSiteId, nameOf, type Turn, change, persist } from './turn.ts';
import type { PeerMessage } from './input.ts';
import { bindingPromise, isAbstaining, promiseSpanMs, mayPromiseLess } from './lease-times.ts';
import type { TicketPromise } from './state.ts';
import { electionAfterLoss } from './election-times.ts';
import { successorOf } from './successor.ts';

/** Believes the holder that a message names, unless this member knows as much already or is named itself. */
export function learnHolder(turn: Turn, message: PeerMessage): void {
  const { context } = turn;
  const { now, config, self } = context;
  const leader = message.leader;
  if (leader === null || leader === self.id || !isSiteId(context, leader)) return;
  if (message.validForMs <= 0 || isBusy(turn)) return;
  // The leader itself may have a lease of full length. Of a third member only the time that is left
  // counts, or members would remind each other of a dead holder for ever.
  const isFirstHand = message.from === leader;
  const spanMs = isFirstHand
    ? (promiseSpanMs(message.validForMs, config, mayPromiseLess(turn, message)) ?? config.expireMs)
    : Math.min(message.validForMs, config.expireMs);
  const until = after(now, spanMs);
  if (isFirstHand && prolongPromise(turn, { to: leader, until, spanMs })) return;
  if (isHearsayAfterHandOver(turn, message)) return;
  if (isNewsOld(turn, message)) return;
  const at = electionAfterLoss(until, context);
  turn.late = { term: isFirstHand ? message.term : null };
  turn.why = `${nameOf(context, message.from)} reports it`;
  change(turn, {
    role: 'follower',
    heard: null,
    holder: { kind: 'member', id: leader, term: heldTerm(turn, message), isReleased: false },
    // The holder did not ask for this promise, but the member may have given one and forgotten it.
    promise: { to: leader, term: message.term, until, spanMs },
    plannedElection: isSite(context) ? { at, reason: 'ticket-lost' } : null,
  });
  persist(turn);
}

/**
 * Prolongs the promise to a known holder that says itself that it holds the ticket: an ack that this
 * member has forgotten may have promised more (R7). True if there is nothing else to learn.
 */
function prolongPromise(
  turn: Turn,
  given: Pick<TicketPromise, 'to' | 'until' | 'spanMs'>,
): boolean {
  const { state, context } = turn;
  const { promise } = state;
  if (promise === null || promise.to !== given.to) return false;
  if (liveHolder(state, context.now) !== given.to) return false;
  if (promise.until >= given.until) return true;
  const { plannedElection } = state;
  const isTooSoon = plannedElection !== null && plannedElection.at < given.until;
  const at = electionAfterLoss(given.until, context);
  change(turn, {
    promise: { ...promise, until: given.until, spanMs: given.spanMs },
    plannedElection: isTooSoon ? { ...plannedElection, at } : plannedElection,
  });
  persist(turn);
  return true;
}

/** Only a new holder itself is believed after a hand-over, which the others may have missed (R25). */
const isHearsayAfterHandOver = ({ state }: Turn, { from, leader }: PeerMessage): boolean =>
  successorOf(state.holder) !== null && from !== leader;

const isBusy = ({ state, context }: Turn): boolean =>
  context.config.mode === 'manual' ||
  state.role === 'leader' ||
  state.lease !== null ||
  state.election !== null;

function isNewsOld({ state, context }: Turn, { from, leader, term }: PeerMessage): boolean {
  if (leader === null) return true;
  const { now, self } = context;
  const isBound = liveHolder(state, now) !== null || bindingPromise(state, leader, now) !== null;
  // A journal that may be old is outweighed by the holder itself (R7), but not what the own cluster may still run.
  const isInDoubt = isAbstaining(state, now) && state.promise?.to !== self.id;
  if (isBound && !(isInDoubt && from === leader)) return true;
  // Somebody else may not have heard of the revoke yet (R15).
  if (state.holder.kind === 'nobody' && from !== leader) return true;

  const { holder } = state;
  // It may have held all the time that this member was away.
  if (from === leader && holder.kind === 'member' && holder.id === leader && !holder.isReleased)
    return term < holder.term;
  return holder.kind !== 'unknown' && term <= holder.term;
}

/**
 * The term in which the leader holds the ticket. Only the leader's own messages carry it; the term of a
 * third member may be higher, and a later revoke would then look too old (R15).
 */
function heldTerm({ state }: Turn, { from, leader, term }: PeerMessage): number {
  if (from === leader) return term;
  return state.holder.kind === 'unknown' ? 0 : state.holder.term;
}
