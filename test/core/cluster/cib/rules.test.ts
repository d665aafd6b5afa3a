// Option blocks that count only where, when, or for what their rule holds.
import { describe, expect, test } from 'vitest';
import { epochSOf } from '../../../../core/cluster/cib/date-expression.ts';
import { defaultFor } from '../../../../core/cluster/cib/options.ts';
import type { Cib } from '../../../../core/cluster/cib/model.ts';
import { operationTimeoutMs, primitivesOf } from '../../../../core/cluster/cib/query.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import type { RuleMoment } from '../../../../core/cluster/cib/read/reading.ts';
import { cibDocument, lines, type CibParts } from './cib-text.ts';

const at = (text: string): number => epochSOf(text) ?? Number.NaN;
const NOON = at('2027-01-15T12:00:00Z');

const pair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}" name="${name}" value="${value}"/>`;
const block = (kind: string, id: string, rule: string, pairs: string): string =>
  `<${kind} id="${id}">${rule === '' ? '' : `<rule id="${id}-r" score="INFINITY">${rule}</rule>`}${pairs}</${kind}>`;
const dummy = (id: string, inside: string, type = 'Dummy'): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="${type}">${inside}</primitive>`;
const dates = (attributes: string, inside = ''): string =>
  `<date_expression id="d" ${attributes}>${inside}</date_expression>`;

const read = (parts: CibParts, moment: RuleMoment | null = { nowEpochS: NOON }): Cib =>
  readCib(cibDocument(parts), moment).cib;

describe('parameters on a node', () => {
  const byName = `${block('instance_attributes', 'else', '', pair('3', 'nic', 'eth0'))}
    ${block('instance_attributes', 'here', '<expression id="e" attribute="#uname" operation="eq" value="alpha"/>', pair('1', 'nic', 'eth1'))}
    ${block('instance_attributes', 'rack', '<expression id="f" attribute="rack" operation="eq" value="2"/>', pair('2', 'nic', 'eth2'))}`;
  const nodes = `<node id="1" uname="alpha"/><node id="2" uname="beta"><instance_attributes id="b">${pair('b1', 'rack', '1')}</instance_attributes></node><node id="3" uname="gamma"/>`;
  const status = `<node_state id="2" uname="beta"><transient_attributes id="2"><instance_attributes id="t">${pair('t1', 'rack', '2')}</instance_attributes></transient_attributes></node_state>`;
  const parts = { resources: dummy('a', byName), nodes, status };

  test('by its name, by what is known of it, else as for all', () => {
    const [placed] = primitivesOf(read(parts));
    const nics = ['alpha', 'beta', 'gamma'].map((node) =>
      placed?.primitive.attributesByNode?.get(node)?.get('nic'),
    );
    expect(nics).toEqual(['eth1', 'eth2', 'eth0']);
    expect(placed?.primitive.instanceAttributes.get('nic')).toBe('eth0');
  });

  test('a number in a rule counts without its unit, as in Pacemaker', () => {
    const rule = '<expression id="e" attribute="ram" operation="gt" value="512" type="integer"/>';
    const sized = (name: string, ram: string): string =>
      `<node id="${name}" uname="${name}"><instance_attributes id="${name}-a">${pair(`${name}-r`, 'ram', ram)}</instance_attributes></node>`;
    const resources = dummy(
      'a',
      block('instance_attributes', 'big', rule, pair('1', 'cache', 'on')),
    );
    const [placed] = primitivesOf(
      read({ resources, nodes: sized('x', '8G') + sized('y', '1024M') }),
    );
    const caches = ['x', 'y'].map((node) =>
      placed?.primitive.attributesByNode?.get(node)?.get('cache'),
    );
    expect(caches).toEqual([undefined, 'on']);
  });

  test('are simply its parameters where only one node matters', () => {
    const cib = read(parts, { nowEpochS: NOON, node: 'beta' });
    const [placed] = primitivesOf(cib);
    expect(placed?.primitive.instanceAttributes.get('nic')).toBe('eth2');
    expect(placed?.primitive.attributesByNode).toBeNull();
    expect(cib.hasNodeRules).toBe(true);
  });

  test('without a moment no block with a rule counts', () => {
    const [placed] = primitivesOf(read(parts, null));
    expect(placed?.primitive.instanceAttributes.get('nic')).toBe('eth0');
    expect(placed?.primitive.attributesByNode).toBeNull();
  });
});

describe('options that depend on a date', () => {
  const during = (rule: string): Cib =>
    read({
      more: `<rsc_defaults>${block('meta_attributes', 'm', rule, pair('1', 'x', 'yes'))}</rsc_defaults>`,
    });

  test.each([
    ['gt the past', dates('operation="gt" start="2027-01-15T11:00:00Z"'), true, null],
    [
      'gt the future',
      dates('operation="gt" start="2027-01-15T13:00:00Z"'),
      false,
      '2027-01-15T13:00:00Z',
    ],
    [
      'lt the future',
      dates('operation="lt" end="2027-01-15T13:00:00Z"'),
      true,
      '2027-01-15T13:00:00Z',
    ],
    ['lt the past', dates('operation="lt" end="2027-01-15T11:00:00Z"'), false, null],
    [
      'within a range',
      dates('operation="in_range" start="2027-01-15T11:00:00Z" end="2027-01-15T13:00:00Z"'),
      true,
      '2027-01-15T13:00:00Z',
    ],
    [
      'before a range of a duration',
      dates('operation="in_range" start="2027-01-15T12:00:01Z"', '<duration id="u" hours="1"/>'),
      false,
      '2027-01-15T12:00:01Z',
    ],
    [
      'in office hours',
      dates('operation="date_spec"', '<date_spec id="s" hours="9-16" weekdays="1-5"/>'),
      true,
      '2027-01-15T13:00:00Z',
    ],
    [
      'on another day',
      dates('operation="date_spec"', '<date_spec id="s" weekdays="6-7"/>'),
      false,
      '2027-01-16T00:00:00Z',
    ],
  ])('%s', (_, rule, holds, changesAt) => {
    const cib = during(rule);
    expect(defaultFor(cib.resourceDefaults, 'x', null)).toBe(holds ? 'yes' : null);
    expect(cib.optionsChangeAtEpochS).toBe(changesAt === null ? null : at(changesAt));
  });
});

describe('defaults for some', () => {
  const resources = `${dummy('a', '<operations><op id="m10" name="monitor" interval="10s"/><op id="m20" name="monitor" interval="20s"/></operations>')}
    ${dummy('s', '', 'Stateful')}`;
  const timeouts = (cib: Cib): readonly number[] =>
    primitivesOf(cib).flatMap(({ primitive }) => [
      ...primitive.operations.map(({ timeoutMs }) => timeoutMs),
      operationTimeoutMs(cib, primitive, { name: 'stop', intervalMs: 0 }),
    ]);

  test.each([
    ['an operation', '<op_expression id="e" name="monitor"/>', [7000, 7000, 20_000, 20_000]],
    [
      'of one interval',
      '<op_expression id="e" name="monitor" interval="10s"/>',
      [7000, 20_000, 20_000, 20_000],
    ],
    [
      'of a kind of resource',
      '<rsc_expression id="e" class="ocf" type="Stateful"/>',
      [20_000, 20_000, 20_000, 7000],
    ],
    [
      'both, and a date that has come',
      `<op_expression id="e" name="stop"/><rsc_expression id="f" type="Dummy"/>${dates('operation="gt" start="2027-01-15T11:00:00Z"')}`,
      [20_000, 20_000, 7000, 20_000],
    ],
    [
      'a date that has not',
      `<op_expression id="e" name="stop"/>${dates('operation="gt" start="2027-01-15T13:00:00Z"')}`,
      [20_000, 20_000, 20_000, 20_000],
    ],
  ])('%s', (_, rule, expected) => {
    const more = `<op_defaults>${block('meta_attributes', 'm', rule, pair('1', 'timeout', '7s'))}</op_defaults>`;
    expect(timeouts(read({ resources, more }))).toEqual(expected);
  });

  test('of resources do not concern groups, and stand before what is for all by their score', () => {
    const more = `<rsc_defaults><meta_attributes id="all" score="1">${pair('1', 'x', 'all')}</meta_attributes>
      <meta_attributes id="some" score="2"><rule id="r"><rsc_expression id="e" type="Dummy"/></rule>${pair('2', 'x', 'some')}</meta_attributes></rsc_defaults>`;
    const { resourceDefaults } = read({ resources, more });
    const subject = { class: 'ocf', provider: 'pacemaker', type: 'Dummy', operation: null };
    expect(defaultFor(resourceDefaults, 'x', subject)).toBe('some');
    expect(defaultFor(resourceDefaults, 'x', { ...subject, type: 'Stateful' })).toBe('all');
    expect(defaultFor(resourceDefaults, 'x', null)).toBe('all');
  });
});

describe('a rule that cannot be', () => {
  test.each([
    [
      'two in one block',
      '<rule id="r1"/><rule id="r2"/>',
      'cib-bad-rule: meta_attributes "m" has two rules; combine them in one rule',
    ],
    [
      'no name of an operation',
      '<rule id="r"><op_expression id="e"/></rule>',
      'cib-bad-rule: op_expression "e" needs a name',
    ],
    [
      'no interval',
      '<rule id="r"><op_expression id="e" name="stop" interval="soon"/></rule>',
      'cib-bad-rule: op_expression "e" has the invalid interval "soon", expected for example 10s',
    ],
    [
      'something else',
      '<rule id="r"><moon id="e"/></rule>',
      'cib-bad-rule: moon "e" is not supported in a rule',
    ],
  ])('%s', (_, rules, expected) => {
    const more = `<op_defaults><meta_attributes id="m">${rules}${pair('1', 'x', 'y')}</meta_attributes></op_defaults>`;
    const { cib, problems } = readCib(cibDocument({ more }), { nowEpochS: NOON });
    expect(lines(problems)).toEqual([`error ${expected}`]);
    expect(defaultFor(cib.operationDefaults, 'x', null)).toBeNull();
  });
});

test('a constraint for a time only is taken for ever, and that is said', () => {
  const constraints = `<rsc_location id="l" rsc="a" node="alpha" score="1"><lifetime><rule id="r">${dates('operation="lt" end="2027-01-15T11:00:00Z"')}</rule></lifetime></rsc_location>`;
  const { problems } = readCib(cibDocument({ resources: dummy('a', ''), constraints }), null);
  expect(lines(problems)).toEqual([
    'warning cib-unsupported: lifetime of rsc_location "l" is ignored: this version does not support it',
  ]);
});
