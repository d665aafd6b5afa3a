/** Evaluates rules. */
import { dateHolds, nextDateChange } from './date-expression.ts';
import type { Condition, DateCondition, Options, Rule } from './model.ts';

/** The values that a rule is evaluated with. */
export interface RuleScene {
  readonly nowEpochS: number;
  readonly attribute: (name: string) => string | null;
  readonly parameters: Options;
  readonly meta: (name: string) => string | null;
  /** What the groups of a resource pattern matched, for `%1` to `%9`. */
  readonly submatches: readonly string[];
  /** The resource or operation that a default is looked up for; absent in other rules. */
  readonly subject?: RuleSubject;
}

/** The resource, or its operation, that a default would apply to. */
export interface RuleSubject {
  readonly class: string;
  readonly provider: string | null;
  readonly type: string;
  readonly operation: { readonly name: string; readonly intervalMs: number } | null;
}

export function ruleHolds(rule: Rule, scene: RuleScene): boolean {
  if (rule.conditions.length === 0) return false;
  return rule.isAnd
    ? rule.conditions.every((condition) => holds(condition, scene))
    : rule.conditions.some((condition) => holds(condition, scene));
}

function holds(condition: Condition, scene: RuleScene): boolean {
  switch (condition.kind) {
    case 'rule':
      return ruleHolds(condition.rule, scene);
    case 'date':
      return dateHolds(condition.date, scene.nowEpochS);
    case 'settled':
      return condition.holds;
    case 'attribute':
      return expressionHolds(condition, scene);
    case 'resource':
    case 'operation':
      return scene.subject !== undefined && concerns(condition, scene.subject);
  }
}

/** True when the rule of a default applies to the subject; dates in the rule must be settled already. */
export const subjectMatches = (rule: Rule, subject: RuleSubject): boolean =>
  ruleHolds(rule, {
    nowEpochS: 0,
    attribute: () => null,
    parameters: new Map(),
    meta: () => null,
    submatches: [],
    subject,
  });

/** A part that the condition does not name matches anything. */
function concerns(
  condition: Extract<Condition, { kind: 'resource' | 'operation' }>,
  subject: RuleSubject,
): boolean {
  if (condition.kind === 'resource') {
    return (['class', 'provider', 'type'] as const).every(
      (name) => condition[name] === null || condition[name] === subject[name],
    );
  }
  const { operation } = subject;
  return (
    operation?.name === condition.name &&
    (condition.intervalMs === null || condition.intervalMs === operation.intervalMs)
  );
}

/** The rule with its date conditions replaced by their results at this time. */
export const withDatesSettled = (rule: Rule, nowEpochS: number): Rule => ({
  ...rule,
  conditions: rule.conditions.map((condition): Condition => {
    if (condition.kind === 'date') {
      return { kind: 'settled', holds: dateHolds(condition.date, nowEpochS) };
    }
    if (condition.kind !== 'rule') return condition;
    return { kind: 'rule', rule: withDatesSettled(condition.rule, nowEpochS) };
  }),
});

/** True when the rule has a condition on the resource or operation, at any depth. */
export const isAboutSubject = (rule: Rule): boolean =>
  rule.conditions.some((condition) =>
    condition.kind === 'rule'
      ? isAboutSubject(condition.rule)
      : condition.kind === 'resource' || condition.kind === 'operation',
  );

/** All date conditions of a rule, at any depth. */
const datesIn = (rule: Rule): readonly DateCondition[] =>
  rule.conditions.flatMap((condition) => {
    if (condition.kind === 'date') return [condition.date];
    return condition.kind === 'rule' ? datesIn(condition.rule) : [];
  });

/** The next time at which the result of the rule may change; null: never. */
export function nextRuleChange(rule: Rule, nowEpochS: number): number | null {
  const changes = datesIn(rule).flatMap((date) => nextDateChange(date, nowEpochS) ?? []);
  return changes.length === 0 ? null : Math.min(...changes);
}

type Expression = Extract<Condition, { kind: 'attribute' }>;

function expressionHolds(expression: Expression, scene: RuleScene): boolean {
  const value = scene.attribute(withSubmatches(expression.attribute, scene.submatches));
  switch (expression.operation) {
    case 'defined':
      return value !== null;
    case 'not_defined':
      return value === null;
    case 'eq':
    case 'ne':
    case 'lt':
    case 'lte':
    case 'gt':
    case 'gte':
      return compares(expression.operation, value, wanted(expression, scene), expression.type);
  }
}

export const withSubmatches = (text: string, submatches: readonly string[]): string =>
  submatches.length === 0
    ? text
    : text.replace(/%([0-9])/g, (_whole, digit: string) => submatches[Number(digit)] ?? '');

function wanted(expression: Expression, scene: RuleScene): string | null {
  const { value, valueSource } = expression;
  if (value === null || valueSource === 'literal') return value;
  return valueSource === 'param' ? (scene.parameters.get(value) ?? null) : scene.meta(value);
}

type Comparison = 'eq' | 'ne' | 'lt' | 'lte' | 'gt' | 'gte';

/** An undefined value differs from every value, and is neither less nor greater. */
function compares(
  operation: Comparison,
  left: string | null,
  right: string | null,
  type: Expression['type'],
): boolean {
  if (operation === 'eq')
    return (
      left !== null &&
      right !== null &&
      order(left, right, typeFor(type, operation, [left, right])) === 0
    );
  if (operation === 'ne') {
    if (left === null || right === null) return true;
    return order(left, right, typeFor(type, operation, [left, right])) !== 0;
  }
  if (left === null || right === null) return false;
  const sign = order(left, right, typeFor(type, operation, [left, right]));
  switch (operation) {
    case 'lt':
      return sign < 0;
    case 'lte':
      return sign <= 0;
    case 'gt':
      return sign > 0;
    case 'gte':
      return sign >= 0;
  }
}

type ValueType = 'string' | 'integer' | 'number' | 'version';

function typeFor(
  type: Expression['type'],
  operation: Comparison,
  values: readonly string[],
): ValueType {
  if (type !== null) return type;
  if (operation === 'eq' || operation === 'ne') return 'string';
  return values.some((value) => value.includes('.')) ? 'number' : 'integer';
}

/** Compares as strings when one of the values is not a number. */
function order(left: string, right: string, type: ValueType): number {
  if (type === 'version') return byVersion(left, right);
  if (type === 'integer' || type === 'number') {
    const [a, b] = [numberIn(left, type), numberIn(right, type)];
    if (a !== null && b !== null) return a - b;
  }
  const [a, b] = [left.toLowerCase(), right.toLowerCase()];
  return a < b ? -1 : a > b ? 1 : 0;
}

/** As in Pacemaker, what follows the number does not count: `4G` is 4. */
function numberIn(text: string, type: 'integer' | 'number'): number | null {
  const value = type === 'integer' ? Number.parseInt(text, 10) : Number.parseFloat(text);
  return Number.isFinite(value) ? value : null;
}

/** Compares versions part by part, as numbers. */
function byVersion(left: string, right: string): number {
  const parts = (text: string): readonly number[] =>
    text.split('.').map((part) => Number.parseInt(part, 10) || 0);
  const [a, b] = [parts(left), parts(right)];
  for (let index = 0; index < Math.max(a.length, b.length); index += 1) {
    const difference = (a[index] ?? 0) - (b[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
