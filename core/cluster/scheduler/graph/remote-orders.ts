/**
 * Orders what happens on remote and guest nodes after the start of the connection to the node, and before its stop
 * (Pacemaker Remote).
 */
import { machineOf } from '../cluster/connections.ts';
import { currentNodeOf } from '../cluster/current-node.ts';
import {
  type Node,
  type PrimitiveRsc,
  type Rsc,
  markUnclean,
  ROLE,
  type Run,
  allPrimitives,
} from '../cluster/model.ts';
import { type Action, RULE } from './action.ts';
import { firstActions } from './configured-orders.ts';
import { type Graph, actionsOf, order } from './graph.ts';

/** Orders resources with the container they run in, and everything on the nodes that resources connect to. */
export function orderRemotes(run: Run, graph: Graph): void {
  for (const rsc of allPrimitives(run)) if (rsc.container !== null) orderInContainer(graph, rsc);
  for (const { address, container } of run.replicas) {
    if (address === null) continue;
    startFirst(graph, address, actionsOf(graph, container, 'start'));
    for (const stop of actionsOf(graph, container, 'stop'))
      stopLast(graph, stop, address, RULE.none);
  }
  for (const node of run.nodes) {
    if (node.kind !== 'remote' || node.isOnline || node.connection === null) continue;
    if (connectionState(run, { node, connection: node.connection }) !== 'lost') continue;
    markUnclean(node, 'the connection is unrecoverable');
  }
  for (const action of graph.actions) {
    const { node, rsc } = action;
    if (node === null || rsc === null || node.connection === null) continue;
    const place: Place = { node, connection: node.connection };
    if (node.kind === 'guest') orderOnGuest(graph, action, place);
    else orderOnRemote(run, graph, action, place);
  }
}

interface Place {
  readonly node: Node;
  readonly connection: PrimitiveRsc;
}

/** A resource in a guest node is ordered with the connection to this node instead. */
function orderInContainer(graph: Graph, rsc: PrimitiveRsc): void {
  const { container } = rsc;
  if (container === null || rsc.assignedTo?.connection?.container === container) return;
  startFirst(graph, container, actionsOf(graph, rsc, 'start'), RULE.requiresThen);
  for (const stop of actionsOf(graph, rsc, 'stop')) {
    for (const end of actionsOf(graph, container, 'stop'))
      order(graph, stop, end, RULE.requiresFirst);
  }
}

function startFirst(
  graph: Graph,
  rsc: Rsc,
  thens: readonly Action[],
  rules: number = RULE.none,
): void {
  if (thens.length === 0) return;
  for (const start of firstActions(graph, { rsc, action: 'start' })) {
    for (const then of thens) order(graph, start, then, rules | RULE.blocksThen);
  }
}

function stopLast(graph: Graph, action: Action, rsc: Rsc, rules: number): void {
  for (const stop of actionsOf(graph, rsc, 'stop')) order(graph, action, stop, rules);
}

const isUp = ({ task }: Action): boolean => task === 'start' || task === 'promote';
const isDown = ({ task }: Action): boolean => task === 'stop' || task === 'demote';

function orderOnGuest(graph: Graph, action: Action, { node, connection }: Place): void {
  const machine = machineOf(node);
  if (isDown(action)) {
    // The end of a failed machine is the end of everything in it.
    if (machine?.isFailed !== true) stopLast(graph, action, connection, RULE.none);
    return;
  }
  if (isUp(action) && machine !== null) startFirst(graph, machine, [action], RULE.requiresThen);
  startFirst(graph, connection, [action]);
}

/** `lost`: the node can only be fenced. `unknown`: a new connection will show its state. */
type Connection = 'alive' | 'stopped' | 'lost' | 'unknown';

export function connectionState(run: Run, { node, connection }: Place): Connection {
  const host = currentNodeOf(run, connection);
  if (connection.assignedTo === null || connection.nextRole === ROLE.stopped) {
    if (host?.isUnclean === true || connection.isFailed) return 'lost';
    return 'stopped';
  }
  if (host === null || host.isUnclean || !host.isOnline) return 'unknown';
  return node.isOnline && !connection.isFailed ? 'alive' : 'unknown';
}

function orderOnRemote(run: Run, graph: Graph, action: Action, place: Place): void {
  const { connection, node } = place;
  const state = connectionState(run, place);
  if (isUp(action)) {
    startFirst(graph, connection, [action], state === 'lost' ? RULE.requiresThen : RULE.none);
  } else if (action.task === 'stop') {
    if (state === 'alive') stopLast(graph, action, connection, RULE.requiresFirst);
    else if (state === 'lost') {
      markUnclean(node, 'resources are active but connection is unrecoverable');
    } else if (connection.nextRole === ROLE.stopped) {
      stopLast(graph, action, connection, RULE.requiresFirst);
    } else startFirst(graph, connection, [action]);
  } else if (action.task === 'demote') {
    if (state === 'unknown') startFirst(graph, connection, [action]);
  } else if (state === 'stopped' && connection.runningOn.length > 0) {
    // What still runs there must be known before the connection ends.
    stopLast(graph, action, connection, RULE.blocksThen);
  } else startFirst(graph, connection, [action]);
}
