/**
 * Finds values that the schema allows and no cluster understands, such as `target-role=Stoped` or the date `2026-02-30`.
 * A cluster takes such a document, and then does something else than was meant.
 */
import { type Problem, warning } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';
import { type XmlElement, attribute, childrenNamed, descendantsNamed } from '../xml/element.ts';
import { epochSOf, rangeForm } from './date-expression.ts';
import { cloneMeta, resourceMeta } from './misspelled-meta.ts';
import { onFailWords } from './read/operations.ts';
import { parseRole } from './role.ts';
import type { WordFacts } from './schema/facts.ts';
import {
  parseBoolean,
  parseCibDurationMs,
  parseInteger,
  parseMetaScore,
  SCORE_FORM,
  parseAmount,
} from './value.ts';
import { atElement } from './problem-place.ts';

export const BAD_VALUE = 'cib-invalid-value';

export const badValuesIn = (root: XmlElement): readonly Problem[] =>
  childrenNamed(root, 'configuration').flatMap((configuration) => [
    ...descendantsNamed(configuration, 'meta_attributes')
      .flatMap((block) => childrenNamed(block, 'nvpair'))
      .flatMap(badMeta),
    ...childrenNamed(configuration, 'nodes')
      .flatMap((section) => descendantsNamed(section, 'nvpair'))
      .flatMap(badNodeSwitch),
    ...descendantsNamed(configuration, 'utilization')
      .flatMap((block) => childrenNamed(block, 'nvpair'))
      .flatMap(badAmount),
    ...descendantsNamed(configuration, 'date_expression').flatMap(badDates),
    ...descendantsNamed(configuration, 'op').flatMap((op) => [
      ...badOperation(op),
      ...twiceSet(op),
    ]),
    ...childrenNamed(configuration, 'op_defaults')
      .flatMap((section) => descendantsNamed(section, 'nvpair'))
      .flatMap(badDefault),
  ]);

const TIME_FORM = 'a duration such as 30s, 10min or 24h';
/** Settings of operations. */
const times = ['interval', 'timeout', 'start-delay'];

