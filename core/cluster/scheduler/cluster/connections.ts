/**
 * Finds the resources that connect the cluster to further nodes: remote nodes, and guest nodes inside a virtual machine or
 * container (Pacemaker Remote).
 */
import type { Cib, Operation, Options, Primitive } from '../../cib/model.ts';
import { parseCibDurationMs } from '../../cib/value.ts';
import { isConnection } from '../../cib/read/resources.ts';
import { primitivesOf } from '../../cib/query.ts';
import type { Node, PrimitiveRsc } from './model.ts';

/** The connections to guest nodes, which the configuration names only in the option `remote-node` of their machine. */
export function guestConnectionsOf(cib: Cib): readonly Primitive[] {
  const primitives = primitivesOf(cib);
  const known = new Set(primitives.map(({ primitive }) => primitive.id));
  return primitives.flatMap(({ primitive }) => {
    const { metaAttributes } = primitive;
    const name = metaAttributes.get('remote-node');
    // What crm_simulate has saved has the connections already.
    if (name === undefined || known.has(name)) return [];
    const options: readonly (readonly [string, string | undefined])[] = [
      ['container', primitive.id],
      ['allow-migrate', metaAttributes.get('remote-allow-migrate')],
      ['is-managed', metaAttributes.get('is-managed')],
    ];
    const given = options.flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value] as const],
    );
    return [connectionTo(name, new Map(given))];
  });
}

/** Connections that were deleted from the configuration, but not stopped yet. */
export function leftConnectionsOf(
  { nodeStates }: Cib,
  known: readonly Primitive[],
): readonly Primitive[] {
  const left = new Map<string, Primitive>();
  for (const { history } of nodeStates) {
    for (const { resource: id, container, operations, ...agent } of history) {
      if (!isConnection({ id, ...agent }) || known.some((one) => one.id === id)) continue;
      const last = operations.at(-1);
      const isStopped = last === undefined || last.operation === 'stop' || last.returnCode === 7;
      if (!isStopped) left.set(id, connectionTo(id, containerOption(container)));
    }
  }
  return [...left.values()];
}

export const containerOption = (container: string | undefined): Options =>
  new Map(container === undefined ? [] : [['container', container]]);

/** The connection to a guest node, as Pacemaker adds it by itself. */
export const connectionTo = (name: string, metaAttributes: Options): Primitive => ({
  kind: 'primitive',
  id: name,
  class: 'ocf',
  provider: 'pacemaker',
  type: 'remote',
  instanceAttributes: new Map(),
  attributesByNode: null,
  metaAttributes,
  operations: [monitor(name, 30_000)],
  utilization: new Map(),
  template: null,
});

export const monitor = (name: string, intervalMs: number): Operation => ({
  id: `${name}-monitor-interval-${intervalMs / 1000}s`,
  name: 'monitor',
  intervalMs,
  timeoutMs: 30_000,
  timeoutSource: 'attribute',
  startDelayMs: 0,
  onFail: null,
  isEnabled: true,
  role: null,
  instanceAttributes: new Map(),
});

/** True when the cluster waits after a failure before it connects again. */
export const reconnectsLater = ({ primitive }: PrimitiveRsc): boolean =>
  (parseCibDurationMs(primitive.instanceAttributes.get('reconnect_interval') ?? '') ?? 0) > 0;

/** The resource that a guest node lives in; null for all other nodes. */
export const machineOf = (node: Node): PrimitiveRsc | null => node.connection?.container ?? null;

/** For a node inside a bundle, the node that its container is placed on; else the node itself. */
export function hostOf(node: Node): Node {
  const machine = machineOf(node);
  return machine?.parent?.kind === 'clone' ? (machine.assignedTo ?? node) : node;
}

/** The guest node that the resource is the machine of. */
export const guestIn = ({ contents }: PrimitiveRsc): Node | null =>
  contents.find(({ connectsTo }) => connectsTo !== null)?.connectsTo ?? null;
