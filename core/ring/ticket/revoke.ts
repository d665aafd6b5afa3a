/**
 * Revokes that an operator asks for. The holder revokes in its cluster first, then tells the ring. Its
 * client gets "success" when a quorum remembers the revoke: from then on no election can undo it (R15).
 *
 * Differs from booth: a revoke does not wait for acknowledgements of the last renewal; it begins at
 * once, and is told as done when a quorum has it on disk, not before anybody has heard of it.
 */
import { after } from '../../base/instant.ts';
import { isShownRevoked } from './holders.ts';
import {
  nameOf,
  type Turn,
  answer,
  answerWith,
  change,
  compose,
  forgetHeard,
  leaderShown,
  persist,
  send,
  tell,
} from './turn.ts';
import { abandonElection, loseElection } from './election.ts';
import { planFailover } from './election-times.ts';
import type { PeerMessage } from './input.ts';
import { bindingPromise, isAbstaining, isOutsider } from './lease-times.ts';
import { isEveryoneIn, recordAck, startRound } from './round.ts';
import { pauseText } from './objections.ts';
import type { RevokeRequest } from './requests.ts';
import { commitFollowing, commitRevoke } from './commit-to-cluster.ts';
import { isAtGate, pausedBy } from './gate.ts';

/** A client wants the ticket revoked. */
export function onRevokeRequest(turn: Turn, request: number): void {
  const { state, context } = turn;
  if (state.role === 'leader') {
    if (isHoldingOrGranting(turn)) return beginRevoke(turn, request);
    refuseForElection(turn, request);
    return;
  }
  const holder = leaderShown(turn);
  if (holder !== null && holder !== context.self.id) {
    answer(turn, request, 'redirect', true);
  } else if (state.grantRequest !== null) {
    cancelGrant(turn, request);
  } else if (
    context.config.mode === 'automatic' &&
    state.holder.kind === 'member' &&
    !isShownRevoked(state)
  ) {
    refuseForElection(turn, request);
  } else if (state.startUp !== null || state.abstainUntil !== null) {
    refuseForStart(turn, request);
  } else answer(turn, request, 'ticket-idle', true);
}

/** After a failover election the leader holds nothing until a quorum has acked, so there is nothing to revoke (R15). */
const isHoldingOrGranting = ({ state, context }: Turn): boolean =>
  context.config.mode === 'manual' || state.lease !== null || state.grantRequest !== null;

/** The last lease has ended and an election is under way, so the answer "idle" would be wrong. */
function refuseForElection(turn: Turn, request: number): void {
  tell(turn, 'warning', {
    event: 'revoke-refused',
    message: 'revoke refused: an election is in progress; try again when it has ended',
  });
  answer(turn, request, 'failed', true);
}

/** Not all members have said yet who holds the ticket, so the answer "idle" could be wrong. */
function refuseForStart(turn: Turn, request: number): void {
  tell(turn, 'warning', {
    event: 'revoke-refused',
    message:
      'revoke refused: this member has just started and does not know yet who holds the ticket; try again, or at another site',
  });
  answer(turn, request, 'failed', true);
}

/** The cluster has stored the revoke: now the other members have to remember it. */
export function finishRevoke(turn: Turn): void {
  const { state, context } = turn;
  const { holder } = state;
  if (state.revokeRequest === null) return;
  if (state.revokeRequest.isLocal === true) {
    answer(turn, state.revokeRequest.id, 'success', true);
    return change(turn, { revokeRequest: null });
  }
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
  turn.why = 'an operator revoked it at this site';
  if (state.handler !== null) turn.effects.push({ kind: 'stop-handler' });
  change(turn, {
    role: 'init',
    lease: null,
    promise: null,
    nextRenewalAt: null,
    plannedElection: null,
    election: null,
    handler: null,
    holder: { kind: 'nobody', term: revokedTerm },
    claims: state.claims.filter((id) => id !== context.self.id),
  });
  commitFollowing(turn);
  persist(turn);
  startRound(turn, 'revoke', 'admin');
}

