/** Constraints as text, in the format of the current pcs. */
import { constraintsOf, hasSets } from '../../../cluster/cib/edit/constraint.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { type XmlElement, attribute, childrenNamed } from '../../../cluster/xml/element.ts';
import { indented } from '../output/indented.ts';
import { idText, ruleLines } from '../rule/rule-lines.ts';

export type ConstraintKind = 'location' | 'order' | 'colocation' | 'ticket';

/** In the order in which they are shown. */
export const constraintKinds: readonly ConstraintKind[] = [
  'location',
  'colocation',
  'order',
  'ticket',
];

const titles: Readonly<Record<ConstraintKind, string>> = {
  location: 'Location',
  colocation: 'Colocation',
  order: 'Order',
  ticket: 'Ticket',
};

/** The constraints of these kinds with headings; empty if there are none. */
export const constraintLines = (
  root: XmlElement,
  kinds: readonly ConstraintKind[],
  isFull: boolean,
): readonly string[] =>
  kinds.flatMap((kind) => kindLines(constraintsOf(root, `rsc_${kind}`), kind, isFull));

/** Constraints of one kind under their headings. */
export function kindLines(
  constraints: readonly XmlElement[],
  kind: ConstraintKind,
  isFull: boolean,
): readonly string[] {
  const plain = constraints.filter((one) => !hasSets(one));
  const sets = constraints.filter(hasSets);
  return [
    ...headed(
      `${titles[kind]} Constraints:`,
      plain.flatMap((one) => plainLines(one, kind, isFull)),
    ),
    ...headed(
      `${titles[kind]} Set Constraints:`,
      sets.flatMap((one) => setLines(one, isFull)),
    ),
  ];
}

const headed = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, ...indented(lines)];

function plainLines(of: XmlElement, kind: ConstraintKind, isFull: boolean): readonly string[] {
  const id = idText(of, isFull);
  switch (kind) {
    case 'ticket': {
      const line = `${role(of, 'rsc-role')}resource '${read(of, 'rsc')}' depends on ticket '${read(of, 'ticket')}'`;
      return [`${line}${id}`, ...optionLines(of, ['loss-policy'])];
    }
    case 'order': {
      const action = (name: string): string => attribute(of, name) ?? 'start';
      const line = `${action('first-action')} resource '${read(of, 'first')}' then ${action('then-action')} resource '${read(of, 'then')}'`;
      return [`${line}${id}`, ...optionLines(of, ['symmetrical', 'require-all', 'score', 'kind'])];
    }
    case 'colocation': {
      const line = `${role(of, 'rsc-role')}resource '${read(of, 'rsc')}' with ${role(of, 'with-rsc-role')}resource '${read(of, 'with-rsc')}'`;
      return [`${line}${id}`, ...optionLines(of, ['score', 'node-attribute', 'influence'])];
    }
    case 'location':
      return locationLines(of, isFull);
  }
}

const read = (of: XmlElement, name: string): string => attribute(of, name) ?? '';

/** `Promoted `, or nothing. */
const role = (of: XmlElement, name: string): string => {
  const word = attribute(of, name);
  return word === null ? '' : `${word} `;
};

function optionLines(of: XmlElement, names: readonly string[]): readonly string[] {
  const options = optionTexts(of, names);
  return options.length === 0 ? [] : indented([options.join(' ')]);
}

const optionTexts = (of: XmlElement, names: readonly string[]): readonly string[] =>
  names.flatMap((name) => {
    const value = attribute(of, name);
    return value === null ? [] : [`${name}=${value}`];
  });

function locationLines(of: XmlElement, isFull: boolean): readonly string[] {
  const pattern = attribute(of, 'rsc-pattern');
  const who = pattern === null ? `resource '${read(of, 'rsc')}'` : `resource pattern '${pattern}'`;
  const rules = childrenNamed(of, 'rule');
  const more = optionLines(of, ['resource-discovery']);
  if (rules.length > 0) {
    const lines = rules.flatMap((rule) => ruleLines(rule, isFull));
    return [`${who}${idText(of, isFull)}`, ...indented(['Rules:', ...indented(lines)]), ...more];
  }
  const score = attribute(of, 'score') ?? 'INFINITY';
  const isAvoided = score.startsWith('-');
  const verb = `${isAvoided ? 'avoids' : 'prefers'} node '${read(of, 'node')}'`;
  const line = `${role(of, 'role')}${who} ${verb} with score ${isAvoided ? score.slice(1) : score}`;
  return [`${line}${idText(of, isFull)}`, ...more];
}

function setLines(of: XmlElement, isFull: boolean): readonly string[] {
  const options = optionTexts(
    of,
    of.attributes.map(([name]) => name).filter((name) => name !== 'id'),
  );
  const shown = options.length === 0 ? [] : [options.join(' ')];
  const sets = childrenNamed(of, 'resource_set').flatMap((set) => {
    const names = set.attributes.map(([name]) => name).filter((name) => name !== 'id');
    const own = optionTexts(set, names);
    const members = childrenNamed(set, 'resource_ref').map((one) => `'${idOf(one)}'`);
    return [
      `Resource Set:${isFull ? ` ${idOf(set)}` : ''}`,
      ...indented([
        `Resources: ${members.join(', ')}`,
        ...(own.length === 0 ? [] : [own.join(' ')]),
      ]),
    ];
  });
  return [`Set Constraint:${isFull ? ` ${idOf(of)}` : ''}`, ...indented([...shown, ...sets])];
}
