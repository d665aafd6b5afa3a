/** The environment variables that tell an agent about the clone of its resource. */
import type { CloneInstances, InstanceList, NotifyCall } from '../scheduler/notification.ts';

export interface CloneCall {
  /** Number of the instance, from 0. */
  readonly instance: number;
  readonly max: number;
  readonly nodeMax: number;
  readonly isGloballyUnique: boolean;
  readonly isNotified: boolean;
  /** Null when the clone is not promotable. */
  readonly promotable: { readonly max: number; readonly nodeMax: number } | null;
  /** The state of all instances; null when the clone has no notifications. */
  readonly instances: CloneInstances | null;
  /** Only for the action `notify`; null for all others. */
  readonly notify: NotifyCall | null;
}

/** The variables by name, without the prefix `OCF_RESKEY_CRM_meta_`. */
export function cloneVariables(clone: CloneCall): Readonly<Record<string, string>> {
  const { promotable, instances, notify } = clone;
  return {
    clone: String(clone.instance),
    clone_max: String(clone.max),
    clone_node_max: String(clone.nodeMax),
    globally_unique: String(clone.isGloballyUnique),
    notify: String(clone.isNotified),
    ...(promotable === null ? {} : promotableVariables(promotable)),
    ...(instances === null ? {} : instanceVariables(instances)),
    ...(notify === null ? {} : notifyVariables(notify)),
  };
}

/** Older agents read the limits under the old name `master`. */
const promotableVariables = ({
  max,
  nodeMax,
}: {
  readonly max: number;
  readonly nodeMax: number;
}): Record<string, string> => ({
  promoted_max: String(max),
  promoted_node_max: String(nodeMax),
  master_max: String(max),
  master_node_max: String(nodeMax),
});

function instanceVariables(of: CloneInstances): Record<string, string> {
  const lists: Record<string, InstanceList> = {
    start: of.start,
    stop: of.stop,
    promote: of.promote,
    demote: of.demote,
    active: of.active,
    promoted: of.promoted,
    master: of.promoted,
    unpromoted: of.unpromoted,
    slave: of.unpromoted,
  };
  const variables: Record<string, string> = {};
  for (const [name, list] of Object.entries(lists)) {
    variables[`notify_${name}_resource`] = listText(list.map(({ resource }) => resource));
    variables[`notify_${name}_uname`] = listText(list.map(({ node }) => node));
  }
  return {
    ...variables,
    notify_inactive_resource: listText(of.inactive),
    notify_all_uname: listText(of.allNodes),
    notify_available_uname: listText(of.availableNodes),
  };
}

/** A `post` notification names the state that was reached, a `pre` notification the operation. */
const notifyVariables = ({ type, operation }: NotifyCall): Record<string, string> => ({
  notify_type: type,
  notify_operation: operation,
  notify_key_type: type,
  notify_key_operation: type === 'pre' ? operation : reached[operation],
});

const reached: Readonly<Record<NotifyCall['operation'], string>> = {
  start: 'running',
  stop: 'stopped',
  promote: 'promoted',
  demote: 'demoted',
};

/** An empty list is passed as one blank, so that the variable is not empty. */
const listText = (words: readonly string[]): string => (words.length === 0 ? ' ' : words.join(' '));
