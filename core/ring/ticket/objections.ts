/** The reasons why a site that has won an election does not take the ticket, unless an operator forces the grant. */
import type { MemberId } from '../../base/address.ts';
import { isLeaseless } from '../wire/leaseless.ts';
import type { AnswerReason } from '../wire/message.ts';
import { copyObjection } from './copies.ts';
import type { Declaration } from './declarations.ts';
import { missingData } from './election-times.ts';
import { lastLedTerm, pausedBy } from './gate.ts';
import { meetsEveryQuorum } from './quorum.ts';
import { otherSiteIds } from './sole-holding.ts';
import type { Election } from './state.ts';
import { type TicketContext, type Turn, isSiteId, nameOf } from './turn.ts';
import { areEnoughHeard, isBeingAdded } from './former-members.ts';

export interface Objection {
  readonly reason: AnswerReason;
  readonly text: string;
}

/** Why a site with enough votes does not take the ticket: nobody knows when it could start the service (R9), or it lacks data (R20). */
export function findObjection(
  turn: Turn,
  { votes }: Election,
  missing: readonly MemberId[],
): Objection | null {
  const { state, context } = turn;
  if (state.sole !== undefined) {
    const { cleared } = state.sole;
    const site = otherSiteIds(context).find((id) => !cleared.includes(id));
    return site === undefined
      ? null
      : { reason: 'step-down', text: `${nameOf(context, site)} may have run the service too` };
  }
  if (state.lease !== null || state.grantRequest?.isForced === true) return null;
  const blocking = pausedBy(state, context);
  if (blocking !== undefined) return { reason: 'step-down', text: pauseText(blocking, context) };
  const silent = missing.find((id) => isSiteId(context, id));
  const whole = votes.flatMap(({ voter, isSure }) => (isSure ? voter : []));
  // A member that is being added has nothing to forget: the former members must know everything (R26).
  const sure = [
    ...whole,
    ...votes.flatMap(({ voter }) => (isBeingAdded(context, voter) ? voter : [])),
  ];
  const stale = copyObjection(turn, sure, missing) ?? replicationObjection(turn);
  if (stale !== null) return { reason: 'split', text: stale };
  // The members of a new ring have no journals either. Its first grant only waits for silent sites (R10).
  const wasHeld = state.holder.kind !== 'unknown' || lastLedTerm(state.gate, context.self.id) > 0;
  if (wasHeld && state.unheard !== undefined && !areEnoughHeard(state.unheard, whole, whole))
    return {
      reason: 'split',
      text: `too few of the former members have answered to know whether the data at this site is current; ${DATA_ADVICE}`,
    };
  if (silent === undefined || !wasHeld || meetsEveryQuorum(context, sure)) return null;
  const text = `${nameOf(context, silent)} does not answer, and too many members have lost their journals to know how long its resources may run; ${FORCE_ADVICE}`;
  return { reason: 'ticket-lost', text };
}

/** A move has checked its target already, and must be able to return the ticket. */
const replicationObjection = ({ state, context }: Turn): string | null =>
  state.grantRequest?.isHandedOver === true ? null : missingData(state, context);

const DATA_ADVICE = 'if the others are lost permanently, grant the ticket with --force';
const FORCE_ADVICE = 'when you know that they have stopped, grant the ticket with --force';

export const pauseText = (one: Declaration, context: TicketContext): string =>
  isLeaseless(one)
    ? `${nameOf(context, one.site)} holds the ticket without a lease; see "geo status"`
    : stuckText(one, context);

const stuckText = ({ site, overrunMs }: Declaration, context: TicketContext): string =>
  overrunMs === Infinity
    ? `${nameOf(context, site)} cannot stop the resources of the ticket (maintenance mode, unmanaged, blocked or without a guard); ${FORCE_ADVICE}`
    : `${nameOf(context, site)} cannot confirm that the resources of the ticket have stopped; see "geo status" there`;
