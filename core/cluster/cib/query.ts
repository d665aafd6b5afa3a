/** Looks up properties, primitives, timeouts and histories in the CIB model, for the scheduler and the tools. */
import { parseBoolean, parseCibDurationMs } from './value.ts';
import type {
  Cib,
  Group,
  LossPolicy,
  NodeState,
  Operation,
  Primitive,
  Resource,
  ResourceHistory,
  ResourceRole,
  TicketConstraint,
} from './model.ts';
import { agentSubject, defaultFor } from './options.ts';
import { DEFAULT_TIMEOUT_MS } from './read/operations.ts';

/** Older names of cluster properties, by today's names. */
const olderNames: ReadonlyMap<string, string> = new Map([
  ['fencing-enabled', 'stonith-enabled'],
  ['fencing-action', 'stonith-action'],
  ['fencing-timeout', 'stonith-timeout'],
  ['stop-removed-resources', 'stop-orphan-resources'],
  ['cancel-removed-actions', 'stop-orphan-actions'],
]);

/** The value of a cluster property, asked by today's name; it may be set under its older name. */
export const clusterOption = (cib: Cib, name: string): string | null =>
  cib.properties.get(name) ?? cib.properties.get(olderNames.get(name) ?? name) ?? null;

/** A boolean cluster property; the default when it is missing or invalid. */
export function clusterFlag(cib: Cib, name: string, byDefault: boolean): boolean {
  const text = clusterOption(cib, name);
  return text === null ? byDefault : (parseBoolean(text) ?? byDefault);
}

export interface PlacedPrimitive {
  readonly primitive: Primitive;
  /** Null when the primitive is in no group. */
  readonly group: Group | null;
}

/** Every primitive, in document order, with the group it is in. */
export const primitivesOf = (cib: Cib): readonly PlacedPrimitive[] =>
  cib.resources.flatMap((resource): readonly PlacedPrimitive[] => placedIn(resource));

/** Every primitive in a resource. */
export function placedIn(resource: Resource): readonly PlacedPrimitive[] {
  switch (resource.kind) {
    case 'primitive':
      return [{ primitive: resource, group: null }];
    case 'group':
      return resource.members.map((primitive) => ({ primitive, group: resource }));
    case 'clone':
      return placedIn(resource.child);
  }
}

/** The value that `op_defaults` have for an option of the operation; null when they have none. */
export const operationDefault = (
  cib: Cib,
  primitive: Primitive,
  { option, name, intervalMs }: OperationOption,
): string | null =>
  defaultFor(cib.operationDefaults, option, {
    ...agentSubject(primitive),
    operation: { name, intervalMs },
  });

interface OperationOption {
  readonly option: string;
  readonly name: string;
  readonly intervalMs: number;
}

/**
 * The timeout that Pacemaker gives an operation. The first of these applies: `pcmk_monitor_timeout` for the start and the
 * probe of a fence device, the operation's own timeout, for a probe that of the most frequent monitor, `op_defaults`, 20 s.
 */
export function operationTimeoutMs(
  cib: Cib,
  primitive: Primitive,
  operation: { readonly name: string; readonly intervalMs: number },
): number {
  const isProbe = operation.name === 'monitor' && operation.intervalMs === 0;
  const ofDevice =
    primitive.class === 'stonith' && (isProbe || operation.name === 'start')
      ? primitive.instanceAttributes.get('pcmk_monitor_timeout')
      : undefined;
  if (ofDevice !== undefined) return parseCibDurationMs(ofDevice) ?? DEFAULT_TIMEOUT_MS;
  const configured = primitive.operations.find(
    ({ name, intervalMs }) => name === operation.name && intervalMs === operation.intervalMs,
  );
  const hasOwn = configured !== undefined && configured.timeoutSource !== 'default';
  const model = (isProbe && !hasOwn ? monitorForProbe(primitive) : undefined) ?? configured;
  if (model !== undefined) return model.timeoutMs;
  const text = operationDefault(cib, primitive, { ...operation, option: 'timeout' });
  return text === null ? DEFAULT_TIMEOUT_MS : (parseCibDurationMs(text) ?? DEFAULT_TIMEOUT_MS);
}

/** Pacemaker passes a monitor's timeout on to the probe only if it is an attribute of the `op` element. */
function monitorForProbe({ operations }: Primitive): Operation | undefined {
  const [monitor] = operations
    .filter(({ name, intervalMs, isEnabled }) => name === 'monitor' && intervalMs > 0 && isEnabled)
    .toSorted((a, b) => a.intervalMs - b.intervalMs);
  return monitor?.timeoutSource === 'attribute' ? monitor : undefined;
}

/** What happens to a target with this role when the ticket is lost. */
export const lossPolicyFor = (
  constraint: TicketConstraint,
  role: ResourceRole | null,
): LossPolicy => constraint.lossPolicy ?? (role === 'Promoted' ? 'demote' : 'stop');

/** The state of the node with this name, or null. */
export const nodeStateOf = (cib: Cib, node: string): NodeState | null =>
  cib.nodeStates.find(({ name }) => name === node) ?? null;

/** The operation history of a resource on a node; null when nothing is recorded. */
export const historyOf = (cib: Cib, node: string, resource: string): ResourceHistory | null =>
  nodeStateOf(cib, node)?.history.find((history) => history.resource === resource) ?? null;
