/** Records results of operations in the status section of a CIB, and deletes them. */
import { storableText } from '../xml/characters.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
  element,
  findChild,
  withChildReplaced,
  withChildUpdated,
  withChildren,
} from '../xml/element.ts';
import { CRM_FEATURE_SET } from './empty.ts';
import type { Primitive } from './model.ts';
import { type NodeReference, withNodeStateUpdated } from './patch-node.ts';
import { transitionKeyText, type TransitionKey } from './read/status.ts';

/** Pacemaker's values of `op-status`. */
export const OP_STATUS = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timeout: 2,
  notSupported: 3,
  error: 4,
  hardError: 5,
  fatalError: 6,
  notInstalled: 7,
} as const;

/** The return code that Pacemaker records for a pending operation. */
export const RC_PENDING = 193;

/** The result of an operation; with status pending, an operation that has begun. */
export interface OperationResult {
  readonly operation: string;
  /** 0 for operations that do not recur. */
  readonly intervalMs: number;
  readonly key: TransitionKey;
  /** Increases by one with every operation on the node; -1 while pending. */
  readonly callId: number;
  readonly returnCode: number;
  readonly status: number;
  /** When the return code last changed. */
  readonly changedEpochMs: number;
  readonly execMs: number;
  readonly queueMs: number;
  readonly exitReason: string;
  /** `operationDigest` of the parameters used. */
  readonly digest: string;
}

type Agent = Pick<Primitive, 'id' | 'class' | 'provider' | 'type'>;

/**
 * Records a result below `node_state/lrm/lrm_resources/lrm_resource` as Pacemaker's controller does: all operations that
 * do not recur share the entry `RSC_last_0`, every recurring operation has its own `RSC_OPERATION_INTERVAL`, and a failure
 * is also kept as `RSC_last_failure_0`.
 */
export function withOperationResult(
  root: XmlElement,
  node: NodeReference,
  resource: Agent,
  result: OperationResult,
): XmlElement {
  const entries = entryIds(resource.id, result).map((id) =>
    entryElement(id, node.name, resource.id, result),
  );
  return withHistory(root, node, resource, (history) =>
    entries.reduce(
      (changed, entry) =>
        withChildUpdated(
          changed,
          { name: 'lrm_rsc_op', attributes: { id: attribute(entry, 'id') ?? '' } },
          () => entry,
        ),
      history,
    ),
  );
}

/** True for a finished operation with another result than expected. */
const isFailure = (result: OperationResult): boolean =>
  result.status !== OP_STATUS.pending &&
  result.status !== OP_STATUS.cancelled &&
  (result.status !== OP_STATUS.done || result.returnCode !== result.key.expectedReturnCode);

/** `RSC_OPERATION_INTERVALms`. */
export const operationKey = (resource: string, operation: string, intervalMs: number): string =>
  `${resource}_${operation}_${intervalMs}`;

/** Deletes the history of a resource on a node, so that the resource is probed again. */
export const withoutResourceHistory = (
  root: XmlElement,
  node: NodeReference,
  resource: string,
): XmlElement => withResourceReplaced(root, node, resource, () => null);

/** Deletes the entry `RSC_last_failure_0` of a resource on a node. */
export const withoutLastFailure = (
  root: XmlElement,
  node: NodeReference,
  resource: string,
): XmlElement =>
  withResourceReplaced(root, node, resource, (history) =>
    withChildren(
      history,
      childElements(history).filter((entry) => attribute(entry, 'id') !== lastFailureId(resource)),
    ),
  );

/** Deletes the entry of a recurring operation, after it was cancelled. */
export function withoutOperation(
  root: XmlElement,
  node: NodeReference,
  resource: string,
  recurring: { readonly operation: string; readonly intervalMs: number },
): XmlElement {
  const key = operationKey(resource, recurring.operation, recurring.intervalMs);
  return withResourceReplaced(root, node, resource, (history) =>
    withChildren(
      history,
      childElements(history).filter(
        (entry) => attribute(entry, 'id') !== key && attribute(entry, 'operation_key') !== key,
      ),
    ),
  );
}

/** Deletes the history and transient attributes of a node: after a reboot of the host they are no longer true. */
export const withNodeHistoryForgotten = (root: XmlElement, node: NodeReference): XmlElement =>
  withNodeStateUpdated(root, node, (state) =>
    withChildren(
      state,
      state.children.filter(
        (child) =>
          child.kind !== 'element' ||
          (child.name !== 'lrm' && child.name !== 'transient_attributes'),
      ),
    ),
  );

function entryIds(resource: string, result: OperationResult): readonly string[] {
  const own =
    result.intervalMs === 0
      ? `${resource}_last_0`
      : operationKey(resource, result.operation, result.intervalMs);
  return isFailure(result) ? [lastFailureId(resource), own] : [own];
}

const lastFailureId = (resource: string): string => `${resource}_last_failure_0`;

function entryElement(
  id: string,
  nodeName: string,
  resource: string,
  result: OperationResult,
): XmlElement {
  const key = transitionKeyText(result.key);
  return element('lrm_rsc_op', {
    id,
    operation_key: operationKey(resource, result.operation, result.intervalMs),
    operation: result.operation,
    'crm-debug-origin': 'geobooth',
    crm_feature_set: CRM_FEATURE_SET,
    'transition-key': key,
    'transition-magic': `${result.status}:${result.returnCode};${key}`,
    'exit-reason': storableText(result.exitReason),
    on_node: nodeName,
    'call-id': String(result.callId),
    'rc-code': String(result.returnCode),
    'op-status': String(result.status),
    interval: String(result.intervalMs),
    'last-rc-change': String(Math.floor(result.changedEpochMs / 1000)),
    'exec-time': String(Math.round(result.execMs)),
    'queue-time': String(Math.round(result.queueMs)),
    'op-digest': result.digest,
  });
}

function withHistory(
  root: XmlElement,
  node: NodeReference,
  resource: Agent,
  update: (history: XmlElement) => XmlElement,
): XmlElement {
  const match = { name: 'lrm_resource', attributes: { id: resource.id } };
  return withNodeStateUpdated(root, node, (state) =>
    withChildUpdated(state, { name: 'lrm', attributes: { id: node.id } }, (lrm) =>
      withChildUpdated(lrm, { name: 'lrm_resources' }, (list) =>
        withChildUpdated(list, match, (history) => update(withAgent(history, resource))),
      ),
    ),
  );
}

const withAgent = (history: XmlElement, resource: Agent): XmlElement => ({
  ...history,
  attributes: [
    ['id', resource.id],
    ['type', resource.type],
    ['class', resource.class],
    ...(resource.provider === null ? [] : [['provider', resource.provider] as const]),
  ],
});

function withResourceReplaced(
  root: XmlElement,
  node: NodeReference,
  resource: string,
  replace: (history: XmlElement) => XmlElement | null,
): XmlElement {
  const status = childNamed(root, 'status');
  const state =
    status === null ? null : findChild(status, { name: 'node_state', attributes: { id: node.id } });
  const lrm = state === null ? null : childNamed(state, 'lrm');
  const list = lrm === null ? null : childNamed(lrm, 'lrm_resources');
  const history =
    list === null ? null : findChild(list, { name: 'lrm_resource', attributes: { id: resource } });
  if (status === null || state === null || lrm === null || list === null || history === null) {
    return root;
  }
  const path = [root, status, state, lrm, list];
  return (
    path.reduceRight<{ old: XmlElement; next: XmlElement | null }>(
      ({ old, next }, parent) => ({ old: parent, next: withChildReplaced(parent, old, next) }),
      { old: history, next: replace(history) },
    ).next ?? root
  );
}
