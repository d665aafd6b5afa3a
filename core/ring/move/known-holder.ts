/** Says which site holds a ticket, as far as this member knows. */
import { shownHolding } from '../member/booth-list-text.ts';
import type { Member, Moment } from '../member/model.ts';
import { shownRevoke } from '../ticket/holders.ts';
import type { KnownHolder } from './model.ts';

/** The holder that `booth list` shows, with the term. */
export function holderOf(member: Member, ticket: string, { now }: Moment): KnownHolder {
  const slot = member.tickets.get(ticket);
  if (slot === undefined) return { kind: 'unknown' };
  const { config, self } = member.setup;
  const shown = shownHolding(slot, { self: self.id, now });
  if (shown === null) return shownRevoke(slot.state) ?? { kind: 'unknown' };
  const address = config.members.find(({ id }) => id === shown.id)?.address.text;
  return address === undefined ? { kind: 'unknown' } : { kind: 'site', address, term: shown.term };
}
