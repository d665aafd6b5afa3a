/** Parses the table in `elements.ts`, so that the attributes, children and values of an element can be looked up by name. */
import { elementRows, type ElementRow } from './elements.ts';

/** A schema as a number: `pacemaker-2.10` is 210. */
export type Schema = number;

/** The schemas that have a word: from `since` to before `until`. */
export interface Span {
  readonly since: Schema;
  readonly until: Schema;
}

export interface WordFacts extends Span {
  readonly isNeeded: boolean;
  readonly isRepeatable: boolean;
  /** The place in the row. */
  readonly index: number;
  /** The allowed values; null: see `type`. */
  readonly values: ReadonlyMap<string, Span> | null;
  readonly type: string;
  /** The schemas that ask for the type. */
  readonly typed: Span;
}

export type Words = ReadonlyMap<string, WordFacts>;

/** Attributes and children that go together: whether each is needed, and with which value. */
export type Alternative = ReadonlyMap<
  string,
  { readonly isNeeded: boolean; readonly value: string | null }
>;

export interface Choice extends Span {
  readonly alternatives: readonly Alternative[];
  /** The words of all alternatives. */
  readonly words: readonly string[];
}

export interface ElementFacts {
  readonly attributes: Words;
  readonly children: Words;
  readonly choices: readonly Choice[];
  readonly isOrdered: boolean;
  readonly isOpen: boolean;
  /** The kind of child, and names that an `nvpair` in it has only in some schemas. */
  readonly pairs: readonly [child: string, names: Words] | null;
}

const numberOf = (version: string): Schema => {
  const [major = '0', minor = '0'] = version.split('.');
  return Number(major) * 100 + Number(minor);
};

/** The schema of `validate-with`; null for `none` and names that are no schema. Pacemaker 1.1 began the schema 1.2. */
export function schemaOf(name: string): Schema | null {
  if (name === 'pacemaker-1.1') return numberOf('1.2');
  const version = /^pacemaker-([1-9]\.[0-9]{1,2})$/.exec(name)?.[1];
  return version === undefined ? null : numberOf(version);
}

export const schemaName = (schema: Schema): string =>
  `pacemaker-${Math.floor(schema / 100)}.${schema % 100}`;

const spanOf = (since: string | undefined, until: string | undefined): Span => ({
  since: since === undefined ? 0 : numberOf(since),
  until: until === undefined ? Infinity : numberOf(until),
});

const spans = '(?:@([0-9.]+))?(?:<([0-9.]+))?';
const wordForm = new RegExp(`^([\\w-]+)(!?)${spans}(\\*?)(?::(.+))?$`);
const valueForm = new RegExp(`^([^@<]+)${spans}$`);
const choiceForm = new RegExp(`^${spans} *(.*)$`);

/** Reads words in the form of the table. */
export function wordsOf(text = ''): Words {
  const words = text.split(' ').filter((word) => word !== '');
  return new Map(
    words.map((word, index) => {
      const [, name = '', need, since, until, repeat, value = ''] = wordForm.exec(word) ?? [];
      const values = value.includes('|') ? new Map(value.split('|').map(valueOf)) : null;
      const [type, typed] = valueOf(value);
      return [
        name,
        {
          ...spanOf(since, until),
          isNeeded: need === '!',
          isRepeatable: repeat === '*',
          index,
          values,
          type,
          typed,
        },
      ];
    }),
  );
}

function valueOf(text: string): readonly [string, Span] {
  const [, value = '', since, until] = valueForm.exec(text) ?? [];
  return [value, spanOf(since, until)];
}

function choiceOf(text: string): Choice {
  const [, since, until, rest = ''] = choiceForm.exec(text) ?? [];
  const alternatives = rest.split(' / ').map(
    (words): Alternative =>
      new Map(
        words.split(' ').map((word) => {
          const [name = '', value = null] = word.replace('?', '').split('=');
          return [name, { isNeeded: !word.endsWith('?'), value }];
        }),
      ),
  );
  const words = [...new Set(alternatives.flatMap((one) => [...one.keys()]))];
  return { ...spanOf(since, until), alternatives, words };
}

const factsOf = (row: ElementRow): ElementFacts => ({
  attributes: wordsOf(row.attributes),
  children: wordsOf(row.children),
  choices: (row.either ?? []).map(choiceOf),
  isOrdered: row.isOrdered === true,
  isOpen: row.isOpen === true,
  pairs: row.pairs === undefined ? null : [row.pairs[0], wordsOf(row.pairs[1])],
});

/** The facts of every element by its name. */
export const elements: ReadonlyMap<string, ElementFacts> = new Map(
  Object.entries(elementRows).map(([name, row]) => [name, factsOf(row)]),
);

/** The elements that may contain an element with this name. */
export const parentsOf = (name: string): readonly string[] =>
  [...elements].filter(([, { children }]) => children.has(name)).map(([parent]) => parent);

/** The attributes of an element, in any schema. */
export const attributesOf = (element: string): Words =>
  elements.get(element)?.attributes ?? new Map();

/** The allowed values of an attribute, in any schema. */
export const valuesOf = (element: string, name: string): readonly string[] => [
  ...(attributesOf(element).get(name)?.values?.keys() ?? []),
];
