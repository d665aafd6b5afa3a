/** For how long a grant is tried that finds no quorum, and that its client perhaps does not wait for. */
import { driftOf } from './drift.ts';
import {
  longestStopMsOf,
  valuesIn,
  type Plan,
  type TicketValues,
} from '../../../site/simulation/plan.ts';

/** So many times what it waits anyway, for sites that cannot be reached. */
const PATIENCE = 2;
const PATIENCE_TIMEOUTS = 10;

/** By the longest values and stops that the ticket has anywhere in the plan. */
export function patienceMsOf(plan: Plan, ticket: string): number {
  const longestStopMs = longestStopMsOf(plan);
  const patienceMs = ({ expireMs, acquireAfterMs, timeoutMs }: TicketValues): number =>
    PATIENCE * (expireMs + Math.max(acquireAfterMs, longestStopMs)) + PATIENCE_TIMEOUTS * timeoutMs;
  return Math.max(...valuesIn(plan, ticket).map(patienceMs)) * (1 + driftOf(plan));
}
