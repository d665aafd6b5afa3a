/** The pure part of a kind of data: how its key in the ring file is read, planned and exported. */
import type { ReadableKind } from './file/wanted-site.ts';
import type { DataResource } from './model.ts';
import type { Exporting, Fields } from './ring/export-fields.ts';
import type { PlanInput, RingPlan } from './ring/plan.ts';

export interface RingFileKind extends DataResource, ReadableKind {
  /** Adds the steps that set up and change its data at all sites. Returns the tickets that those steps grant. */
  readonly plan: (input: PlanInput, plan: RingPlan) => readonly string[];
  /** What follows its key. It is only called for a ticket that has this kind at all sites. */
  readonly export: (ticket: string, exporting: Exporting) => Fields;
}

export interface WithKinds {
  readonly kinds: readonly RingFileKind[];
}
