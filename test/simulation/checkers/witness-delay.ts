/** How much longer a witness may take for some answers than a host: each can need two more round trips, and a pause. */
import { paceOf } from '../../../core/ring/witness/pace.ts';
import type { Plan } from '../../../site/simulation/plan.ts';

const hasWitness = ({ hosts }: Plan): boolean => hosts.some(({ isWitness }) => isWitness === true);

export const witnessDelayMs = (plan: Plan, answers: number): number =>
  hasWitness(plan) ? answers * (4 * plan.latencyMs + paceOf(plan).afterWriteMs) : 0;

/** witness.md: a store should answer within a quarter of `timeout`. The vote of this one arrives only after the election has ended. */
export const isStoreTooSlow = (plan: Plan, timeoutMs: number): boolean =>
  2 * plan.latencyMs + witnessDelayMs(plan, 1) > timeoutMs &&
  2 * plan.latencyMs > timeoutMs / 4 &&
  hasWitness(plan);
