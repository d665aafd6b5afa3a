/**
 * The typed model of a CIB for the scheduler and the tools, with references resolved, options merged and defaults
 * filled in. `read/read.ts` makes it from the document; edits change the document, never the model. Terms and rules are
 * Pacemaker's (Pacemaker Explained).
 */
export interface Cib {
  readonly version: CibVersion;
  /** `validate-with`, for example `pacemaker-3.9`; null when absent. */
  readonly schema: string | null;
  readonly hasQuorum: boolean;
  /** `no-quorum-panic`: quorum was lost, so no-quorum-policy `fence` (`suicide`) applies. */
  readonly isPanicWithoutQuorum: boolean;
  /** `dc-uuid`: id of the node that leads the cluster. */
  readonly dcUuid: string | null;
  /** `execution-date`: the time for which a recorded CIB was evaluated; null in a live CIB. */
  readonly executionEpochS: number | null;
  /** A site of one host, which has neither containers nor further nodes; absent: a cluster. */
  readonly isOneHost?: true;
  /** Merged cluster properties; older names stay as written (see `clusterOption`). */
  readonly properties: Options;
  readonly nodes: readonly ClusterNode[];
  /** Top-level resources in document order; group members are inside their group. */
  readonly resources: readonly Resource[];
  /** Only a Pacemaker cluster runs these. */
  readonly bundles: readonly Bundle[];
  /** `rsc_ticket` constraints. */
  readonly constraints: readonly TicketConstraint[];
  readonly locations: readonly LocationConstraint[];
  readonly colocations: readonly ColocationConstraint[];
  readonly orders: readonly OrderConstraint[];
  readonly resourceDefaults: Defaults;
  readonly operationDefaults: Defaults;
  readonly tickets: ReadonlyMap<string, TicketState>;
  readonly nodeStates: readonly NodeState[];
  /** The next time at which a date in a rule may change the options; null: never. */
  readonly optionsChangeAtEpochS: number | null;
  /** True when parameters of resources depend on attributes of the node. */
  readonly hasNodeRules: boolean;
  /**
   * Primitives and groups that must not run because one of their constraints, for example a ticket constraint, is not
   * understood, with the reason. Each is also reported as an error.
   */
  readonly unsafe: ReadonlyMap<string, string>;
}

/** Names and values of one kind of option, merged from all its blocks. */
export type Options = ReadonlyMap<string, string>;

/** `rsc_defaults` or `op_defaults`: the first block that has the name and applies to the resource wins. */
export type Defaults = readonly DefaultBlock[];

export interface DefaultBlock {
  /** A condition on the resource or operation; null: the block applies to all. */
  readonly rule: Rule | null;
  readonly values: Options;
}

/** Instance attributes by the name of the node; null when they do not depend on the node. */
export type OptionsByNode = ReadonlyMap<string, Options> | null;

/** The version of the document, compared field by field in this order. */
export interface CibVersion {
  readonly adminEpoch: number;
  readonly epoch: number;
  readonly numUpdates: number;
}

export interface ClusterNode {
  readonly id: string;
  /** `uname`. */
  readonly name: string;
  readonly kind: 'member' | 'remote' | 'ping';
  /** Permanent node attributes. */
  readonly attributes: Options;
  /** The score that the node has for every resource before constraints apply. */
  readonly score: number;
  readonly utilization: Utilization;
}

/** The capacity that a resource needs or a node offers: `memory` → 4096. */
export type Utilization = ReadonlyMap<string, number>;

export type Resource = Primitive | Group | Clone;

export interface Primitive {
  readonly kind: 'primitive';
  readonly id: string;
  /** `ocf`, `systemd`, `lsb`, `service`, `stonith`. */
  readonly class: string;
  /** Only for class `ocf`. */
  readonly provider: string | null;
  readonly type: string;
  readonly instanceAttributes: Options;
  readonly attributesByNode: OptionsByNode;
  /** The primitive's own; `metaOf` of the scheduler adds the group's and the defaults. */
  readonly metaAttributes: Options;
  readonly operations: readonly Operation[];
  readonly utilization: Utilization;
  /** The template it was made from. */
  readonly template: string | null;
}

