/** Reads the rules of location constraints and option blocks. */
import { type XmlElement, attribute, childElements, childNamed } from '../../xml/element.ts';
import { parseCibDurationMs, parseScore, SCORE_FORM } from '../value.ts';
import type { AttributeOperation, Condition, DateCondition, Options, Rule } from '../model.ts';
import { named, type Reading } from './reading.ts';
import { parseRole } from '../role.ts';

/** Reads one `rule`, or the rule it refers to; null, with an error, when it is not understood. */
export function readRule(of: XmlElement, reading: Reading): Rule | null {
  const target = reading.resolved(of);
  if (target === null) return null;
  const conditions: Condition[] = [];
  for (const child of childElements(target)) {
    const condition = readCondition(child, reading);
    if (condition === null) return null;
    conditions.push(condition);
  }
  const scoreText = attribute(target, 'score');
  const score = scoreText === null ? null : parseScore(scoreText);
  if (scoreText !== null && score === null) {
    reading.error(
      'cib-bad-score',
      `${named(target)}: score "${scoreText}" is invalid, expected ${SCORE_FORM}`,
      target,
    );
  }
  const role = attribute(target, 'role');
  if (role !== null && parseRole(role) === 'Started') {
    const message = `Pacemaker 2.1.5 ignores ${named(target)}, because it has role=${role}: delete the role`;
    reading.warn('cib-doubtful-value', message, target);
  }
  return {
    id: attribute(target, 'id') ?? '',
    isAnd: attribute(target, 'boolean-op')?.toLowerCase() !== 'or',
    score,
    scoreAttribute: attribute(target, 'score-attribute'),
    role: role === null ? null : parseRole(role),
    conditions,
  };
}

function readCondition(of: XmlElement, reading: Reading): Condition | null {
  switch (of.name) {
    case 'rule': {
      const rule = readRule(of, reading);
      return rule === null ? null : { kind: 'rule', rule };
    }
    case 'expression':
      return readExpression(of, reading);
    case 'date_expression':
      return readDate(of, reading);
    case 'rsc_expression':
      return {
        kind: 'resource',
        class: attribute(of, 'class'),
        provider: attribute(of, 'provider'),
        type: attribute(of, 'type'),
      };
    case 'op_expression':
      return readOperationExpression(of, reading);
    default:
      reading.error('cib-bad-rule', `${named(of)} is not supported in a rule`, of);
      return null;
  }
}

const operations: readonly AttributeOperation[] = [
  'defined',
  'not_defined',
  'eq',
  'ne',
  'lt',
  'lte',
  'gt',
  'gte',
];
const types = ['string', 'integer', 'number', 'version'] as const;
const valueSources = ['literal', 'param', 'meta'] as const;

function readExpression(of: XmlElement, reading: Reading): Condition | null {
  const name = attribute(of, 'attribute');
  const operation = operations.find((word) => word === attribute(of, 'operation')?.toLowerCase());
  const typeText = attribute(of, 'type')?.toLowerCase() ?? null;
  if (name === null || operation === undefined) {
    reading.error(
      'cib-bad-rule',
      `${named(of)} needs an attribute and one of the operations ${operations.join(', ')}`,
      of,
    );
    return null;
  }
  return {
    kind: 'attribute',
    attribute: name,
    operation,
    value: attribute(of, 'value'),
    type: types.find((word) => word === typeText) ?? null,
    valueSource: valueSources.find((word) => word === attribute(of, 'value-source')) ?? 'literal',
  };
}

function readOperationExpression(of: XmlElement, reading: Reading): Condition | null {
  const name = attribute(of, 'name');
  const interval = attribute(of, 'interval');
  const intervalMs = interval === null ? null : parseCibDurationMs(interval);
  if (name !== null && (interval === null || intervalMs !== null)) {
    return { kind: 'operation', name, intervalMs };
  }
  const fault =
    name === null
      ? 'needs a name'
      : `has the invalid interval "${interval ?? ''}", expected for example 10s`;
  reading.error('cib-bad-rule', `${named(of)} ${fault}`, of);
  return null;
}

const dateOperations = ['gt', 'lt', 'in_range', 'date_spec'] as const;

function readDate(of: XmlElement, reading: Reading): Condition | null {
  const word = attribute(of, 'operation') ?? 'in_range';
  const operation = dateOperations.find((known) => known === word);
  if (operation === undefined) {
    reading.error(
      'cib-bad-rule',
      `${named(of)}: operation "${word}" is unknown, expected ${dateOperations.join(', ')}`,
      of,
    );
    return null;
  }
  const date: DateCondition = {
    operation,
    start: attribute(of, 'start'),
    end: attribute(of, 'end'),
    spec: unitsOf(childNamed(of, 'date_spec')),
    duration: unitsOf(childNamed(of, 'duration')),
    offsetS: offsetIn(reading),
  };
  return { kind: 'date', date };
}

/** Summer time begins and ends at a full hour: then the document is read again. */
function offsetIn({ moment, noteChangeAt }: Reading): number {
  if (moment?.offsetS === undefined) return 0;
  noteChangeAt((Math.floor(moment.nowEpochS / 3600) + 1) * 3600);
  return moment.offsetS;
}

const unitsOf = (of: XmlElement | null): Options =>
  new Map(of === null ? [] : of.attributes.filter(([name]) => name !== 'id'));
