/** Finds what a schema of Pacemaker does not allow in a document; no cluster would load a CIB with such a fault. */
import { nearest } from '../../../base/spelling.ts';
import { type XmlElement, attribute, childElements, textOf } from '../../xml/element.ts';
import {
  type Alternative,
  type Choice,
  type ElementFacts,
  elements,
  parentsOf,
  type Schema,
  schemaName,
  type Span,
  type WordFacts,
  type Words,
} from './facts.ts';
import { valueTypes } from './value-types.ts';

export interface Fault {
  /** Names the element, the cause and, when it is likely, the word that was meant. */
  readonly message: string;
  /** The first schema that allows it; null: none does. */
  readonly since: Schema | null;
  readonly element?: XmlElement;
}

/** What the schema does not allow in the element and everything inside it. */
export function faultsIn(root: XmlElement, schema: Schema): readonly Fault[] {
  const faults: Fault[] = [];
  const ids = new Set<string | null>();
  const references: XmlElement[] = [];
  const visit = (of: XmlElement): void => {
    const facts = elements.get(of.name);
    if (facts === undefined || facts.isOpen) return;
    const id = facts.attributes.get('id');
    if (id?.type !== 'ref') ids.add(attribute(of, 'id'));
    else if (isIn(id.typed, schema)) references.push(of);
    const children = childElements(of);
    const before = faults.length;
    const scene: Scene = { facts, children, schema };
    checkNames(of, scene, faults);
    checkPairs(scene, faults);
    // An unknown word is probably the one that would seem to be missing.
    if (faults.length === before) {
      checkWhole(of, scene, faults);
      checkChoices(of, scene, faults);
    }
    blame(of, faults, before);
    for (const child of children) if (facts.children.has(child.name)) visit(child);
  };
  visit(root);
  for (const of of references) {
    if (ids.has(attribute(of, 'id'))) continue;
    const message = `${nameOf(of)} does not exist: add it or delete the reference`;
    faults.push({ message, since: null, element: of });
  }
  return faults;
}

/** Assigns the element to the faults from index `from` on that have none yet. */
function blame(element: XmlElement, faults: Fault[], from: number): void {
  for (const fault of faults.splice(from)) faults.push({ element, ...fault });
}

/** `op "web-monitor"`; without id, `nvpair with name="port"` or the element alone. */
const nameOf = (of: XmlElement): string => {
  const [id, name] = [attribute(of, 'id'), attribute(of, 'name')];
  if (id !== null) return `${of.name} "${id}"`;
  return name === null ? of.name : `${of.name} with name="${name}"`;
};

interface Scene {
  readonly facts: ElementFacts;
  readonly children: readonly XmlElement[];
  readonly schema: Schema;
}

const isIn = ({ since, until }: Span, schema: Schema): boolean => since <= schema && schema < until;

/** Finds attributes, values and children that are unknown, misplaced, or of another schema. */
function checkNames(of: XmlElement, { facts, children, schema }: Scene, faults: Fault[]): void {
  const { attributes } = facts;
  for (const [name, value] of of.attributes) {
    const found = attributes.get(name);
    if (found === undefined) {
      const meant = expectedWord(name, attributes, schema);
      faults.push({ message: `${nameOf(of)}: unknown attribute "${name}"${meant}`, since: null });
    } else if (!isIn(found, schema)) {
      faults.push(ofOtherSchema(`${nameOf(of)}: attribute "${name}"`, found, schema));
    } else checkValue(`${nameOf(of)}: ${name} "${value}"`, { value, found, schema }, faults);
  }
  for (const child of children) {
    const found = facts.children.get(child.name);
    if (found === undefined)
      faults.push({ ...misplaced(child, of, { facts, schema }), element: child });
    else if (!isIn(found, schema))
      faults.push({ ...ofOtherSchema(nameOf(child), found, schema), element: child });
  }
  const text = of.children.length === children.length ? '' : textOf(of).trim();
  if (text !== '') {
    const message = `${nameOf(of)} contains the text "${text.slice(0, 40)}"; delete it, or make it a comment`;
    faults.push({ message, since: null });
  }
}

/** Finds pairs with a name that only other schemas allow. */
function checkPairs({ facts, children, schema }: Scene, faults: Fault[]): void {
  if (facts.pairs === null) return;
  const [block, names] = facts.pairs;
  const pairs = children.filter(({ name }) => name === block).flatMap(childElements);
  for (const pair of pairs) {
    const name = attribute(pair, 'name') ?? '';
    const found = names.get(name);
    if (found === undefined) continue;
    const [value, before] = [attribute(pair, 'value') ?? '', faults.length];
    if (isIn(found, schema)) {
      checkValue(`${nameOf(pair)}: ${name} "${value}"`, { value, found, schema }, faults);
    } else faults.push(ofOtherSchema(`${nameOf(pair)}: name "${name}"`, found, schema));
    blame(pair, faults, before);
  }
}

function expectedWord(word: string, words: Words, schema: Schema): string {
  const names = [...words].filter(([, span]) => isIn(span, schema)).map(([name]) => name);
  const meant = nearest(word, names);
  if (meant !== null) return `, did you mean "${meant}"?`;
  return names.length === 0 ? '; delete it' : `, expected ${names.join(', ')}`;
}

