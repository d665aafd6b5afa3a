/** Lists tickets that are held by another site than their preferred one (`prefer` in NAME.local.conf). */
import { isSameAddressText } from '../../../base/address.ts';
import { sitesAt } from '../../../ring/config/locations.ts';
import { isMemberName } from '../../../ring/config/member-name.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import type { TicketPreference } from '../../../ring/config/preferred-site.ts';
import type { ListedTicket } from '../../../client/ticket-list.ts';
import { stepText } from '../../../ring/view/headline-without-daemon.ts';
import { folded, foldedCommand } from '../../terminal/wrap-lines.ts';

export interface AwayTicket {
  readonly ticket: string;
  readonly site: string;
  readonly failback: 'manual' | 'automatic';
}

/** Skips tickets that no site holds, tickets that never return, and locations that do not exist. */
export const awayTickets = (
  prefer: readonly TicketPreference[],
  tickets: readonly Pick<ListedTicket, 'ticket' | 'state' | 'leader'>[],
  config: RingConfig | null = null,
): readonly AwayTicket[] =>
  prefer.flatMap(({ ticket, site, failback }) => {
    const held = tickets.find((one) => one.ticket === ticket);
    const homes = [
      site,
      ...sitesAt(config?.members ?? [], site).map(({ address }) => address.text),
    ];
    if (isMemberName(site) && homes.length === 1) return [];
    const isAway =
      held?.state === 'granted' && !homes.some((one) => isSameAddressText(held.leader ?? '', one));
    return isAway && failback.kind !== 'never' ? [{ ticket, site, failback: failback.kind }] : [];
  });

/** Where the ticket belongs, and below it the command that moves it back. */
export function awayLines({ ticket, site, failback }: AwayTicket): string {
  const when =
    failback === 'manual' ? '' : '; it returns automatically unless an operator moved it';
  const command = stepText({ member: null, command: `geo move ${ticket} ${site}` });
  return `${folded(`${ticket} is not at its preferred ${isMemberName(site) ? 'location' : 'site'} ${site}${when}`, 2)}\n${foldedCommand(`  ${command}`, 4)}\n`;
}
