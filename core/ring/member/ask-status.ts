/** Asks members for STATUS, which changes nothing there; their answers show what they know and use. */
import type { Instant } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import { liveHolder } from '../ticket/holders.ts';
import type { MemberEffect } from './effect.ts';
import type { Member } from './model.ts';

/**
 * `options`: a number that geobooth members repeat in their answer; 0: none. `ticket`: the one to ask about; absent: any,
 * the one with the shortest name, which leaves room for what members show of themselves.
 */
export function askStatus(
  member: Member,
  now: Instant,
  to: readonly MemberId[],
  { options = 0, ticket: named }: { readonly options?: number; readonly ticket?: string } = {},
): readonly MemberEffect[] {
  const [slot] = [...member.tickets.values()]
    .filter(({ config }) => named === undefined || config.name === named)
    .sort((a, b) => a.config.name.length - b.config.name.length);
  if (slot === undefined || to.length === 0) return [];
  const { self, config } = member.setup;
  const ticket = slot.config.name;
  return [
    {
      kind: 'send',
      ticket,
      to,
      isResend: false,
      message: {
        from: self.id,
        command: 'status',
        request: null,
        options,
        ticket,
        reason: 'none',
        result: 'success',
        term: slot.state.term,
        validFor: 0,
        leader: liveHolder(slot.state, now),
        isMarked: true,
        leaseUnit: config.leaseUnit,
        senderInfo: member.senderInfo,
      },
    },
  ];
}
