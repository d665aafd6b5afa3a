/** Reads the time conditions of a rule: `date gt …`, `date in_range …`, `date-spec …`. */
import type { RuleExpression } from '../../../cluster/cib/edit/rule.ts';
import { epochSOf } from '../../../cluster/cib/date-expression.ts';
import { ahead, next, Unreadable, type RuleReader } from './rule-reader.ts';

/** Fields of `date-spec`, with the lowest and highest value of each. */
const specRanges: Readonly<Record<string, readonly [number, number]>> = {
  hours: [0, 23],
  monthdays: [1, 31],
  weekdays: [1, 7],
  yeardays: [1, 366],
  yearsdays: [1, 366],
  months: [1, 12],
  weeks: [1, 53],
  years: [0, 9999],
  weekyears: [0, 9999],
  moon: [0, 7],
};

/** For the days of a year, pcs takes `yeardays` in location rules only; `yearsdays` is the name in the schema. */
const namesOf = ({ place }: RuleReader): readonly string[] =>
  Object.keys(specRanges).filter((name) => place === 'location' || name !== 'yeardays');

/** Reads what follows `date`. */
export function readDate(reader: RuleReader): RuleExpression {
  const operation = ahead(reader);
  next(reader, 'gt, lt or in_range');
  const plain = { kind: 'date', duration: null } as const;
  if (operation === 'gt') return { ...plain, operation, start: readTime(reader), end: null };
  if (operation === 'lt') return { ...plain, operation, start: null, end: readTime(reader) };
  const start = ahead(reader) === 'to' ? null : readTime(reader);
  if (ahead(reader) !== 'to') throw new Unreadable('"to" is missing after the date');
  next(reader, '"to"');
  if (ahead(reader) !== 'duration') {
    const end = readTime(reader);
    checkOrder(reader, start, end);
    return { ...plain, operation: 'in_range', start, end };
  }
  next(reader, 'duration');
  if (start === null) {
    reader.faults.push('a duration needs a start date: date in_range DATE to duration');
  }
  const duration = readSpans(reader, namesOf(reader));
  for (const [name, value] of duration) checkSpan(reader, name, value);
  return { kind: 'date', operation: 'in_range', start, end: null, duration };
}

/** Reads what follows `date-spec`. */
export function readDateSpec(reader: RuleReader): RuleExpression {
  const values = readSpans(reader, namesOf(reader));
  for (const [name, value] of values) checkSpec(reader, name, value);
  return { kind: 'date-spec', values };
}

function readTime(reader: RuleReader): string {
  const text = next(reader, 'a date');
  if (epochSOf(text) === null) {
    const fault = `"${text}" is not a date; expected for example 2026-11-27 or 2026-11-27T10:00:00Z`;
    reader.faults.push(fault);
  }
  return text;
}

/** In defaults, the start must be before the end; location rules are not checked, as in pcs. */
function checkOrder(reader: RuleReader, start: string | null, end: string): void {
  const [startS, endS] = [start === null ? null : epochSOf(start), epochSOf(end)];
  if (reader.place === 'location' || startS === null || endS === null || startS < endS) return;
  reader.faults.push(`the start ${start ?? ''} must be before the end ${end}`);
}

/** `hours=9-16 weekdays=1-5`. */
function readSpans(reader: RuleReader, names: readonly string[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const isPair = (word: string | undefined): word is string => word?.includes('=') === true;
  for (let word = reader.words[reader.at]; isPair(word); word = reader.words[reader.at]) {
    const at = word.indexOf('=');
    const [name, value] = [word.slice(0, at), word.slice(at + 1)];
    const before = values.get(name);
    if (!names.includes(name)) {
      reader.faults.push(`unknown part of a date "${name}"; expected ${names.join(', ')}`);
    } else if (before !== undefined) {
      reader.faults.push(`${name} is given twice, as "${before}" and "${value}"`);
    }
    values.set(name, value);
    reader.at += 1;
  }
  if (values.size > 0) return values;
  throw new Unreadable('a date needs at least one part, such as hours=9-16');
}

function checkSpan(reader: RuleReader, name: string, value: string): void {
  const isNumber = reader.place === 'location' ? /^[0-9]+$/ : /^0*[1-9][0-9]*$/;
  if (isNumber.test(value)) return;
  reader.faults.push(`duration: "${value}" is not a number of ${name}`);
}

function checkSpec(reader: RuleReader, name: string, value: string): void {
  const range = specRanges[name];
  const match = /^([0-9]+)(?:-([0-9]+))?$/.exec(value);
  if (range === undefined) return;
  const [least, greatest] = range;
  const first = Number(match?.[1] ?? -1);
  const last = match?.[2] === undefined ? first : Number(match[2]);
  const isOrdered = match?.[2] === undefined || first < last;
  if (match !== null && first >= least && last <= greatest && isOrdered) return;
  const expected = `a number from ${least} to ${greatest}, or a range such as ${least}-${least + 1}`;
  reader.faults.push(`date-spec: ${name} cannot be "${value}"; expected ${expected}`);
}
