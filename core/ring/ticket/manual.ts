/**
 * Manual tickets have no election and no lease: an operator alone decides, and can even force a second
 * grant. Members remember all sites that claim the ticket, so that `booth list` can warn.
 */
import { leaselessKind } from '../wire/leaseless.ts';
import { beginStepDown } from './give-away.ts';
import {
  answer,
  change,
  compose,
  isSiteId,
  nameOf,
  persist,
  send,
  tell,
  type Turn,
} from './turn.ts';
import type { PeerMessage } from './input.ts';
import { sendRound, startRound } from './round.ts';
import { commitFollowing } from './commit-to-cluster.ts';

/** Claims the ticket. The site commits the grant when the round counts, for which it needs no quorum. */
export function grantManual(turn: Turn): void {
  const { state, context } = turn;
  const term = state.term + 1;
  turn.why = 'an operator granted this manual ticket';
  change(turn, {
    role: 'leader',
    term,
    vote: { term, candidate: context.self.id },
    holder: { kind: 'member', id: context.self.id, term, isReleased: false },
    claims: withClaim(state.claims, context.self.id),
    plannedElection: null,
  });
  persist(turn);
  startRound(turn, 'heartbeat', 'admin');
}

/** HEARTBEAT or UPDATE of a manual ticket. */
export function onManualClaim(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  if (message.leader !== message.from) {
    turn.effects.push({ kind: 'refused', from: message.from, reason: 'leader-is-not-sender' });
    return;
  }
  if (!isSiteId(context, message.from)) {
    turn.effects.push({ kind: 'refused', from: message.from, reason: 'not-a-site' });
    return;
  }
  const isNewClaim = !state.claims.includes(message.from);
  change(turn, { claims: withClaim(state.claims, message.from) });
  if (state.role === 'leader') {
    acknowledgeClaim(turn, message);
    if (!isNewClaim) return;
    repeatClaim(turn, message.from);
    tell(turn, 'error', {
      event: 'granted-twice',
      message: `this manual ticket is also granted to ${nameOf(context, message.from)}; revoke it at the site that must stop: geo revoke ${context.config.name} SITE`,
      fields: { site: nameOf(context, message.from) },
    });
    return;
  }
  const { holder } = state;
  if (holder.kind === 'member' && message.term < holder.term) {
    // The message is late, or an earlier holder still claims the ticket.
    if (holder.id !== message.from) acknowledgeClaim(turn, message);
    return;
  }
  turn.why = 'an operator granted this manual ticket';
  change(turn, {
    role: 'follower',
    term: Math.max(state.term, message.term),
    holder: { kind: 'member', id: message.from, term: message.term, isReleased: false },
  });
  commitFollowing(turn);
  persist(turn);
  acknowledgeClaim(turn, message);
}

/** Lets another site that claims the ticket know that it is held twice: that site may have been away, or restarted. */
export function repeatClaim(turn: Turn, site: PeerMessage['from']): void {
  const { role, claims } = turn.state;
  if (role === 'leader' && claims.includes(site)) sendRound(turn, [site]);
}

/** The candidate's booth.conf makes the ticket automatic. It starts nothing once it knows that this site runs the service. */
export function objectToElection(turn: Turn, { from, isMarked }: PeerMessage): void {
  const leader = turn.state.role === 'leader' ? turn.context.self.id : null;
  if (isMarked) send(turn, [from], compose(turn, { command: 'my-index', leader }));
}

/** Only members with an automatic ticket send statements. This site does not start a service that one of them runs. */
export function heedAutomaticHolder(turn: Turn, { handover }: PeerMessage): void {
  const { role, commit, grantRequest } = turn.state;
  if (role !== 'leader' || commit.wanted === 'granted' || grantRequest?.isForced === true) return;
  const holder = handover.statements.find(
    (one) =>
      one.site !== turn.context.self.id &&
      one.leftMs > 0 &&
      (one.state === 'held' || leaselessKind(one) === 'serving'),
  );
  if (holder === undefined) return;
  if (grantRequest !== null) answer(turn, grantRequest.id, 'overgrant', true);
  change(turn, { grantRequest: null });
  beginStepDown(turn, `${nameOf(turn.context, holder.site)} holds it as an automatic ticket`);
}

function acknowledgeClaim(turn: Turn, message: PeerMessage): void {
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'ack',
      request: message.command,
      options: message.options,
      leader: message.from,
      term: message.term,
    }),
  );
}

const withClaim = (
  claims: Turn['state']['claims'],
  id: PeerMessage['from'],
): Turn['state']['claims'] => (claims.includes(id) ? claims : [...claims, id]);
