/** Whose support a site needs to hold a ticket. */
import type { MemberId } from '../../base/address.ts';
import type { TicketContext } from './turn.ts';

/** More than half of all members. */
export const quorumOf = (members: readonly unknown[]): number => Math.floor(members.length / 2) + 1;

export const isQuorum = ({ lists }: TicketContext, ids: readonly MemberId[]): boolean =>
  lists.every((list) => list.filter((id) => ids.includes(id)).length >= quorumOf(list));

/** No quorum exists without one of these members, so together they know whatever a quorum has acknowledged. */
export const meetsEveryQuorum = (
  { lists }: Pick<TicketContext, 'lists'>,
  ids: readonly MemberId[],
): boolean => lists.every((list) => list.filter((id) => !ids.includes(id)).length < quorumOf(list));
