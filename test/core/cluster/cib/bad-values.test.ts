// Values that the schema allows and no cluster understands.
import { expect, test } from 'vitest';
import { checkCib, newFindings } from '../../../../core/cluster/cib/check.ts';
import type { XmlElement } from '../../../../core/cluster/xml/element.ts';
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
  'migration-threshold=infinity',
  'priority=1.0',
  'failure-timeout=10minutes',
  'failure-timeout=',
  'owner=anybody',
  'start=2028-02-29 12:00:00 +01:00',
])('%s is valid', (written) => {
  expect(newFindings(plain, withValue(written))).toEqual([]);
});
