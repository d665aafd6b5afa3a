/** What `geo apply` plans for the key `drbd`. */
import { expect, test } from 'vitest';
import { exportRing } from '../../../../core/apply/ring/export-ring.ts';
import {
  cibWith,
  LYON,
  MEMBERS,
  PARIS,
  planned,
  read,
  ringPlan,
  surveyed,
  wanted,
} from '../../../core/apply/described.ts';

const fileWith = (resource = 'r0', members = MEMBERS) =>
  `${members}tickets: { web: { start-at: paris, drbd: { resource: ${resource} } } }\n`;

const host = (found = {}, root = cibWith()) => ({
  root,
  servers: [
    {
      kind: 'drbd',
      ticket: 'web',
      isKnown: false,
      settings: {},
      fault: null,
      isPrimary: false,
      needsSettings: false,
      ...found,
    },
  ],
});
const setUp = (found = {}, resource = 'r0') =>
  host({ isKnown: true, ...found }, planned(cibWith(), wanted(fileWith(resource))).next);

test.each([
  ['two secondaries', [host(), host()], {}, [`protect ${PARIS}`, `protect ${LYON}`, 'grant'], []],
  [
    'a disk that is in use',
    [host({ isPrimary: true }), host()],
    {},
    [`protect ${PARIS}`, `protect ${LYON}`],
    [],
  ],
  [
    'one that is in use at the holder',
    [host(), host({ isPrimary: true })],
    { web: LYON },
    [`protect ${LYON}`, `protect ${PARIS}`],
    [],
  ],
  [
    'one that is in use elsewhere than start-at',
    [host(), host({ isPrimary: true })],
    {},
    null,
    ['apply-conflict'],
  ],
  ['sites that are set up', [setUp(), setUp()], { web: PARIS }, [], []],
  [
    'a file that has lost its handler',
    [setUp(), setUp({ needsSettings: true })],
    { web: PARIS },
    [`protect ${LYON}`],
    [],
  ],
  ['unsafe settings', [host({ fault: 'protocol is A' }), host()], {}, null, ['drbd-settings']],
  ['a site with an older release', [host(), {}], {}, null, ['drbd-settings']],
  ['another DRBD resource', [setUp({}, 'r1'), setUp()], { web: PARIS }, null, ['apply-conflict']],
])('plans for %s', (_, hosts, holders, ...[steps, codes]) => {
  const plan = ringPlan(fileWith(), hosts, { holders });
  expect(plan.codes).toEqual(codes);
  const names = plan.steps.map(({ action }) =>
    action.task ? `${action.task.job} ${action.member}` : action.kind,
  );
  if (steps !== null)
    expect(names.filter((name) => /^(?:protect|grant)/.test(name))).toEqual(steps);
});

test.each([
  ['the name all', fileWith('all')],
  ['a name like an option', fileWith('--force')],
  ['three sites', fileWith('r0', MEMBERS.replace('lyon:', 'nice: 10.0.0.4, lyon:'))],
])('refuses %s', (_, text) => {
  expect(read(text).ok).toBe(false);
});

test('exports the key', () => {
  const { content } = exportRing(surveyed(wanted(MEMBERS), [setUp(), setUp()]), () => false);
  expect(content.tickets.web.drbd).toEqual({ resource: 'r0' });
});
