/**
 * The state of each resource at a site, read here alone from its recorded and running operations. The scheduler, the
 * guard, status, reports, moves and JSON use it; `instances.ts` tells the instances of clones apart.
 */
import {
  type PrimitiveRsc,
  type Rsc,
  type Run,
  ROLE,
  allPrimitives,
  cloneOf,
} from './cluster/model.ts';

/** `unknown`: not probed yet. `starting`, `promoting`, …: the operation is running. */
export type Role = (typeof byImportance)[number];

/** A service that runs on one node is up, whatever the instances on other nodes do. */
const byImportance = [
  ...(['promoted', 'demoting', 'promoting', 'started', 'starting', 'stopping'] as const),
  ...(['stopped', 'unknown'] as const),
] as const;

export interface ResourceState {
  readonly role: Role;
  /** A failed resource may still run; the cluster recovers it unless it is blocked. */
  readonly isFailed: boolean;
  /** The cluster does not touch it until an operator runs `geo resource cleanup`. */
  readonly isBlocked: boolean;
  /** Some instance may be promoted, although `role` may not say so: its demote, stop or probe has failed. */
  readonly isRoleInDoubt: boolean;
  /** Where it runs; null: nowhere. */
  readonly node: string | null;
}

/** True when the resource runs, or may have to be stopped. */
export const isActive = (role: Role): boolean => role !== 'unknown' && role !== 'stopped';

export const mayBePromoted = ({ role, isRoleInDoubt }: ResourceState): boolean =>
  isRoleInDoubt || role === 'promoted' || role === 'promoting' || role === 'demoting';

/** Whether the resource may still do what the loss of its ticket ends: run, or only be promoted. */
export const isHolding = (state: ResourceState, isOnlyPromoted: boolean): boolean =>
  isOnlyPromoted
    ? mayBePromoted(state) || state.role === 'stopping' || state.role === 'unknown'
    : state.role !== 'stopped';

/** The id in the operation history: instances of an anonymous clone have no number in it. */
export const resourceIdOf = (rsc: PrimitiveRsc): string =>
  cloneOf(rsc)?.isUnique === false ? rsc.primitive.id : rsc.id;

/** The state by resource id; a clone has that of its most important instance. */
export function statesIn(
  run: Run,
  idOf: (rsc: PrimitiveRsc) => string = resourceIdOf,
): ReadonlyMap<string, ResourceState> {
  const all = allPrimitives(run);
  const isWholeSeen = isEveryNodeSeen(run, all);
  // What has never run in a container was never probed there either.
  const unstarted = new Set<Rsc | null>(
    run.replicas.flatMap(({ container, inside }) =>
      roleOf(container, isWholeSeen) === 'stopped' ? [inside] : [],
    ),
  );
  const states = new Map<string, ResourceState>();
  for (const rsc of all) {
    const id = idOf(rsc);
    const seen = instanceState(rsc, isWholeSeen);
    const role = seen.role === 'unknown' && unstarted.has(rsc) ? 'stopped' : seen.role;
    const known = states.get(id);
    const isRoleInDoubt = rsc.isRoleInDoubt || known?.isRoleInDoubt === true;
    const state = { ...seen, role, isRoleInDoubt };
    const isFirst = known === undefined || importance(state) < importance(known);
    states.set(id, isFirst ? state : { ...known, isRoleInDoubt });
  }
  return states;
}

/** `isWholeSeen`: every node has reported its resources. */
export function instanceState(rsc: PrimitiveRsc, isWholeSeen: boolean): ResourceState {
  const { isFailed, isBlocked, isRoleInDoubt, runningOn } = rsc;
  const node = runningOn[0]?.name ?? null;
  return { role: roleOf(rsc, isWholeSeen), isFailed, isBlocked, isRoleInDoubt, node };
}

/** The most important has 0. Of two that run, the sound one counts; of two that do not, the failed one. */
const importance = ({ role, isFailed }: ResourceState): number =>
  2 * byImportance.indexOf(role) + (isFailed === isActive(role) ? 1 : 0);

const changes: ReadonlyMap<string, Role> = new Map([
  ['start', 'starting'],
  ['stop', 'stopping'],
  ['promote', 'promoting'],
  ['demote', 'demoting'],
  ['migrate_to', 'started'],
  ['migrate_from', 'started'],
]);

function roleOf({ pending, runningOn, role, knownOn }: PrimitiveRsc, isWholeSeen: boolean): Role {
  const change = pending === null ? undefined : changes.get(pending.task);
  if (change !== undefined) return change;
  if (runningOn.length > 0) return role === ROLE.promoted ? 'promoted' : 'started';
  return isWholeSeen && knownOn.size > 0 ? 'stopped' : 'unknown';
}

/**
 * False while an online node has reported no resource at all: it may still run some. A node that has reported any
 * resource has probed all that it may run.
 */
const isEveryNodeSeen = (run: Run, all: readonly PrimitiveRsc[]): boolean =>
  run.nodes
    .filter(({ kind, isOnline, isUnclean }) => kind === 'member' && isOnline && !isUnclean)
    .every((node) => all.some(({ knownOn }) => knownOn.has(node)));
