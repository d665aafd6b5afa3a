/** Draws plans whose tickets have a short lease (R24). Every fourth one runs a database. */
import type { Plan, PlanItem, TicketValues } from '../../site/simulation/plan.ts';
import { chance, pick, stream } from '../../site/simulation/engine/streams.ts';
import { drawDatabasePlan } from './database/draw-database.ts';
import { drawPlan, healingMs, type RingShape } from './draw-plan.ts';

export const SHORT_LEASE_THEME = 'short-leases';

const shape: RingShape = {
  sizes: [
    [2, 1],
    [2, 1],
    [2, 1],
    [3, 0],
    [3, 2],
  ],
  leasesMax: 60,
};

/** The drawn lease becomes the short one, so that the faults keep their proportion to it. */
export function drawShortLeasePlan(seed: number): Plan {
  const random = stream(seed, 'short leases');
  const plan =
    seed % 4 === 0 ? drawDatabasePlan(random.nextU32()) : drawPlan(random.nextU32(), shape);
  const factor = plan.isRoutine === true && plan.hasDatabase === true ? 2 : pick(random, [2, 3, 5]);
  const isFrequent = chance(stream(seed, 'short renewals'), 0.4);
  const renewalOf = ({ renewalMs }: TicketValues) =>
    isFrequent ? { shortRenewalMs: Math.ceil(renewalMs / 2) } : {};
  const shortened = <T extends TicketValues>(values: T): T =>
    values.expireMs > 300_000
      ? { ...values, shortLeaseMs: undefined }
      : {
          ...values,
          ...renewalOf(values),
          shortLeaseMs: values.expireMs,
          expireMs: factor * values.expireMs,
        };
  const tickets = plan.tickets.map(shortened);
  const changed = (item: PlanItem): PlanItem => {
    if ('values' in item && item.values !== null)
      return { ...item, values: shortened(item.values) };
    if (
      item.kind !== 'kill' ||
      plan.hosts.some(({ isWitness }) => isWitness) ||
      chance(random, 0.3)
    )
      return item;
    const { atMs, host, forMs } = item;
    // A routine restart may now last much longer than the retries of a renewal.
    const routineMs =
      plan.isRoutine === true && factor === 5 ? (plan.tickets[0]?.expireMs ?? 0) : 0;
    const isEmbedded = plan.hosts.every(({ pacemaker }) => pacemaker === undefined);
    const isLonger =
      isEmbedded &&
      tickets[0]?.shortLeaseMs !== undefined &&
      plan.hosts.every(({ stopMs }) => stopMs < routineMs);
    return { kind: 'restart', atMs, host, forMs: isLonger ? Math.max(forMs, routineMs) : forMs };
  };
  // One routine operation begins when the last one has ended, and a change of members takes `expire`.
  const pace = plan.isRoutine === true && plan.hasDatabase !== true ? factor : 1;
  const paced = (item: PlanItem): PlanItem => ({
    ...item,
    atMs: pace * item.atMs,
    ...(item.kind === 'reboot' ? { forMs: pace * item.forMs } : {}),
  });
  return {
    ...plan,
    tickets,
    items: plan.items.map(changed).map(paced),
    faultsUntilMs: pace * plan.faultsUntilMs,
    endsAtMs: pace * plan.endsAtMs + Math.max(...tickets.map(healingMs)),
  };
}
