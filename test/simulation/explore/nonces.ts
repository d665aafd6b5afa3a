/**
 * Random nonces would make every state new. Here a nonce is its age together with a counter, so it changes as time passes,
 * at all members alike. That is possible because no message is on its way while time passes.
 */
import { assert } from '../../../core/base/assert.ts';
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

export function agedNonces(state: TicketState, spanMs: number): TicketState {
  const { round, startUp, lastState, followedRound } = state;
  const aged = (nonce: number): number => Math.min(OLD, nonce + spanMs * PER_MS);
  return {
    ...state,
    round: round === null ? null : { ...round, nonce: aged(round.nonce) },
    startUp: startUp === null ? null : { ...startUp, nonce: aged(startUp.nonce) },
    lastState: lastState === null ? null : { ...lastState, number: aged(lastState.number) },
    followedRound: followedRound === null ? null : aged(followedRound),
  };
}
