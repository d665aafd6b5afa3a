/** Recognises what the ring or an operator has done with a ticket between the hand-over and the grant of a move (R25). */
import type { MoveFacts, MoveState, Side } from './model.ts';

/** The move must leave the ticket revoked. */
export const isRevokedByOperator = (
  { handsOver, heldTerm, stage }: MoveState,
  { holder }: MoveFacts,
): boolean =>
  handsOver &&
  stage.kind !== 'ended' &&
  holder.kind === 'nobody' &&
  holder.successor === undefined &&
  holder.term >= heldTerm;

/** The grant has taken so long that a site has taken the ticket by itself. `side`: the site that has handed it over. */
export function hasFailedOver(
  { heldTerm, order }: MoveState,
  side: Side,
  facts: MoveFacts,
): boolean {
  const { holder, [side]: seen } = facts;
  if (holder.kind !== 'site' || holder.term <= heldTerm) return false;
  // This member may still name the site because it has not heard of the hand-over yet.
  return (
    holder.address !== order[side] ||
    (seen.kind === 'report' && seen.ticket.isHeldHere && seen.ticket.standby?.isOn === false)
  );
}
