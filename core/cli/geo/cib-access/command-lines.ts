/** Prints resources as the commands that create them (`--output-format cmd`). */
import { idOf, innerResources } from '../../../cluster/cib/edit/document.ts';
import { pairsOf } from '../../../cluster/cib/edit/name-values.ts';
import {
  type XmlElement,
  attribute,
  childNamed,
  childrenNamed,
} from '../../../cluster/xml/element.ts';
import { operationPairs } from './resource-config.ts';

/** A command in lines: the first begins with the program, the others are indented. */
export type CommandPieces = readonly string[];

/** Joins commands with `;`, and the lines of a command with `\`. */
export const commandsText = (commands: readonly CommandPieces[], separator = ';'): string =>
  commands.length === 0
    ? ''
    : `${commands.map((one) => one.join(' \\\n')).join(`${separator}\n`)}\n`;

/** Quotes a word for the shell if needed. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'"'"'`)}'`;

const words = (texts: readonly string[]): string => texts.map(shellWord).join(' ');

const pairWords = (pairs: readonly (readonly [string, string])[]): readonly string[] =>
  pairs.map(([name, value]) => `${name}=${value}`);

const allPairs = (of: XmlElement, name: string): readonly string[] =>
  pairWords(childrenNamed(of, name).flatMap(pairsOf));

/** Primitives come first, then groups, then clones, as each needs the resources inside it. */
export function resourceCommandsOf(
  resources: readonly XmlElement[],
  disabled: ReadonlySet<XmlElement>,
): readonly CommandPieces[] {
  const all = resources.flatMap(withInside);
  const named = (...names: readonly string[]): readonly XmlElement[] =>
    all.filter(({ name }) => names.includes(name));
  return [
    ...named('primitive').map((one) => creation(one, disabled.has(one))),
    ...named('group').flatMap((group) => [
      [
        `geo resource group add ${shellWord(idOf(group))}`,
        `  ${words(innerResources(group).map(idOf))}`,
      ],
      ...metaCommand(group),
    ]),
    ...named('clone').map(cloning),
  ];
}

export const withInside = (of: XmlElement): readonly XmlElement[] => [
  of,
  ...innerResources(of).flatMap(withInside),
];

function metaCommand(of: XmlElement): readonly CommandPieces[] {
  const meta = allPairs(of, 'meta_attributes');
  return meta.length === 0
    ? []
    : [[`geo resource meta ${shellWord(idOf(of))}`, `  ${words(meta)}`]];
}

function cloning(clone: XmlElement): CommandPieces {
  const [inner] = innerResources(clone);
  const meta = allPairs(clone, 'meta_attributes');
  const head = `geo resource clone ${shellWord(inner === undefined ? '' : idOf(inner))} ${shellWord(idOf(clone))}`;
  return meta.length === 0 ? [head] : [head, `  meta ${words(meta)}`];
}

function creation(primitive: XmlElement, isDisabled: boolean): CommandPieces {
  const agent = ['class', 'provider', 'type'].flatMap((name) => attribute(primitive, name) ?? []);
  const isDevice = agent[0] === 'stonith';
  const parameters = allPairs(primitive, 'instance_attributes');
  const own = allPairs(primitive, 'meta_attributes');
  const meta = isDisabled
    ? [...own.filter((pair) => !pair.startsWith('target-role=')), 'target-role=Stopped']
    : own;
  const operations = childNamed(primitive, 'operations');
  const list = operations === null ? [] : childrenNamed(operations, 'op');
  const head = isDevice
    ? `geo stonith create --force -- ${words([idOf(primitive), agent[1] ?? ''])}`
    : `geo resource create --no-default-ops --force -- ${words([idOf(primitive), agent.join(':')])}`;
  return [
    head,
    ...(parameters.length === 0 ? [] : [`  ${words(parameters)}`]),
    ...(list.length === 0 ? [] : ['  op', ...list.map((op) => `    ${operationWords(op)}`)]),
    ...(meta.length === 0 ? [] : [`  meta ${words(meta)}`]),
  ];
}

function operationWords(op: XmlElement): string {
  const [interval, ...rest] = pairWords(operationPairs(op));
  return words([
    attribute(op, 'name') ?? '',
    ...(interval === undefined ? [] : [interval]),
    `id=${idOf(op)}`,
    ...rest,
  ]);
}
