/** Prints constraints as the commands that create them (`--output-format cmd`). */
import { constraintsOf, hasSets } from '../../../cluster/cib/edit/constraint.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childrenNamed,
} from '../../../cluster/xml/element.ts';
import { shellWord, type CommandPieces } from '../cib-access/command-lines.ts';
import type { ConstraintKind } from './constraint-lines.ts';
import { expressionText } from '../rule/rule-lines.ts';

export const constraintCommandsOf = (
  root: XmlElement,
  kinds: readonly ConstraintKind[],
): readonly CommandPieces[] =>
  kinds.flatMap((kind) =>
    constraintsOf(root, `rsc_${kind}`).map((one) =>
      hasSets(one) ? setCommand(one, kind) : plainCommand(one, kind),
    ),
  );

const read = (of: XmlElement, name: string): string => attribute(of, name) ?? '';

/** `id=…`, and those of the attributes that are set. */
const options = (of: XmlElement, names: readonly string[]): string =>
  [
    `id=${idOf(of)}`,
    ...names.flatMap((name) => {
      const value = attribute(of, name);
      return value === null ? [] : [`${name}=${value}`];
    }),
  ]
    .map(shellWord)
    .join(' ');

const words = (...texts: readonly (string | null)[]): string =>
  texts
    .filter((text) => text !== null && text !== '')
    .map((text) => shellWord(text ?? ''))
    .join(' ');

function plainCommand(of: XmlElement, kind: ConstraintKind): CommandPieces {
  switch (kind) {
    case 'ticket': {
      const who = words(read(of, 'ticket'), attribute(of, 'rsc-role'), read(of, 'rsc'));
      return [`geo -- constraint ticket add ${who}`, `  ${options(of, ['loss-policy'])}`];
    }
    case 'order': {
      const first = words(attribute(of, 'first-action'), read(of, 'first'));
      const then = words(attribute(of, 'then-action'), read(of, 'then'));
      const more = options(of, ['kind', 'symmetrical', 'require-all', 'score']);
      return [`geo -- constraint order ${first} then ${then}`, `  ${more}`];
    }
    case 'colocation': {
      const who = words(attribute(of, 'rsc-role'), read(of, 'rsc'));
      const other = words(attribute(of, 'with-rsc-role'), read(of, 'with-rsc'));
      const more = options(of, ['score', 'influence', 'node-attribute']);
      return [`geo -- constraint colocation add ${who} with ${other}`, `  ${more}`];
    }
    case 'location':
      return locationCommand(of);
  }
}

function locationCommand(of: XmlElement): CommandPieces {
  const pattern = attribute(of, 'rsc-pattern');
  const who = shellWord(pattern === null ? read(of, 'rsc') : `regexp%${pattern}`);
  const [rule] = childrenNamed(of, 'rule');
  if (rule === undefined) {
    const place = `${shellWord(idOf(of))} ${who} ${shellWord(read(of, 'node'))}`;
    const discovery = attribute(of, 'resource-discovery');
    const more = discovery === null ? '' : ` resource-discovery=${discovery}`;
    return [
      `geo -- constraint location add ${place} ${attribute(of, 'score') ?? 'INFINITY'}${more}`,
    ];
  }
  const given = ['role', 'score', 'score-attribute'].flatMap((name) => {
    const value = attribute(rule, name);
    return value === null ? [] : [`${name}=${value}`];
  });
  const discovery = attribute(of, 'resource-discovery');
  const ids = [
    `id=${idOf(rule)}`,
    `constraint-id=${idOf(of)}`,
    ...(discovery === null ? [] : [`resource-discovery=${discovery}`]),
  ];
  return [
    `geo -- constraint location ${who} rule`,
    `  ${[...ids, ...given].map(shellWord).join(' ')}`,
    `  ${ruleWords(rule, false)}`,
  ];
}

function ruleWords(rule: XmlElement, isInner: boolean): string {
  const parts = childElements(rule).map((part) =>
    part.name === 'rule'
      ? ruleWords(part, true)
      : expressionText(part).split(' ').map(shellWord).join(' '),
  );
  const text = parts.join(` ${attribute(rule, 'boolean-op') ?? 'and'} `);
  return isInner && parts.length > 1 ? `'(' ${text} ')'` : text;
}

function setCommand(of: XmlElement, kind: ConstraintKind): CommandPieces {
  const sets = childrenNamed(of, 'resource_set').map((set) => {
    const members = childrenNamed(set, 'resource_ref').map(idOf);
    const own = set.attributes
      .filter(([name]) => name !== 'id')
      .map(([name, value]) => `${name}=${value}`);
    return `  set ${[...members, ...own].map(shellWord).join(' ')}`;
  });
  const names = of.attributes.map(([name]) => name).filter((name) => name !== 'id');
  return [`geo -- constraint ${kind}`, ...sets, `  setoptions ${options(of, names)}`];
}
