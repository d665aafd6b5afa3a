/**
 * Revokes that an operator asks for. The holder revokes in its cluster first, then tells the ring. Its
 * client gets "success" when a quorum remembers the revoke: from then on no election can undo it (R15).
 *
 * Differs from booth: a revoke does not wait for acknowledgements of the last renewal; it begins at
 * once, and is told as done when a quorum has it on disk, not before anybody has heard of it.
 */
import {
  nameOf,
  type Turn,
  answer,
  answerWith,
  change,
  compose,
  forgetHeard,
  persist,
  send,
  failHandOver,
} from './turn.ts';
import { abandonElection, loseElection } from './election.ts';
import { planFailover } from './election-times.ts';
import type { PeerMessage } from './input.ts';
import { bindingPromise, isAbstaining, isOutsider } from './lease-times.ts';
import { isEveryoneIn, recordAck, startRound } from './round.ts';
import type { RevokeRequest } from './requests.ts';
import { commitFollowing } from './commit-to-cluster.ts';
import { successorIn } from './successor.ts';
import type { Holder } from './state.ts';
import type { MemberId } from '../../base/address.ts';

/** The cluster has stored the revoke: now the other members have to remember it. */
export function finishRevoke(turn: Turn): void {
  const { state, context } = turn;
  const { holder } = state;
  if (state.revokeRequest === null) return;
  if (state.revokeRequest.isLocal === true) {
    answer(turn, state.revokeRequest.id, 'success', true);
    return change(turn, { revokeRequest: null });
  }
  const { successor } = state.revokeRequest;
  // R25: another site may have held the ticket since the lease ended, and an operator may have revoked it there.
  if (successor !== undefined && state.lease === null && context.config.mode === 'automatic')
    return failHandOver(turn);
  const isHeldHere = holder.kind === 'member' && holder.id === context.self.id;
  // The revoke must cover every term in which other members may know this site as the holder.
  const ownTerm = state.vote?.candidate === context.self.id ? state.vote.term : 0;
  const lapsedTerm = isHeldHere ? Math.max(holder.term, ownTerm) : null;
  const { electedTerm } = state.revokeRequest;
  const closedTerm = electedTerm === null ? lapsedTerm : Math.max(electedTerm, ownTerm);
  const revokedTerm = state.role === 'leader' ? state.term : closedTerm;
  if (revokedTerm === null) {
    answer(turn, state.revokeRequest.id, 'failed', true);
    change(turn, { revokeRequest: null });
    return;
  }
  announce(turn, successor === undefined ? revokedTerm : state.term, successor ?? null);
}

/** Stores the revoke or hand-over of this member, and sends it to the others. */
export function announce(turn: Turn, revokedTerm: number, named: MemberId | null): void {
  const { state, context } = turn;
  turn.why =
    named === null
      ? 'an operator revoked it at this site'
      : handOverText(turn, context.self.id, named);
  // A manual ticket never fails over.
  const successor = context.config.mode === 'automatic' ? named : null;
  if (state.handler !== null) turn.effects.push({ kind: 'stop-handler' });
  change(turn, {
    role: 'init',
    lease: null,
    promise: null,
    nextRenewalAt: null,
    plannedElection: null,
    election: null,
    handler: null,
    holder: holderAfter(context.self.id, revokedTerm, successor),
    claims: state.claims.filter((id) => id !== context.self.id),
  });
  if (successor !== null) awaitGrant(turn);
  commitFollowing(turn);
  persist(turn);
  startRound(turn, 'revoke', 'admin', successor ?? undefined);
}

const holderAfter = (id: MemberId, term: number, successor: MemberId | null): Holder =>
  successor === null
    ? { kind: 'nobody', term }
    : { kind: 'member', id, term, isReleased: true, successor };

const handOverText = ({ context }: Turn, from: MemberId, to: MemberId): string =>
  `${nameOf(context, from)} handed it over to ${nameOf(context, to)}`;

/** R25: the ticket fails over unless the grant of the move comes first. */
function awaitGrant(turn: Turn): void {
  change(turn, { calledAt: turn.context.now });
  if (turn.state.grantRequest === null) planFailover(turn);
}

/** An ack to our REVOKE. */
export function onRevokeAck(turn: Turn, message: PeerMessage): void {
  const { round, holder, term, revokeRequest } = turn.state;
  const isOurs =
    round?.command === 'revoke' && round.successor === undefined && holder.kind === 'nobody';
  if (isOurs && revokeRequest !== null && message.term > holder.term) {
    // Another site may have been elected in that term before it heard of the revoke: revoke that, too.
    // After the client has its answer, a higher term belongs to a later grant.
    change(turn, {
      term: Math.max(term, message.term),
      holder: { kind: 'nobody', term: message.term },
    });
    persist(turn);
    startRound(turn, 'revoke', 'admin');
    return;
  }
  if (recordAck(turn, message) !== 'ignored') settleRevoke(turn);
}

