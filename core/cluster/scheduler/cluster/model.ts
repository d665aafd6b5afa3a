/** What a run of the scheduler works on: resources with the instances of clones, nodes, and the run itself. */
import type {
  Group,
  ResourceHistory,
  Options,
  OptionsByNode,
  Primitive,
  Cib,
  Discovery,
} from '../../cib/model.ts';
import type { CloneSettings } from './clone-settings.ts';
import type { Health } from './health.ts';
import type { Doubts } from '../ticket-doubt.ts';
import type { Settings } from './settings.ts';

/** Numbered so that a higher role includes the lower ones. */
export const ROLE = { unknown: 0, stopped: 1, started: 2, unpromoted: 3, promoted: 4 } as const;
export type Role = (typeof ROLE)[keyof typeof ROLE];

/** The claim of one node to a resource. */
export interface Candidate {
  score: number;
  /** For clones: the number of instances placed or promoted on the node in this run. */
  count: number;
}

/** Scores of nodes for a resource, from a constraint or from node health. */
export interface Location {
  readonly id: string;
  readonly scores: ReadonlyMap<Node, number>;
  readonly discovery: Discovery;
  /** The role that the scores hold for; `promoted` scores influence only the promotion. */
  readonly role: Role;
}

/** Places the dependent on the node of the primary, or away from it. */
export interface Colocation {
  readonly id: string;
  readonly dependent: Rsc;
  readonly primary: Rsc;
  /** `unknown` means any role. */
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  readonly score: number;
  /** `#uname`, or the attribute by which nodes with equal values count as one place. */
  readonly attribute: string;
  /** True when the dependent's scores can move a running primary. */
  readonly hasInfluence: boolean;
  /** True for a configured constraint, false for the members of a group. */
  readonly isExplicit: boolean;
}

interface Common {
  /** The id, for instances with their number: `a:0`. */
  readonly id: string;
  readonly parent: GroupRsc | CloneRsc | null;
  readonly metaAttributes: Options;
  /** Its own attributes; `parametersOf` adds inherited ones. */
  readonly instanceAttributes: Options;
  readonly attributesByNode: OptionsByNode;
  /** Results of earlier lookups of meta attributes. */
  readonly metaCache: Map<string, string | null>;
  /** The number of the clone instance that it belongs to; null outside clones. */
  readonly instance: number | null;
  isManaged: boolean;
  isMaintenance: boolean;
  isBlocked: boolean;
  /** Deleted from the configuration, or an instance above the limit of its clone. */
  isOrphan: boolean;
  /** As configured; for instances of promotable clones, later their promotion score. */
  priority: number;
  sortIndex: number;
  nextRole: Role;
  candidates: Map<Node, Candidate>;
  /** The candidates may still be `initialScores` of the run, which must not change. */
  isSharingCandidates: boolean;
  readonly locations: Location[];
  /** Colocations where it is the dependent, and where it is the primary. */
  readonly dependentIn: Colocation[];
  readonly primaryIn: Colocation[];
  isUnassigned: boolean;
  isAssigning: boolean;
  /** Set while its scores are merged into others, to end loops of colocations. */
  isMerging: boolean;
}

