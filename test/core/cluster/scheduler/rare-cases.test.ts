// Rare combinations, reduced from random CIBs that were once planned otherwise than by Pacemaker 2.1.5.
import { expect, it } from 'vitest';
import { plannedActions } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { type Cluster, changeText, cibOfCluster, joining } from './cluster.ts';

const off = 'probe=7';
const order = (first: string, then: string, more = ''): string =>
  `<rsc_order id="o" first="${first}" then="${then}" ${more}/>`;
const needsTicket = (rsc: string, policy: string, more = ''): string =>
  `<rsc_ticket id="t-${rsc}" ticket="t" rsc="${rsc}" loss-policy="${policy}" ${more}/>`;
const beside = (rsc: string, other: string, more = ''): string =>
  `<rsc_colocation id="k" rsc="${rsc}" with-rsc="${other}" score="INFINITY" ${more}/>`;
const twice = { n1: { a: 'start' }, n2: { a: 'start' } };

it.each<readonly [string, Cluster, string]>([
  [
    'multiple-active=stop_only stops a fence device, too',
    {
      resources: ['fencer'],
      meta: { fencer: 'multiple-active=stop_only' },
      nodes: { n1: { fencer: 'start' }, n2: { fencer: 'start' } },
    },
    'Stop fencer n1; Stop fencer n2',
  ],
  [
    'multiple-active=block does not count a node that is fenced, if the resource need not wait',
    {
      resources: ['fencer'],
      meta: { fencer: 'multiple-active=block' },
      nodes: { n1: { fencer: 'start=1' }, n2: { fencer: 'start stop=1' } },
    },
    'Fence n2; Recover fencer n1',
  ],
  [
    'multiple-active=block of a member does not block its group',
    {
      resources: ['g: a b'],
      meta: { a: 'multiple-active=block' },
      nodes: { n1: { a: 'start', b: off }, n2: { a: 'start', b: 'start' } },
    },
    'Stop b n2',
  ],
  [
    'multiple-active=stop_unexpected migrates to a node where the resource runs',
    {
      resources: ['a'],
      meta: { a: 'multiple-active=stop_unexpected allow-migrate=true' },
      nodes: twice,
      constraints: '<rsc_location id="l" rsc="a" node="n2" score="10"/>',
    },
    'Migrate a n1 n2',
  ],
  [
    'an expired failure leaves the state on a joining node unknown',
    {
      resources: ['fencer', 'a'],
      meta: { a: 'failure-timeout=1' },
      nodes: { n1: { fencer: 'start', a: off }, n2: { fencer: off, a: 'start=1' } },
      states: { n2: joining },
    },
    'Start a n1 (blocked)',
  ],
  [
    'a frozen resource blocks the stop of what it depends on',
    {
      resources: ['a', 'b'],
      nodes: { n1: { a: 'start', b: 'start' } },
      constraints: order('a', 'b') + needsTicket('a', 'stop') + needsTicket('b', 'freeze'),
    },
    'Stop a n1 (blocked)',
  ],
  [
    'a ticket for the unpromoted role freezes an instance that a probe has found',
    {
      resources: ['all = a'],
      meta: { all: 'promotable=true' },
      nodes: { n1: { a: 'probe' } },
      transient: { n1: 'standby=on' },
      constraints: needsTicket('all', 'freeze', 'rsc-role="Unpromoted"'),
    },
    '',
  ],
  [
    'a node that a lost ticket makes unclean in maintenance mode is not unfenced',
    {
      resources: ['fencer', 'a'],
      meta: { fencer: 'provides=unfencing' },
      options: 'maintenance-mode=true',
      nodes: { n1: { fencer: 'start', a: 'start' } },
      constraints: needsTicket('a', 'fence'),
    },
    '',
  ],
  [
    'a managed clone of an unmanaged resource is reason enough to fence',
    {
      resources: ['fencer', 'all = a'],
      meta: { fencer: 'is-managed=false', a: 'is-managed=false' },
      nodes: { n1: { fencer: 'start', a: off }, n2: { fencer: off, a: off } },
      transient: { n2: 'terminate=true' },
    },
    'Fence n2',
  ],
  [
    'a blocked member prevents the migration of an earlier one',
    {
      resources: ['g: a b'],
      meta: { a: 'allow-migrate=true' },
      nodes: { n1: { a: 'start', b: 'start stop=1' }, n2: { a: off, b: off } },
      transient: { n1: 'standby=on' },
    },
    'Stop a n1 (blocked)',
  ],
  [
    'a spare instance starts beside one that failed to stop',
    { resources: ['all = a'], meta: { all: 'clone-max=2' }, nodes: { n1: { a: 'start stop=1' } } },
    'Start a:1 n1',
  ],
  [
    'an unmanaged instance above the limit adds no load to its node',
    {
      resources: ['all = a', 'b'],
      meta: { all: 'clone-max=1', a: 'is-managed=false' },
      nodes: { n1: { a: 'start', b: off }, n2: { a: 'start', b: off } },
    },
    'Start b n2',
  ],
  [
    'a failed member does not keep a cloned group from staying on its node',
    {
      resources: ['b', 'all = g: a'],
      meta: { all: 'clone-max=1 resource-stickiness=0' },
      nodes: { n1: { a: 'start monitor=1', b: 'start' }, n2: { a: off, b: off } },
    },
    'Recover a:0 n1',
  ],
  [
    'without a fence device, the instance with the best promotion score stays',
    {
      resources: ['all = a'],
      meta: { all: 'promotable=true clone-max=1' },
      isFencing: true,
      nodes: twice,
      transient: { n2: 'master-a=5' },
    },
    'Stop a:0 n1',
  ],
  [
    'an instance is promoted beside an unmanaged resource that is stopped',
    {
      resources: ['b', 'all = a'],
      meta: { all: 'promotable=true', b: 'is-managed=false' },
      nodes: { n1: { a: 'start', b: off } },
      transient: { n1: 'master-a=5' },
      constraints: beside('all', 'b', 'rsc-role="Promoted"'),
    },
    'Promote a:0 n1',
  ],
  [
    'a member with a negative priority prevents the promotion of its group',
    {
      resources: ['all = g: a'],
      meta: { all: 'promotable=true', a: 'priority=-1' },
      nodes: { n1: { a: 'start' } },
      transient: { n1: 'master-a=5' },
    },
    '',
  ],
  [
    'what requires nothing stays promoted under no-quorum-policy=demote',
    {
      resources: ['all = a'],
      meta: { all: 'promotable=true', a: 'requires=nothing' },
      options: 'no-quorum-policy=demote',
      hasQuorum: false,
      nodes: { n1: { a: 'start promote' } },
      transient: { n1: 'master-a=5' },
    },
    '',
  ],
  [
    'a start that cannot run blocks the stop of a clone after it',
    {
      resources: ['b', 'all = a'],
      meta: { b: 'target-role=Stopped', all: 'target-role=Stopped' },
      nodes: { n1: { a: 'start', b: off } },
      constraints: order('b', 'all', 'then-action="stop" symmetrical="false"'),
    },
    'Stop a:0 n1 (blocked)',
  ],
  [
    'require-all means nothing for a single primitive',
    {
      resources: ['a', 'b'],
      meta: { a: 'target-role=Stopped' },
      nodes: { n1: { a: off, b: off } },
      constraints: order('a', 'b', 'kind="Optional" require-all="false"'),
    },
    'Start b n1',
  ],
  [
    'clone-min means nothing for a serialization',
    {
      resources: ['all = a', 'b'],
      meta: { all: 'clone-min=2' },
      nodes: { n1: { a: 'start', b: 'start' } },
      constraints:
        '<rsc_order id="o" kind="Serialize"><resource_set id="s"><resource_ref id="all"/><resource_ref id="b"/></resource_set></rsc_order>',
    },
    '',
  ],
  [
    'a cloned group counts as started where one instance is enough',
    {
      resources: ['all = g: a', 'b'],
      meta: { all: 'target-role=Stopped' },
      nodes: { n1: { a: off, b: off } },
      constraints: order('all', 'b', 'kind="Optional" require-all="false"'),
    },
    'Start b n1',
  ],
  [
    'what needs one resource of a set stops before any of them',
    {
      resources: ['a', 'b', 'c'],
      meta: { a: 'target-role=Stopped' },
      nodes: { n1: { a: 'start', b: 'start', c: 'start' } },
      constraints:
        '<rsc_order id="o"><resource_set id="s" sequential="false" require-all="false"><resource_ref id="a"/><resource_ref id="b"/></resource_set><resource_set id="u"><resource_ref id="c"/></resource_set></rsc_order>',
    },
    'Stop a n1; Restart c n1',
  ],
  [
    'resources that fit nowhere together begin on the node with the most capacity',
    {
      resources: ['a', 'b'],
      options: 'placement-strategy=utilization',
      capacity: { n1: 2, n2: 3, a: 2, b: 2 },
      nodes: { n1: { a: off, b: off }, n2: { a: off, b: off } },
      constraints: beside('b', 'a'),
    },
    'Start a n2',
  ],
])('%s', (_, cluster, expected) => {
  const context = { nowEpochS: 1002, isOlderPacemaker: true };
  expect(plannedActions(cibOfCluster(cluster), context).map(changeText).join('; ')).toBe(expected);
});