/**
 * Answers "success" once a quorum, this member included, has the revoke on disk. The revoke is repeated
 * until all members have it.
 */
export function settleRevoke(turn: Turn): void {
  const { round, revokeRequest, passOn } = turn.state;
  if (round?.command !== 'revoke' || !round.isCounted || !turn.context.isJournalUsable) return;
  if (revokeRequest !== null) answerWith(turn, revokeRequest.id, outcomeOf(revokeRequest));
  change(turn, { revokeRequest: null });
  if (passOn?.isDone === true && passOn.successor === round.successor)
    change(turn, { passOn: { ...passOn, isStored: true } });
  if (isEveryoneIn(turn, round)) change(turn, { round: null });
}

const outcomeOf = ({ isFailedGrant }: RevokeRequest) =>
  isFailedGrant === true
    ? ({ result: 'failed', isFinal: true, reason: 'step-down' } as const)
    : ({ result: 'success', isFinal: true } as const);

/** A REVOKE message: an operator has revoked the ticket at its sender, or its sender hands the ticket over. */
export function onRevoked(turn: Turn, message: PeerMessage): void {
  forgetHeard(turn, message);
  const { state, context } = turn;
  if (context.config.mode === 'manual' && state.role === 'leader') {
    onRivalClaimEnded(turn, message);
    return;
  }
  if (!context.isJournalUsable || state.role === 'leader' || state.lease !== null) return;
  switch (state.holder.kind) {
    case 'unknown':
      return recordRevoke(turn, message);
    case 'nobody':
      return state.holder.term >= message.term
        ? acknowledge(turn, message)
        : recordRevoke(turn, message);
    case 'member': {
      // This member promised the ticket to another site, which may hold it: an ack could tell the client
      // "revoked" while resources still run there (R15).
      if (bindingPromise(state, message.from, context.now) !== null) return;
      const isHolders = state.holder.id === message.from && message.term === state.holder.term;
      if (isHolders && state.holder.successor === successorIn(message)) acknowledge(turn, message);
      else if (isHolders || message.term > state.holder.term) recordRevoke(turn, message);
      else if (context.config.mode === 'manual' && state.holder.id !== message.from)
        endClaim(turn, message);
    }
  }
}

/** The manual ticket was granted to two sites and is revoked at the other one: this site alone holds it now. */
function onRivalClaimEnded(turn: Turn, message: PeerMessage): void {
  change(turn, { claims: turn.state.claims.filter((id) => id !== message.from) });
  acknowledge(turn, message);
  startRound(turn, 'heartbeat');
}

/** A site revokes an older grant of a manual ticket; the newer holder stays. It gets its ack (R17). */
function endClaim(turn: Turn, message: PeerMessage): void {
  change(turn, { claims: turn.state.claims.filter((id) => id !== message.from) });
  const ack = { command: 'ack', request: 'revoke', options: message.options } as const;
  send(turn, [message.from], compose(turn, { ...ack, leader: null, term: message.term }));
}

function recordRevoke(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  // A grant that is under way here is newer than the revoke and goes on, but in a term above the
  // revoked one.
  const isOperatorGranting = state.grantRequest !== null;
  const isOvertaken = state.election !== null && state.election.term <= message.term;
  if (!isOperatorGranting) abandonElection(turn);
  else if (isOvertaken) loseElection(turn, message.term, 'a term up to this one was revoked');
  const successor = context.config.mode === 'automatic' ? successorIn(message) : null;
  // R18: the holder that has this member's promise may hand over, although that ends the promise.
  const isSupported = successor !== null && !isOutsider(turn, message.from);
  turn.why =
    successor === null
      ? `an operator revoked it at ${nameOf(context, message.from)}`
      : handOverText(turn, message.from, successor);
  change(turn, {
    role: isOperatorGranting ? turn.state.role : 'init',
    term: Math.max(turn.state.term, message.term),
    isTermContested: true,
    holder: holderAfter(message.from, message.term, successor),
    promise: state.promise?.to === message.from ? null : state.promise,
    claims: state.claims.filter((id) => id !== message.from),
    heard: null,
  });
  if (successor !== null) {
    // A revoke that this member is still announcing is older than the grant that has just ended.
    if (state.revokeRequest !== null) answer(turn, state.revokeRequest.id, 'failed', true);
    change(turn, { round: null, revokeRequest: null });
    awaitGrant(turn);
  }
  commitFollowing(turn);
  persist(turn);
  acknowledge(turn, message, isSupported);
}

function acknowledge(turn: Turn, message: PeerMessage, isSupported = false): void {
  // R7: this member may have followed a later holder and forgotten it.
  if (isAbstaining(turn.state, turn.context.now)) return;
  // R18: the ring may have other members now.
  if (!isSupported && isOutsider(turn, message.from)) return;
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'ack',
      request: 'revoke',
      options: message.options,
      leader: null,
      term: Math.max(message.term, turn.state.term),
    }),
  );
}
