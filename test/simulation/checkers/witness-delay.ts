/** How much longer a witness may take for some answers than a host: each can need two more round trips, and a pause. */
import { paceOf } from '../../../core/ring/witness/pace.ts';
import type { Plan } from '../../../site/simulation/plan.ts';

export const witnessDelayMs = (plan: Plan, answers: number): number =>
  plan.hosts.some(({ isWitness }) => isWitness === true)
    ? answers * (4 * plan.latencyMs + paceOf(plan).afterWriteMs)
    : 0;
