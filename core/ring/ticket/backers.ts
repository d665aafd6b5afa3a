/**
 * Which members stand behind the leader of a ticket: their promises to it still last. A member that is not sure
 * of its memory asks (R7). If it stands behind the leader, then it has promised the ticket to nobody else since,
 * because a live promise forbids that (R5), and it can acknowledge this leader at once.
 */
import type { MemberId } from '../../base/address.ts';
import { leaseEnd, valuesOfRound } from './lease-times.ts';
import type { ResultCode } from '../wire/message.ts';
import { type Turn, change } from './turn.ts';

/** In an answer to STATUS. Booth and release 0.1.0-first do not look at the result there. */
export const BACKING: ResultCode = 'sync-success';

/** Notes until when the members that have acked the present round are bound to this leader, by its own clock. */
export function noteBackers(turn: Turn): void {
  const { round, lease, backers } = turn.state;
  if (round === null || lease === null || !round.isCounted) return;
  if (round.command !== 'heartbeat' && round.command !== 'update') return;
  const until = leaseEnd(round.sentAt, valuesOfRound(turn.state, turn.context));
  const earlier = backers.filter(({ member }) => !round.acked.includes(member));
  change(turn, { backers: [...earlier, ...round.acked.map((member) => ({ member, until }))] });
}

export const isBacking = ({ state, context }: Turn, id: MemberId): boolean =>
  state.role === 'leader' &&
  state.lease !== null &&
  !state.isSteppingDown &&
  state.backers.some(({ member, until }) => member === id && until > context.now);
