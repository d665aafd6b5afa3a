import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { yamlText } from '../../../core/apply/file/write-yaml.ts';
import { nothingWanted } from '../../../core/apply/model.ts';
import { exportRing } from '../../../core/apply/ring/export-ring.ts';
import { configLines } from '../../../core/apply/ring/plan.ts';
import { settingChanges, withSettings } from '../../../core/apply/site/local-settings.ts';
import { readCluster } from '../../../core/apply/site/read-cluster.ts';
import { cibWith, MEMBERS, planned, ringPlan, scene, surveyed, wanted } from './described.ts';

const fileOf = (resources, prunes = false) =>
  wanted(
    MEMBERS +
      yamlText(
        {
          tickets: {
            web: { resources: resources.map((one) => ({ agent: 'ocf:geobooth:dummy', ...one })) },
          },
        },
        [],
      ),
    prunes,
  );
const named = (...names) => names.map((name) => ({ name }));
const dummy = (id, inside = '') =>
  `<primitive id="${id}" class="ocf" provider="geobooth" type="dummy">${inside}</primitive>`;
const tie = (id, ticket = 'web') =>
  `<rsc_ticket id="${ticket}-${id}" ticket="${ticket}" rsc="${id}"/>`;
const meta = (id, name, value) =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-v" name="${name}" value="${value}"/></meta_attributes>`;
const own = (id) => dummy(id, meta(id, 'geobooth-applied', 'true'));
const group = `<group id="g">${dummy('a')}${dummy('b')}</group>`;
const orderIn = (root) =>
  readCluster(root, scene).resources.map(({ name, after }) => [...after, name].join('>'));

function expectExportMatches(...roots) {
  const hosts = roots.map((root) => ({ root }));
  const { content, omissions } = exportRing(surveyed(wanted(MEMBERS), hosts), () => false);
  const text = yamlText(content, omissions);
  expect(ringPlan(text, hosts), text).toMatchObject({ differences: [], problems: [], steps: [] });
  for (const [site, root] of roots.entries())
    expect(planned(root, wanted(text), site).problems).toEqual([]);
  return { content, omissions };
}

const anyResources = fc.uniqueArray(
  fc.record(
    {
      name: fc.constantFrom('a', 'b', 'c', 'a-b'),
      agent: fc.constant('ocf:geobooth:command'),
      parameters: fc.record(
        {
          command: fc.constantFrom('no', '010', { file: 'secret' }),
          user: fc.constantFrom('x', ''),
        },
        { requiredKeys: ['command'] },
      ),
      operations: fc.dictionary(
        fc.constantFrom('stop', 'monitor'),
        fc.constantFrom([], {}, { timeout: '1min' }, { timeout: '60' }),
      ),
      meta: fc.dictionary(fc.constant('priority'), fc.constantFrom('1', '2')),
      'loss-policy': fc.constantFrom('stop', 'freeze'),
      after: fc.constant([]),
    },
    { requiredKeys: ['name', 'agent', 'parameters'] },
  ),
  { selector: ({ name }) => name },
);

test('one edit reaches any file from any other, and a second one changes nothing', () => {
  const sorted = (root) =>
    readCluster(root, scene).resources.toSorted((a, b) => a.name.localeCompare(b.name));
  fc.assert(
    fc.property(anyResources, anyResources, fc.boolean(), (earlier, later, isPacemaker) => {
      const step = (root, resources) => planned(root, fileOf(resources, true), 0, isPacemaker);
      const { next, problems } = step(step(cibWith(), earlier).next, later);
      expect(problems).toEqual([]);
      expect(sorted(next)).toEqual(sorted(step(cibWith(), later).next));
      expect(sorted(next)).toHaveLength(later.length);
      expect(step(next, later)).toMatchObject({ differences: [], next });
    }),
    { numRuns: 15 },
  );
});

test('the export of any two sites shows no difference', () => {
  fc.assert(
    fc.property(
      anyResources,
      anyResources,
      (...sites) =>
        void expectExportMatches(...sites.map((one) => planned(cibWith(), fileOf(one)).next)),
    ),
    { numRuns: 15 },
  );
});

