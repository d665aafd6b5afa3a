/** The answers of `crm_mon`, `crm_resource` and `crm_ticket` at an embedded site, in the forms that agents parse. */
import { ticketStates } from '../../core/cluster/cib/patch-ticket.ts';
import type { Cib } from '../../core/cluster/cib/model.ts';
import { explainedResources } from '../../core/cluster/scheduler/shown-resources.ts';
import {
  type XmlElement,
  attribute,
  childrenNamed,
  element,
  findById,
  formatXml,
} from '../../core/cluster/xml/element.ts';

export interface Cluster {
  readonly root: XmlElement;
  readonly cib: Cib;
  readonly node: string;
  readonly nowEpochS: number;
}

interface Placed {
  readonly id: string;
  readonly agent: string;
  readonly role: 'Started' | 'Promoted' | 'Unpromoted' | 'Stopped';
}

const placed = ({ cib, nowEpochS }: Cluster): readonly Placed[] =>
  explainedResources(cib, nowEpochS).map(({ id, agent, instances }) => {
    const role = (['Promoted', 'Unpromoted'] as const).find((word) =>
      instances.some(({ state }) => state === word),
    );
    return {
      id,
      agent,
      role: role ?? (instances.some(({ node }) => node !== null) ? 'Started' : 'Stopped'),
    };
  });

/** Agents search single lines of it, so the attributes are in Pacemaker's order. */
export function monitorXml(cluster: Cluster, rootName: 'pacemaker-result' | 'crm_mon'): string {
  const own = { name: cluster.node, id: cluster.cib.nodes[0]?.id ?? '1' };
  const resources = placed(cluster).map(({ id, agent, role }) => {
    const nodes = role === 'Stopped' ? [] : [element('node', { ...own, cached: 'true' })];
    const state = {
      role,
      active: String(nodes.length > 0),
      nodes_running_on: String(nodes.length),
    };
    return element('resource', { id, resource_agent: agent, ...state }, nodes);
  });
  const node = element('node', { ...own, online: 'true', is_dc: 'true', type: 'member' });
  return formatXml(
    element(rootName, {}, [element('nodes', {}, [node]), element('resources', {}, resources)]),
  );
}

export const monitorText = (cluster: Cluster): string =>
  [
    `Online: [ ${cluster.node} ]`,
    ...placed(cluster).map(
      ({ id, agent, role }) =>
        `  * ${id}\t(${agent}):\t ${role}${role === 'Stopped' ? '' : ` ${cluster.node}`}`,
    ),
    '',
  ].join('\n');

/** Empty: it is stopped. null: there is no such resource. */
export function location(cluster: Cluster, id: string, isQuiet: boolean): string | null {
  const found = placed(cluster).find((one) => one.id === id);
  if (found === undefined || found.role === 'Stopped') return found === undefined ? null : '';
  const role = found.role === 'Promoted' ? ' Promoted' : '';
  return isQuiet ? `${cluster.node}\n` : `resource ${id} is running on: ${cluster.node}${role}\n`;
}

/** null: it is not set. */
export function resourceValue(
  { root }: Cluster,
  id: string,
  set: string,
  name: string,
): string | null {
  const resource = findById(root, id);
  const pairs = (resource === null ? [] : childrenNamed(resource, set)).flatMap((one) =>
    childrenNamed(one, 'nvpair'),
  );
  const pair = pairs.find((one) => attribute(one, 'name') === name);
  return pair === undefined ? null : attribute(pair, 'value');
}

const ticketsIn = ({ root }: Cluster, ticket: string | undefined): readonly XmlElement[] =>
  ticketStates(root).filter((one) => ticket === undefined || attribute(one, 'id') === ticket);

/** One line for each ticket, or for the named one. */
export const ticketLines = (cluster: Cluster, ticket: string | undefined): string =>
  ticketsIn(cluster, ticket)
    .map((one) => {
      const state = attribute(one, 'granted') === 'true' ? 'granted' : 'revoked';
      return `${attribute(one, 'id') ?? ''}\t${state}${attribute(one, 'standby') === 'true' ? ' [standby]' : ''}\n`;
    })
    .join('');

/** null: it is not set. */
export function ticketValue(cluster: Cluster, ticket: string, name: string): string | null {
  const [state] = ticketsIn(cluster, ticket);
  return state === undefined ? null : attribute(state, name);
}
