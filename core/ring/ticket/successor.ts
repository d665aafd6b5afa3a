/**
 * A hand-over is not a revoke (R25). A move ends the holding with a REVOKE that names a successor. Members remember that as a
 * released ticket, so it fails over if no grant follows: to the successor first, and a lease later to any site.
 *
 * Releases up to 0.6.0 and booth ignore the name, and store a revoke. A hand-over therefore ranks like a grant in the next
 * term, which outweighs that revoke. An operator's revoke after a hand-over has a higher term still.
 */
import type { MemberId } from '../../base/address.ts';
import type { PeerMessage } from './input.ts';
import type { Holder, TicketState } from './state.ts';

/** null: the last holder has not handed the ticket over. */
export const successorOf = (holder: Holder): MemberId | null =>
  holder.kind === 'member' ? (holder.successor ?? null) : null;

/** A hand-over to that site has ended the promises of that term. A voter drops its own as soon as it hears of it. */
export const isHandedOverTo = (site: MemberId, holder: Holder, term: number): boolean =>
  holder.kind === 'member' && holder.successor === site && term <= holder.term;

/** The successor that a REVOKE names; null: it is an operator's revoke, or comes from an older release. */
export const successorIn = ({ command, isMarked, leader }: PeerMessage): MemberId | null =>
  command === 'revoke' && isMarked ? leader : null;

/** The term by which a holder compares with a revoke. */
export const rankOf = (holder: Exclude<Holder, { kind: 'unknown' }>): number =>
  holder.term + (successorOf(holder) === null ? 0 : 1);

/** The `result` of a vote request for the grant of a move, which must not undo an operator's revoke. */
export const UNLESS_REVOKED = 'pending';

/** The `result` of a REVOKE whose successor shall stand for election at once (`pass-on.ts`). */
export const PASSED_ON = 'pending';

/** The grant under way belongs to a move, and an operator has revoked the ticket since the hand-over. */
export const isGrantOverruled = ({ grantRequest, holder, role }: TicketState): boolean =>
  grantRequest?.isUnlessRevoked === true && holder.kind === 'nobody' && role !== 'leader';