describe('resources that were made by hand', () => {
  test.each([
    ['a group', group, tie('g'), []],
    ['a group whose first member is tied', group, tie('a'), []],
    [
      'a disabled group',
      `<group id="g">${meta('g', 'target-role', 'Stopped')}${dummy('a')}</group>`,
      tie('g'),
      [],
    ],
    ['independent resources', dummy('a') + dummy('b'), tie('a') + tie('b'), []],
    ['a clone', `<clone id="c">${dummy('a')}</clone>`, tie('c'), []],
    ['a cloned group', `<clone id="c">${group}</clone>`, tie('c'), ['a', 'b']],
    ['two tickets', dummy('a'), tie('a') + tie('a', 'db'), ['a']],
    [
      'an optional order',
      dummy('a') + dummy('b'),
      `${tie('a') + tie('b')}<rsc_order id="o" first="a" then="b" kind="Optional"/>`,
      ['o'],
    ],
  ])('%s: the export matches, and names the rest', (_, resources, constraints, ignored) => {
    const root = cibWith(resources, constraints);
    const { content, omissions } = expectExportMatches(root, root);
    expect([content.ignore ?? [], omissions.length]).toEqual([ignored, 2 * ignored.length]);
  });

  test('a new resource joins the group, and only it is pruned', () => {
    const { next } = planned(cibWith(group, tie('g')), fileOf(named('a', 'x', 'b')));
    expect(orderIn(next)).toEqual(['a', 'a>x', 'x>b']);
    expect(orderIn(planned(next, fileOf([], true)).next)).toEqual(['a', 'a>b']);
  });

  test.each([
    ['the opposite order', group, tie('g'), named('b', 'a')],
    [
      'two loss policies in one constraint',
      group,
      tie('g'),
      [{ name: 'a', 'loss-policy': 'freeze' }, { name: 'b' }],
    ],
    [
      'a new member with another loss policy',
      group,
      tie('g'),
      [...named('a', 'b'), { name: 'c', 'loss-policy': 'freeze' }],
    ],
    ['another ticket for a member of a group', group, tie('g', 'db'), named('a', 'b')],
    ['a clone of a plain resource', dummy('a'), tie('a'), [{ name: 'a', clone: {} }]],
    [
      'the loss of a constraint',
      own('a') + dummy('b'),
      `${tie('a')}<rsc_colocation id="c" rsc="b" with-rsc="a" score="INFINITY"/>`,
      [],
    ],
    ['the loss of the only tie', `<group id="g">${own('a')}${dummy('b')}</group>`, tie('a'), []],
  ])('%s is refused', (_, resources, constraints, listed) => {
    expect(planned(cibWith(resources, constraints), fileOf(listed, true)).problems[0].code).toBe(
      'apply-conflict',
    );
  });
});

test('a resource that stays without --prune keeps its place in the order', () => {
  const { next } = planned(cibWith(), fileOf(named('a', 'x', 'b')));
  expect(orderIn(planned(next, fileOf(named('a', 'b'))).next)).toEqual(['a', 'a>x', 'x>a>b']);
});

test('a new site has no secret to keep', () => {
  expect(
    planned(cibWith(), fileOf([{ name: 'a', parameters: { state: { keep: true } } }])).problems,
  ).toMatchObject([{ code: 'apply-secret' }]);
});

test('--prune removes only the settings that were added', () => {
  const before = configLines({ config: '# mine\nself = 10.0.0.1\ndead-man = on' });
  const added = configLines({
    config: Buffer.from(
      withSettings(before, { 'dead-man': 'off', drill: 'a monday 03:00\nb friday 03:00' }),
    ).toString(),
  });
  expect(settingChanges(added, nothingWanted).value).toEqual({});
  const pruned = withSettings(
    added,
    settingChanges(added, { ...nothingWanted, prunes: true }).value,
  );
  expect(Buffer.from(pruned).toString()).toBe('# mine\nself = 10.0.0.1\ndead-man = off\n');
});

test.each([
  [false, 250],
  [true, 10_000],
])('a kill at the deadline counts unless the site runs Pacemaker: %s', (isPacemaker, web) => {
  const file = fileOf([
    {
      name: 'a',
      agent: 'ocf:geobooth:command',
      parameters: { command: 'x' },
      meta: { 'kill-at-deadline': 'true' },
    },
  ]);
  expect(planned(cibWith(), file, 0, isPacemaker).stopsMs).toEqual({ web });
});

test('a renamed service needs --prune, or it would run twice', () => {
  const service = (name, prunes) =>
    fileOf(
      [{ name, agent: 'ocf:geobooth:command', parameters: { command: 'x', user: name } }],
      prunes,
    );
  const { next } = planned(cibWith(), service('old', false));
  expect(
    [false, true].map((prunes) => planned(next, service('new', prunes)).problems),
  ).toMatchObject([[{ code: 'apply-conflict' }], []]);
});