export interface PrimitiveRsc extends Common {
  readonly kind: 'primitive';
  readonly primitive: Primitive;
  readonly parent: GroupRsc | CloneRsc | null;
  /** The id in the operation history, which has no number for anonymous instances. */
  historyId: string | null;
  role: Role;
  readonly runningOn: Node[];
  readonly records: Map<Node, ResourceHistory>;
  /** Nodes where it was probed. */
  readonly knownOn: Set<Node>;
  isFailed: boolean;
  /** It must be stopped to recover from its failure. */
  needsStop: boolean;
  isFailureIgnored: boolean;
  /** It counts as unpromoted after a failure that does not prove this. */
  isRoleInDoubt: boolean;
  /** Its changed parameters need only a reload, no restart. */
  isReloading: boolean;
  /** Old nodes of live migrations, where it must still be stopped. */
  readonly leftOn: Node[];
  /** Added by the cluster itself, which alone knows its parameters. */
  isImplicit: boolean;
  /** The container or virtual machine that it runs in, which decides its node. */
  container: PrimitiveRsc | null;
  /** The resources that run in it. */
  readonly contents: PrimitiveRsc[];
  /** The remote or guest node that it connects the cluster to. */
  connectsTo: Node | null;
  /** A running operation. */
  pending: { readonly task: string; readonly node: Node } | null;
  /** Nodes whose fail counts must be cleared. */
  readonly clearFailures: Set<Node>;
  assignedTo: Node | null;
  /** It must not run, because its ticket is lost. */
  isTicketLost: boolean;
  /** Its ticket is lost, but loss-policy freeze leaves it running; it cannot be restarted. */
  isFrozen: boolean;
  /** Its stop is running, and must be completed even if the resource should run again. */
  isStopping: boolean;
  /** It must not be promoted, because its ticket is lost. */
  isPromotionBanned: boolean;
  /** For people: the ticket, failure or option that stops it or leaves it unmanaged. */
  whyNot: string | null;
}

export interface GroupRsc extends Common {
  readonly kind: 'group';
  readonly group: Group;
  readonly parent: CloneRsc | null;
  readonly members: PrimitiveRsc[];
  readonly isOrdered: boolean;
  readonly isColocated: boolean;
}

export interface CloneRsc extends Common, CloneSettings {
  readonly kind: 'clone';
  readonly parent: null;
  readonly instances: (PrimitiveRsc | GroupRsc)[];
  /** The clone stands for a bundle, and its instances are the containers. */
  readonly isBundle: boolean;
  /** Of a bundle: the clone of what runs inside the containers. */
  inside: CloneRsc | null;
  readonly isPromotable: boolean;
  /** Every node gets an instance, so that older versions let no wish of others choose the node of one. */
  ignoresWishes: boolean;
}

/** The parameters that the resource itself sets for agents on this node. */
export const ownParameters = (
  { instanceAttributes, attributesByNode }: Pick<Common, 'instanceAttributes' | 'attributesByNode'>,
  node: Node,
): Options => attributesByNode?.get(node.name) ?? instanceAttributes;

export type Rsc = PrimitiveRsc | GroupRsc | CloneRsc;
export type InstanceRsc = PrimitiveRsc | GroupRsc;

export function childrenOf(rsc: Rsc): readonly (PrimitiveRsc | GroupRsc)[] {
  if (rsc.kind === 'primitive') return [];
  return rsc.kind === 'group' ? rsc.members : rsc.instances;
}

/** The primitive itself, or all primitives inside the resource. */
export function primitivesIn(rsc: Rsc): readonly PrimitiveRsc[] {
  if (rsc.kind === 'primitive') return [rsc];
  return rsc.kind === 'group' ? rsc.members : rsc.instances.flatMap(primitivesIn);
}

/** The top-level resource it belongs to. */
export function topOf(rsc: Rsc): Rsc {
  let top: Rsc = rsc;
  while (top.parent !== null) top = top.parent;
  return top;
}

/** The clone around the resource, or null. */
export function cloneOf(rsc: Rsc): CloneRsc | null {
  const top = topOf(rsc);
  return top.kind === 'clone' ? top : null;
}

/** True for instances of an anonymous clone, which cannot be told apart. */
export const isAnonymous = (rsc: Rsc): boolean => cloneOf(rsc)?.isUnique === false;

/** The id without the number of the instance: `a` for `a:0`. */
export const withoutNumber = (id: string): string => id.replace(/:[0-9]+$/, '');

/** The nodes where any part of the resource is active. */
export function activeNodes(rsc: Rsc): readonly Node[] {
  if (rsc.kind === 'primitive') return rsc.runningOn;
  return [...new Set(primitivesIn(rsc).flatMap(({ runningOn }) => runningOn))];
}

