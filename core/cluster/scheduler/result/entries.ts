/** Summarises a plan as one change per resource, as Pacemaker's transition summaries do. */
import { machineOf } from '../cluster/connections.ts';
import { currentNodeOf } from '../cluster/current-node.ts';
import {
  type Node,
  type PrimitiveRsc,
  type Role,
  ROLE,
  type Run,
  allPrimitives,
  nodesToFence,
} from '../cluster/model.ts';
import { type Action, type Task, canRun } from '../graph/action.ts';
import { type Graph, actionsOf, findAction } from '../graph/graph.ts';
import type { Plan } from '../plan-cluster.ts';

export type Verb =
  | 'Start'
  | 'Stop'
  | 'Restart'
  | 'Reload'
  | 'Recover'
  | 'Move'
  | 'Migrate'
  | 'Promote'
  | 'Demote'
  | 'Re-promote';

export interface ResourceEntry {
  readonly verb: Verb;
  readonly rsc: PrimitiveRsc;
  readonly from: Node | null;
  readonly to: Node | null;
  readonly fromRole: Role;
  readonly toRole: Role;
  readonly isBlocked: boolean;
  readonly reason: string | null;
}

export interface FenceEntry {
  readonly node: Node;
  readonly operation: 'reboot' | 'off' | 'on';
  readonly reason: string;
}

export const fenceEntries = ({ run, graph }: Plan): readonly FenceEntry[] => [
  ...nodesToFence(run).map((node) => ({
    node,
    operation: fencingOf(run, graph, node),
    reason: node.uncleanReason ?? (node.kind === 'guest' ? 'guest is unclean' : 'node is unclean'),
  })),
  ...graph.actions.flatMap(({ task, node, reason }): readonly FenceEntry[] =>
    task === 'unfence' && node !== null ? [{ node, operation: 'on', reason: reason ?? '' }] : [],
  ),
];

/** A guest node is reset by a restart of its machine, or is off when this does not start again. */
function fencingOf(run: Run, graph: Graph, node: Node): FenceEntry['operation'] {
  const machine = machineOf(node);
  if (machine === null) return run.settings.fencingAction;
  return actionsOf(graph, machine, 'start').some(({ node: place }) => place !== null)
    ? 'reboot'
    : 'off';
}

export const resourceEntries = (run: Run, graph: Graph): readonly ResourceEntry[] =>
  allPrimitives(run).flatMap((rsc) => entriesFor(run, graph, rsc));

interface Scene {
  readonly rsc: PrimitiveRsc;
  readonly current: Node | null;
  readonly next: Node | null;
  readonly start: Action | null;
  readonly stop: Action | null;
  readonly promote: Action | null;
  readonly demote: Action | null;
  readonly stops: readonly Action[];
}

function entriesFor(run: Run, graph: Graph, rsc: PrimitiveRsc): readonly ResourceEntry[] {
  const current = currentNodeOf(run, rsc);
  const next = rsc.assignedTo;
  const on = (task: Task, node: Node | null): Action | null =>
    node === null ? null : findAction(graph, rsc, task, node);
  if (current === null && next === null) return [];
  // Without a fence device that it needs, a cluster decides nothing.
  if (!rsc.isManaged || rsc.nextRole === ROLE.unknown) return [];
  const scene: Scene = {
    rsc,
    current,
    next,
    start: on('start', next),
    stop: on('stop', current),
    promote: on('promote', next),
    demote: on('demote', current),
    stops: actionsOf(graph, rsc, 'stop').filter(({ node }) => node !== null),
  };
  const isSameRole =
    rsc.role === rsc.nextRole ||
    (rsc.role === ROLE.started && rsc.nextRole === ROLE.unpromoted) ||
    (rsc.role === ROLE.unpromoted && rsc.nextRole === ROLE.started);
  return isSameRole ? sameRole(scene) : otherRole(scene);
}

const required = (action: Action | null): boolean => action?.isRequired === true;
const blocked = (action: Action | null): boolean => action !== null && !canRun(action);

function sameRole(scene: Scene): readonly ResourceEntry[] {
  const { rsc, current, next, start, stop, promote, demote } = scene;
  if (rsc.role === ROLE.stopped) return [];
  const isMoving = current !== next;
  if (!required(start)) {
    if (rsc.isReloading) return [entry(scene, 'Reload', null)];
    const isPromotedAnew = required(demote) && required(promote);
    return isPromotedAnew ? [entry(scene, 'Re-promote', promote)] : [];
  }
  if (blocked(start)) return [stopOf(scene, stop, stop?.reason ?? start?.reason ?? null)];
  if (isMoving) return [entry(scene, verbOfMove(rsc, start), stop)];
  return [entry(scene, rsc.isFailed ? 'Recover' : 'Restart', stop ?? start)];
}

function verbOfMove({ isFailed }: PrimitiveRsc, start: Action | null): Verb {
  if (isFailed) return 'Recover';
  return start?.isMigration === true ? 'Migrate' : 'Move';
}

function otherRole(scene: Scene): readonly ResourceEntry[] {
  const { rsc, current, next, start, stop } = scene;
  if (stop !== null && (rsc.nextRole === ROLE.stopped || blocked(start))) {
    return stopsOf(scene, stop.reason ?? start?.reason ?? null);
  }
  if (rsc.isFailed && required(stop)) return [entry(scene, 'Recover', stop)];
  if (current !== null && next !== null && current !== next) return [entry(scene, 'Move', stop)];
  if (required(stop)) return [entry(scene, 'Restart', stop)];
  return inPlace(scene);
}

/** A change of role without a stop, or a start. */
function inPlace(scene: Scene): readonly ResourceEntry[] {
  const { rsc, current, next, start, promote, demote } = scene;
  if (rsc.role === ROLE.promoted) return [entry(scene, 'Demote', demote)];
  if (rsc.nextRole === ROLE.promoted) {
    const deciding = blocked(start) ? start : promote;
    return [{ ...entry(scene, 'Promote', deciding), from: current, to: next }];
  }
  return rsc.role === ROLE.stopped ? [entry(scene, 'Start', start)] : [];
}

/** One entry for every node where the resource is active. */
const stopsOf = (scene: Scene, reason: string | null): readonly ResourceEntry[] =>
  scene.stops.map((stop) => stopOf(scene, stop, stop.reason ?? reason));

const stopOf = (
  { rsc, current }: Scene,
  stop: Action | null,
  reason: string | null,
): ResourceEntry => ({
  verb: 'Stop',
  rsc,
  from: stop?.node ?? current,
  to: null,
  fromRole: rsc.role,
  toRole: ROLE.stopped,
  isBlocked: blocked(stop),
  reason,
});

function entry(scene: Scene, verb: Verb, deciding: Action | null): ResourceEntry {
  const { rsc, current, next } = scene;
  const isStart = verb === 'Start';
  return {
    verb,
    rsc,
    from: isStart ? null : current,
    to: next,
    fromRole: rsc.role,
    toRole: rsc.nextRole,
    isBlocked: blocked(deciding),
    reason: deciding?.reason ?? null,
  };
}
