/** Places resources and their containers or virtual machines together, and keeps both off nodes that cannot run them. */
import { isTrueWord, SCORE_INFINITY } from '../../cib/value.ts';
import { guestIn, machineOf } from '../cluster/connections.ts';
import {
  type Node,
  type PrimitiveRsc,
  type Rsc,
  allPrimitives,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { addColocation, BY_NAME } from './colocation.ts';
import { ban } from './location.ts';

/** The id of colocations that keep an address or connection beside its container. */
export const WITH_CONTAINER = 'resource-with-container';

export function placeContainers(run: Run): void {
  for (const { address, container } of run.replicas)
    if (address !== null) join(address, container, SCORE_INFINITY);
  for (const rsc of allPrimitives(run)) {
    if (rsc.container !== null) joinContainer(run, rsc, rsc.container);
    const isForMembers = rsc.connectsTo !== null || rsc.primitive.class === 'stonith';
    const isVirtualMachine = guestIn(rsc) !== null && rsc.parent?.kind !== 'clone';
    if (isForMembers || isVirtualMachine) banWhere(run, rsc, ({ kind }) => kind !== 'member');
  }
}

/** A resource runs inside the guest node that its container provides; without one, on the node of the container. */
function joinContainer(run: Run, rsc: PrimitiveRsc, container: PrimitiveRsc): void {
  const inside = container.connectsTo ?? guestIn(container);
  if (rsc.connectsTo === null && inside !== null) {
    banWhere(run, rsc, (node) => node !== inside);
    return;
  }
  // The container of a bundle may be on a remote node, where no connection can be.
  join(rsc, container, container.parent?.kind === 'clone' ? 10_000 : SCORE_INFINITY);
}

const join = (dependent: Rsc, primary: PrimitiveRsc, score: number): void => {
  addColocation({
    id: WITH_CONTAINER,
    dependent,
    primary,
    dependentRole: ROLE.unknown,
    primaryRole: ROLE.unknown,
    score,
    attribute: BY_NAME,
    hasInfluence: true,
    isExplicit: false,
  });
};

function banWhere(run: Run, rsc: PrimitiveRsc, isClosed: (node: Node) => boolean): void {
  for (const node of run.nodes) if (isClosed(node)) ban(rsc, node);
}

/** With its connection placed, a remote node can run resources in this transition. */
export function openRemoteNode(connection: PrimitiveRsc): void {
  const { connectsTo: node, assignedTo, isManaged, nextRole } = connection;
  if (node === null) return;
  const isUp = assignedTo !== null && nextRole !== ROLE.stopped;
  if (node.kind !== 'guest' && !isUp) {
    node.isShuttingDown = true;
    return;
  }
  // Nothing else than its own resource can run in a bundle, which waits for the container.
  node.lacksMachine = !isUp && machineOf(node)?.parent?.kind !== 'clone';
  node.isOnline = true;
  // An unmanaged connection keeps what runs on the node as it is, but can still be used.
  if (!isManaged) node.isMaintenance = isTrueWord(node.attributes.get('maintenance') ?? '');
  // Another member can connect to it and see what runs there.
  if (isUp && node.isSavedByConnection) node.isUnclean = false;
}
