/**
 * Answers vote requests. A member votes once in each term (R4), never while a promise to another site
 * lives (R5), never while it may have forgotten a promise (R7), and for a revoked ticket only if an
 * operator grants it (R15).
 */
import { assert } from '../../base/assert.ts';
import { after, later } from '../../base/instant.ts';
import {
  isSiteId,
  nameOf,
  type Turn,
  answer,
  change,
  compose,
  persist,
  send,
  tell,
} from './turn.ts';
import { abandonElection } from './election.ts';
import { longestElectionMs } from './election-retry.ts';
import { isUnawareAndBehind } from './copies.ts';
import { planFailover } from './election-times.ts';
import type { PeerMessage } from './input.ts';
import { mustNotHelp } from './lost-journal.ts';
import { bindingPromise, isAbstaining, leftMs, isOutsider } from './lease-times.ts';
import { loseLeadership } from './lease-expiry.ts';
import { successorOf, UNLESS_REVOKED } from './successor.ts';

/** A candidate tries again this soon if the reason for the refusal may end at any moment. */
const ASK_AGAIN_MS = 1000;

export function onVoteRequest(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  if (!isSiteId(context, message.from))
    return void turn.effects.push({ kind: 'refused', from: message.from, reason: 'not-a-site' });
  if (message.term < state.term) return reject(turn, message, 'term-outdated', 0);
  noteAdminRequest(turn, message);
  if (!context.isJournalUsable) return;
  const promisedMs = promisedElsewhereMs(turn, message);
  if (isAbstaining(state, context.now)) {
    // A booth candidate would take the refusal for "nobody holds the ticket" and give up: stay silent.
    const waitMs = Math.max(promisedMs, ASK_AGAIN_MS);
    if (message.isMarked) reject(turn, message, 'term-still-valid', waitMs);
    return;
  }
  if (promisedMs > 0) return reject(turn, message, 'term-still-valid', promisedMs);
  if (isOutsider(turn, message.from) || isUnawareAndBehind(turn, message))
    return reject(turn, message, 'term-still-valid', ASK_AGAIN_MS);
  if (state.holder.kind === 'nobody' && !isOperatorAsking(turn, message)) {
    // A booth daemon repeats its request with reason 0, and after `Outd` for ever.
    if (message.reason !== 'none') reject(turn, message, 'you-are-outdated', 0);
    return;
  }
  if (
    !isForOperator(turn, message) &&
    !isAskedAsNew(turn, message) &&
    mustNotHelp(turn, message.from)
  ) {
    if (message.isMarked) reject(turn, message, 'term-still-valid', ASK_AGAIN_MS);
    return;
  }
  vote(turn, message);
}

/** R26: the candidate also needs a quorum of the members before this one, and they know what this one does not. */
const isAskedAsNew = ({ state }: Turn, { isMarked, validForMs }: PeerMessage): boolean =>
  isMarked && validForMs > 0 && state.unheard === undefined;

/** Votes, or repeats the vote that this member has given in this term already. */
function vote(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const given = state.vote !== null && state.vote.term >= message.term ? state.vote : null;
  if (given !== null && given.candidate === null) return reject(turn, message, 'term-outdated', 0);
  if (given === null) {
    assertFreeToVote(turn, message);
    // R16: a leader without a lease that votes for another site stops being leader.
    if (state.role === 'leader') loseLeadership(turn);
    standBack(turn);
    turn.why = `this member voted for ${nameOf(context, message.from)}`;
    change(turn, { term: message.term, vote: { term: message.term, candidate: message.from } });
    const fields = { reason: message.reason, candidate: nameOf(context, message.from) };
    tell(turn, 'debug', { event: 'voted', message: turn.why, fields });
    persist(turn);
  } else if (given.candidate !== context.self.id) change(turn, { isTermContested: true });
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'vote-for',
      request: 'req-vote',
      options: message.options,
      leader: turn.state.vote?.candidate ?? message.from,
      term: message.term,
    }),
  );
}

/** Every reason against the vote has been answered with a refusal before. */
function assertFreeToVote({ state, context: { now } }: Turn, message: PeerMessage): void {
  assert(message.term >= state.term, 'no vote is given below the own term');
  assert(!isAbstaining(state, now), 'a member that may have forgotten a promise does not vote');
  const binding = bindingPromise(state, message.from, now);
  assert(binding === null, 'no vote is given against a live promise');
}

/** Ends the own election in favour of the other candidate, and plans the next one for after the longest that it may take. */
function standBack(turn: Turn): void {
  const { election, plannedElection, grantRequest, holder } = turn.state;
  const { now, config } = turn.context;
  const reason = election?.reason ?? plannedElection?.reason ?? null;
  if (election !== null && grantRequest !== null) answer(turn, grantRequest.id, 'more', false);
  abandonElection(turn);
  // R25: a successor keeps its turn even if its election is slow.
  const dueAt = successorOf(holder) === null ? now : (plannedElection?.at ?? now);
  const at = later(dueAt, after(now, longestElectionMs(config) + config.timeoutMs));
  change(turn, { isTermContested: true, plannedElection: reason === null ? null : { at, reason } });
  if (reason === null) planFailover(turn);
}

/** How long a promise to another member, or the own lease, still forbids this vote (R5). */
function promisedElsewhereMs(turn: Turn, message: PeerMessage): number {
  const { state, context } = turn;
  const binding = bindingPromise(state, message.from, context.now);
  if (state.sole !== undefined) return context.config.expireMs;
  const promiseMs = leftMs(binding?.until ?? null, context.now);
  if (state.lease !== null) return Math.max(promiseMs, leftMs(state.lease.until, context.now));
  // The promise to itself, after the loss: it ends as soon as the cluster has stored the revoke (R8).
  const isOwn = binding?.to === context.self.id && state.role !== 'leader';
  return isOwn ? Math.min(promiseMs, ASK_AGAIN_MS) : promiseMs;
}

/** An operator has granted the ticket since it was revoked: the candidate's grant, or a later one. */
function isOperatorAsking(turn: Turn, message: PeerMessage): boolean {
  const { holder } = turn.state;
  if (isForOperator(turn, message)) return true;
  const heldTerm = message.isMarked ? message.options - 1 : -1;
  return holder.kind === 'nobody' && heldTerm > holder.term;
}

const isForOperator = ({ state: { lastAdminRequest } }: Turn, message: PeerMessage): boolean =>
  isOperatorsGrant(message) ||
  (message.reason === 'none' &&
    lastAdminRequest?.from === message.from &&
    lastAdminRequest.term === message.term);

const isOperatorsGrant = ({ reason, isMarked, result }: PeerMessage): boolean =>
  reason === 'admin' && !(isMarked && result === UNLESS_REVOKED);

function noteAdminRequest(turn: Turn, message: PeerMessage): void {
  if (!isOperatorsGrant(message)) return;
  change(turn, { lastAdminRequest: { from: message.from, term: message.term } });
}

function reject(
  turn: Turn,
  message: PeerMessage,
  result: 'term-outdated' | 'term-still-valid' | 'you-are-outdated',
  validForMs: number,
): void {
  const { term: ownTerm, holder } = turn.state;
  // A geobooth candidate needs the term of the revoke; a booth daemon would take over any term it reads.
  const isRevokeTold = result === 'you-are-outdated' && message.isMarked;
  const term = isRevokeTold && holder.kind === 'nobody' ? holder.term : ownTerm;
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'rejected',
      request: 'req-vote',
      options: message.options,
      result,
      term,
      validForMs,
    }),
  );
}
