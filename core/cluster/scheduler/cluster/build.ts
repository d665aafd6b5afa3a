/** Builds the resources of a run from the configuration. */
import type { Bundle, Clone, Group, Primitive, Resource } from '../../cib/model.ts';
import { isConnection } from '../../cib/read/resources.ts';
import { parseBoolean } from '../../cib/value.ts';
import { addressesOf, connectionsOf, containersOf, enterContainers, insideOf } from './bundle.ts';
import { nodeNameOf } from './container.ts';
import { cloneSettings, plainSettings } from './clone-settings.ts';
import { metaFlag, metaOf, metaScore, targetRoleOf } from './meta.ts';
import {
  type Node,
  type Candidate,
  type CloneRsc,
  type GroupRsc,
  type InstanceRsc,
  type PrimitiveRsc,
  type Replica,
  type Rsc,
  childrenOf,
  cloneOf,
  primitivesIn,
  ROLE,
  type Run,
} from './model.ts';

/** The limit for instances of a clone; more would only slow down the scheduler. */
const INSTANCES_MAX = 1000;

/** Adds all configured resources to the run, sorted by falling priority. */
export function buildResources(run: Run, guests: readonly Primitive[]): void {
  const { resources } = run.cib;
  const bundles = run.cib.bundles.map((bundle) => buildBundle(run, bundle));
  const bundlesAt = (index: number): readonly Rsc[] =>
    run.cib.bundles.flatMap(({ position }, at) => (position === index ? (bundles[at] ?? []) : []));
  const built = [
    ...resources.flatMap((one, index) => [...bundlesAt(index), buildResource(run, one, index)]),
    ...bundlesAt(resources.length),
    ...guests.map(buildImplicit),
  ];
  for (const rsc of built) register(run, rsc);
  for (const rsc of built) finish(run, rsc);
  for (const [index, bundle] of run.cib.bundles.entries()) {
    const [containers] = bundles[index] ?? [];
    if (containers?.kind !== 'clone') continue;
    if (containers.inside !== null) enterContainers(run, bundle, containers.inside);
    run.replicas.push(...replicasOf(run, bundle, containers));
  }
  for (const rsc of built.flatMap(primitivesIn)) connect(run, rsc);
  run.resources.push(...built.toSorted((a, b) => b.priority - a.priority));
}

function buildResource(run: Run, resource: Resource, position: number): Rsc {
  switch (resource.kind) {
    case 'primitive':
      return buildPrimitive(resource, null, null);
    case 'group':
      return buildGroup(resource, null, null);
    case 'clone':
      return buildClone(run, resource, run.nodes.length - laterNodes(run, position));
  }
}

/** The nodes inside bundles that come after the position; a clone before them has no instances for these. */
function laterNodes({ cib }: Run, position: number): number {
  const listed = new Set(cib.nodes.map(({ name }) => name));
  return cib.bundles
    .filter((bundle) => bundle.position > position)
    .flatMap(connectionsOf)
    .filter(({ id }) => !listed.has(id)).length;
}

/** Finds the machine that the resource runs in, and the node that it connects to. */
export function connect(run: Run, rsc: PrimitiveRsc): void {
  if (run.cib.isOneHost === true) return;
  const container = run.rscById.get(metaOf(run, rsc, 'container') ?? '');
  if (container?.kind === 'primitive' && container !== rsc && rsc.container === null) {
    rsc.container = container;
    container.contents.push(rsc);
  }
  const node = isConnection(rsc.primitive) ? run.nodeById.get(rsc.id) : undefined;
  if (node === undefined || node.kind === 'member') return;
  rsc.connectsTo = node;
  node.connection = rsc;
}

const idOf = (id: string, instance: number | null): string =>
  instance === null ? id : `${id}:${instance}`;

type Configured = Pick<
  Primitive,
  'id' | 'metaAttributes' | 'instanceAttributes' | 'attributesByNode'
>;