/** These stand for the default of any meta attribute. */
const unset = /^(?:#?default)?$/i;

function badMeta(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  if (unset.test(value)) return [];
  const facts = resourceMeta.get(name) ?? cloneMeta.get(name);
  if (facts === undefined) return [];
  if (facts.type === 'duration') return badTime(pair);
  if (facts.type === 'score' && /^[-+]?infinity$/i.test(value) && /[a-z]/.test(value))
    return [
      doubtful(pair, `${name}=${value}`, `is 0 for Pacemaker 2.1.5: write ${value.toUpperCase()}`),
    ];
  if (name === 'migration-threshold' && value.startsWith('-'))
    return [invalid(pair, `${name}=${value}`, '0 or more, or INFINITY')];
  const isOldRole = name === 'target-role' && parseRole(value) !== null;
  const expected = isOldRole ? null : expectedFor(value, facts);
  return expected === null ? [] : [invalid(pair, `${name}=${value}`, expected)];
}

function badNodeSwitch(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  const isBad = ['standby', 'maintenance'].includes(name) && parseBoolean(value) === null;
  return isBad ? [doubtful(pair, `${name}=${value}`, 'counts as false: write true or false')] : [];
}

function badAmount(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  if (unset.test(value) || parseInteger(value) !== null) return [];
  const why = `counts as ${parseAmount(value)}: write a whole number without a unit`;
  return [doubtful(pair, `${name}=${value}`, why)];
}

function badDefault(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  if (times.includes(name)) return badTime(pair);
  if (
    name !== 'on-fail' ||
    unset.test(value) ||
    onFailWords.some((word) => word === value.toLowerCase())
  )
    return [];
  return [
    invalid(
      pair,
      `${name}=${value}`,
      nearest(value, onFailWords) ?? `one of ${onFailWords.join(', ')}`,
    ),
  ];
}

function badTime(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  const isValid = unset.test(value) || parseCibDurationMs(value) !== null;
  return isValid ? doubtfulTime(pair, name, value) : [invalid(pair, `${name}=${value}`, TIME_FORM)];
}

/** null: the value is valid. */
function expectedFor(value: string, { values, type }: WordFacts): string | null {
  if (values !== null) {
    const words = [...values.keys()];
    if (words.some((word) => word.toLowerCase() === value.toLowerCase())) return null;
    return nearest(value, words) ?? `one of ${words.join(', ')}`;
  }
  switch (type) {
    case 'boolean':
      return parseBoolean(value) === null ? 'true or false' : null;
    case 'score':
      return parseMetaScore(value) === null ? SCORE_FORM : null;
    case 'count':
      return (parseInteger(value) ?? -1) < 0 ? 'a whole number, 0 or more' : null;
    default:
      return null;
  }
}

const badDates = (expression: XmlElement): readonly Problem[] => [
  ...['start', 'end'].flatMap((name) => {
    const text = attribute(expression, name);
    if (text === null || epochSOf(text) !== null) return [];
    return invalid(expression, `${name}=${text}`, 'a date that exists, such as 2026-12-20');
  }),
  ...childrenNamed(expression, 'date_spec').flatMap((spec) =>
    badUnits(spec, rangeForm, 'one number or one range, such as 9-17'),
  ),
  ...childrenNamed(expression, 'duration').flatMap((span) =>
    badUnits(span, /^\s*[-+]?\d+\s*$/, 'a whole number'),
  ),
];

const badUnits = (of: XmlElement, form: RegExp, expected: string): readonly Problem[] =>
  of.attributes.flatMap(([name, value]) =>
    name === 'id' || form.test(value) ? [] : invalid(of, `${name}=${value}`, expected),
  );

/** A text that is no time at all is reported by the reader of operations. */
function badOperation(op: XmlElement): readonly Problem[] {
  const found = times.flatMap((name) => doubtfulTime(op, name, attribute(op, name) ?? ''));
  if (attribute(op, 'on-fail') !== 'demote' || attribute(op, 'name') === 'promote') return found;
  const isPromoted = parseRole(attribute(op, 'role') ?? '') === 'Promoted';
  if (isPromoted && attribute(op, 'name') === 'monitor') return found;
  const why =
    'is refused by Pacemaker: use it only for promote, or for a monitor with role=Promoted';
  return [...found, doubtful(op, 'on-fail=demote', why)];
}

/** Pacemaker 2.1.5 takes the block that would lose in a resource, and a stop may then take longer than geobooth waits. */
function twiceSet(op: XmlElement): readonly Problem[] {
  const blocks = childrenNamed(op, 'meta_attributes').filter(
    (block) => childrenNamed(block, 'rule').length === 0,
  );
  const timeouts = blocks
    .flatMap((block) => childrenNamed(block, 'nvpair'))
    .filter((pair) => attribute(pair, 'name') === 'timeout');
  const why = 'is set twice, and Pacemaker 2.1.5 uses a different value than geobooth: keep one';
  return blocks.length > 1 && timeouts.length > 1 ? [doubtful(op, 'timeout', why)] : [];
}

function doubtfulTime(of: XmlElement, name: string, text: string): readonly Problem[] {
  const isIso = ['timeout', 'start-delay'].includes(name) && /^p/i.test(text);
  const spanMs = isIso || text.includes('.') ? parseCibDurationMs(text) : null;
  if (spanMs === null) return [];
  const span = `${String(spanMs / 1000)}s`;
  const why = isIso
    ? `is ignored by Pacemaker 2.1.5, which reads no ISO 8601 there: write ${span}`
    : `counts as ${span}: write a whole number with a smaller unit`;
  return [doubtful(of, `${name}=${text}`, why)];
}

/** It has a meaning, but not the same in every cluster, or not the one that it seems to have. */
const doubtful = (of: XmlElement, written: string, why: string): Problem =>
  atElement(
    of,
    warning('cib-doubtful-value', `${written} in ${of.name} "${attribute(of, 'id') ?? ''}" ${why}`),
  );

const invalid = (of: XmlElement, written: string, expected: string): Problem =>
  atElement(
    of,
    warning(
      BAD_VALUE,
      `${written} in ${of.name} "${attribute(of, 'id') ?? ''}" is invalid: expected ${expected}`,
    ),
  );
