/** What a member tells its agents about the copies of a ticket's data. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { declarationOf } from '../ticket/declarations.ts';
import { shownHolder } from '../ticket/holders.ts';
import { copiesInForce, otherSiteIds } from '../ticket/sole-holding.ts';
import { isBehind } from '../wire/copies.ts';
import { isLeaseless } from '../wire/leaseless.ts';
import type { Member, Moment, TicketSlot } from './model.ts';
import { NO_FLOOR } from '../wire/floor.ts';

export const CopiesDocument = Type.Object({
  holder: Type.Union([Type.String(), Type.Null()]),
  /** The fencing token, if this member has the lease. */
  token: Type.Union([Type.Integer(), Type.Null()]),
  /** This site holds the ticket, and may run the service. */
  isGranted: Type.Boolean(),
  generation: Type.Integer(),
  /** Absent: the daemon runs a release before 0.4.0, so this document is all that a keeper can get. */
  servesKeepers: Type.Optional(Type.Boolean()),
  /** Absent: the daemon runs a release before 0.9.0, whose site cannot change the secrets of its data. */
  passesSecrets: Type.Optional(Type.Boolean()),
  /** The ticket is held here without a quorum, so another site may take the next generations too. */
  isProvisional: Type.Optional(Type.Boolean()),
  /** The ring knows how far the data has got, and a site with less declines to run the service. */
  hasFloor: Type.Optional(Type.Boolean()),
  sites: Type.Array(
    Type.Object({
      address: Type.String(),
      isSelf: Type.Boolean(),
      isBehind: Type.Boolean(),
      location: Type.Optional(Type.String()),
      /** Its daemon has acknowledged a renewal of the running lease. Only the holder knows that. */
      isAnswering: Type.Boolean(),
    }),
  ),
});
export type CopiesDocument = Static<typeof CopiesDocument>;

export function copiesDocument(
  { setup: { self }, counted }: Member,
  { state }: TicketSlot,
  { now }: Moment,
): CopiesDocument {
  // A site that is being removed can be elected until that change is complete.
  const sites = counted.members.filter(({ role }) => role === 'site');
  const holder = shownHolder(state, { now, self: self.id });
  const copies = copiesInForce(state, otherSiteIds({ members: sites, self }));
  // A copy discards writes to follow the holder, which it must not do for one that no quorum has confirmed (R22).
  const isConfirmed =
    holder !== null &&
    (holder.id === self.id || !isLeaseless(declarationOf(state.gate, holder.id)));
  const token = state.sole?.token ?? state.lease?.since ?? null;
  return {
    holder: sites.find(({ id }) => isConfirmed && id === holder.id)?.address.text ?? null,
    token,
    isGranted: token !== null && state.commit.wanted === 'granted',
    generation: copies?.generation ?? 0,
    servesKeepers: true,
    passesSecrets: true,
    ...(state.sole === undefined ? {} : { isProvisional: true }),
    ...(state.floor === undefined || state.floor.value === NO_FLOOR ? {} : { hasFloor: true }),
    sites: sites.map(({ id, address, location }) => ({
      address: address.text,
      ...(location === undefined ? {} : { location }),
      isSelf: id === self.id,
      isBehind: isBehind(copies, id),
      isAnswering: state.backers.some(({ member, until }) => member === id && until > now),
    })),
  };
}