/** Members start in order and stop in reverse, all on one node. */
export interface Group {
  readonly kind: 'group';
  readonly id: string;
  /** At least one member, unless the CIB has errors. */
  readonly members: readonly Primitive[];
  readonly metaAttributes: Options;
  /** Parameters for all members that do not set them themselves. */
  readonly instanceAttributes: Options;
  readonly attributesByNode: OptionsByNode;
}

/** A primitive or group that runs several times; `master` of older CIBs is a promotable clone. */
export interface Clone {
  readonly kind: 'clone';
  readonly id: string;
  readonly isPromotable: boolean;
  readonly child: Primitive | Group;
  readonly metaAttributes: Options;
  readonly instanceAttributes: Options;
  readonly attributesByNode: OptionsByNode;
}

/** Containers that each run a copy of the same image, with a resource in it. */
export interface Bundle {
  readonly id: string;
  /** The number of other resources that are configured before it. */
  readonly position: number;
  /** `docker`, `podman` or `rkt`. */
  readonly engine: string;
  readonly replicas: number;
  readonly replicasPerHost: number;
  /** 0: the resource inside is not promotable. */
  readonly promotedMax: number;
  /** The address of the first replica, when they have addresses of their own. */
  readonly firstAddress: string | null;
  readonly container: ContainerSettings;
  /** What runs in each container; null: only the container itself. */
  readonly child: Primitive | null;
  readonly metaAttributes: Options;
}

/** How the containers of a bundle are started; null: not configured. */
export interface ContainerSettings {
  readonly image: string;
  readonly network: string | null;
  readonly runCommand: string | null;
  /** Further options for the engine. */
  readonly options: string | null;
  /** The port at which the cluster reaches what runs inside. */
  readonly controlPort: string;
  readonly hostInterface: string | null;
  readonly hostNetmask: string;
  /** Each container knows the names of the others. */
  readonly isNamingHosts: boolean;
  readonly ports: readonly { readonly outside: string; readonly inside: string }[];
  readonly mounts: readonly Mount[];
}

export interface Mount {
  readonly source: string;
  /** Each replica has a folder of its own in the source. */
  readonly isRoot: boolean;
  readonly target: string;
  readonly options: string | null;
}

/** A configured operation of a primitive (`op`). */
export interface Operation {
  readonly id: string;
  /** `monitor`, `start`, `stop`, … */
  readonly name: string;
  /** 0 for operations that do not recur. */
  readonly intervalMs: number;
  /** From an attribute or a meta attribute of the `op` element, else from `op_defaults`, else 20 s. */
  readonly timeoutMs: number;
  readonly timeoutSource: 'attribute' | 'meta' | 'default';
  readonly startDelayMs: number;
  /** Null when not configured: Pacemaker's default for the operation applies. */
  readonly onFail: OnFail | null;
  readonly isEnabled: boolean;
  readonly role: ResourceRole | null;
  /** Parameters for this operation only. */
  readonly instanceAttributes: Options;
}

export type OnFail =
  'ignore' | 'block' | 'stop' | 'restart' | 'fence' | 'standby' | 'demote' | 'restart-container';

/** `Master` and `Slave` are read as `Promoted` and `Unpromoted`. */
export type ResourceRole = 'Stopped' | 'Started' | 'Unpromoted' | 'Promoted';

/** `rsc_ticket`: what the resources may do while the ticket is not held. */
export interface TicketConstraint {
  readonly kind: 'ticket';
  readonly id: string;
  readonly ticket: string;
  /** The resource in `rsc`, or all members of all sets. Never empty. */
  readonly targets: readonly TicketTarget[];
  /** As configured; null means `demote` for targets of role Promoted and `stop` for all others. */
  readonly lossPolicy: LossPolicy | null;
}

