/** Adds probes, which find out where resources run. */
import { guestIn, machineOf } from '../cluster/connections.ts';
import {
  type Node,
  type CloneRsc,
  type PrimitiveRsc,
  type Rsc,
  primitivesIn,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { isDiscoveredOn } from '../placement/resource-discovery.ts';
import { type Action, RULE } from './action.ts';
import { type Graph, actionFor, actionsOf, order } from './graph.ts';

export function scheduleProbes(run: Run, graph: Graph): void {
  if (!run.settings.isProbing) return;
  const inBundles = new Set(run.replicas.map(({ inside }) => inside?.parent));
  const outside = run.resources.filter(
    (rsc) => !rsc.isOrphan && (rsc.kind !== 'clone' || !inBundles.has(rsc)),
  );
  for (const node of run.nodes) {
    if (!node.isOnline || node.isUnclean || isNewGuest(node)) continue;
    const machine = machineOf(node);
    const replica = run.replicas.find(({ container }) => container === machine);
    const inside = replica === undefined ? outside : [replica.inside ?? []].flat();
    for (const rsc of inside) probeOn(graph, node, rsc);
  }
}

/** Nothing runs yet in a guest node whose machine will start, or start anew. */
function isNewGuest(node: Node): boolean {
  const machine = machineOf(node);
  if (machine === null) return false;
  const isMoving = machine.assignedTo !== null && !machine.runningOn.includes(machine.assignedTo);
  return isMoving || machine.isFailed || machine.nextRole === ROLE.stopped;
}

function probeOn(graph: Graph, node: Node, rsc: Rsc): void {
  if (rsc.kind === 'clone' && !rsc.isUnique) {
    probeAnonymous(graph, node, rsc);
    return;
  }
  // Containers have names of their own. Other instances start when the places of all are known.
  const isTogether = rsc.kind === 'clone' && !rsc.isBundle;
  for (const one of primitivesIn(rsc)) {
    if (one.knownOn.has(node) || !isToProbe(one, node)) continue;
    const action = addProbe(graph, node, one);
    if (isTogether) startAfter(graph, action, { rsc, rules: RULE.blocksThen });
    else startAfter(graph, action, { rsc: one, rules: RULE.asymmetric });
  }
}

/** What is in a container is known with it. */
const isToProbe = (rsc: PrimitiveRsc, node: Node): boolean =>
  (node.kind === 'member' || !isForMembers(rsc)) &&
  (rsc.container === null || rsc.connectsTo !== null) &&
  isDiscoveredOn(rsc, node);

const isForMembers = (rsc: PrimitiveRsc): boolean =>
  rsc.primitive.class === 'stonith' || rsc.connectsTo !== null || guestIn(rsc) !== null;

/** One probe per node is enough for each primitive of an anonymous clone. */
function probeAnonymous(graph: Graph, node: Node, clone: CloneRsc): void {
  const [pattern] = clone.instances;
  if (pattern === undefined) return;
  for (const { primitive } of primitivesIn(pattern)) {
    const all = clone.instances.flatMap((instance) =>
      primitivesIn(instance).filter((one) => one.primitive.id === primitive.id),
    );
    if (all.some((one) => one.knownOn.has(node) || !isToProbe(one, node))) continue;
    const siblings = all.filter(({ isOrphan }) => !isOrphan);
    const chosen = siblings.find(({ assignedTo }) => assignedTo === node) ?? siblings[0];
    if (chosen === undefined) continue;
    startAfter(graph, addProbe(graph, node, chosen), { rsc: clone, rules: RULE.asymmetric });
  }
}

function addProbe(graph: Graph, node: Node, rsc: PrimitiveRsc): Action {
  const action = actionFor(graph, { task: 'monitor', rsc, node, isRunnable: !node.isPending });
  action.isRequired = true;
  return action;
}

interface Waiting {
  readonly rsc: Rsc;
  /** `asymmetric`: what runs already is not affected. */
  readonly rules: number;
}

/** Starts wait for the probe, and are blocked only when its node is still joining, not when a connection to the node fails to start. */
function startAfter(graph: Graph, probe: Action, { rsc, rules }: Waiting): void {
  for (const start of actionsOf(graph, rsc, 'start')) {
    order(graph, probe, start, probe.isRunnable ? RULE.none : rules);
  }
}
