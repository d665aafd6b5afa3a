/** Edits permanent attributes of nodes: standby, maintenance, and attributes that rules refer to. */
import {
  type XmlElement,
  attribute,
  childrenNamed,
  descendantsNamed,
  element,
  withChild,
} from '../../xml/element.ts';
import {
  sectionOf,
  idOf,
  withElementReplaced,
  withSectionChild,
  type Edit,
  type Findings,
  conclude,
  refuse,
  startFindings,
  type IdsInUse,
  idsOf,
  takeId,
} from './document.ts';
import { type NameValues, valueIn, withPairs } from './name-values.ts';
import { checkUtilization, withUtilization } from './utilization.ts';

export const nodesOf = (root: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(root, 'nodes'), 'node');

export const nodeName = (node: XmlElement): string => attribute(node, 'uname') ?? '';

/** Remote and guest nodes that only a resource names: they need not stand among the nodes. */
function unlistedNodes(root: XmlElement): readonly XmlElement[] {
  const listed = new Set(nodesOf(root).map(nodeName));
  return descendantsNamed(sectionOf(root, 'resources'), 'primitive')
    .flatMap((one) =>
      attribute(one, 'type') === 'remote'
        ? idOf(one)
        : (valueIn(one, 'meta_attributes', 'remote-node') ?? []),
    )
    .filter((name) => !listed.has(name))
    .map((name) => element('node', { id: name, uname: name, type: 'remote' }));
}

export const allNodes = (root: XmlElement): readonly XmlElement[] => [
  ...nodesOf(root),
  ...unlistedNodes(root),
];

export const isNode = (root: XmlElement, name: string): boolean =>
  allNodes(root).some((node) => nodeName(node) === name);

/** The nodes with these names, or all nodes. */
export type NodeChoice = readonly string[] | 'all';

/** Sets attributes of nodes; an empty value removes an attribute. */
export function setNodeAttributes(root: XmlElement, choice: NodeChoice, values: NameValues): Edit {
  const findings = startFindings();
  const nodes = chosen(root, choice, findings);
  const ids = idsOf(root);
  let changed = root;
  for (const node of nodes) {
    changed = withNode(changed, node, withNodeValues(node, values, ids));
  }
  return conclude(findings, changed);
}

/** Sets the capacity that a node offers (`utilization`). */
export function setNodeUtilization(root: XmlElement, name: string, values: NameValues): Edit {
  const findings = startFindings();
  checkUtilization(values, findings);
  const ids = idsOf(root);
  let changed = root;
  for (const node of chosen(root, [name], findings)) {
    const next = withUtilization(node, `nodes-${idOf(node)}`, values, ids);
    changed = withNode(changed, node, next);
  }
  return conclude(findings, changed);
}

/** A remote node gets its entry with its first value. */
function withNode(root: XmlElement, node: XmlElement, next: XmlElement): XmlElement {
  if (nodesOf(root).includes(node)) return withElementReplaced(root, node, next);
  return next.children.length === 0 ? root : withSectionChild(root, 'nodes', next);
}

function chosen(root: XmlElement, choice: NodeChoice, findings: Findings): readonly XmlElement[] {
  const nodes = allNodes(root);
  if (choice === 'all') return nodes;
  return [...new Set(choice)].flatMap((name) => {
    const found = nodes.find((node) => nodeName(node) === name);
    if (found === undefined) refuse(findings, 'edit-unknown', unknownNode(root, name));
    return found ?? [];
  });
}

export const unknownNode = (root: XmlElement, name: string): string =>
  `node "${name}" does not exist (existing nodes: ${allNodes(root).map(nodeName).join(', ')})`;

/** A new attribute goes into the block `nodes-ID`, where Pacemaker's tools put it. */
function withNodeValues(node: XmlElement, values: NameValues, ids: IdsInUse): XmlElement {
  let changed = node;
  for (const [name, value] of values) {
    const blocks = childrenNamed(changed, 'instance_attributes');
    const block =
      blocks.find((one) =>
        childrenNamed(one, 'nvpair').some((pair) => attribute(pair, 'name') === name),
      ) ?? blocks.find((one) => idOf(one) === `nodes-${idOf(node)}`);
    const one = new Map([[name, value]]);
    if (block !== undefined) {
      changed = withElementReplaced(changed, block, withPairs(block, one, ids));
    } else if (value !== '') {
      const empty = element('instance_attributes', { id: takeId(ids, `nodes-${idOf(node)}`) });
      changed = withChild(changed, withPairs(empty, one, ids));
    }
  }
  return changed;
}
