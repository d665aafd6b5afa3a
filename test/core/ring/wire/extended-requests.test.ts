import { expect, test } from 'vitest';
import {
  asAttribute,
  fromAttribute,
  type RequestContent,
} from '../../../../core/ring/wire/extended-requests.ts';

test.each<[string, string, RequestContent]>([
  ['standby', 'move', { command: 'move-standby', isOn: true }],
  ['standby', 'none', { command: 'move-standby', isOn: false }],
  ['geobooth-asked-for', 'root', { command: 'name-user', user: 'root' }],
  [
    'geobooth:move',
    '::1 drill of root',
    { command: 'expect-move', successor: '::1', user: 'drill of root' },
  ],
  ['geobooth-unfreeze', 'yes', { command: 'unfreeze' }],
  [
    'geobooth-confirm-member',
    '::1 it is gone',
    { command: 'confirm-member', address: '::1', reason: 'it is gone' },
  ],
  ['geobooth:copies', '', { command: 'read-copies' }],
  [
    'geobooth:copy',
    'behind ::1 7',
    { command: 'change-copy', wanted: { kind: 'behind', site: '::1' }, token: 7 },
  ],
  [
    'geobooth:copy',
    'generation 3',
    { command: 'change-copy', wanted: { kind: 'generation', value: 3 }, token: null },
  ],
  [
    'geobooth:replica',
    '::1 unusable 0',
    { command: 'report-replica', site: '::1', state: 'unusable', lagBytes: 0 },
  ],
])('%s = "%s" is what released members send and read', (attribute, value, request) => {
  expect(asAttribute(request)).toMatchObject({ attribute, value });
  expect(fromAttribute(asAttribute(request))).toEqual(request);
});

test.each([
  ['standby', 'true'],
  ['geobooth-asked-for', 'two words'],
  ['geobooth:copy', 'generation 4294967296'],
  ['geobooth:move', '::1'],
  ['geobooth:replica', '::1 happy'],
])('%s = "%s" is no request', (attribute, value) => {
  expect(fromAttribute({ command: 'attr-set', attribute, value })).toBeNull();
});
