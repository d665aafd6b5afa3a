/** Counts refused packets, and logs some of them. */
import type { MemberId } from '../../base/address.ts';
import type { RefusalReason, RingMessage } from '../wire/message.ts';
import type { MemberEffect } from './effect.ts';
import type { Member } from './model.ts';
import { countRefusal } from './peer.ts';

/** Counts a refused packet by its sender (null: unknown) and reason. */
export function refuse(
  member: Member,
  from: MemberId | null,
  reason: RefusalReason,
): readonly MemberEffect[] {
  const peer = from === null ? undefined : member.peers.get(from);
  if (peer === undefined) {
    member.strangers.set(reason, (member.strangers.get(reason) ?? 0) + 1);
  } else countRefusal(peer, reason);
  const count = (peer?.refused ?? member.strangers).get(reason) ?? 0;
  // Logs only packets 1, 2, 4, 8, …, so that a flood of bad packets does not flood the log.
  if ((count & (count - 1)) !== 0) return [];
  const who = peer === undefined ? 'an unknown sender' : peer.member.address.text;
  return [
    {
      kind: 'event',
      ticket: null,
      event: {
        level: 'warning',
        event: 'packet-refused',
        message: `refused a packet from ${who}: ${reason} (${String(count)} refused so far)`,
        fields: { reason, count, peer: peer?.member.address.text ?? null },
      },
    },
  ];
}

/** It is about something that is not in booth.conf here. */
export function reasonAgainst(
  { tickets, counted: { members } }: Member,
  { ticket, leader, command, reason }: RingMessage,
): RefusalReason | null {
  if (!tickets.has(ticket)) return 'unknown-ticket';
  const isListed = leader === null || members.some(({ id }) => id === leader);
  // A lost ticket may have been held by a site that has left the ring since.
  const isFormerHolder = command === 'my-index' && reason === 'ticket-lost';
  return isListed || isFormerHolder ? null : 'unknown-leader';
}