/** `rsc_location`: scores of nodes for resources. */
export interface LocationConstraint {
  readonly id: string;
  /** Ids of the resources, with tags and templates resolved. Never empty. */
  readonly resources: readonly string[];
  /** What the groups of a resource pattern matched, by resource, for `%1` to `%9`. */
  readonly submatches: ReadonlyMap<string, readonly string[]>;
  /** Only `Promoted` and `Stopped` limit the constraint to a role. */
  readonly role: ResourceRole | null;
  readonly discovery: Discovery;
  /** Either one node with a score, or rules. */
  readonly preference:
    | { readonly kind: 'node'; readonly node: string; readonly score: number }
    | { readonly kind: 'rules'; readonly rules: readonly Rule[] };
}

/** `never`: the resource is never looked for on the nodes. `exclusive`: it can run on these nodes only. */
export type Discovery = 'always' | 'never' | 'exclusive';

/** A rule: its conditions, and the score when they are true. */
export interface Rule {
  readonly id: string;
  readonly isAnd: boolean;
  /** Null when the score comes from a node attribute, or there is none. */
  readonly score: number | null;
  readonly scoreAttribute: string | null;
  readonly role: ResourceRole | null;
  readonly conditions: readonly Condition[];
}

export type Condition =
  | { readonly kind: 'rule'; readonly rule: Rule }
  | {
      readonly kind: 'attribute';
      readonly attribute: string;
      readonly operation: AttributeOperation;
      readonly value: string | null;
      readonly type: 'string' | 'integer' | 'number' | 'version' | null;
      readonly valueSource: 'literal' | 'param' | 'meta';
    }
  | { readonly kind: 'date'; readonly date: DateCondition }
  /** A date condition that was evaluated already. */
  | { readonly kind: 'settled'; readonly holds: boolean }
  /** `rsc_expression`: null matches anything. */
  | {
      readonly kind: 'resource';
      readonly class: string | null;
      readonly provider: string | null;
      readonly type: string | null;
    }
  /** `op_expression`: null matches any interval. */
  | { readonly kind: 'operation'; readonly name: string; readonly intervalMs: number | null };

export type AttributeOperation =
  'defined' | 'not_defined' | 'eq' | 'ne' | 'lt' | 'lte' | 'gt' | 'gte';

/** `date_expression`; times are kept as written. */
export interface DateCondition {
  readonly operation: 'gt' | 'lt' | 'in_range' | 'date_spec';
  readonly start: string | null;
  readonly end: string | null;
  /** The ranges of a `date_spec`, by unit (`hours`, `weekdays`, …). */
  readonly spec: Options;
  /** The lengths of a `duration`, by unit. */
  readonly duration: Options;
  /** By how much the host's clock is ahead of UTC: for times without a zone, and for `spec`. */
  readonly offsetS: number;
}

/** `rsc_colocation` between two resources; constraints over sets are split into pairs. */
export interface ColocationConstraint {
  readonly id: string;
  readonly dependent: string;
  readonly primary: string;
  readonly dependentRole: ResourceRole | null;
  readonly primaryRole: ResourceRole | null;
  readonly score: number;
  readonly nodeAttribute: string;
  /** True when the dependent's scores can move a running primary; null: its meta attribute `critical` decides. */
  readonly hasInfluence: boolean | null;
}

export type OrderKind = 'mandatory' | 'optional' | 'serialize';
export type OrderedAction = 'start' | 'stop' | 'promote' | 'demote';

/** `rsc_order` between two steps; constraints over sets are split into pairs. */
export interface OrderConstraint {
  readonly id: string;
  readonly kind: OrderKind;
  /** The reverse order applies to stops. */
  readonly isSymmetrical: boolean;
  readonly first: OrderStep;
  readonly then: OrderStep;
  /** One of the first resources is enough. */
  readonly isAnyEnough: boolean;
  /** The id of the set when the whole set is one step; null in simple constraints. */
  readonly setName: string | null;
}

