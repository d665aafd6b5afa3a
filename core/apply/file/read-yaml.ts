/** Reads YAML or JSON into a tree in which every value is the text that was typed, and knows its line. */
import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  CST,
  Lexer,
  LineCounter,
  parseDocument,
  Parser,
  type Alias,
  type ParsedNode,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import type { Code } from '../../base/codes.ts';
import { BOOTH_CONF, fileKindOf } from '../../base/file-kind.ts';
import { unicodeText } from '../../base/file-text.ts';
import { err, type Result, problem, type Problem, ok } from '../../base/problem.ts';
import { storableText } from '../../cluster/xml/characters.ts';
import { excerpt } from '../../ring/config/excerpt.ts';

export const fileLimits = {
  bytes: 1 << 20,
  /** An alias counts with everything that it refers to. */
  values: 100_000,
  depth: 32,
  tickets: 1000,
  resources: 1000,
} as const;

export type Tree = { readonly line: number } & (
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly Tree[] }
  | { readonly kind: 'map'; readonly entries: ReadonlyMap<string, Tree> }
);

interface Reading {
  readonly lineAt: (offset: number) => number;
  readonly refuse: (line: number, message: string, code?: Code) => Tree;
  /** The library would search the whole document for each alias. */
  readonly anchors: Map<string, { readonly tree: Tree; readonly values: number }>;
  values: number;
}

export function readYaml(bytes: Uint8Array, file: string): Result<Tree, readonly Problem[]> {
  const text = unicodeText(bytes).replaceAll(/\r\n?/g, '\n');
  const unreadable = storableText(text)
    .split('\n')
    .findIndex((line) => line.includes('\ufffd'));
  if (unreadable >= 0)
    return err([
      problem(
        'apply-syntax',
        'this line is not UTF-8, or has control characters; save the file as UTF-8',
        { file, line: unreadable + 1 },
      ),
    ]);
  const conflict = text.split('\n').findIndex((line) => CONFLICT_MARKER.test(line));
  if (conflict >= 0)
    return err([
      problem(
        'apply-syntax',
        'this line marks an unresolved merge conflict; keep one version, and remove the lines with <<<<<<<, ======= and >>>>>>>',
        { file, line: conflict + 1 },
      ),
    ]);
  const excess = excessIn(text, file);
  if (excess !== null) return err([excess]);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, {
    schema: 'failsafe',
    uniqueKeys: false,
    prettyErrors: false,
    lineCounter,
  });
  const problems: Problem[] = [];
  const reading: Reading = {
    lineAt: (offset) => lineCounter.linePos(offset).line,
    refuse: (line, message, code = 'apply-syntax') => {
      problems.push(problem(code, message, { file, line }));
      return { kind: 'text', text: '', line };
    },
    anchors: new Map(),
    values: 0,
  };
  // Later errors usually follow from the first one.
  const [fault] = [...document.errors, ...document.warnings];
  const tree =
    fault === undefined
      ? treeOf(document.contents, reading)
      : reading.refuse(reading.lineAt(fault.pos[0]), faultText(fault, text));
  return problems.length === 0 ? ok(tree) : err(problems);
}

/** Some of these lines are valid YAML, so the parser alone would not report them. */
const CONFLICT_MARKER = /^(?:<{7}|={7}|>{7}|\|{7})(?: |$)/;

const tooManyValues = `the file has more than ${fileLimits.values} values, including those that aliases repeat`;

/** The library builds the document recursively, so the limits are checked before it begins. */
function excessIn(text: string, file: string): Problem | null {
  const parser = new Parser();
  let separators = 0;
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    if (SEPARATORS.has(CST.tokenType(lexeme))) separators += 1;
    // The stack also has the document and the current value, and an entry of a mapping can have two separators.
    const isDeep = parser.stack.length > fileLimits.depth + 2;
    if (isDeep || separators > 2 * fileLimits.values)
      return problem(
        'apply-limit',
        isDeep ? `the file is nested more than ${fileLimits.depth} levels deep` : tooManyValues,
        { file, line: text.slice(0, parser.offset).split('\n').length },
      );
  }
  return null;
}

const SEPARATORS: ReadonlySet<string | null> = new Set(['comma', 'seq-item-ind', 'map-value-ind']);

