/** Data for notifications: a clone with `notify=true` informs its instances about changes to the others. */

/** The event of a notification: before or after an operation on some instance. */
export interface NotifyCall {
  readonly type: 'pre' | 'post';
  readonly operation: 'start' | 'stop' | 'promote' | 'demote';
}

/** Instances (`web:0`), each with its present or planned node. */
export type InstanceList = readonly { readonly resource: string; readonly node: string }[];

/** The planned operations on the instances of a clone, and where the instances are now. */
export interface CloneInstances {
  readonly start: InstanceList;
  readonly stop: InstanceList;
  readonly promote: InstanceList;
  readonly demote: InstanceList;
  readonly active: InstanceList;
  readonly promoted: InstanceList;
  readonly unpromoted: InstanceList;
  /** Instances that do not run. */
  readonly inactive: readonly string[];
  /** All nodes of the cluster. */
  readonly allNodes: readonly string[];
  /** Nodes that can run resources. */
  readonly availableNodes: readonly string[];
}

/** What an agent is told about its clone, besides the configuration. */
export interface Notice {
  readonly instances: CloneInstances;
  /** Only for the action `notify`; null for all others. */
  readonly notify: NotifyCall | null;
}
