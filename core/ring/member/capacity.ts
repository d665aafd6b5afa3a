/**
 * How many tickets the cluster of this site carries: as many as it can revoke within the shortest lease. A site that is
 * cut off loses all its tickets at once, and what its cluster has not revoked yet goes on running.
 */
import type { LogEvent } from '../../base/log-event.ts';
import type { Member } from './model.ts';

/** A cluster that is slow with fewer tickets is busy with something else. */
const CAPACITY_MIN = 20;

/** null: not measured since the daemon started. */
export function capacityOf({ revokeCostMs, tickets }: Member): number | null {
  if (revokeCostMs === null) return null;
  const leaseMs = Math.min(...[...tickets.values()].map(({ config }) => config.expireMs));
  return Math.max(CAPACITY_MIN, Math.floor(Number((leaseMs / revokeCostMs).toPrecision(2))));
}

/**
 * The cluster has stored so many revokes at once, as after a start. Only half of all tickets or more show what each one
 * costs. The quickest time counts, so that a busy moment refuses no grant. Returns what to log; null: nothing new.
 */
export function noteRevokes(member: Member, count: number, tookMs: number): LogEvent | null {
  const { revokeCostMs: before, tickets } = member;
  if (2 * count < tickets.size) return null;
  member.revokeCostMs = Math.min(before ?? Infinity, Math.max(1, tookMs) / count);
  const capacity = capacityOf(member);
  if (before !== null || capacity === null) return null;
  const level = capacity < tickets.size ? 'warning' : 'info';
  const message = capacityText(capacity, tickets.size);
  return { level, event: 'cluster-capacity', message, fields: { capacity } };
}

const REMEDY = 'a longer expire in booth.conf lets it carry more';

/** `count`: the tickets of the ring. */
export function capacityText(capacity: number, count: number): string {
  const text = `the cluster of this site carries about ${String(capacity)} tickets`;
  return capacity < count
    ? `${text}, but the ring has ${String(count)}: further grants to this site are refused; ${REMEDY}`
    : text;
}

/** Why no operator may grant another ticket to this site; null: there is room. */
export function fullBecause(member: Member): string | null {
  const capacity = capacityOf(member);
  if (capacity === null || capacity >= member.tickets.size) return null;
  const { length } = [...member.tickets.values()].filter(
    ({ state }) => state.grantRequest !== null || state.role === 'leader',
  );
  return length < capacity
    ? null
    : `this site has ${String(length)} tickets, and its cluster can revoke only about ${String(capacity)} within one lease; ${REMEDY}`;
}
