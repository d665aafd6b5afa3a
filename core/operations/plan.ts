/** A plan is the list of steps that an operation derives from a survey of the members. It is plain data. */
import type { Problem } from '../base/problem.ts';

export interface Step<Action> {
  /** Completes "would ...", such as `grant web to paris`. */
  readonly what: string;
  /** The address of the member that the step changes; null: this host, or the ring as a whole. */
  readonly member: string | null;
  /** It includes the state that the step expects, so that the member can refuse an outdated plan. */
  readonly action: Action;
  /** It is also performed if `action` has failed, so it must cope with any part of that work. */
  readonly undo?: Action;
  /** The step runs at the same time as the one before it, even if that one fails. */
  readonly withPrevious?: true;
  /** Once this step has begun, the earlier steps are no longer undone. */
  readonly commits?: true;
  /** The step invalidates the later steps, so the ring is surveyed again. */
  readonly endsRound?: true;
}

export interface Plan<Action> {
  readonly steps: readonly Step<Action>[];
  /** An error refuses the whole plan. */
  readonly problems: readonly Problem[];
  /** For the history, without secrets. The default is the `what` of each step. */
  readonly summary?: readonly string[];
  /** The tickets whose history gets the record of this change. */
  readonly tickets?: readonly string[];
}

export const refusedPlan = (problems: readonly Problem[]): Plan<never> => ({ steps: [], problems });

/** Marks the steps so that they all run at the same time. */
export const concurrently = <Action>(steps: readonly Step<Action>[]): readonly Step<Action>[] =>
  steps.map((step, index) => (index === 0 ? step : { ...step, withPrevious: true }));

/** Groups the steps that run at the same time, up to the first group that ends the round. */
export function batchesOf<Action>(steps: readonly Step<Action>[]): readonly Step<Action>[][] {
  const batches: Step<Action>[][] = [];
  for (const step of steps) {
    const last = batches.at(-1);
    if (last !== undefined && step.withPrevious) last.push(step);
    else if (last?.some(({ endsRound }) => endsRound)) break;
    else batches.push([step]);
  }
  return batches;
}
