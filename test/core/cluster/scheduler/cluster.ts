// A small language for decisions about several nodes: what is configured, what ran where, what changes.
import { type Simulation, simulate } from '../../../../core/cluster/scheduler/result/simulation.ts';
import type { Cib, Utilization } from '../../../../core/cluster/cib/model.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { cibDocument } from '../cib/cib-text.ts';
import { type Site, historyText, metaBlock, pairs, resourceText } from './site.ts';

export interface Cluster extends Pick<Site, 'constraints' | 'meta' | 'operations' | 'options'> {
  /**
   * Ids of primitives, or `GROUP: a b c`; `CLONE = …` for a clone of either. With a `fencer` there is
   * fencing.
   */
  readonly resources: readonly string[];
  /** What happened with each resource, by node (`n1`, `n2`, …); see `Site`. */
  readonly nodes: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Nodes whose state is not that of a healthy member; null: nobody has ever seen it. */
  readonly states?: Readonly<Record<string, string | null>>;
  /** Transient attributes by node, `name=value …`. */
  readonly transient?: Readonly<Record<string, string>>;
  readonly hasQuorum?: boolean;
  /** By default there is fencing where there is a `fencer`. */
  readonly isFencing?: boolean;
  /** What nodes have to offer, and primitives at the top need, of the one thing that counts. */
  readonly capacity?: Readonly<Record<string, number>>;
}

const fenceAgent = 'class="stonith" type="fence_ipmilan"';
const healthy = 'in_ccm="true" crmd="online" join="member" expected="member"';
export const lost = 'in_ccm="false" crmd="offline" join="down" expected="member"';
export const joining = 'in_ccm="true" crmd="online" join="pending" expected="member"';

/** `Move a n1 n2; Start b n1 (blocked); Fence n3`, in the order of the plan. */
export const changes = (cluster: Cluster): string =>
  simulated(cluster).actions.map(changeText).join('; ');

export const simulated = (cluster: Cluster): Simulation =>
  simulate(cibOfCluster(cluster), { nowEpochS: 1001 });

export function cibOfCluster(cluster: Cluster): Cib {
  const names = Object.keys(cluster.nodes);
  const text = cibDocument({
    options: pairs(cluster.options ?? ''),
    nodes: names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join(''),
    resources: cluster.resources.map((one) => unitText(one, cluster)).join(''),
    constraints: cluster.constraints ?? '',
    status: names.map((name, index) => stateText(cluster, name, String(index + 1))).join(''),
  });
  const { cib } = readCib(text);
  const isFencing = String(cluster.isFencing ?? cluster.resources.includes('fencer'));
  const properties = new Map([...cib.properties, ['fencing-enabled', isFencing]]);
  const hasQuorum = cluster.hasQuorum ?? true;
  const utilizationOf = (id: string): Utilization =>
    new Map([['memory', cluster.capacity?.[id] ?? 0]]);
  const nodes = cib.nodes.map((node) => ({ ...node, utilization: utilizationOf(node.name) }));
  const resources = cib.resources.map((one) =>
    one.kind === 'primitive' ? { ...one, utilization: utilizationOf(one.id) } : one,
  );
  return { ...cib, properties, hasQuorum, nodes, resources };
}

function unitText(text: string, cluster: Cluster): string {
  if (text === 'fencer') {
    return `<primitive id="fencer" ${fenceAgent}>${metaBlock(text, cluster)}</primitive>`;
  }
  const [name = '', child] = text.split(' = ');
  if (child === undefined) return resourceText(name, cluster);
  return `<clone id="${name}">${metaBlock(name, cluster)}${resourceText(child, cluster)}</clone>`;
}

function stateText({ nodes, states, transient }: Cluster, name: string, id: string): string {
  const state = states?.[name];
  if (state === null) return '';
  const history = Object.entries(nodes[name] ?? {}).map((one) =>
    one[0] === 'fencer' ? historyText(one, fenceAgent) : historyText(one),
  );
  return `<node_state id="${id}" uname="${name}" ${state ?? healthy}>
    <transient_attributes id="${id}"><instance_attributes id="s${id}">${pairs(transient?.[name] ?? '')}</instance_attributes></transient_attributes>
    <lrm id="${id}"><lrm_resources>${history.join('')}</lrm_resources></lrm></node_state>`;
}

export function changeText(change: Simulation['actions'][number]): string {
  if (change.action === 'Fence') {
    return change.operation === 'on' ? `Unfence ${change.node}` : `Fence ${change.node}`;
  }
  const { action, resource, from, to, blocked } = change;
  const places = [...new Set([from, to])].filter((place) => place !== null);
  return [action, resource, ...places, ...(blocked ? ['(blocked)'] : [])].join(' ');
}
