/**
 * A hazard comes on top of a drawn plan, in some of the seeds, from a random stream of its own: the rest of
 * the plan is what it is without. A new one is a file here and its line in `all.ts`.
 */
import type { Random } from '../../../core/base/random.ts';
import type { HostPlan, PlanItem, TicketPlan } from '../../../site/simulation/plan.ts';

export interface Hazard {
  /** Also that of its random stream: another name gives other plans. */
  readonly name: string;
  /** In which share of all seeds it comes. */
  readonly share: number;
  /** The hosts that the plan has instead, before `draw`; absent: the same. */
  readonly hosts?: (random: Random, plan: DrawnPlan) => readonly HostPlan[];
  /** What it adds to the items. */
  readonly draw: (random: Random, plan: DrawnPlan) => readonly PlanItem[];
}

export interface DrawnPlan {
  readonly seed: number;
  readonly hosts: readonly HostPlan[];
  readonly tickets: readonly TicketPlan[];
  readonly items: readonly PlanItem[];
  /** Nothing strikes later. */
  readonly untilMs: number;
}
