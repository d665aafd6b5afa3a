/** The state of resources, as text in the format of crm_mon. */
import { isTrueWord } from '../../../cluster/cib/value.ts';
import {
  allResources,
  idOf,
  innerResources,
  sectionOf,
} from '../../../cluster/cib/edit/document.ts';
import { valueIn } from '../../../cluster/cib/edit/name-values.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { type XmlElement, childElements } from '../../../cluster/xml/element.ts';
import { resourcesOf, type ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import { indented } from '../output/indented.ts';
import { bundlesIn, type ShownBundle } from '../cib-access/bundle-status.ts';

export interface ShownState {
  readonly id: string;
  readonly kind: string;
  /** Empty for groups and clones. */
  readonly agent: string;
  readonly state: ShownResource['state'] | null;
  readonly node: string | null;
  readonly nodes: readonly string[];
  readonly reason: string;
  readonly instances: ShownResource['instances'];
  readonly isDisabled: boolean;
  readonly isManaged: boolean;
  /** True for a promotable clone. */
  readonly isPromotable: boolean;
  readonly members: readonly ShownState[];
  /** Only a bundle has an image. */
  readonly image?: string;
}

/** All top-level resources, with the resources inside them. */
export function resourceStates(root: XmlElement): readonly ShownState[] {
  const nowEpochS = Math.floor(Date.now() / 1000);
  const { cib } = readCib(root);
  const all = [...resourcesOf(cib, nowEpochS), ...bundlesIn(cib, nowEpochS)];
  const shown = new Map(all.map((one) => [one.id, one]));
  return childElements(sectionOf(root, 'resources'))
    .filter(({ name }) => name !== 'template')
    .map((one) => stateOf(one, shown, { isDisabled: false, isManaged: true }));
}

type Inherited = Pick<ShownState, 'isDisabled' | 'isManaged'>;

/** Groups and clones, which have no state of their own. */
const notShown: Omit<ShownBundle, 'id'> = {
  agent: '',
  state: 'unknown',
  node: null,
  nodes: [],
  reason: '',
  instances: [],
};

function stateOf(
  of: XmlElement,
  shown: ReadonlyMap<string, ShownBundle>,
  above: Inherited,
): ShownState {
  const meta = (name: string): string | null => valueIn(of, 'meta_attributes', name);
  const managed = meta('is-managed');
  const own = {
    isDisabled: above.isDisabled || meta('target-role')?.toLowerCase() === 'stopped',
    isManaged: managed === null ? above.isManaged : isTrueWord(managed),
  };
  const { agent, state, node, nodes, reason, instances, image } = shown.get(idOf(of)) ?? notShown;
  return {
    id: idOf(of),
    kind: of.name,
    agent,
    state: of.name === 'primitive' ? state : null,
    node,
    nodes,
    reason,
    instances,
    ...own,
    ...(image === undefined ? {} : { image }),
    isPromotable: of.name === 'master' || isTrueWord(meta('promotable')),
    members: innerResources(of).map((one) => stateOf(one, shown, own)),
  };
}

/** One line for each instance: `* web<TAB>(ocf:heartbeat:apache):<TAB> Started alpha`. */
export function stateLines(states: readonly ShownState[]): readonly string[] {
  return states.flatMap((one) => {
    if (one.kind === 'primitive') return instanceLines(one);
    if (one.kind === 'bundle') {
      const title = `Container bundle${one.instances.length > 1 ? ' set' : ''}`;
      return [`* ${title}: ${one.id} [${one.image ?? ''}]:`, ...indented(instanceLines(one))];
    }
    const inside = one.members.map(({ id }) => id).join(' ');
    const head =
      one.kind === 'group'
        ? `* Resource Group: ${one.id}:`
        : `* Clone Set: ${one.id} [${inside}]${one.isPromotable ? ' (promotable)' : ''}:`;
    return [head, ...indented(stateLines(one.members))];
  });
}

const instanceLines = ({ id, agent, instances, reason }: ShownState): readonly string[] =>
  (instances.length === 0 ? [{ id, node: null, state: 'Stopped', flags: [] }] : instances).map(
    ({ id: name, node, state, flags }) => {
      const said = state.startsWith('FAILED') && reason !== '' ? [`(${reason})`] : [];
      const notes = flags.length === 0 ? [] : [`(${flags.join(', ')})`];
      const words = [state, ...(node === null ? [] : [node]), ...notes, ...said];
      return `* ${name}\t(${agent}):\t ${words.join(' ')}`;
    },
  );

/** One line for each group, with its members. */
export const groupLines = (root: XmlElement): readonly string[] =>
  allResources(root)
    .filter(({ element }) => element.name === 'group')
    .map(({ element }) => `${idOf(element)}: ${innerResources(element).map(idOf).join(' ')}`);
