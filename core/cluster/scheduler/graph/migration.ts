/** Plans live migrations, in which the agent moves a running resource (Pacemaker Explained, "Migrating Resources"). */
import { metaFlag, multipleActiveOf } from '../cluster/meta.ts';
import { type Node, isUsable, type PrimitiveRsc, type Run } from '../cluster/model.ts';
import { type Graph, findAction } from './graph.ts';

/** Turns the stop and start of a moving resource into a live migration, if the resource allows it. */
export function planMigration(
  run: Run,
  graph: Graph,
  rsc: PrimitiveRsc,
  current: Node | null,
): void {
  if (current === null || !canMigrate(run, rsc, current)) return;
  const stop = findAction(graph, rsc, 'stop', current);
  const start = findAction(graph, rsc, 'start', rsc.assignedTo);
  if (stop === null || start === null || !stop.isRunnable || !start.isRunnable) return;
  stop.isMigration = true;
  start.isMigration = true;
}

/** True for a healthy resource with `allow-migrate` that moves from one healthy node to another. */
const canMigrate = (run: Run, rsc: PrimitiveRsc, current: Node): boolean =>
  rsc.assignedTo !== null &&
  rsc.assignedTo !== current &&
  (rsc.runningOn.length === 1 ||
    (rsc.runningOn.includes(rsc.assignedTo) && multipleActiveOf(run, rsc) === 'stop_unexpected')) &&
  rsc.isManaged &&
  !rsc.isFailed &&
  !rsc.isStopping &&
  rsc.leftOn.length === 0 &&
  rsc.pending?.task !== 'start' &&
  current.isOnline &&
  !current.isUnclean &&
  isUsable(rsc.assignedTo) &&
  // Another member can take over the connection to a remote node without a break.
  metaFlag(run, rsc, 'allow-migrate', rsc.connectsTo?.kind === 'remote');
