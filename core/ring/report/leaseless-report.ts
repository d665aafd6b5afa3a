/** Reports that a site holds an automatic ticket without a lease (R22). */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { MemberId } from '../../base/address.ts';
import type { Member, TicketSlot } from '../member/model.ts';
import { declarationOf } from '../ticket/declarations.ts';
import { isLeaseless, leaselessKind } from '../wire/leaseless.ts';

const addresses = (description: string) =>
  Type.Array(Type.String({ maxLength: 1000 }), { maxItems: 32, description });

const WithoutQuorum = Type.Object(
  {
    site: Type.String({ maxLength: 1000 }),
    kind: Type.Enum(['serving', 'revoked', 'manual'], {
      description:
        'revoked: the service was stopped there; manual: its booth.conf makes the ticket manual',
    }),
    waitsFor: addresses(
      'sites that have not shown yet that they did not serve meanwhile; only that site knows them',
    ),
    rivals: addresses('sites that have also run the service; only that site knows them'),
  },
  { description: 'a site holds the ticket without a quorum, so no other site takes it' },
);
export type WithoutQuorum = Static<typeof WithoutQuorum>;

export const withoutQuorumField = Type.Optional(WithoutQuorum);

export function leaselessHolding(
  { setup: { self }, counted: { members } }: Member,
  { state: { sole, gate }, config }: TicketSlot,
): { readonly withoutQuorum?: WithoutQuorum } {
  const found =
    sole === undefined
      ? gate.declarations.find((one) => isLeaseless(one) && one.term >= gate.clearedTerm)
      : declarationOf(gate, self.id);
  const kind = leaselessKind(found);
  if (found === undefined || kind === null || config.mode === 'manual') return {};
  const addressesOf = (isOne: (id: MemberId) => boolean): string[] =>
    members.flatMap(({ id, role, address }) => (role === 'site' && isOne(id) ? address.text : []));
  const [site = 'a former member'] = addressesOf((id) => id === found.site);
  return {
    withoutQuorum: {
      site,
      kind,
      waitsFor: addressesOf((id) => id !== self.id && sole?.cleared.includes(id) === false),
      rivals: addressesOf((id) => sole?.rivals.includes(id) === true),
    },
  };
}
