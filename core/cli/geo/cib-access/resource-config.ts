/** Configured resources as lines of text, in the format of pcs (`resource config`). */
import { idOf, innerResources } from '../../../cluster/cib/edit/document.ts';
import { pairsOf } from '../../../cluster/cib/edit/name-values.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
  childrenNamed,
} from '../../../cluster/xml/element.ts';
import { indented, pairText } from '../output/indented.ts';
import { ruleLines } from '../rule/rule-lines.ts';

const titles: Readonly<Record<string, string>> = {
  primitive: 'Resource',
  group: 'Group',
  clone: 'Clone',
  bundle: 'Bundle',
};

/** One resource, with the resources inside it. */
export function resourceLines(of: XmlElement): readonly string[] {
  const title = titles[of.name] ?? of.name;
  const agent = of.name === 'primitive' ? ` (${agentText(of)})` : '';
  return [
    `${title}: ${idOf(of)}${agent}`,
    ...indented([
      ...containerLines(of),
      ...blockLines(of, 'instance_attributes', 'Attributes'),
      ...blockLines(of, 'meta_attributes', 'Meta Attributes'),
      ...blockLines(of, 'utilization', 'Utilization'),
      ...operationLines(of),
      ...innerResources(of).flatMap(resourceLines),
    ]),
  ];
}

const bundleParts = new Map([
  ['docker', 'Docker'],
  ['podman', 'Podman'],
  ['rkt', 'Rkt'],
  ['network', 'Network'],
  ['port-mapping', 'Port Mapping'],
  ['storage-mapping', 'Storage Mapping'],
]);

/** Image, replicas, network and storage of a bundle. */
const containerLines = (of: XmlElement): readonly string[] =>
  childElements(of).flatMap((part) => {
    const title = bundleParts.get(part.name);
    if (title === undefined && part.name !== 'storage') return [];
    const settings = [...part.attributes].map(pairText).join(' ');
    const own = title === undefined || settings === '' ? [] : [`${title}: ${settings}`];
    return [...own, ...containerLines(part)];
  });

const agentText = (of: XmlElement): string =>
  ['class', 'provider', 'type']
    .flatMap((name) => {
      const value = attribute(of, name);
      return value === null ? [] : [`${name}=${value}`];
    })
    .join(' ');

/** Blocks of attributes; empty blocks are left out. */
export const blockLines = (of: XmlElement, name: string, title: string): readonly string[] =>
  childrenNamed(of, name)
    .filter((block) => pairsOf(block).length > 0)
    .flatMap((block) => [
      `${title}: ${idOf(block)}${scoreText(block)}`,
      ...indented(setLines(block)),
    ]);

/** ` score=5`, or nothing. */
export const scoreText = (block: XmlElement): string => {
  const score = attribute(block, 'score');
  return score === null ? '' : ` score=${score}`;
};

/** The attributes of a block, sorted by name, and its rules. */
export const setLines = (block: XmlElement, isFull = false, effect = ''): readonly string[] => [
  ...pairsOf(block)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(pairText),
  ...childrenNamed(block, 'rule').flatMap((rule) => ruleLines(rule, isFull, effect)),
];

function operationLines(of: XmlElement): readonly string[] {
  const operations = childNamed(of, 'operations');
  const list = operations === null ? [] : childrenNamed(operations, 'op');
  if (list.length === 0) return [];
  return [
    'Operations:',
    ...indented(
      list.flatMap((op) => [
        `${attribute(op, 'name') ?? ''}: ${idOf(op)}`,
        ...indented(operationPairs(op).map(pairText)),
      ]),
    ),
  ];
}

const operationAttributes = [
  'interval',
  'timeout',
  'start-delay',
  'interval-origin',
  'enabled',
  'record-pending',
  'role',
  'on-fail',
  'description',
];

/** The attributes of an operation in the order of pcs, then its own parameters. */
export const operationPairs = (op: XmlElement): readonly (readonly [string, string])[] => [
  ...operationAttributes.flatMap((name) => {
    const value = attribute(op, name);
    return value === null ? [] : [[name, value] as const];
  }),
  ...childrenNamed(op, 'instance_attributes').flatMap(pairsOf),
];
