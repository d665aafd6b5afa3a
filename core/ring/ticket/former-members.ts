/**
 * An operator who confirms that a member is gone does not confirm what that member knew (R26). A change of members may
 * therefore end before this member has heard enough of the former ones. A revoke, a mark of a copy, a floor or a term may then
 * be known only to members that it has not heard, and it helps no site to take the ticket over until it has heard:
 *
 * * the holder (`lost-journal.ts`);
 * * so many of the former members, each with its whole journal, that one of them was in every quorum;
 * * a new member that knows the last state of the ticket, which it has learned in one of these two ways.
 */
import type { MemberId } from '../../base/address.ts';
import { meetsEveryQuorum } from './quorum.ts';
import type { TicketContext } from './turn.ts';
import type { UnheardMembers } from './state.ts';

/** `whole`: members that have forgotten nothing. `sure`: those of them that know the last state of the ticket. */
export const areEnoughHeard = (
  { lists, added }: UnheardMembers,
  whole: readonly MemberId[],
  sure: readonly MemberId[],
): boolean => meetsEveryQuorum({ lists }, whole) || added.some((id) => sure.includes(id));

/** The member is being added, and every decision still needs a quorum of the members before that (R18). */
export const isBeingAdded = ({ lists: [, former] }: TicketContext, id: MemberId): boolean =>
  former?.includes(id) === false;

/** In `validFor` of a vote request to such a member: it may vote although it knows nothing. Older releases ignore it. */
export const BEING_ADDED_MS = 1000;