/** The nodes that any part of the resource is assigned to. */
export function assignedNodes(rsc: Rsc): readonly Node[] {
  if (rsc.kind === 'primitive') return rsc.assignedTo === null ? [] : [rsc.assignedTo];
  return [...new Set(primitivesIn(rsc).flatMap(({ assignedTo }) => assignedTo ?? []))];
}

/** The highest present role of its primitives. */
export function currentRole(rsc: Rsc): Role {
  if (rsc.kind === 'primitive') return rsc.role;
  return highest(primitivesIn(rsc).map(({ role }) => role));
}

/** The highest planned role of its primitives. */
export function plannedRole(rsc: Rsc): Role {
  if (rsc.kind === 'primitive') return rsc.nextRole;
  return highest(primitivesIn(rsc).map(({ nextRole }) => nextRole));
}

const highest = (roles: readonly Role[]): Role =>
  roles.reduce<Role>((top, role) => (role > top ? role : top), ROLE.unknown);

/** Complete once the status is read; afterwards only `assignedCount` and `free` change. */
export interface Node {
  readonly id: string;
  readonly name: string;
  readonly kind: 'member' | 'remote' | 'guest';
  /** Of a remote or guest node: the resource that connects the cluster to it. */
  connection: PrimitiveRsc | null;
  /** A guest node whose machine must be recovered before the node is used again. */
  needsReset: boolean;
  /** An unclean remote node that need not be fenced if its connection can move to another node. */
  isSavedByConnection: boolean;
  /** Permanent and transient attributes in one table; the transient value wins. */
  readonly attributes: Map<string, string>;
  isOnline: boolean;
  isUnclean: boolean;
  /** The node is joining the cluster, and cannot run actions yet. */
  isPending: boolean;
  isStandby: boolean;
  /** Standby because of a failure with on-fail=standby. */
  isStandbyOnFail: boolean;
  isMaintenance: boolean;
  isShuttingDown: boolean;
  /** The machine of this guest node will not run. */
  lacksMachine: boolean;
  /** The cluster has never seen the node. */
  isUnseen: boolean;
  /** The CIB has an entry for the node. A remote or guest node gets one with its first connection. */
  readonly isListed: boolean;
  /** Null when node health is not used. */
  readonly health: Health | null;
  /** Why it is unclean; the first reason found stays. */
  uncleanReason: string | null;
  /** The score that the node has for every resource before constraints apply. */
  readonly initialScore: number;
  /** The number of resources assigned to the node in this run. */
  assignedCount: number;
  /** The capacity that the assigned resources have left. */
  readonly free: Map<string, number>;
}

/** True when the node can run resources. */
export const isUsable = (node: Node): boolean => !node.lacksMachine && isOpen(node);

/** True also for a guest node whose machine will not run: what can be nowhere else waits for it. */
export const isOpen = (node: Node): boolean =>
  node.isOnline &&
  !node.isUnclean &&
  !node.isPending &&
  !node.isStandby &&
  !node.isShuttingDown &&
  !node.isMaintenance;

/** Marks the node for fencing; the first reason is kept. A guest node is fenced by a restart of its machine. */
export function markUnclean(node: Node, reason: string): void {
  if (node.kind === 'guest') {
    resetGuest(node);
    return;
  }
  if (node.isUnclean) return;
  node.isUnclean = true;
  node.uncleanReason = reason;
}

function resetGuest(node: Node): void {
  const machine = node.connection?.container ?? null;
  if (machine?.isManaged !== true || machine.isFailed) return;
  node.needsReset = true;
  machine.isFailed = true;
  machine.needsStop = true;
}

/** One container of a bundle, with what runs in it. */
export interface Replica {
  readonly id: string;
  readonly container: PrimitiveRsc;
  /** Runs beside the container. */
  readonly address: Rsc | null;
  readonly inside: Rsc | null;
}