const common = (
  { id, metaAttributes, instanceAttributes, attributesByNode }: Configured,
  instance: number | null,
): Omit<PrimitiveRsc, 'kind' | 'parent' | 'primitive' | keyof PrimitiveState> => ({
  id: idOf(id, instance),
  metaAttributes,
  instanceAttributes,
  attributesByNode,
  metaCache: new Map(),
  instance,
  isManaged: true,
  isMaintenance: false,
  isBlocked: false,
  isOrphan: false,
  priority: 0,
  sortIndex: 0,
  nextRole: ROLE.unknown,
  candidates: new Map(),
  isSharingCandidates: false,
  locations: [],
  dependentIn: [],
  primaryIn: [],
  isUnassigned: true,
  isAssigning: false,
  isMerging: false,
});

type PrimitiveState = Pick<
  PrimitiveRsc,
  | 'historyId'
  | 'role'
  | 'runningOn'
  | 'records'
  | 'knownOn'
  | 'isFailed'
  | 'needsStop'
  | 'isFailureIgnored'
  | 'isRoleInDoubt'
  | 'isReloading'
  | 'leftOn'
  | 'isImplicit'
  | 'container'
  | 'contents'
  | 'connectsTo'
  | 'pending'
  | 'clearFailures'
  | 'assignedTo'
  | 'isTicketLost'
  | 'isFrozen'
  | 'isStopping'
  | 'isPromotionBanned'
  | 'whyNot'
>;

export const buildPrimitive = (
  primitive: Primitive,
  parent: GroupRsc | CloneRsc | null,
  instance: number | null,
): PrimitiveRsc => ({
  kind: 'primitive',
  ...common(primitive, instance),
  parent,
  primitive,
  historyId: null,
  role: ROLE.stopped,
  runningOn: [],
  records: new Map(),
  knownOn: new Set(),
  isFailed: false,
  needsStop: false,
  isFailureIgnored: false,
  isRoleInDoubt: false,
  isReloading: false,
  leftOn: [],
  isImplicit: false,
  container: null,
  contents: [],
  connectsTo: null,
  pending: null,
  clearFailures: new Set(),
  assignedTo: null,
  isTicketLost: false,
  isFrozen: false,
  isStopping: false,
  isPromotionBanned: false,
  whyNot: null,
});

function buildGroup(group: Group, parent: CloneRsc | null, instance: number | null): GroupRsc {
  const flag = (name: string): boolean =>
    parseBoolean(group.metaAttributes.get(name) ?? '') ?? true;
  const rsc: GroupRsc = {
    kind: 'group',
    ...common(group, instance),
    parent,
    group,
    members: [],
    isOrdered: flag('ordered'),
    isColocated: flag('collocated'),
  };
  rsc.members.push(...group.members.map((member) => buildPrimitive(member, rsc, instance)));
  return rsc;
}

function buildClone(run: Run, clone: Clone, nodes: number): CloneRsc {
  const settings = cloneSettings(run.cib, clone, nodes);
  const rsc: CloneRsc = {
    kind: 'clone',
    ...common(clone, null),
    ...settings,
    max: Math.min(settings.max, INSTANCES_MAX),
    parent: null,
    instances: [],
    isBundle: false,
    ignoresWishes: false,
    inside: null,
    isPromotable: clone.isPromotable,
  };
  // At least one instance is needed, to describe the state of a clone with clone-max=0.
  for (let number = 0; number < Math.max(rsc.max, 1); number += 1) addInstance(rsc, clone.child);
  for (const id of [clone.child.id, ...memberIds(clone.child)]) run.cloneByChild.set(id, rsc);
  return rsc;
}

const buildImplicit = (primitive: Primitive): Rsc => ({
  ...buildPrimitive(primitive, null, null),
  isImplicit: true,
});