/** An ack to our REVOKE. */
export function onRevokeAck(turn: Turn, message: PeerMessage): void {
  const { round, holder, term, revokeRequest } = turn.state;
  const isOurs = round?.command === 'revoke' && holder.kind === 'nobody';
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
  const { round, revokeRequest } = turn.state;
  if (round?.command !== 'revoke' || !round.isCounted || !turn.context.isJournalUsable) return;
  if (revokeRequest !== null) answerWith(turn, revokeRequest.id, outcomeOf(revokeRequest));
  change(turn, { revokeRequest: null });
  if (isEveryoneIn(turn, round)) change(turn, { round: null });
}

const outcomeOf = ({ isFailedGrant }: RevokeRequest) =>
  isFailedGrant === true
    ? ({ result: 'failed', isFinal: true, reason: 'step-down' } as const)
    : ({ result: 'success', isFinal: true } as const);

/** A REVOKE message: its sender held the ticket, and an operator revoked it there. */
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
      if (isHolders || message.term > state.holder.term) recordRevoke(turn, message);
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
  turn.why = `an operator revoked it at ${nameOf(context, message.from)}`;
  change(turn, {
    role: isOperatorGranting ? turn.state.role : 'init',
    term: Math.max(turn.state.term, message.term),
    isTermContested: true,
    holder: { kind: 'nobody', term: message.term },
    promise: state.promise?.to === message.from ? null : state.promise,
    claims: state.claims.filter((id) => id !== message.from),
    heard: null,
  });
  commitFollowing(turn);
  persist(turn);
  acknowledge(turn, message);
}

function acknowledge(turn: Turn, message: PeerMessage): void {
  // R7: this member may have followed a later holder and forgotten it. R18: the ring may have other members now.
  if (isAbstaining(turn.state, turn.context.now) || isOutsider(turn, message.from)) return;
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

/**
 * Ends an operator's grant that waits at the gate for a site which does not stop its resources. Other members know this site
 * as the holder already, so the ticket is revoked in the ring.
 */
export function withdrawGrant(turn: Turn): void {
  const { state, context } = turn;
  const { grantRequest } = state;
  const blocking = isAtGate(state) ? pausedBy(state, context) : undefined;
  if (grantRequest?.isForced !== false || blocking === undefined) return;
  tell(turn, 'warning', {
    event: 'grant-given-up',
    message: `grant failed: ${pauseText(blocking, context)}`,
    fields: { sites: [nameOf(context, blocking.site)] },
  });
  const { id, electedTerm } = grantRequest;
  const tellMoreAt = after(turn.context.now, turn.context.config.timeoutMs);
  const revokeRequest = { id, tellMoreAt, electedTerm, isFailedGrant: true };
  change(turn, { grantRequest: null, revokeRequest });
  commitRevoke(turn);
}

function beginRevoke(turn: Turn, request: number): void {
  const { state, context } = turn;
  if (state.revokeRequest !== null || state.isSteppingDown) {
    answer(turn, request, 'failed', true);
    return;
  }
  tellRequested(turn);
  if (state.grantRequest !== null) answer(turn, state.grantRequest.id, 'failed', true);
  if (state.handler !== null) turn.effects.push({ kind: 'stop-handler' });
  change(turn, {
    handler: null,
    grantRequest: null,
    revokeRequest: {
      id: request,
      tellMoreAt: after(context.now, context.config.timeoutMs),
      electedTerm: state.grantRequest?.electedTerm ?? null,
    },
  });
  commitRevoke(turn);
}

/**
 * Cancels a grant that is under way. Before its election was won no member remembers anything of it, so
 * the answer is "idle" and a failover of the last holder can still happen (R15). After that, members may
 * know this site as the holder, so the grant has to be revoked in the ring.
 */
function cancelGrant(turn: Turn, request: number): void {
  const { grantRequest, handler, holder } = turn.state;
  if (grantRequest === null) return;
  if (grantRequest.electedTerm !== null) {
    abandonElection(turn);
    beginRevoke(turn, request);
    return;
  }
  tellRequested(turn);
  turn.why = 'an operator cancelled the grant';
  if (handler !== null) turn.effects.push({ kind: 'stop-handler' });
  abandonElection(turn);
  answer(turn, grantRequest.id, 'failed', true);
  answer(turn, request, holder.kind === 'member' ? 'failed' : 'ticket-idle', true);
  change(turn, { grantRequest: null, handler: null, role: 'init' });
  planFailover(turn);
}

const tellRequested = (turn: Turn): void => {
  const message = 'an operator revokes the ticket';
  tell(turn, 'info', { event: 'revoke-requested', message });
};
