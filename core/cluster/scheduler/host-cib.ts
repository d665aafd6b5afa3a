/**
 * Adapts a CIB for a host that is a cluster of its own: the host is the only node, always online and with quorum, and
 * fencing is off, as no other node could fence it.
 */
import type { Cib, ClusterNode, NodeState, ResourceHistory } from '../cib/model.ts';
import { OP_STATUS, operationKey, RC_PENDING } from '../cib/patch-history.ts';
import { nodeStateOf } from '../cib/query.ts';
import { isConnection } from '../cib/read/resources.ts';
import { changeHistory, draftHistory, newEntry } from './history/entry.ts';
import type { InFlight } from './in-flight.ts';

/**
 * Without what only a cluster has: containers and the connections to further nodes, whose resources run nowhere here, and
 * rules about where to look for running resources. A site of one host looks everywhere, which is here.
 */
export const forOneHost = (cib: Cib): Cib => ({
  ...cib,
  isOneHost: true,
  resources: cib.resources.filter((one) => one.kind !== 'primitive' || !isConnection(one)),
  bundles: [],
  locations: cib.locations.map((one) => ({ ...one, discovery: 'always' })),
});

/** The CIB with this host as its only node; running operations are added to the history. */
export function hostCib(
  cib: Cib,
  { node, inFlight }: { readonly node: string; readonly inFlight: readonly InFlight[] },
): Cib {
  const known = nodeStateOf(cib, node);
  const configured = cib.nodes.find(({ name }) => name === node);
  const id = known?.id ?? configured?.id ?? node;
  const host: ClusterNode = {
    id,
    name: node,
    kind: 'member',
    attributes: configured?.attributes ?? new Map(),
    score: configured?.score ?? 0,
    utilization: configured?.utilization ?? new Map(),
  };
  return {
    ...forOneHost(cib),
    hasQuorum: true,
    properties: new Map([...cib.properties, ['fencing-enabled', 'false']]),
    nodes: [host],
    nodeStates: [hostState({ id, node, known, inFlight })],
  };
}

interface Host {
  readonly id: string;
  readonly node: string;
  readonly known: NodeState | null;
  readonly inFlight: readonly InFlight[];
}

const hostState = ({ id, node, known, inFlight }: Host): NodeState => ({
  id,
  name: node,
  isRemote: false,
  hasMembership: true,
  isMember: true,
  isControllerOnline: true,
  join: 'member',
  expected: 'member',
  attributes: new Map(
    [...(known?.attributes ?? [])].filter(([name]) => !['shutdown', 'terminate'].includes(name)),
  ),
  utilization: known?.utilization ?? new Map(),
  history: withInFlight(known?.history ?? [], inFlight),
});

/** Adds running operations as pending; probes and notifications count only when they have ended. */
function withInFlight(
  histories: readonly ResourceHistory[],
  inFlight: readonly InFlight[],
): readonly ResourceHistory[] {
  const draft = draftHistory(histories);
  for (const { resource, operation } of inFlight) {
    if (operation === 'monitor' || operation === 'notify') continue;
    const pending = newEntry({
      id: operationKey(resource, operation, 0),
      operation,
      intervalMs: 0,
      callId: -1,
      returnCode: RC_PENDING,
      expectedReturnCode: 0,
      status: OP_STATUS.pending,
    });
    const agent = { resource, class: '', provider: null, type: '' };
    changeHistory(draft, agent, (entries) => [...entries, pending]);
  }
  return [...draft.values()];
}
