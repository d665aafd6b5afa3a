import { expect, test } from 'vitest';
import { isReady, readinessFor } from '../../../../core/ring/readiness/site-readiness.ts';

const purposes = ['failover', 'move', 'drill', 'failback', 'move-on-failure'] as const;

test.each<[string, string[], string[], readonly string[]]>([
  ['nothing wrong', [], ['web'], purposes],
  ['a failed validation', ['resource-invalid'], ['web'], []],
  ['an obstacle of a later release', ['invented-later'], ['web'], []],
  ['no place in failover-sites', ['takeover-excluded'], ['web'], ['move', 'drill']],
  ['an unmet prerequisite for operators', ['prerequisite-manual'], ['web'], ['failover']],
  ['only a part of the service', [], ['web', 'address'], ['move']],
])('the purposes for which a site with %s is ready', (_, codes, model, expected) => {
  const ticket = {
    ticket: 'db',
    isHeldHere: false,
    waitingFor: [],
    resources: [{ id: 'web', state: 'stopped' as const, reason: '' }],
    obstacles: codes.map((code) => ({ code, message: code })),
  };
  const candidate = {
    address: '192.0.2.12',
    site: { kind: 'report' as const, ticket },
    copy: undefined,
    hasService: true,
    models: [model],
  };
  expect(purposes.filter((one) => isReady(readinessFor(one, candidate)))).toEqual(expected);
});

const reportWith = (more: object) => ({
  kind: 'report' as const,
  ticket: {
    ticket: 'db',
    isHeldHere: false,
    waitingFor: [],
    obstacles: [],
    resources: [{ id: 'web', state: 'stopped' as const, reason: '' }],
    ...more,
  },
});
const readyFor = (more: object) => {
  const plain = { address: '192.0.2.12', copy: undefined, hasService: true, models: [['web']] };
  const candidate = { ...plain, site: reportWith({}), ...more };
  return purposes.filter((one) => isReady(readinessFor(one, candidate)));
};

test('a site that has missed a run is ready only for emergencies', () => {
  const others = [reportWith({ skipped: { sites: ['192.0.2.12'], epochMs: 1 } })];
  expect(readyFor({ others })).toEqual(['failover', 'move-on-failure']);
  const site = reportWith({ skipped: { sites: ['192.0.2.11'], epochMs: 2 } });
  expect(readyFor({ others, site })).toEqual(purposes);
});

test('a site may lack the resources that the ring file wants elsewhere, but no others', () => {
  const site = reportWith({ omitted: ['backup'] });
  expect(readyFor({ site, models: [['web', 'backup']] })).toEqual(purposes);
  expect(readyFor({ site, models: [['web', 'backup', 'address']] })).toEqual(['move']);
});

const keeper = { database: { role: 'standby' }, takeoverMs: 0 };
test.each<[string, object, string[]]>([
  ['a keeper at work', { keeper }, ['move', 'drill', 'failback']],
  ['no keeper', {}, []],
  ['a stopped resource', { keeper: { ...keeper, isResourceStopped: true } }, []],
  ['a failing keeper', { keeper, warnings: [{ code: 'keeper-failing', message: '' }] }, []],
  ['unusable data', { keeper, obstacles: [{ code: 'copy-unusable', message: '' }] }, []],
])('the moves that wait for a site that is behind and has %s', (_, more, expected) => {
  const copy = { site: '192.0.2.12', isBehind: true };
  const candidate = {
    address: copy.site,
    site: reportWith(more),
    copy,
    hasService: true,
    models: [],
  };
  const waiting = purposes.filter((one) => readinessFor(one, candidate).obstacles.length === 0);
  expect(waiting).toEqual(expected);
  expect(readyFor(candidate)).toEqual([]);
});