function misplaced(
  child: XmlElement,
  of: XmlElement,
  { facts, schema }: Omit<Scene, 'children'>,
): Fault {
  if (child.name === 'role_ref' && facts.children.has('role'))
    return { message: `${nameOf(child)} is an obsolete name: write role instead`, since: null };
  const parents = parentsOf(child.name);
  const message =
    parents.length === 0
      ? `${nameOf(child)} in ${of.name}: unknown element${expectedWord(child.name, facts.children, schema)}`
      : `${nameOf(child)} is in the wrong place: move it from ${of.name} to ${parents.join(' or ')}`;
  return { message, since: null };
}

function ofOtherSchema(what: string, span: Span, schema: Schema): Fault {
  if (schema < span.since) {
    const message = `${what} needs schema ${schemaName(span.since)}, but the CIB has ${schemaName(schema)} (validate-with)`;
    return { message, since: span.since };
  }
  const message = `${what} is no longer allowed since schema ${schemaName(span.until)}`;
  return { message, since: null };
}

interface Value {
  readonly value: string;
  readonly found: WordFacts;
  readonly schema: Schema;
}

function checkValue(what: string, { value, found, schema }: Value, faults: Fault[]): void {
  const word = value.trim();
  if (found.values === null) {
    const type = valueTypes.get(found.type);
    if (type === undefined || !isIn(found.typed, schema) || type.form.test(word)) return;
    faults.push({ message: `${what} is invalid, expected ${type.expected}`, since: null });
    return;
  }
  const span = found.values.get(word);
  if (span === undefined) {
    const allowed = [...found.values].filter(([, one]) => isIn(one, schema)).map(([one]) => one);
    faults.push({ message: `${what} is invalid, expected ${allowed.join(', ')}`, since: null });
  } else if (!isIn(span, schema)) faults.push(ofOtherSchema(what, span, schema));
}

/** Finds what is missing, repeated or in the wrong order. */
function checkWhole(of: XmlElement, { facts, children }: Scene, faults: Fault[]): void {
  const add = (message: string): void => {
    faults.push({ message: `${nameOf(of)} ${message}`, since: null });
  };
  for (const [name, { isNeeded }] of facts.attributes) {
    if (isNeeded && attribute(of, name) === null) add(`needs the attribute "${name}"`);
  }
  const counts = new Map<string, number>();
  let last = 0;
  for (const { name } of children) {
    counts.set(name, (counts.get(name) ?? 0) + 1);
    const index = facts.children.get(name)?.index ?? 0;
    if (facts.isOrdered && index < last) add(`has "${name}" too late: put it first`);
    last = Math.max(last, index);
  }
  for (const [name, { isNeeded, isRepeatable }] of facts.children) {
    const count = counts.get(name) ?? 0;
    if (isNeeded && count === 0) add(`needs an element "${name}"`);
    if (!isRepeatable && count > 1) add(`has ${count} elements "${name}"; merge them`);
  }
}

/** Finds the first group of alternatives that the element does not follow. */
function checkChoices(of: XmlElement, { facts, children, schema }: Scene, faults: Fault[]): void {
  const valueOf = (word: string): string | null =>
    children.some(({ name }) => name === word || word === 'CHILD') ? '' : attribute(of, word);
  const wrong = facts.choices.find((one) => isIn(one, schema) && !isChosen(one, valueOf));
  if (wrong !== undefined) faults.push(unchosen(nameOf(of), wrong, valueOf));
}

type ValueOf = (word: string) => string | null;

function unchosen(what: string, { alternatives, words, until }: Choice, valueOf: ValueOf): Fault {
  const present = words.filter((word) => valueOf(word) !== null);
  const expected = alternatives.map(textOfAlternative).join(', or ');
  const message =
    present.length === 0
      ? `${what} needs ${expected}`
      : `${what} has ${listed(present)}, expected ${expected}`;
  return { message, since: until === Infinity ? null : until };
}

/** True when the words that are present are those of one alternative. */
const isChosen = ({ alternatives, words }: Choice, valueOf: ValueOf): boolean =>
  alternatives.some((alternative) =>
    words.every((word) => {
      const value = valueOf(word);
      const wanted = alternative.get(word);
      if (value === null) return wanted?.isNeeded !== true;
      return wanted !== undefined && (wanted.value === null || isWanted(value, wanted.value));
    }),
  );

const isWanted = (value: string, wanted: string): boolean =>
  wanted.startsWith('!') ? value !== wanted.slice(1) : value === wanted;

const textOfAlternative = (alternative: Alternative): string => {
  const needed = [...alternative].filter(([, { isNeeded }]) => isNeeded);
  return listed(
    needed.map(([word, { value }]) =>
      value === null || value.startsWith('!') ? word : `${word}="${value}"`,
    ),
  );
};

const listed = (words: readonly string[]): string =>
  words.length === 0
    ? 'none of these'
    : words.map((word) => (word === 'CHILD' ? 'conditions' : word)).join(' and ');
