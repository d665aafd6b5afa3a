/**
 * The two changes that the explorer makes to a ticket's state as time passes. Without them no state would ever recur.
 *
 * * A nonce is its age together with a counter, so it changes at all members alike. That is possible because no message is on
 *   its way while time passes.
 * * A silence never gets older, so reminders keep their pace.
 */
import { assert } from '../../../core/base/assert.ts';
import { after } from '../../../core/base/instant.ts';
import { copyState } from '../../../core/ring/ticket/copy-state.ts';
import type { TicketState } from '../../../core/ring/ticket/state.ts';
import { TICKET } from './bounds.ts';

const PER_MS = 64;
/** All nonces older than a lease are equal. No promise is left that could be mistaken for one of the same round. */
const OLD = TICKET.expireMs * PER_MS;

/** `drawn`: counts from 1 at each instant. */
export function nonceOf(drawn: number): number {
  assert(drawn < PER_MS, 'a member draws few nonces at one instant');
  return drawn;
}

export function aged(state: TicketState, spanMs: number): TicketState {
  const { round, startUp, lastState, followedRound, silent } = state;
  const older = (nonce: number): number => Math.min(OLD, nonce + spanMs * PER_MS);
  return Object.assign(copyState(state), {
    round: round === null ? null : { ...round, nonce: older(round.nonce) },
    startUp: startUp === null ? null : { ...startUp, nonce: older(startUp.nonce) },
    lastState: lastState === null ? null : { ...lastState, number: older(lastState.number) },
    followedRound: followedRound === null ? null : older(followedRound),
    silent: silent === null ? null : { ...silent, since: after(silent.since, spanMs) },
  });
}
