/** The state of one host's cluster, read from the CIB once and indexed for lookups. */
import type { Cib } from '../cib/model.ts';
import { type PrimitiveRsc, type Run, allPrimitives } from './cluster/model.ts';
import type { Doubts } from './ticket-doubt.ts';
import { hostCib } from './host-cib.ts';
import type { InFlight } from './in-flight.ts';
import { type Member, idsOf } from './host-primitives.ts';
import { readRun } from './plan-cluster.ts';
import { type ResourceState, resourceIdOf, statesIn } from './resource-state.ts';

export interface ScheduleContext {
  /** The present time, for failure-timeout and rules. */
  readonly nowEpochS: number;
  /** This host, the only node. */
  readonly node: string;
  /** Running operations, whose results are not in the history yet. */
  readonly inFlight: readonly InFlight[];
  /** Tickets whose grant in the CIB cannot be trusted. */
  readonly doubts?: Doubts;
}

export interface Scene {
  readonly run: Run;
  /** Resources by their id in the operation history. */
  readonly resources: ReadonlyMap<string, PrimitiveRsc>;
  readonly states: ReadonlyMap<string, ResourceState>;
}

/** Reads the CIB for one run of the scheduler, or for several lookups. */
export function sceneOf(cib: Cib, context: ScheduleContext): Scene {
  const run = readRun(hostCib(cib, context), {
    nowEpochS: context.nowEpochS,
    ...(context.doubts === undefined ? {} : { doubts: context.doubts }),
  });
  const resources = new Map(allPrimitives(run).map((rsc) => [resourceIdOf(rsc), rsc]));
  return { run, resources, states: statesIn(run) };
}

/** Reads the CIB of a site for its state, not for a plan. A cluster of one node needs no other one to be sure of itself. */
export function seenIn(cib: Cib, nowEpochS: number): Run {
  const [only, ...others] = cib.nodeStates;
  const isAlone = only !== undefined && others.length === 0;
  return readRun(isAlone ? hostCib(cib, { node: only.name, inFlight: [] }) : cib, { nowEpochS });
}

const unseen: ResourceState = {
  role: 'unknown',
  isFailed: false,
  isBlocked: false,
  isRoleInDoubt: false,
  node: null,
};

/** The state of a resource; unknown if nothing is recorded of it. */
export const stateOf = ({ states }: Pick<Scene, 'states'>, { primitive }: Member): ResourceState =>
  states.get(primitive.id) ?? unseen;

/** The tickets that the resource needs, each once, in the order of the constraints. */
export const ticketsOf = (cib: Cib, member: Member): readonly string[] => {
  const ids = idsOf(member);
  return [
    ...new Set(
      cib.constraints
        .filter(({ targets }) => targets.some(({ resource }) => ids.includes(resource)))
        .map(({ ticket }) => ticket),
    ),
  ];
};
