// Values that the schema allows and no cluster understands.
import { expect, test } from 'vitest';
import { checkCib, newFindings } from '../../../../core/cluster/cib/check.ts';
import { type XmlElement, withAttribute } from '../../../../core/cluster/xml/element.ts';
import { cibDocument } from './cib-text.ts';

function withValue(written: string): XmlElement {
  const [name = '', value = ''] = written.split('=');
  const isDate = name === 'start' || name === 'end';
  const pair = isDate ? '' : `<nvpair id="p" name="${name}" value="${value}"/>`;
  const date = `<date_expression id="d" operation="in_range" ${name}="${value}"/>`;
  const rule = `<rsc_location id="l" rsc="a"><rule id="r" score="1">${date}</rule></rsc_location>`;
  return cibDocument({
    resources: `<primitive id="a" class="systemd" type="x"><meta_attributes id="m">${pair}</meta_attributes></primitive>`,
    constraints: isDate ? rule : '',
  });
}

const plain = withValue('priority=0');

test.each([
  ['target-role=Stoped', 'in nvpair "p" is invalid: expected Stopped'],
  ['requires=luck', 'expected one of fencing, nothing, quorum, unfencing'],
  ['is-managed=maybe', 'expected true or false'],
  ['resource-stickiness=lots', 'expected a whole number, INFINITY or -INFINITY'],
  ['clone-max=INFINITY', 'expected a whole number, 0 or more'],
  ['failure-timeout=1d', 'expected a duration such as 30s, 10min or 24h'],
  ['migration-threshold=-2', 'expected 0 or more'],
  ['start=2026-20-12', 'in date_expression "d" is invalid: expected a date that exists'],
  ['end=2026-02-30', 'expected a date that exists'],
])('%s is refused in a change, and warned of where it stands already', (written, told) => {
  const root = withValue(written);
  const message: unknown = expect.stringContaining(told);
  expect(newFindings(plain, root)).toMatchObject([{ severity: 'error', message }]);
  expect(checkCib(root).problems).toMatchObject([{ severity: 'warning', message }]);
  expect(newFindings(root, root)).toEqual([]);
});

test.each([
  'target-role=stopped',
  'target-role=Master',
  'target-role=#default',
  'is-managed=Off',
  'migration-threshold=INFINITY',
  'interval=daily',
  'priority=1.0',
  'failure-timeout=10minutes',
  'failure-timeout=',
  'owner=anybody',
  'start=2028-02-29 12:00:00 +01:00',
])('%s is valid', (written) => {
  expect(newFindings(plain, withValue(written))).toEqual([]);
});

const withDate = (inside: string): XmlElement =>
  cibDocument({
    resources: '<primitive id="a" class="systemd" type="x"/>',
    constraints: `<rsc_location id="l" rsc="a"><rule id="r" score="1"><date_expression id="d" ${inside}</date_expression></rule></rsc_location>`,
  });
const withSpec = (units: string): XmlElement =>
  withDate(`operation="date_spec"><date_spec id="s" ${units}/>`);
const withDefault = (timeout: string, operations = ''): XmlElement =>
  cibDocument({
    resources: `<primitive id="a" class="systemd" type="x"><operations>${operations}</operations></primitive>`,
    more: `<op_defaults><meta_attributes id="d"><nvpair id="t" name="timeout" value="${timeout}"/></meta_attributes></op_defaults>`,
  });
const withOperation = (words: string): XmlElement =>
  cibDocument({
    resources: `<primitive id="a" class="systemd" type="x"><operations><op id="o" ${words}/></operations></primitive>`,
  });

test.each([
  ['hours=6,18', withSpec('hours="6,18"')],
  ['hours=08:30-16:00', withSpec('hours="08:30-16:00"')],
  ['weekdays=sat-sun', withSpec('weekdays="sat-sun"')],
  ['hours=8 12', withSpec('hours="8 12"')],
  ['weeks=one', withDate('operation="in_range" start="2026-01-01"><duration id="u" weeks="one"/>')],
  ['timeout=soon', withDefault('soon')],
  [
    'expected block',
    cibDocument({
      more: '<op_defaults><meta_attributes id="d"><nvpair id="f" name="on-fail" value="blokc"/></meta_attributes></op_defaults>',
    }),
  ],
  ['timeout "0.5m"', withOperation('name="stop" interval="0" timeout="0.5m"')],
  ['interval "2d"', withOperation('name="monitor" interval="2d"')],
])('%s is refused in a change', (told, root) => {
  const message: unknown = expect.stringContaining(told);
  expect(newFindings(plain, root)).toMatchObject([{ severity: 'error', message }]);
});

test.each(['hours="09-17"', 'hours="22-"', 'weekdays="-5"', 'months="2"'])(
  '%s is valid',
  (units) => {
    expect(newFindings(plain, withSpec(units))).toEqual([]);
  },
);

// What Pacemaker 2.1.5 makes of these was seen with crm_simulate and crm_verify.
test.each([
  ['write -INFINITY', withValue('priority=-infinity')],
  ['reads no ISO 8601 there: write 180s', withDefault('PT3M')],
  ['write 300s', withOperation('name="stop" interval="0" timeout="PT5M"')],
  ['counts as 3600s', withValue('failure-timeout=1.5h')],
  ['counts as 120s', withOperation('name="stop" interval="0" timeout="2.5m"')],
  ['only for promote', withOperation('name="monitor" interval="5" on-fail="demote"')],
])('a value that does not mean what it seems is taken with a warning: %s', (told, root) => {
  const message: unknown = expect.stringContaining(told);
  expect(newFindings(plain, root)).toMatchObject([{ severity: 'warning', message }]);
});

test('a utilization with a unit counts as its number, with a warning', () => {
  const resources = `<primitive id="a" class="systemd" type="x"><utilization id="u"><nvpair id="p" name="memory" value="12 GB"/></utilization></primitive>`;
  const { cib, problems } = checkCib(cibDocument({ resources }));
  expect(cib.resources).toMatchObject([{ utilization: new Map([['memory', 12]]) }]);
  expect(problems).toMatchObject([{ code: 'cib-doubtful-value', severity: 'warning' }]);
});

test('an invalid default that stands already refuses no new operation', () => {
  const added = withDefault('1d', '<op id="o" name="monitor" interval="10s"/>');
  expect(newFindings(withDefault('1d'), added)).toEqual([]);
});

test('a fraction of a time is dropped, and an interval may be in ISO 8601', () => {
  const root = withOperation('name="monitor" interval="PT1M" timeout="2.5m"');
  const { cib, problems } = checkCib(root);
  expect(cib.resources).toMatchObject([
    { operations: [{ intervalMs: 60_000, timeoutMs: 120_000 }] },
  ]);
  expect(problems).toHaveLength(1);
});

test.each([
  ['pacemaker-3.11', 1],
  ['pacemaker3.9', 1],
  ['pacemaker-3.10', 0],
  ['pacemaker-4.1', 0],
  ['none', 0],
])('validate-with="%s" has %i faults', (name, count) => {
  expect(checkCib(withAttribute(plain, 'validate-with', name)).problems).toHaveLength(count);
});

// In quadratic time each would take minutes.
test.each([
  ['time', () => withOperation(`name="stop" interval="0" timeout="${'0'.repeat(500_000)}"`)],
  ['range', () => withSpec(`hours="${' '.repeat(500_000)}x1"`)],
])('a very long %s is refused', (_, make) => {
  expect(newFindings(plain, make())).toMatchObject([{ severity: 'error' }]);
});
