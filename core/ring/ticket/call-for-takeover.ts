/**
 * A ticket can lose its holder while every site that is left believes in an older revoke: a site that was cut off when an
 * operator granted it does not know that there is anything to take over. So the members that remember the grant say so,
 * again and again, once nobody has taken the ticket for a whole lease.
 */
import { type Instant, after, later } from '../../base/instant.ts';
import { dropOwnPlans } from './follower.ts';
import { liveHolder } from './holders.ts';
import type { PeerMessage } from './input.ts';
import { planFailover } from './election-times.ts';
import type { TicketState } from './state.ts';
import {
  type TicketContext,
  type Turn,
  change,
  compose,
  isSite,
  isSiteId,
  nameOf,
  peersOf,
  persist,
  send,
} from './turn.ts';
import { rankOf } from './successor.ts';

/**
 * In a MY_INDEX that answers no question: its leader is the last holder, its term the one in which that held the ticket.
 * Releases that do not know it learn nothing from it.
 */
const LOST = 'ticket-lost';

export const isCall = ({ isMarked, command, reason }: PeerMessage): boolean =>
  isMarked && command === 'my-index' && reason === LOST;

export function callAt(
  { holder, promise, role, election, calledAt }: TicketState,
  { config, now }: TicketContext,
): Instant | null {
  if (config.mode === 'manual' || holder.kind !== 'member') return null;
  if (role === 'leader' || election !== null) return null;
  // A release ends the promise. After a hand-over, a site of an older release also stands only when it is called (R25).
  if (promise === null && holder.isReleased)
    return calledAt === null ? now : after(calledAt, config.expireMs);
  if (promise === null) return null;
  const lostAt = after(promise.until, config.acquireAfterMs);
  return after(calledAt === null ? lostAt : later(lostAt, calledAt), config.expireMs);
}

export function callSites(turn: Turn): void {
  const { state, context } = turn;
  const { holder } = state;
  change(turn, { calledAt: context.now });
  if (holder.kind !== 'member') return;
  const sites = peersOf(context).filter(
    ({ id }) => isSiteId(context, id) && context.markedPeers.has(id),
  );
  const call = {
    command: 'my-index',
    reason: LOST,
    leader: holder.successor ?? holder.id,
    term: rankOf(holder),
  } as const;
  send(
    turn,
    sites.map(({ id }) => id),
    compose(turn, call),
  );
}

/** Plans to take over what was granted after the revoke that this site remembers. */
export function heedCall(turn: Turn, { from, leader, term }: PeerMessage): void {
  const { state, context } = turn;
  if (leader === null || !isSite(context)) return;
  const { holder, role, lease, election, plannedElection, grantRequest, revokeRequest } = state;
  const isBusy = role === 'leader' || lease !== null || election !== null || grantRequest !== null;
  if (isBusy || plannedElection !== null || liveHolder(state, context.now) !== null) return;
  // Members that know another holder of this term never acknowledge a revoke of it from here (R17).
  const isInVain = revokeRequest !== null && leader !== context.self.id;
  if (holder.kind !== 'unknown' && rankOf(holder) >= (isInVain ? term + 1 : term)) return;
  turn.why = `${nameOf(context, from)} remembers that the ticket was granted, and lost since`;
  // A revoke that is still being told is older than that grant.
  dropOwnPlans(turn);
  change(turn, {
    round: null,
    term: Math.max(state.term, term),
    isTermContested: true,
    holder: { kind: 'member', id: leader, term, isReleased: false },
  });
  planFailover(turn);
  persist(turn);
}
