/**
 * How many tickets this site can hold. A site that is cut off loses all of them at once, and its cluster has to store every
 * revoke before another site may take over (R6).
 */
import type { LogEvent } from '../../base/log-event.ts';
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { COMMIT_MARGIN_MAX } from '../ticket/lease-times.ts';
import type { Member } from './model.ts';

/** So many are never refused: a cluster that is slow with them is busy with something else. */
const FEW = 20;
/** The part of a lease from the earliest revoke to the end of the promises of the others. */
const REVOKING = COMMIT_MARGIN_MAX + MAX_DRIFT;

const costOf = ({ revokeCostMs, setup }: Member): number | null =>
  revokeCostMs ?? setup.revokeCostMs ?? null;

/** null: not measured. */
export function capacityOf(member: Member): number | null {
  const costMs = costOf(member);
  if (costMs === null || member.tickets.size === 0) return null;
  const leaseMs = Math.min(...[...member.tickets.values()].map(({ config }) => config.expireMs));
  return Math.max(FEW, Math.floor(Number(((REVOKING * leaseMs) / costMs).toPrecision(2))));
}

/** How much earlier a lease is given up: as recent commits suggest, or as long as the revokes of many tickets take. */
export const marginOf = (member: Member): number =>
  member.tickets.size > FEW
    ? Math.max(member.commitMarginMs, member.tickets.size * (costOf(member) ?? 0))
    : member.commitMarginMs;

/**
 * The cluster has stored so many revokes at once. Only half of all tickets or more show what each one costs. The quickest
 * time since the start counts, so that a busy moment refuses no grant. Returns the cost if it is a new one.
 */
export function noteRevokes(member: Member, count: number, tookMs: number): number | null {
  const costMs = Math.max(1, tookMs) / count;
  if (2 * count < member.tickets.size || costMs >= (member.revokeCostMs ?? Infinity)) return null;
  member.revokeCostMs = costMs;
  return costMs;
}

/** `count`: the tickets of the ring. */
export function capacityText(capacity: number, count: number): string {
  const text = `this site can hold about ${String(capacity)} tickets`;
  return capacity < count ? `${text} of the ring's ${String(count)}: ${TOO_SLOW}` : text;
}

const TOO_SLOW =
  'its cluster could not revoke more before another site takes over; for more, raise expire in booth.conf';

export function capacityEvent({ tickets }: Member, capacity: number): LogEvent {
  const level = capacity < tickets.size ? 'warning' : 'info';
  const message = capacityText(capacity, tickets.size);
  return { level, event: 'cluster-capacity', message, fields: { capacity } };
}

/** Why no operator may grant another ticket to this site; null: there is room. */
export function fullBecause(member: Member): string | null {
  const capacity = capacityOf(member);
  if (capacity === null || capacity >= member.tickets.size) return null;
  const { length } = [...member.tickets.values()].filter(
    ({ state }) => state.grantRequest !== null || state.role === 'leader',
  );
  return length < capacity ? null : `this site holds ${String(length)} tickets: ${TOO_SLOW}`;
}
