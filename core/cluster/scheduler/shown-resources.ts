/** Lists the resources of a cluster with their state, tickets and group, for all that shows them. */
import { lastFailed } from '../cib/failed-operation.ts';
import type { Cib, Primitive, ResourceHistory } from '../cib/model.ts';
import { primitivesOf } from '../cib/query.ts';
import { agentNameText } from '../cib/agent-metadata.ts';
import { type PrimitiveRsc, withoutNumber } from './cluster/model.ts';
import { instancesIn, type Instance } from './instances.ts';
import { idsOf, membersOf } from './host-primitives.ts';
import { type ResourceState, type Role, statesIn } from './resource-state.ts';
import { seenIn, ticketsOf } from './host-state.ts';
import { whyStopped } from './explain/why-stopped.ts';

/** One primitive and its state. */
export interface ShownResource {
  readonly id: string;
  /** `ocf:PROVIDER:TYPE`, `systemd:TYPE`, … */
  readonly agent: string;
  /** Id of its group; null: it is in no group. */
  readonly group: string | null;
  /** Tickets to which the primitive, its group or its clone is tied. */
  readonly tickets: readonly string[];
  readonly state: 'started' | 'promoted' | 'stopped' | 'failed' | 'pending' | 'unknown';
  /** Node to which the state applies; null: no operation is recorded. */
  readonly node: string | null;
  /** All nodes where the resource runs, or may run; a clone can have several. */
  readonly nodes: readonly string[];
  /** Message of the agent or, for a stopped resource, the reason; may be empty. */
  readonly reason: string;
  /** Every instance, as `crm_mon` shows it. */
  readonly instances: readonly Instance[];
}

export const isRunning = ({ nodes }: Pick<ShownResource, 'nodes'>): boolean => nodes.length > 0;

/** Every primitive with its state, in the order of the document; then deleted ones that still run. */
export function resourcesOf(cib: Cib, nowEpochS: number): readonly ShownResource[] {
  const run = seenIn(cib, nowEpochS);
  const seen = { cib, instances: instancesIn(run), states: statesIn(run, plainIdOf) };
  const members = new Map(membersOf(cib).map((one) => [idsOf(one)[0], one]));
  const configured = primitivesOf(cib).map(({ primitive, group }) => {
    const { id } = primitive;
    const member = members.get(id);
    return {
      id,
      agent: agentOf(primitive),
      group: group?.id ?? null,
      tickets: member === undefined ? [] : ticketsOf(cib, member),
      ...stateOf(seen, id),
    };
  });
  const ids = new Set(configured.map(({ id }) => id));
  const orphans = [...seen.instances.keys()].flatMap((id): readonly ShownResource[] => {
    const ran = historiesOf(cib, id)[0];
    if (ids.has(id) || ran === undefined) return [];
    return [{ id, agent: agentOf(ran), group: null, tickets: [], ...stateOf(seen, id) }];
  });
  return [...configured, ...orphans];
}

/** The same, with the reason of every stopped resource: a ticket, a failure, its target-role, … */
export function explainedResources(cib: Cib, nowEpochS: number): readonly ShownResource[] {
  const resources = resourcesOf(cib, nowEpochS);
  // Planning is most of the work of a status, and a healthy site needs no reasons.
  if (!resources.some(({ state }) => state === 'stopped')) return resources;
  const reasons = whyStopped(cib, { nowEpochS });
  return resources.map((resource) => {
    const why = resource.state === 'stopped' ? (reasons.get(resource.id) ?? '') : '';
    return why === '' ? resource : { ...resource, reason: why };
  });
}

/** The instances of a clone are shown as one resource. */
const plainIdOf = ({ id }: PrimitiveRsc): string => withoutNumber(id);

const historiesOf = ({ nodeStates }: Cib, id: string): readonly ResourceHistory[] =>
  nodeStates.flatMap(({ history }) =>
    history.filter(({ resource }) => withoutNumber(resource) === id),
  );

/** A node that remembers the resource, which has stopped there. */
const nodeWith = ({ nodeStates }: Cib, id: string): string | null =>
  nodeStates.find(({ history }) => history.some(({ resource }) => withoutNumber(resource) === id))
    ?.name ?? null;

interface Seen {
  readonly cib: Cib;
  readonly instances: ReadonlyMap<string, readonly Instance[]>;
  readonly states: ReadonlyMap<string, ResourceState>;
}

/** One failed instance makes a clone `failed`, as somebody has to look at it. */
function stateOf(
  seen: Seen,
  id: string,
): Pick<ShownResource, 'state' | 'node' | 'nodes' | 'reason' | 'instances'> {
  const instances = seen.instances.get(id) ?? [];
  const nodes = [...new Set(instances.flatMap(({ node }) => node ?? []))].toSorted();
  const failed = instances.find(({ state }) => state.startsWith('FAILED'));
  const { role = 'unknown', node = null } = seen.states.get(id) ?? {};
  const operations = historiesOf(seen.cib, id).flatMap((one) => one.operations);
  return {
    state: failed === undefined ? (shownAs[role] ?? 'pending') : 'failed',
    node: failed?.node ?? node ?? nodeWith(seen.cib, id),
    nodes,
    reason: failed === undefined ? '' : (lastFailed(operations)?.exitReason ?? ''),
    instances,
  };
}

const shownAs: Partial<Record<Role, ShownResource['state']>> = {
  started: 'started',
  promoted: 'promoted',
  stopped: 'stopped',
  unknown: 'unknown',
};

const agentOf = ({
  class: standard,
  provider,
  type,
}: Pick<Primitive, 'class' | 'provider' | 'type'>): string =>
  agentNameText({ standard, provider, type });
