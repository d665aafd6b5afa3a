/** Decides which requests on the ring's port need more than the ring's key, and which belong in the history. */
import { isSameAddress, parseAddress } from '../../base/address.ts';
import { accessEvent, type Requester } from '../../base/access-event.ts';
import type { ClientRequest } from '../wire/message.ts';
import type { ClientCall } from './client-call.ts';
import type { Client } from './client.ts';
import type { MemberEffect } from './effect.ts';
import type { TicketSlot } from './model.ts';

/** The daemon checks the parts of a keeper's request when it has read its text. */
export function isAllowed(call: ClientCall, request: ClientRequest): boolean {
  if (call.client.mayActForSite) return true;
  if (request.command === 'report-replica') return false;
  if (request.command !== 'change-copy') return true;
  const { wanted } = request;
  return (
    isFromThisHost(call) || (wanted.kind === 'behind' && runsEarlierRelease(call, wanted.site))
  );
}

/** Another host cannot complete a connection from one of these addresses. */
function isFromThisHost({ member, client }: ClientCall): boolean {
  const address = parseAddress(client.address ?? '');
  if (address === null) return false;
  return /^127\.|^::1$/.test(address.text) || isSameAddress(address, member.setup.self.address);
}

/** Such a site has no other way to say that its new standby is behind, and that mark can lose no data. */
const runsEarlierRelease = ({ member }: ClientCall, site: string): boolean =>
  [...member.peers.values()].some(
    (peer) => peer.member.address.text === site && peer.wantsEncrypted === false,
  );

const CREDENTIALS: Readonly<Record<Client['key'], string>> = {
  site: "the site's key",
  ring: "the ring's key",
  none: 'no key',
};

export const requesterOf = ({ key, address }: Client): Requester => ({
  credential: CREDENTIALS[key],
  address: address ?? 'an unknown address',
});

/** Completes "asked to"; null: the request overrides no protection. */
function forcedAction(request: ClientRequest, { state }: TicketSlot): string | null {
  switch (request.command) {
    case 'grant':
      if (request.options.isWithoutQuorum === true) return 'grant the ticket without a quorum';
      return request.options.isImmediate ? 'force a grant to this site' : null;
    case 'unfreeze':
      return state.frozen === null ? null : 'unfreeze the ticket';
    case 'confirm-member':
      return `stop waiting for ${request.address}`;
    default:
      return null;
  }
}

/** It is recorded whatever its outcome, which has a record of its own. */
export function recordForce(
  { member, client }: ClientCall,
  request: ClientRequest,
): readonly MemberEffect[] {
  if (!('ticket' in request)) return [];
  const slot = member.tickets.get(request.ticket);
  const action = slot === undefined ? null : forcedAction(request, slot);
  if (action === null) return [];
  const about = request.command === 'confirm-member' ? {} : { ticket: request.ticket };
  const event = accessEvent('force-asked', `asked to ${action}`, requesterOf(client), about);
  return [{ kind: 'event', ticket: null, event }];
}
