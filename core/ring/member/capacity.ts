/**
 * How many tickets this site can hold: as many as its cluster can revoke within the shortest lease. A site that is cut off
 * loses all of them at once (R6).
 */
import type { LogEvent } from '../../base/log-event.ts';
import type { TicketConfig } from '../config/model.ts';
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { COMMIT_MARGIN_MAX } from '../ticket/lease-times.ts';
import type { Member } from './model.ts';
import { secondsText } from '../../base/span.ts';

/** So many are never refused: a cluster that is slow with them is busy with something else. */
const FEW = 20;
/** The part of a lease from the earliest revoke to the end of the promises of the others. */
const REVOKING = COMMIT_MARGIN_MAX + MAX_DRIFT;

const costOf = ({ revokeCostMs, setup }: Member): number | null =>
  revokeCostMs ?? setup.revokeCostMs ?? null;

/** null: not measured. */
export const capacityOf = (member: Member): number | null =>
  capacityFor(member.setup.config.tickets, costOf(member));

/** `costMs`: what the cluster takes for each revoke; null: not measured. */
export function capacityFor(
  tickets: readonly TicketConfig[],
  costMs: number | null,
): number | null {
  if (costMs === null || tickets.length === 0) return null;
  const leaseMs = Math.min(...tickets.map(({ expireMs }) => expireMs));
  return Math.max(FEW, Math.floor(Number((leaseMs / costMs).toPrecision(2))));
}

/** How much earlier a lease is given up: as recent commits suggest, or as long as the revokes of many tickets take. */
export const marginOf = (member: Member): number =>
  member.tickets.size > FEW
    ? Math.max(member.commitMarginMs, member.tickets.size * (costOf(member) ?? 0))
    : member.commitMarginMs;

/** A shorter stretch would measure only how many revokes run side by side. */
const STRETCH_MIN = 100;

/**
 * The cluster has stored many revokes that it got at once: `doneMs` has the time of each, in order. Only half of all tickets or more show
 * what each one costs. The quickest quarter of them counts, and the quickest measurement since the start, so that a busy moment
 * refuses no grant. Returns the cost if it is a new one.
 */
export function noteRevokes(member: Member, doneMs: readonly number[]): number | null {
  const costMs = quickestCostMs(doneMs);
  if (2 * doneMs.length < member.tickets.size || costMs >= (member.revokeCostMs ?? Infinity))
    return null;
  member.revokeCostMs = costMs;
  return costMs;
}

function quickestCostMs(doneMs: readonly number[]): number {
  const least = Math.min(doneMs.length, Math.max(STRETCH_MIN, doneMs.length / 4));
  // Revokes that are answered together were written together, so a stretch begins and ends with a whole answer.
  const answers = [
    { count: 0, atMs: 0 },
    ...doneMs.flatMap((atMs, index) =>
      doneMs[index + 1] === atMs ? [] : { count: index + 1, atMs },
    ),
  ];
  let [costMs, last] = [Math.max(1, doneMs.at(-1) ?? 0) / doneMs.length, 0];
  for (const from of answers) {
    while ((answers[last]?.count ?? Infinity) - from.count < least) last += 1;
    const to = answers[last];
    if (to !== undefined)
      costMs = Math.min(costMs, Math.max(1, to.atMs - from.atMs) / (to.count - from.count));
  }
  return costMs;
}

const TOO_SLOW = 'its cluster cannot revoke more in time; to hold more, raise expire in booth.conf';

/**
 * Warns of more tickets than the site can hold, and also of fewer, if another site may take some of them over before their
 * revoke is stored here; null: neither.
 */
export function capacityWarning(
  tickets: readonly TicketConfig[],
  costMs: number | null,
): string | null {
  const capacity = capacityFor(tickets, costMs);
  if (capacity === null || costMs === null) return null;
  const count = tickets.length;
  const held = Math.min(count, capacity);
  const lateMs = Math.max(
    ...tickets.map((one) => held * costMs - REVOKING * one.expireMs - one.acquireAfterMs),
  );
  const late =
    count > FEW && lateMs > 0
      ? `; if it is cut off while it holds ${String(held)}, its last revoke may come ${secondsText(lateMs, Math.ceil)} after another site has taken over: raise acquire-after by that amount`
      : '';
  if (capacity < count) return `${tooManyText(capacity, count)}${late}`;
  return late === '' ? null : `${capacityText(capacity)}${late}`;
}

export const capacityText = (capacity: number): string =>
  `this site can hold about ${String(capacity)} tickets`;

/** `count`: the tickets of the ring. */
export const tooManyText = (capacity: number, count: number): string =>
  `${capacityText(capacity)} of the ring's ${String(count)}: ${TOO_SLOW}`;

export function capacityEvent(member: Member, capacity: number): LogEvent {
  const doubt = capacityWarning(member.setup.config.tickets, costOf(member));
  const [level, message] = [
    doubt === null ? 'info' : 'warning',
    doubt ?? capacityText(capacity),
  ] as const;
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
