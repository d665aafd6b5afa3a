/** Tells whether a rule has expired or is not yet in effect, for the list of defaults. */
import type { DateCondition } from '../../../cluster/cib/model.ts';
import { dateHolds, epochSOf } from '../../../cluster/cib/date-expression.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
} from '../../../cluster/xml/element.ts';
import { offsetSAt } from '../../../host/named-time.ts';

/** `open`: the rule may be true now, as far as its time conditions go. */
export type RuleEffect = 'expired' | 'not yet in effect' | 'open';

/** A rule that can never be true again has expired; one that can only be true later is not yet in effect. */
export function ruleEffect(rule: XmlElement, nowEpochS: number): RuleEffect {
  const parts = childElements(rule).map((part) => partEffect(part, nowEpochS));
  if (attribute(rule, 'boolean-op') !== 'or') {
    if (parts.includes('expired')) return 'expired';
    return parts.includes('not yet in effect') ? 'not yet in effect' : 'open';
  }
  if (parts.length === 0 || parts.includes('open')) return 'open';
  return parts.includes('not yet in effect') ? 'not yet in effect' : 'expired';
}

function partEffect(part: XmlElement, nowEpochS: number): RuleEffect {
  if (part.name === 'rule') return ruleEffect(part, nowEpochS);
  if (part.name !== 'date_expression') return 'open';
  const operation = attribute(part, 'operation');
  if (operation === 'date_spec') return yearsEffect(part, new Date(nowEpochS * 1000));
  const date: DateCondition = {
    operation: operation === 'gt' || operation === 'lt' ? operation : 'in_range',
    start: attribute(part, 'start'),
    end: attribute(part, 'end'),
    spec: new Map(),
    duration: new Map(childNamed(part, 'duration')?.attributes ?? []),
    offsetS: offsetSAt(nowEpochS),
  };
  if (dateHolds(date, nowEpochS)) return 'open';
  const start = date.start === null ? null : epochSOf(date.start, date.offsetS);
  return start !== null && nowEpochS <= start ? 'not yet in effect' : 'expired';
}

/** Checks the years of a `date_spec`; its other fields recur, so they never expire. */
function yearsEffect(part: XmlElement, now: Date): RuleEffect {
  const spec = childNamed(part, 'date_spec');
  const years = spec === null ? null : attribute(spec, 'years');
  const match = /^([0-9]+)(?:-([0-9]+))?$/.exec(years ?? '');
  if (match === null) return 'open';
  const year = now.getUTCFullYear();
  if (Number(match[2] ?? match[1]) < year) return 'expired';
  return Number(match[1]) > year ? 'not yet in effect' : 'open';
}
