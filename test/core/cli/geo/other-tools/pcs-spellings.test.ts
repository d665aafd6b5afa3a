import { expect, test } from 'vitest';
import { respelled } from '../../../../../core/cli/geo/other-tools/pcs-spellings.ts';

test.each([
  ['cluster cib-push new.xml --config', 'cluster cib-push new.xml scope=configuration'],
  [
    'cluster cib-push --config new.xml --wait',
    'cluster cib-push new.xml --wait scope=configuration',
  ],
  ['cluster cib old.xml --config', 'cluster cib old.xml scope=configuration'],
  ['cluster cib-push new.xml --config ring.conf', null],
  ['cluster cib --config ring.conf', null],
  ['status --config', null],
])('%s', (typed, meant) => {
  expect(respelled(typed.split(' ')).join(' ')).toBe(meant ?? typed);
});
