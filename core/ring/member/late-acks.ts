/** Notices packet loss on the way to a member, from the renewals that it acknowledged only after a repetition. */
import type { Instant } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import type { Round } from '../ticket/state.ts';

export interface RecentAcks {
  /** For the latest renewals, oldest first: whether the acknowledgement was late. */
  readonly late: readonly boolean[];
  /** No further renewal counts before this time, so that one outage counts once, however many tickets there are. */
  readonly nextAt: number;
  readonly validUntil: number;
}

export const noAcks: RecentAcks = { late: [], nextAt: 0, validUntil: 0 };

const RENEWALS = 20;
const LATE_MIN = 3;

export function withAck(
  before: RecentAcks,
  { sentAt }: Round,
  { renewalMs, timeoutMs }: TicketConfig,
  now: Instant,
): RecentAcks {
  if (sentAt < before.nextAt) return before;
  const earlier = now > before.validUntil ? [] : before.late.slice(1 - RENEWALS);
  return {
    late: [...earlier, now - sentAt >= timeoutMs],
    nextAt: Math.max(now, sentAt + renewalMs / 2),
    validUntil: now + 3 * renewalMs,
  };
}

/** null: the link is in order, or not in use. */
export function lateAcksText({ late, validUntil }: RecentAcks, now: Instant): string | null {
  const count = late.filter(Boolean).length;
  return count < LATE_MIN || now > validUntil
    ? null
    : `${String(count)} of the last ${String(late.length)} renewals`;
}
