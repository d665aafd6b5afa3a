/** What a simulation says that it does not consider. */
import { expect, test } from 'vitest';
import { leftOut } from '../../../../../core/cluster/scheduler/explain/not-considered.ts';
import { decidedOtherwise } from '../../../../../core/cluster/scheduler/explain/older-versions.ts';
import { simulate } from '../../../../../core/cluster/scheduler/result/simulation.ts';
import { read } from '../../cib/cib-text.ts';
import { cibOfCluster } from '../cluster.ts';

const bundle = (engine: string, network = ''): string =>
  `<bundle id="web"><${engine} image="web"/><network ${network}/></bundle>`;

test.each([
  ['a usual bundle', bundle('podman'), []],
  [
    'containers that do not know each other by name',
    bundle('podman', 'add-host="false"'),
    ['restarts of bundle "web" after a change of its containers'],
  ],
  [
    'instances that older versions cannot tell apart',
    `<clone id="c"><meta_attributes id="m"><nvpair id="n" name="clone-node-max" value="2"/></meta_attributes><primitive id="p" class="ocf" provider="pacemaker" type="Dummy"/></clone>`,
    [
      'that Pacemaker before 3.0 runs one instance of clone "c" on a node, unless globally-unique is true',
    ],
  ],
])('%s', (_, resources, expected) => {
  expect(leftOut(read({ resources }).cib)).toEqual(expected);
});

const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`;

test.each([
  ['', '', 1],
  ['2.1.5-a3f44794f94', '', 1],
  ['2.1.5-a3f44794f94', 'rsc-role="Started"', 1],
  ['2.1.7-1', '', 0],
])('a colocation that groups ignore in older versions: %s %s', (version, role, count) => {
  const { cib } = read({
    resources: `<group id="g">${dummy('a')}${dummy('b')}</group>${dummy('c')}`,
    constraints: `<rsc_colocation id="k" rsc="b" ${role} with-rsc="c" score="INFINITY"/><rsc_colocation id="l" rsc="a" with-rsc="c" score="INFINITY"/>`,
    options: `<nvpair id="v" name="dc-version" value="${version}"/>`,
  });
  expect(leftOut(cib)).toEqual(
    Array.from(
      { length: count },
      () => 'that Pacemaker before 2.1.7 ignores the colocation of "b" when it places group "g"',
    ),
  );
});

test('a role in a bundle that older versions do not know when they place its containers', () => {
  const { cib } = read({
    resources: `<bundle id="web"><podman image="web" promoted-max="1"/><network control-port="3121"/>${dummy('db')}</bundle>${dummy('ip')}`,
    constraints:
      '<rsc_colocation id="k" rsc="ip" with-rsc="web" with-rsc-role="Promoted" score="INFINITY"/>',
  });
  expect(leftOut(cib)).toEqual([
    'that Pacemaker before 2.1.7 places the containers of bundle "web" without regard to the role in colocation "k"',
  ]);
});

test.each([
  ['2.1.5-a3f44794f94', 'web', ['Move web n1 n2, Start web n1']],
  ['2.1.5-a3f44794f94', 'pair: web', ['Move web n1 n2, Start web n2']],
  ['3.0.0-1', 'web', []],
])('clones that older versions place otherwise: %s, %s', (version, child, expected) => {
  const cib = cibOfCluster({
    resources: [`all = ${child}`],
    options: `dc-version=${version}`,
    nodes: { n1: { web: 'start' }, n2: { web: 'probe=7' } },
    constraints: '<rsc_location id="l" rsc="all" node="n2" score="100"/>',
  });
  const context = { nowEpochS: 1001 };
  const { actions } = simulate(cib, context);
  expect(decidedOtherwise(cib, context, actions)).toEqual(
    expected.map((what) => `that Pacemaker 2.1.5 decides otherwise about clone "all": ${what}`),
  );
});

test('what must run with a group that cannot start, which older versions leave alone', () => {
  const cib = cibOfCluster({
    resources: ['gate', 'g: db', 'web'],
    meta: { gate: 'is-managed=false' },
    nodes: { n1: { gate: 'probe=7', db: 'probe=7', web: 'start' } },
    constraints:
      '<rsc_order id="o" first="gate" then="g"/><rsc_colocation id="k" rsc="web" with-rsc="g" score="INFINITY"/>',
  });
  const context = { nowEpochS: 1001 };
  const { actions } = simulate(cib, context);
  expect(decidedOtherwise(cib, context, actions)).toEqual([
    'that Pacemaker 2.1.5 decides otherwise about resource "web": no change',
  ]);
});

test('cloned groups stay on their nodes in older versions, too, where one should keep its distance', () => {
  const active = { web: 'start' };
  const cib = cibOfCluster({
    resources: ['base', 'all = pair: web'],
    meta: { base: 'resource-stickiness=5' },
    nodes: { n1: { ...active, base: 'start' }, n2: active },
    constraints: '<rsc_colocation id="k" rsc="all" with-rsc="base" score="-100"/>',
  });
  expect(decidedOtherwise(cib, { nowEpochS: 1001 }, [])).toEqual([]);
});

test('a large cluster is not planned twice, and that is said', () => {
  const many = Array.from({ length: 5000 }, (_, index) => `r${String(index)}`);
  const cib = cibOfCluster({ resources: ['all = web', ...many], nodes: { n1: {} } });
  expect(decidedOtherwise(cib, { nowEpochS: 1001 }, [])).toEqual([
    'whether Pacemaker 2.1.5 decides otherwise: that is checked for up to 5000 primitives',
  ]);
});
