/**
 * Adds notifications for clones with `notify=true`: all active instances are informed before and
 * after instances start, stop, or are promoted or demoted.
 */
import {
  type Node,
  type CloneRsc,
  type PrimitiveRsc,
  primitivesIn,
  type Run,
} from '../cluster/model.ts';
import type { NotifyCall } from '../notification.ts';
import { type Action, type Task, isWanted, RULE } from './action.ts';
import { type Graph, actionFor, actionsOf, addPart, findAction, order } from './graph.ts';

/** The operations in the order in which they happen. */
const phases: readonly (readonly [operation: NotifyCall['operation'], end: Task])[] = [
  ['demote', 'demoted'],
  ['stop', 'stopped'],
  ['start', 'running'],
  ['promote', 'promoted'],
];

/** Runs when all other actions are decided, as notifications do not influence them. */
export function scheduleNotifications(run: Run, graph: Graph): void {
  for (const rsc of run.resources) {
    if (rsc.kind !== 'clone' || !rsc.isNotified) continue;
    let last: Action | null = null;
    for (const [operation, end] of phases)
      last = schedulePhase(graph, rsc, { operation, end, last });
  }
}

interface Phase {
  readonly operation: NotifyCall['operation'];
  readonly end: Task;
  /** The end of the previous phase's notifications; null when there were none. */
  readonly last: Action | null;
}

/** Returns the last action of the phase, or that of the previous phase when nothing happens in this one. */
function schedulePhase(
  graph: Graph,
  clone: CloneRsc,
  { operation, end, last }: Phase,
): Action | null {
  const [begin] = actionsOf(graph, clone, operation);
  const [done] = actionsOf(graph, clone, end);
  if (begin === undefined || done === undefined || !isWanted(begin)) return last;
  const before = notifyAll(
    graph,
    clone,
    { type: 'pre', operation },
    { step: begin, word: operation },
  );
  const after = notifyAll(graph, clone, { type: 'post', operation }, { step: done, word: end });
  if (last !== null) order(graph, last, before.gate, RULE.none);
  order(graph, before.confirmed, begin, RULE.none);
  order(graph, done, after.gate, RULE.none);
  for (const rsc of primitivesIn(clone)) holdMonitors(graph, rsc, after.confirmed);
  return after.confirmed;
}

interface Notifications {
  readonly gate: Action;
  readonly confirmed: Action;
}

function notifyAll(
  graph: Graph,
  clone: CloneRsc,
  notify: NotifyCall,
  { step, word }: { readonly step: Action; readonly word: string },
): Notifications {
  const gateFor = (name: string): Action => {
    const gate = actionFor(graph, { task: 'gate', rsc: null, node: null, isPseudo: true, name });
    addPart(gate, step);
    return gate;
  };
  const gate = gateFor(`${clone.id}_${notify.type}_notify_${word}_0`);
  const confirmed = gateFor(`${clone.id}_confirmed-${notify.type}_notify_${word}_0`);
  order(graph, gate, confirmed, RULE.none);
  for (const rsc of primitivesIn(clone)) {
    for (const node of notifiedNodes(graph, rsc, notify)) {
      const name = `${rsc.id}_${notify.type}_notify_${notify.operation}`;
      const notification = actionFor(graph, { task: 'notify', rsc, node, name, notify });
      notification.isRequired = true;
      order(graph, gate, notification, RULE.none);
      order(graph, notification, confirmed, RULE.none);
    }
  }
  return { gate, confirmed };
}

/** The nodes where the instance is active at the time of the notification. */
function notifiedNodes(graph: Graph, rsc: PrimitiveRsc, notify: NotifyCall): readonly Node[] {
  const happens = (task: Task, node: Node): boolean => {
    const action = findAction(graph, rsc, task, node);
    return action !== null && isWanted(action);
  };
  const { type, operation } = notify;
  const hasStopped = operation === 'stop' ? type === 'post' : operation !== 'demote';
  const hasStarted = operation === 'promote' || (operation === 'start' && type === 'post');
  const stay = rsc.runningOn.filter((node) => !hasStopped || !happens('stop', node));
  const place = rsc.assignedTo;
  const comes = hasStarted && place !== null && happens('start', place) && !stay.includes(place);
  return [...stay, ...(comes ? [place] : [])].filter(canBeNotified);
}

const canBeNotified = (node: Node): boolean => node.isOnline && !node.isUnclean && !node.isPending;

/** Recurring monitors begin after the notifications. */
function holdMonitors(graph: Graph, rsc: PrimitiveRsc, confirmed: Action): void {
  for (const monitor of actionsOf(graph, rsc, 'monitor')) {
    if (monitor.intervalMs > 0) order(graph, confirmed, monitor, RULE.none);
  }
}
