/** Checks a file against the schema, with messages that name the line and the key that was probably meant. */
import { Check } from 'typebox/schema';
import { assert } from '../../base/assert.ts';
import type { Code } from '../../base/codes.ts';
import { invisibleHint } from '../../base/invisible.ts';
import { type Result, problem, type Problem, ok, err } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';
import { listed } from '../../cluster/cib/edit/document.ts';
import { excerpt } from '../../ring/config/excerpt.ts';
import { type Tree, readYaml } from './read-yaml.ts';
import { type KeyOfKind, RingFile, ringFileSchema } from './schema.ts';

export interface ReadFile {
  readonly path: string;
  readonly content: RingFile;
  readonly tree: Tree;
}

/** The part of JSON Schema that `schema.ts` uses. */
interface Shape {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly Shape[];
  readonly items?: Shape;
  readonly required?: readonly string[] | undefined;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly patternProperties?: Readonly<Record<string, Shape>>;
}

interface Place {
  /** The key above, for messages. */
  readonly name: string;
  readonly refuse: (code: Code, line: number, message: string) => null;
}

const PROBLEMS_MAX = 50;

export function readRingDescription(
  bytes: Uint8Array,
  path: string,
  kinds: readonly KeyOfKind[],
): Result<ReadFile, readonly Problem[]> {
  const tree = readYaml(bytes, path);
  if (!tree.ok) return err(tree.error.slice(0, PROBLEMS_MAX));
  const problems: Problem[] = [];
  const refuse: Place['refuse'] = (code, line, message) => {
    problems.push(problem(code, message, { file: path, line }));
    return null;
  };
  const content = valueOf(tree.value, ringFileSchema(kinds), { name: 'the file', refuse });
  if (problems.length > 0) return err(problems.slice(0, PROBLEMS_MAX));
  assert(Check(RingFile, content), 'a file without problems matches its schema');
  return ok({ path, content, tree: tree.value });
}

const types = { text: 'string', list: 'array', map: 'object' } as const;
const typeWords: Readonly<Record<string, string>> = {
  string: 'a single value',
  array: 'a list',
  object: 'a mapping (key: value)',
};

function valueOf(written: Tree, schema: Shape, place: Place): unknown {
  const choices = schema.anyOf ?? [schema];
  const allowed = choices.map(({ type = 'string' }) => type);
  const tree = allowed.includes('string') ? written : orEmpty(written, allowed);
  const shape = choices[allowed.indexOf(types[tree.kind])];
  const misfit = (expected: string): null =>
    place.refuse(
      'apply-value',
      tree.line,
      `${place.name} must be ${expected}, but is ${tree.kind === 'text' ? excerpt(tree.text) : (typeWords[types[tree.kind]] ?? '')}`,
    );
  if (shape === undefined) return misfit(allowed.map((type) => typeWords[type]).join(' or '));
  if (tree.kind === 'text')
    return shape.enum?.includes(tree.text) === false ? misfit(listed(shape.enum)) : tree.text;
  return tree.kind === 'map'
    ? mappingOf(tree, shape, place)
    : tree.items.map((item) =>
        valueOf(item, shape.items ?? {}, { ...place, name: `an entry of ${place.name}` }),
      );
}

/** `tickets:` with nothing below it has no tickets. */
function orEmpty(tree: Tree, allowed: readonly string[]): Tree {
  if (tree.kind !== 'text' || !['', '~', 'null'].includes(tree.text)) return tree;
  return allowed.includes('object')
    ? { kind: 'map', entries: new Map(), line: tree.line }
    : { kind: 'list', items: [], line: tree.line };
}

function mappingOf(
  { entries, line }: Extract<Tree, { kind: 'map' }>,
  shape: Shape,
  { name, refuse }: Place,
): unknown {
  const known = new Map(Object.entries(shape.properties ?? {}));
  const patterns = Object.entries(shape.patternProperties ?? {});
  const missing = new Set(shape.required?.filter((key) => !entries.has(key)));
  const pairs = [...entries].flatMap(([key, child]) => {
    const schema =
      known.get(key) ?? patterns.find(([pattern]) => new RegExp(pattern).test(key))?.[1];
    // A key without a schema only holds anchors.
    if (schema !== undefined)
      return Object.keys(schema).length === 0
        ? []
        : [[key, valueOf(child, schema, { name: key, refuse })] as const];
    const meant = meantKey(key, [...known.keys()]);
    missing.delete(meant ?? '');
    const hint =
      meant === null
        ? `expected ${listed([...known.keys()].filter((one) => !one.startsWith('$')))}`
        : `did you mean ${meant}?`;
    refuse(
      'apply-unknown-key',
      child.line,
      `unknown key ${excerpt(key)} in ${name}${invisibleHint(key)}; ${hint}`,
    );
    return [];
  });
  for (const key of missing) refuse('apply-value', line, `${name} needs the key ${key}`);
  // Without a prototype, a site or a parameter may be called "constructor".
  return Object.setPrototypeOf(Object.fromEntries(pairs), null);
}

/** The words of pcs, crmsh and the CIB. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['params', 'parameters'],
  ['op', 'operations'],
  ['ops', 'operations'],
  ['id', 'name'],
  ['type', 'agent'],
]);

const meantKey = (key: string, known: readonly string[]): string | null =>
  nearest(SYNONYMS.get(key) ?? key, known);