export interface Run {
  readonly cib: Cib;
  readonly nowEpochS: number;
  readonly settings: Settings;
  readonly nodes: readonly Node[];
  readonly nodeById: ReadonlyMap<string, Node>;
  /** The candidates of all resources outside clones, until `ownCandidates` makes a copy for a change. */
  readonly initialScores: Map<Node, Candidate>;
  /** Sorted by falling priority, then in the order of the configuration; orphans come last. */
  readonly resources: Rsc[];
  /** Resources by id; instances of clones by their numbered id. */
  readonly rscById: Map<string, Rsc>;
  /** Clones by the ids of the resources inside them. */
  readonly cloneByChild: Map<string, CloneRsc>;
  /** The containers of bundles. */
  readonly replicas: Replica[];
  /** True when a fence device is configured, or was and is in the history yet. */
  hasFenceDevice: boolean;
  /** Tickets whose grant in the CIB cannot be trusted. */
  readonly doubts: Doubts;
  /** Instances of clones are placed and promoted as by Pacemaker 2.1.5. */
  readonly isOlderPacemaker: boolean;
  /** When to plan again, because a failure expires or a date in a rule is reached; null: only after a change. */
  recheckAtEpochS: number | null;
}

/** Asks for another run of the scheduler at this time. */
export function noteRecheck(run: Run, epochS: number | null): void {
  if (epochS === null) return;
  if (run.recheckAtEpochS === null || epochS < run.recheckAtEpochS) run.recheckAtEpochS = epochS;
}

/**
 * The resource that an id in a constraint stands for; for a resource in an anonymous clone, the clone. Pacemaker passes over
 * the constraint until the history has this id.
 */
export function rscNamed(run: Run, id: string): Rsc | null {
  const clone = run.cloneByChild.get(id);
  if (clone?.isUnique !== false) return run.rscById.get(id) ?? null;
  const isKnown = primitivesIn(clone).some(({ historyId }) => historyId === id);
  return isKnown || run.cib.isOneHost === true ? clone : null;
}

/** The addresses of a bundle's containers, and the connections into them; nothing for other resources. */
export const aroundContainers = (run: Run, rsc: Rsc): readonly PrimitiveRsc[] =>
  run.replicas.flatMap(({ container, address }) =>
    container.parent === rsc
      ? [...(address === null ? [] : primitivesIn(address)), ...container.contents]
      : [],
  );

/** Every primitive of the run, clone instances and orphans included. */
export function allPrimitives(run: Run): readonly PrimitiveRsc[] {
  const found: PrimitiveRsc[] = [];
  const visit = (rsc: Rsc): void => {
    if (rsc.kind === 'primitive') found.push(rsc);
    else for (const child of rsc.kind === 'group' ? rsc.members : rsc.instances) visit(child);
  };
  for (const rsc of run.resources) visit(rsc);
  return found;
}

/** True when the node can be fenced now. */
export function canFence(run: Run, node: Node): boolean {
  if (node.kind === 'guest') {
    const hosts = node.connection?.container?.runningOn ?? [];
    return hosts.every((host) => host.isOnline || canFence(run, host));
  }
  if (!run.settings.isFencing || !run.hasFenceDevice) return false;
  return run.settings.hasQuorum || run.settings.quorumPolicy === 'ignore' || node.isOnline;
}

/** The unclean nodes to fence now; none when all resources are unmanaged. */
export function nodesToFence(run: Run): readonly Node[] {
  const unclean = run.nodes.filter(
    (node) => (node.kind === 'guest' ? node.needsReset : node.isUnclean) && canFence(run, node),
  );
  if (unclean.length === 0) return unclean;
  return run.resources.some(hasManagedPart) ? unclean : [];
}

const hasManagedPart = (rsc: Rsc): boolean => rsc.isManaged || childrenOf(rsc).some(hasManagedPart);
