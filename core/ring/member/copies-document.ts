/** What a member tells its agents about the copies of a ticket's data. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { isBehind } from '../wire/copies.ts';
import { shownHolder } from '../ticket/state.ts';
import type { Member, Moment, TicketSlot } from './model.ts';

export const CopiesDocument = Type.Object({
  holder: Type.Union([Type.String(), Type.Null()]),
  /** The fencing token, if this member has the lease. */
  token: Type.Union([Type.Integer(), Type.Null()]),
  /** This site holds the ticket, and may run the service. */
  isGranted: Type.Boolean(),
  generation: Type.Integer(),
  sites: Type.Array(
    Type.Object({
      address: Type.String(),
      isSelf: Type.Boolean(),
      isBehind: Type.Boolean(),
      /** Its daemon has acknowledged a renewal of the running lease. Only the holder knows that. */
      isAnswering: Type.Boolean(),
    }),
  ),
});
export type CopiesDocument = Static<typeof CopiesDocument>;

export function copiesDocument(
  { setup: { config, self } }: Member,
  { state }: TicketSlot,
  { now }: Moment,
): CopiesDocument {
  const sites = config.members.filter(({ role }) => role === 'site');
  const holder = shownHolder(state, { now, self: self.id });
  return {
    holder: sites.find(({ id }) => id === holder?.id)?.address.text ?? null,
    token: state.lease?.since ?? null,
    isGranted: state.lease !== null && state.commit.wanted === 'granted',
    generation: state.copies?.generation ?? 0,
    sites: sites.map(({ id, address }) => ({
      address: address.text,
      isSelf: id === self.id,
      isBehind: isBehind(state.copies, id),
      isAnswering: state.backers.some(({ member, until }) => member === id && until > now),
    })),
  };
}
