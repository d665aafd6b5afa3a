/** Reads rules on the command line: `#uname eq alpha and (pingd gt 100 or not_defined pingd)`. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import type { RuleExpression } from '../../../cluster/cib/edit/rule.ts';
import { readDate, readDateSpec } from './rule-dates.ts';
import { ahead, next, Unreadable, type RulePlace, type RuleReader } from './rule-reader.ts';

const comparisons = ['lt', 'gt', 'lte', 'gte', 'eq', 'ne'];
const types = ['string', 'integer', 'number', 'version'];

const examples: Readonly<Record<RulePlace, string>> = {
  location: '#uname eq alpha and pingd gt 100',
  rsc_defaults: 'resource ocf:heartbeat:IPaddr2 and date-spec hours=9-16',
  op_defaults: 'op monitor interval=10s and resource ::Dummy',
};

/** Reads the words as one expression; `and` and `or` have the same precedence, from left to right. */
export function readRule(
  words: readonly string[],
  place: RulePlace,
): Result<RuleExpression, readonly Problem[]> {
  const reader: RuleReader = { words: words.flatMap(withParentheses), place, at: 0, faults: [] };
  const text = words.join(' ');
  try {
    const expression = readJoined(reader);
    const rest = reader.words[reader.at];
    if (rest !== undefined) throw new Unreadable(`unexpected "${rest}"`);
    if (reader.faults.length === 0) return ok(expression);
    return err(reader.faults.map((fault) => problem('rule', `the rule "${text}": ${fault}`)));
  } catch (thrown) {
    if (!(thrown instanceof Unreadable)) throw thrown;
    const message = `the rule "${text}" is invalid: ${thrown.message}; example: ${examples[place]}`;
    return err([problem('rule', message)]);
  }
}

/** Splits parentheses from the words they are attached to. */
const withParentheses = (word: string): readonly string[] =>
  word
    .split(/([()])/)
    .map((part) => part.trim())
    .flatMap((part) => part.split(/\s+/))
    .filter((part) => part !== '');

function readJoined(reader: RuleReader): RuleExpression {
  let left = readOne(reader);
  // Redundant parentheses are dropped in location rules and kept in defaults, as in pcs.
  let isOpen = reader.place === 'location';
  for (let by = ahead(reader); by === 'and' || by === 'or'; by = ahead(reader)) {
    reader.at += 1;
    const right = readOne(reader);
    left = {
      kind: 'joined',
      by,
      parts: [...parts(left, by, isOpen), ...endParts(right, by, reader)],
    };
    isOpen = true;
  }
  return left;
}

/** The parts of an expression that is joined by the same word, so that the next part is added to them. */
const parts = (of: RuleExpression, by: string, isOpen: boolean): readonly RuleExpression[] =>
  isOpen && of.kind === 'joined' && of.by === by ? of.parts : [of];

const endParts = (of: RuleExpression, by: string, { place }: RuleReader) =>
  parts(of, by, place === 'location');

function readOne(reader: RuleReader): RuleExpression {
  const keyword = ahead(reader);
  const word = next(reader, 'an expression');
  if (word === '(') {
    const inner = readJoined(reader);
    if (next(reader, '")"') !== ')') throw new Unreadable('a parenthesis is not closed');
    return inner;
  }
  if (keyword === 'date' && isDateWord(ahead(reader))) return readDate(reader);
  if (keyword === 'date-spec') return readDateSpec(reader);
  const isAgentRule = reader.place !== 'location' && !isComparison(ahead(reader));
  if (keyword === 'resource' && isAgentRule) return readResource(reader);
  if (keyword === 'op' && isAgentRule) return readOperation(reader);
  if (keyword === 'defined' || keyword === 'not_defined') {
    const attribute = next(reader, 'an attribute');
    refuseAttribute(reader, attribute);
    return { kind: 'attribute', operation: keyword, attribute, value: null, type: null };
  }
  return readComparison(reader, word);
}

const isDateWord = (word: string | undefined): boolean =>
  word === 'gt' || word === 'lt' || word === 'in_range';

const isComparison = (word: string | undefined): boolean =>
  word !== undefined && comparisons.includes(word);

/** Resource defaults are the same on all nodes, so their rules cannot test node attributes. */
function refuseAttribute({ place, faults }: RuleReader, attribute: string): void {
  if (place !== 'rsc_defaults') return;
  const message = `a rule of resource defaults cannot test node attributes ("${attribute}"), only resource, date and date-spec`;
  faults.push(message);
}

/** `ocf:heartbeat:IPaddr2`, `::Dummy`, `systemd::httpd`, … */
function readResource(reader: RuleReader): RuleExpression {
  const word = next(reader, 'an agent');
  const [standard, provider, type, ...more] = word.split(':');
  if (standard === undefined || provider === undefined || type === undefined || more.length > 0) {
    throw new Unreadable(
      `"${word}" is not an agent; expected [STANDARD]:[PROVIDER]:[TYPE], for example ::Dummy`,
    );
  }
  return { kind: 'resource', standard, provider, type };
}

function readOperation(reader: RuleReader): RuleExpression {
  if (reader.place === 'rsc_defaults') {
    reader.faults.push('"op" works only in operation defaults ("geo resource op defaults")');
  }
  const name = next(reader, 'an operation');
  const [, interval] = /^interval=(.*)$/i.exec(reader.words[reader.at] ?? '') ?? [];
  if (interval === undefined) return { kind: 'operation', name, interval: null };
  if (!/^[0-9]+[A-Za-z]*$/.test(interval))
    throw new Unreadable(`interval "${interval}" is not a time; expected for example 10s`);
  reader.at += 1;
  return { kind: 'operation', name, interval };
}

function readComparison(reader: RuleReader, attribute: string): RuleExpression {
  const operation = ahead(reader);
  const written = next(reader, 'a comparison');
  if (operation === undefined || !isComparison(operation)) {
    throw new Unreadable(`"${written}" is not a comparison; expected ${comparisons.join(', ')}`);
  }
  refuseAttribute(reader, attribute);
  const word = next(reader, 'a value');
  const isType = types.includes(word) && reader.words[reader.at] !== undefined;
  const followed = ahead(reader);
  if (!isType || followed === 'and' || followed === 'or' || followed === ')') {
    return { kind: 'attribute', operation, attribute, value: word, type: null };
  }
  // Older schemas call the type `integer` of pcs `number`, with the same meaning.
  const value = next(reader, 'a value');
  if (valueForms[word]?.test(value) === false) {
    reader.faults.push(`"${value}" is not of type ${word}`);
  }
  return { kind: 'attribute', operation, attribute, value, type: word };
}

const valueForms: Readonly<Record<string, RegExp>> = {
  integer: /^[-+]?[0-9]+$/,
  number: /^[-+]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][-+]?[0-9]+)?$/,
  version: /^[0-9]+(?:\.[0-9]+)*$/,
};