/** The containers of the bundle, their addresses and connections, then what runs inside them. */
function buildBundle(run: Run, bundle: Bundle): readonly Rsc[] {
  const { id, replicas, replicasPerHost, child, metaAttributes } = bundle;
  const plain = { instanceAttributes: new Map(), attributesByNode: null };
  const containers: CloneRsc = {
    kind: 'clone',
    ...common({ id, metaAttributes, ...plain }, null),
    ...plainSettings,
    isInterleaved: parseBoolean(metaAttributes.get('interleave') ?? '') ?? false,
    max: replicas,
    nodeMax: replicasPerHost,
    parent: null,
    instances: [],
    isBundle: true,
    ignoresWishes: false,
    inside: child === null ? null : buildClone(run, insideOf(bundle, child), run.nodes.length),
    isPromotable: false,
  };
  for (const [number, primitive] of containersOf(bundle).entries()) {
    const container = buildPrimitive(primitive, containers, null);
    containers.instances.push({ ...container, instance: number, isImplicit: true });
  }
  const around = [...addressesOf(bundle), ...connectionsOf(bundle)].map(buildImplicit);
  return [containers, ...around, ...(containers.inside === null ? [] : [containers.inside])];
}

function replicasOf(run: Run, bundle: Bundle, { instances, inside }: CloneRsc): readonly Replica[] {
  const addresses = addressesOf(bundle);
  return instances.flatMap((container, number) => {
    if (container.kind !== 'primitive') return [];
    const id = inside === null ? container.id : nodeNameOf(bundle, number);
    const address = run.rscById.get(addresses[number]?.id ?? '') ?? null;
    return [{ id, container, address, inside: inside?.instances[number] ?? null }];
  });
}

const memberIds = (child: Clone['child']): readonly string[] =>
  child.kind === 'group' ? child.members.map(({ id }) => id) : [];

function addInstance(clone: CloneRsc, child: Clone['child']): InstanceRsc {
  const number = clone.instances.length;
  const instance =
    child.kind === 'group'
      ? buildGroup(child, clone, number)
      : buildPrimitive(child, clone, number);
  clone.instances.push(instance);
  return instance;
}

/** Adds an instance above the clone's limit, for one that was found running; null when the clone has no instance to copy. */
export function addOrphanInstance(run: Run, clone: CloneRsc): InstanceRsc | null {
  const [pattern] = clone.instances;
  if (pattern === undefined) return null;
  const instance = addInstance(clone, pattern.kind === 'group' ? pattern.group : pattern.primitive);
  register(run, instance);
  finish(run, instance);
  for (const rsc of [instance, ...childrenOf(instance)]) rsc.isOrphan = true;
  return instance;
}

export function register(run: Run, rsc: Rsc): void {
  run.rscById.set(rsc.id, rsc);
  for (const child of childrenOf(rsc)) register(run, child);
}

/** Sets the values that depend on meta attributes of the parents. */
export function finish(run: Run, rsc: Rsc): void {
  const { settings } = run;
  rsc.priority = metaScore(run, rsc, 'priority', 0);
  rsc.isMaintenance = settings.isMaintenance || metaFlag(run, rsc, 'maintenance', false);
  rsc.isManaged = !rsc.isMaintenance && metaFlag(run, rsc, 'is-managed', true);
  rsc.nextRole = targetRoleOf(run, rsc, cloneOf(rsc)?.isPromotable === true);
  // A guest node is where its machine is, without a constraint of its own.
  const isOpen = settings.isSymmetric || (rsc.kind === 'primitive' && rsc.isImplicit);
  rsc.isSharingCandidates = isOpen && cloneOf(rsc) === null;
  if (isOpen)
    rsc.candidates = rsc.isSharingCandidates ? run.initialScores : initialScores(run.nodes);
  for (const child of childrenOf(rsc)) finish(run, child);
}

export const initialScores = (nodes: readonly Node[]): Map<Node, Candidate> =>
  new Map(nodes.map((node) => [node, { score: node.initialScore, count: 0 }]));

/** The resource-stickiness; the default is 1 for instances of clones, else 0. */
export const stickinessOf = (run: Run, rsc: PrimitiveRsc): number =>
  metaScore(run, rsc, 'resource-stickiness', rsc.instance === null ? 0 : 1);