/** The resources of one step; a single one in simple constraints. */
export interface OrderStep {
  readonly resources: readonly string[];
  readonly action: OrderedAction;
}

export interface TicketTarget {
  /** Id of a primitive or group of this model. */
  readonly resource: string;
  /** Null means the same as Started. */
  readonly role: ResourceRole | null;
}

export type LossPolicy = 'stop' | 'demote' | 'fence' | 'freeze';

/** `ticket_state`. The scheduler uses only `isGranted` and `isStandby`. */
export interface TicketState {
  readonly id: string;
  readonly isGranted: boolean;
  readonly isStandby: boolean;
  /** Epoch seconds, as stored; null when absent or not a number. */
  readonly lastGrantedEpochS: number | null;
  /** Node id of the leader as signed decimal, as stored. */
  readonly owner: string | null;
  readonly expires: string | null;
  readonly term: string | null;
  /** All other attributes as stored: geo attributes and `booth-cfg-name`. */
  readonly attributes: Options;
}

/** `node_state`: whether a node is online, and the operations that ran on it. */
export interface NodeState {
  readonly id: string;
  readonly name: string;
  /** True for a remote or guest node. */
  readonly isRemote: boolean;
  /** True when the state has the attribute `in_ccm`. */
  readonly hasMembership: boolean;
  /** `in_ccm`: true, or an epoch time other than 0. */
  readonly isMember: boolean;
  /** The time in `in_ccm`; absent: older CIBs do not say since when. */
  readonly memberSinceEpochS?: number;
  /** `crmd` is `online`, or an epoch time other than 0. */
  readonly isControllerOnline: boolean;
  readonly join: string | null;
  readonly expected: string | null;
  /** Transient node attributes: fail counts, `shutdown`, `standby`, … */
  readonly attributes: Options;
  /** Additional capacity of the node until it restarts. */
  readonly utilization: Utilization;
  readonly history: readonly ResourceHistory[];
}

/** `lrm_resource`: the operations recorded of one resource on one node. */
export interface ResourceHistory {
  /** Of the connection to a guest node: the resource that the guest lives in. */
  readonly container?: string;
  readonly resource: string;
  readonly class: string;
  readonly provider: string | null;
  readonly type: string;
  /** Sorted by call id, then by time; pending entries (call id -1) come last. */
  readonly operations: readonly HistoryEntry[];
}

/** `lrm_rsc_op`: the last result of one operation. */
export interface HistoryEntry {
  /** `RSC_OPERATION_INTERVALms`, `RSC_last_0` or `RSC_last_failure_0`. */
  readonly id: string;
  readonly operation: string;
  readonly intervalMs: number;
  readonly callId: number;
  /** OCF return code, 0–255 (193 while pending). */
  readonly returnCode: number;
  /** The third field of the transition key; null when there is no readable key. */
  readonly expectedReturnCode: number | null;
  /** `op-status`: -1 pending, 0 done, 1 cancelled, 2 timeout, 4 error, … */
  readonly status: number;
  readonly transitionKey: string | null;
  /** `last-rc-change`; null when absent. */
  readonly lastChangeEpochS: number | null;
  readonly execMs: number;
  readonly queueMs: number;
  readonly exitReason: string;
  /** `op-digest` of the parameters that the operation ran with. */
  readonly digest: string | null;
  /** `op-restart-digest` and `op-force-restart`, for the parameters whose change needs a restart. */
  readonly restartDigest: string | null;
  readonly restartParameters: readonly string[] | null;
  /** `op-secure-digest`, which leaves out the secret parameters of `op-secure-params`. */
  readonly secureDigest: string | null;
  readonly secretParameters: readonly string[];
  /** The two nodes of a live migration. */
  readonly migrateSource: string | null;
  readonly migrateTarget: string | null;
}
