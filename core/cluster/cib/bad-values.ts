/**
 * Finds values that the schema allows and no cluster understands, such as `target-role=Stoped` or the date `2026-02-30`.
 * A cluster takes such a document, and then does something else than was meant.
 */
import { type Problem, warning } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';
import { type XmlElement, attribute, childrenNamed, descendantsNamed } from '../xml/element.ts';
import { epochSOf } from './date-expression.ts';
import { cloneMeta, resourceMeta } from './misspelled-meta.ts';
import { parseRole } from './role.ts';
import type { WordFacts } from './schema/facts.ts';
import {
  parseBoolean,
  parseDurationMs,
  parseInteger,
  parseMetaScore,
  SCORE_FORM,
} from './value.ts';

export const BAD_VALUE = 'cib-invalid-value';

export const badValuesIn = (root: XmlElement): readonly Problem[] =>
  childrenNamed(root, 'configuration').flatMap((configuration) => [
    ...descendantsNamed(configuration, 'meta_attributes')
      .flatMap((block) => childrenNamed(block, 'nvpair'))
      .flatMap(badMeta),
    ...descendantsNamed(configuration, 'date_expression').flatMap(badDates),
  ]);

/** These stand for the default of any meta attribute. */
const unset = /^(?:#?default)?$/i;

function badMeta(pair: XmlElement): readonly Problem[] {
  const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? ''];
  const facts = resourceMeta.get(name) ?? cloneMeta.get(name);
  if (facts === undefined || unset.test(value)) return [];
  const isOldRole = name === 'target-role' && parseRole(value) !== null;
  const expected = isOldRole ? null : expectedFor(value, facts);
  return expected === null ? [] : [invalid(pair, `${name}=${value}`, expected)];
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
    case 'duration':
      return parseDurationMs(value) === null ? 'a duration such as 30s, 10min or 24h' : null;
    default:
      return null;
  }
}

const badDates = (expression: XmlElement): readonly Problem[] =>
  ['start', 'end'].flatMap((name) => {
    const text = attribute(expression, name);
    if (text === null || epochSOf(text) !== null) return [];
    return invalid(expression, `${name}=${text}`, 'a date that exists, such as 2026-12-20');
  });

const invalid = (of: XmlElement, written: string, expected: string): Problem =>
  warning(
    BAD_VALUE,
    `${written} in ${of.name} "${attribute(of, 'id') ?? ''}" is invalid: expected ${expected}`,
  );