function faultText({ code, message, pos: [from, to] }: YAMLError, text: string): string {
  const kind = fileKindOf(text);
  if (kind === BOOTH_CONF)
    return 'expected YAML or JSON, and found a booth.conf; "geo export" writes the file for a running ring';
  if (/^```/m.test(text))
    return 'invalid YAML: remove the lines with ```, which belong to Markdown';
  if (text.slice(from, to).includes('\u00a0'))
    return 'invalid YAML: this line or the next has a no-break space (U+00A0); replace it with an ordinary space';
  if (code === 'MULTIPLE_DOCS')
    return 'a second document begins here, but the file may have only one';
  if (code === 'BLOCK_AS_IMPLICIT_KEY')
    return 'invalid YAML: check the indentation of this line and the next, and put a value that contains ": " in quotes';
  return `invalid YAML: ${message.slice(0, 200)}`;
}

function treeOf(node: ParsedNode | null, reading: Reading): Tree {
  const { lineAt, refuse, anchors, values: before } = reading;
  const line = lineAt(node?.range[0] ?? 0);
  if (node === null || before > fileLimits.values) return { kind: 'text', text: '', line };
  const anchor = isAlias(node) ? anchors.get(node.source) : undefined;
  reading.values += anchor?.values ?? 1;
  if (reading.values > fileLimits.values) return refuse(line, tooManyValues, 'apply-limit');
  if (isAlias(node))
    return (
      anchor?.tree ??
      refuse(
        line,
        `no anchor ${excerpt(node.source)} is fully defined before this alias; put a value that begins with * in quotes`,
      )
    );
  const tree = contentOf(node, reading);
  // Otherwise a few aliases of a long text could fill the memory.
  if (tree.kind === 'text') reading.values += Math.floor(tree.text.length / CHARACTERS_PER_VALUE);
  if (node.anchor !== undefined)
    anchors.set(node.anchor, { tree, values: reading.values - before });
  return tree;
}

const CHARACTERS_PER_VALUE = 32;

function contentOf(node: Exclude<ParsedNode, Alias>, reading: Reading): Tree {
  const line = reading.lineAt(node.range[0]);
  if (isScalar(node) && storableText(node.source) !== node.source)
    return reading.refuse(
      line,
      'this value has a control character; to keep a backslash, use single quotes',
    );
  if (isMap(node)) return { kind: 'map', entries: entriesOf(node, reading), line };
  return isSeq(node)
    ? { kind: 'list', items: node.items.map((item) => treeOf(item, reading)), line }
    : { kind: 'text', text: node.source, line };
}

/** Each value gets the line of its key. */
function entriesOf({ items }: YAMLMap.Parsed, reading: Reading): ReadonlyMap<string, Tree> {
  const { lineAt, refuse } = reading;
  const entries = new Map<string, Tree>();
  for (const { key, value } of items) {
    const line = lineAt(key.range[0]);
    const name = isScalar(key) ? key.source : '';
    const earlier = entries.get(name);
    if (name === '') refuse(line, 'a key must be a word; put a value that begins with { in quotes');
    else if (earlier !== undefined)
      refuse(
        line,
        `${excerpt(name)} is already set on line ${earlier.line}; remove one of the two`,
        'apply-duplicate',
      );
    else if (value === null)
      refuse(
        line,
        `${excerpt(name)} has no value; write "key: value", and put a value that contains a comma in quotes`,
      );
    else entries.set(name, { ...treeOf(value, reading), line });
  }
  return withMerged(entries, reading);
}

/** `<<` adds the keys of other mappings, unless they are set already. */
function withMerged(entries: Map<string, Tree>, { refuse }: Reading): ReadonlyMap<string, Tree> {
  const merged = entries.get('<<');
  if (merged === undefined) return entries;
  entries.delete('<<');
  for (const source of merged.kind === 'list' ? merged.items : [merged]) {
    if (source.kind !== 'map') refuse(merged.line, '<< needs the alias of a mapping');
    else for (const [name, value] of source.entries) entries.set(name, entries.get(name) ?? value);
  }
  return entries;
}

export type Path = readonly (string | number)[];

/** The line of the deepest part of the path that exists. */
export function lineOf(tree: Tree, [key, ...rest]: Path): number {
  const child =
    tree.kind === 'map'
      ? tree.entries.get(String(key))
      : tree.kind === 'list'
        ? tree.items[Number(key)]
        : undefined;
  return key === undefined || child === undefined ? tree.line : lineOf(child, rest);
}
