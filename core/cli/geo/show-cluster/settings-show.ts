/** Shows cluster properties, and attributes and utilization of nodes. */
import { problem, type Problem } from '../../../base/problem.ts';
import { clusterProperties } from '../../../cluster/cib/cluster-property.ts';
import { pairsIn } from '../../../cluster/cib/edit/name-values.ts';
import { allNodes, nodeName } from '../../../cluster/cib/edit/node.ts';
import { propertiesOf } from '../../../cluster/cib/edit/property.ts';
import { sectionOf } from '../../../cluster/cib/edit/document.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import type { Call } from '../../terminal/command.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { pairText, textOfLines } from '../output/indented.ts';
import { blocksJson } from '../resource/resource-json.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { nodeAttributeSet, nodeUtilizationSet } from '../cluster-options/settings-change.ts';

/** Shows the properties that are set; with `--all` all properties, with `--defaults` their defaults. */
export const propertyShow = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) => textOfLines(propertyLines(chosen(root, call))),
    json: ({ root }) => ({
      nvsets: blocksJson(sectionOf(root, 'crm_config'), 'cluster_property_set'),
      properties: Object.fromEntries(chosen(root, call)),
    }),
  });

function chosen(root: XmlElement, { words, flags }: Call): ReadonlyMap<string, string> {
  const set = propertiesOf(root);
  const defaults = [...clusterProperties].map(([name, facts]) => [name, facts.default] as const);
  const all = flags.has('--defaults')
    ? new Map(defaults)
    : flags.has('--all') || words.length > 0
      ? new Map([...defaults, ...set])
      : set;
  const names = words.length === 0 ? [...all.keys()] : words;
  const found = names.flatMap((name) => {
    const value = all.get(name);
    return value === undefined ? [] : [[name, value] as const];
  });
  return new Map(found.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** Cluster properties below their heading. */
export const propertyLines = (values: ReadonlyMap<string, string>): readonly string[] => [
  'Cluster Properties:',
  ...[...values].map(([name, value]) => ` ${name}: ${value}`),
];

/** A command that sets values of a node if there are `NAME=VALUE` words, and otherwise lists them. */
const nodeValues =
  (kind: 'instance_attributes' | 'utilization', title: string, set: typeof nodeAttributeSet) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const { call: asked, name } = withoutName(call);
    if (asked.words.length > 1) return set(asked, terminal);
    const [only] = asked.words;
    const unknown: Problem[] = [];
    const nodes = (root: XmlElement): readonly XmlElement[] => {
      const found = allNodes(root).filter((node) => only === undefined || nodeName(node) === only);
      if (only !== undefined && found.length === 0) {
        const names = allNodes(root).map(nodeName).join(', ');
        unknown.push(problem('edit-unknown', `node "${only}" does not exist; nodes: ${names}`));
      }
      return found;
    };
    const exit = await showCib(asked, terminal, {
      text: ({ root }) => textOfLines([`${title}:`, ...nodeLines(nodes(root), kind, name)]),
      json: ({ root }) => ({
        nodes: nodes(root).map((node) => ({
          name: nodeName(node),
          values: Object.fromEntries(namedPairs(node, kind, name)),
        })),
      }),
    });
    return unknown.length === 0 ? exit : tellErrors(terminal, unknown);
  };

/** As in pcs, `--name` names an attribute in these commands, not a ring as elsewhere; `-c` names the ring. */
function withoutName(call: Call): { readonly call: Call; readonly name: string | null } {
  const flags = new Map(call.flags);
  const name = flags.get('--name') ?? null;
  flags.delete('--name');
  return { call: { ...call, flags }, name };
}

const namedPairs = (
  of: XmlElement,
  kind: 'instance_attributes' | 'utilization',
  only: string | null,
): ReturnType<typeof pairsIn> =>
  pairsIn(of, kind).filter(([name]) => only === null || name === only);

/** One line for each node that has values. */
const nodeLines = (
  nodes: readonly XmlElement[],
  kind: 'instance_attributes' | 'utilization',
  name: string | null,
): readonly string[] =>
  nodes.flatMap((node) => {
    const pairs = namedPairs(node, kind, name);
    return pairs.length === 0 ? [] : [` ${nodeName(node)}: ${pairs.map(pairText).join(' ')}`];
  });

export const nodeAttribute = nodeValues('instance_attributes', 'Node Attributes', nodeAttributeSet);
export const nodeUtilization = nodeValues('utilization', 'Node Utilization', nodeUtilizationSet);
