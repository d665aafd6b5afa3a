/** A directed plan at another pace, and not to the millisecond. */
import type { Random } from '../../../core/base/random.ts';
import { between } from '../../../site/simulation/engine/streams.ts';
import type { PlanItem, TicketValues } from '../../../site/simulation/plan.ts';

export interface Timing {
  /** All spans and moments are so many times as long. */
  readonly pace: number;
  /** Every moment is up to so much earlier or later. */
  readonly jitterMs: number;
  /** Every fault lasts up to that share of itself shorter or longer. */
  readonly stretch: number;
}

export const pacedValues = (values: TicketValues, pace: number): TicketValues => {
  const expireMs = Math.round(values.expireMs * pace);
  const timeoutMs = Math.round(values.timeoutMs * pace);
  return {
    expireMs,
    timeoutMs,
    ...(values.shortLeaseMs === undefined
      ? {}
      : { shortLeaseMs: Math.round(values.shortLeaseMs * pace) }),
    retries: values.retries,
    // Rounding must not make it shorter than all repetitions take.
    renewalMs: Math.max(Math.floor(values.renewalMs * pace), timeoutMs * (values.retries + 1) + 1),
    acquireAfterMs: Math.round(values.acquireAfterMs * pace),
  };
};

/** The item at that pace, a little off. */
export function retimed(random: Random, item: PlanItem, timing: Timing): PlanItem {
  const { pace, jitterMs, stretch } = timing;
  // What is frozen after it was cleared would stay frozen.
  const laterMs = item.kind === 'unfreeze' ? 2 * jitterMs : 0;
  const off = between(random, -jitterMs, jitterMs) + laterMs;
  const atMs = Math.max(0, Math.round(item.atMs * pace + off));
  const share = between(random, 1 - stretch, 1 + stretch);
  const paced = atPace(redrawn(random, item), pace);
  return 'forMs' in paced
    ? { ...paced, atMs, forMs: Math.max(1, Math.round(paced.forMs * pace * share)) }
    : { ...paced, atMs };
}

/** Another byte is damaged, and the power takes something else with it. */
const redrawn = (random: Random, item: PlanItem): PlanItem =>
  item.kind === 'damage' || item.kind === 'power-loss' ? { ...item, draw: random.nextU32() } : item;

/** What it takes, apart from when it comes and how long it lasts. */
function atPace(item: PlanItem, pace: number): PlanItem {
  switch (item.kind) {
    case 'weather':
      return { ...item, latencyMs: item.latencyMs * pace, jitterMs: item.jitterMs * pace };
    case 'suspend':
      return { ...item, behindMs: item.behindMs * pace };
    case 'store':
      return { ...item, lateMs: item.lateMs * pace };
    case 'slow-disk':
      return { ...item, fsyncMs: item.fsyncMs * pace };
    case 'slow-commits':
      return { ...item, commitMs: item.commitMs * pace };
    case 'handler-hangs':
      return { ...item, handlerMs: item.handlerMs * pace };
    case 'reconfigure':
      return { ...item, values: pacedValues(item.values, pace) };
    case 'reload':
      return { ...item, values: item.values === null ? null : pacedValues(item.values, pace) };
    case 'grant':
    case 'revoke':
      return item.hangsUpAfterMs === undefined
        ? item
        : { ...item, hangsUpAfterMs: item.hangsUpAfterMs * pace };
    case 'forge': {
      const { validForMs } = item.message;
      return validForMs === undefined
        ? item
        : { ...item, message: { ...item.message, validForMs: validForMs * pace } };
    }
    default:
      return item;
  }
}
