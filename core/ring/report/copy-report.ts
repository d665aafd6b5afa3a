/** What one member knows about the copies of a ticket's data at the sites. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { REPLICA_KEPT_MS } from '../member/replica.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { copiesInForce, otherSiteIds } from '../ticket/sole-holding.ts';
import { isBehind } from '../wire/copies.ts';
import { replicaStates } from '../wire/replica-states.ts';
import { namesIn } from './named-state.ts';

const Copy = Type.Object({
  site: Type.String({ maxLength: 1000 }),
  isBehind: Type.Boolean({
    description: 'it may lack acknowledged writes, so that site does not take over',
  }),
  state: Type.Optional(
    Type.Enum(namesIn(replicaStates), { description: 'as its agent reports it' }),
  ),
  lagBytes: Type.Optional(Type.Number({ minimum: 0, description: 'absent: unknown' })),
});
export type Copy = Static<typeof Copy>;

export const copiesField = Type.Optional(
  Type.Array(Copy, {
    maxItems: 16,
    description: 'the copy of the data at each site; absent: the ring keeps no record of them',
  }),
);

export function copiesKnownHere(
  { setup: { config, self } }: Member,
  { state: ticket, replicas }: TicketSlot,
  { now }: Moment,
): { readonly copies?: Copy[] } {
  const copies = copiesInForce(ticket, otherSiteIds({ members: config.members, self }));
  if (copies === undefined) return {};
  const sites = config.members.filter(({ role }) => role === 'site');
  return {
    copies: sites.map(({ id, address }) => {
      const copy = { site: address.text, isBehind: isBehind(copies, id) };
      const replica = replicas.get(id);
      if (replica === undefined || now - replica.at > REPLICA_KEPT_MS) return copy;
      const { state, lagBytes } = replica;
      return { ...copy, state, ...(lagBytes === null ? {} : { lagBytes }) };
    }),
  };
}

export const copyAt = (copies: readonly Copy[] | undefined, address: string): Copy | undefined =>
  copies?.find(({ site }) => site === address);
