import { expect, test } from 'vitest';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { writeXml, type XmlElement } from '../../../core/cluster/xml/element.ts';
import { leaseRulesOf } from '../../../core/cluster/cib/edit/lease-end.ts';
import { leaseRules, rulesNotIn } from '../../../site/pacemaker/lease-rule.ts';

function constraints(...lines: readonly string[]) {
  const read = readXml(`<constraints>${lines.join('')}</constraints>`, 'test');
  if (!read.ok) throw new Error(read.error.message);
  return read.value;
}

/** What the rules forbid after the end of the lease: `resources`, or `resources as ROLE`. */
const forbidden = (...lines: readonly string[]): readonly string[] =>
  leaseRules(constraints(...lines), 'T').map((rule) => {
    const text = writeXml(rule);
    const resources = [...text.matchAll(/resource_ref id="([^"]+)"/g)].map(([, id]) => id);
    const role = /<rule [^>]*role="([^"]+)"/.exec(text)?.[1];
    return `${resources.join(' ')}${role === undefined ? '' : ` as ${role}`}`;
  });

const tie = (rest: string): string => `<rsc_ticket id="t" ticket="T" rsc="web" ${rest}/>`;

test.each<[constraint: string, forbidden: readonly string[]]>([
  [tie(''), ['web']],
  [tie('loss-policy="stop"'), ['web']],
  [tie('loss-policy="fence"'), ['web']],
  [tie('loss-policy="freeze"'), []],
  [tie('rsc-role="Promoted"'), ['web as Promoted']],
  [tie('rsc-role="Master" loss-policy="demote"'), ['web as Master']],
  [tie('rsc-role="Promoted" loss-policy="stop"'), ['web']],
  [tie('rsc-role="Started"'), ['web']],
  ['<rsc_ticket id="t" ticket="other" rsc="web"/>', []],
  [
    `<rsc_ticket id="t" ticket="T"><resource_set id="s"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
    <resource_set id="u" role="Promoted"><resource_ref id="c"/></resource_set></rsc_ticket>`,
    ['a b', 'c as Promoted'],
  ],
])('%s', (constraint, expected) => {
  expect(forbidden(constraint)).toEqual(expected);
});

test('rules are found again by their ticket alone', () => {
  const tied = constraints(tie(''));
  const write = (ticket: string) =>
    leaseRules(constraints(`<rsc_ticket id="t" ticket="${ticket}" rsc="web"/>`), ticket).map(
      writeXml,
    );
  const there = constraints(...write('T'), ...write('T-1'), ...write('a/b'));
  expect(leaseRulesOf(there, 'T')).toHaveLength(1);
  expect(leaseRulesOf(there, 'a/b')).toHaveLength(1);
  expect(leaseRulesOf(there, 'a')).toHaveLength(0);
  const wanted = leaseRules(tied, 'T');
  expect(rulesNotIn(wanted, leaseRulesOf(there, 'T'))).toEqual([]);
  expect(rulesNotIn(wanted, leaseRulesOf(there, 'a/b'))).toHaveLength(1);
});

test('R13 comparing rules takes twice as many steps for twice as many resources', () => {
  const reads = (count: number): number => {
    let sum = 0;
    const counted: ProxyHandler<XmlElement> = {
      get: (rule, key): unknown => {
        sum += 1;
        return Reflect.get(rule, key);
      },
    };
    const tied = constraints(...Array.from({ length: count }, () => tie('')));
    const rules = leaseRules(tied, 'T').map((rule) => new Proxy(rule, counted));
    expect(rulesNotIn(rules, rules.slice(1))).toHaveLength(1);
    return sum;
  };
  expect(reads(400) / reads(200)).toBeCloseTo(2, 1);
});
