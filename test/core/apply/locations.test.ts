import { expect, test } from 'vitest';
import { planApply } from '../../../core/operations/apply/plan-apply.ts';
import {
  CONFIG,
  factsFor,
  LYON,
  MEMBERS,
  PARIS,
  read,
  ringPlan,
  surveyed,
  wanted,
} from './described.ts';

const NORTH = `${MEMBERS}locations: { north: [lyon, paris] }\n`;
const database = (fields: string) => `tickets: { db: { postgres: { ${fields} } } }`;

test.each([
  ['locations: { paris: [paris] }', 'apply-duplicate'],
  ['locations: { a: paris, A: lyon }', 'apply-duplicate'],
  ['locations: { a: paris, b: paris }', 'apply-duplicate'],
  ['locations: { a: [pari] }', 'apply-value'],
  ['locations: { a: [witness] }', 'apply-value'],
  ['locations: { a: [] }', 'apply-value'],
  ['locations: { "a b": paris }', 'apply-value'],
  ['locations: { a: cloud }\nat: { a: {} }', 'apply-unknown-key'],
  [database('replication: nearby'), 'apply-value'],
  [database('replication: everywhere, max-lag: 1MB'), 'apply-value'],
])('%s is refused', (text, code) => {
  expect(read(MEMBERS + text).error).toMatchObject([{ code }]);
});

test('a location stands for its sites, and a site overrides it', () => {
  const { members, tickets } =
    wanted(`${NORTH}settings: { prefer: web north manual, failover-sites: web lyon north }
tickets:
  web:
    start-at: north
    resources:
      - name: a
        agent: ocf:geobooth:dummy
        sites: north
        at:
          lyon: { parameters: { x: lyon }, operations: { monitor: { timeout: 2s } } }
          north: { parameters: { x: north, y: north }, operations: { monitor: { interval: 1s } } }`);
  const [paris, lyon] = members.map(({ site }) => site);
  expect(tickets[0].startAt).toBe(LYON);
  expect(paris.settings.values).toEqual({
    prefer: 'web north manual',
    'failover-sites': `web ${LYON} ${PARIS}`,
  });
  expect(paris.resources[0].parameters.values).toEqual({ x: 'north', y: 'north' });
  expect(lyon.resources[0].parameters.values).toEqual({ x: 'lyon', y: 'north' });
  expect(lyon.resources[0].operations).toEqual({ monitor: [{ interval: '1s', timeout: '2s' }] });
  expect(lyon.overrides.web.keys.a).toEqual(['operation monitor', 'parameter x', 'parameter y']);
});

test('labels are added and removed without an interruption, with a warning of a bad layout', () => {
  const added = ringPlan(NORTH);
  expect(added).toMatchObject({
    codes: ['location-fatal'],
    interruptions: [],
    steps: [{ action: { kind: 'activate' } }],
  });
  const config = added.steps[0].action.to;
  expect(config).toContain(`#geobooth: location = north ${PARIS}\n`);
  const hosts = [{ config }, { config }, { config }];
  expect(ringPlan(NORTH, hosts).steps).toEqual([]);
  expect(ringPlan(MEMBERS, hosts).steps).toMatchObject([{ action: { to: CONFIG } }]);
});

test('a location in prefer is refused while a site runs an earlier release', () => {
  const text = `${NORTH}tickets: { web: {} }\nsettings: { prefer: web north manual }`;
  const current = { knowsLocations: true };
  expect(ringPlan(text, [current]).codes).toContain('release-differs');
  expect(ringPlan(text, [current, current]).codes).not.toContain('release-differs');
});

test.each([
  [MEMBERS, true],
  [`${MEMBERS}locations: { north: [paris, cloud], south: lyon }\n`, true],
  [NORTH, false],
])('nearby warns if no site has a neighbour: %j', (members, isWarned) => {
  const { codes } = ringPlan(members + database('replication: nearby, max-lag: 1MB'));
  expect(codes.includes('location-missing')).toBe(isWarned);
});

test('while another host has yet to join, the plan and the history have only the member that is added', () => {
  const file = wanted(`${NORTH}tickets: { db: {} }`);
  const survey = surveyed(file);
  const [paris, lyon, cloud] = survey.members;
  const input = { ...survey, file, factsFor, members: [paris, { ...lyon, isNew: true }] };
  expect(planApply({ stage: 'running', input, problems: [] })).toMatchObject({
    steps: [{ action: { kind: 'add-member', written: LYON } }],
    differences: [{ kind: 'site', name: 'lyon' }],
    summary: ['created site lyon'],
  });
  expect(planApply({ stage: 'unjoined', unjoined: [cloud] }).summary).toEqual([]);
});
