// Nodes that resources bring with them: remote nodes, guests in virtual machines, and bundles.
import { expect, test } from 'vitest';
import type { Cib, NodeState } from '../../../../core/cluster/cib/model.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { decide, readRun } from '../../../../core/cluster/scheduler/plan-cluster.ts';
import { execute } from '../../../../core/cluster/scheduler/result/execute.ts';
import { simulate } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { newEntry } from '../../../../core/cluster/scheduler/history/entry.ts';
import { cibDocument } from '../cib/cib-text.ts';
import { changeText } from './cluster.ts';

const NOW = { nowEpochS: 1001 };
const primitive = (id: string, type = 'Dummy', inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="${type}">${inside}<operations><op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;
const meta = (id: string, name: string, value: string): string =>
  `<meta_attributes id="${id}-meta"><nvpair id="${id}-${name}" name="${name}" value="${value}"/></meta_attributes>`;
const prefers = (rsc: string, node: string): string =>
  `<rsc_location id="${rsc}-on-${node}" rsc="${rsc}" node="${node}" score="INFINITY"/>`;

const bans = (rsc: string, node: string): string =>
  prefers(rsc, node).replace('INFINITY', '-INFINITY');

const fencer = '<primitive id="fencer" class="stonith" type="fence_ipmilan"/>';
const machine = primitive('vm', 'Dummy', meta('vm', 'remote-node', 'guest'));
const stopped = machine.replace(
  '</meta_attributes>',
  '<nvpair id="s" name="target-role" value="Stopped"/>$&',
);
const bundle = `<bundle id="db"><podman image="db" replicas="2" promoted-max="1"/>
  <network control-port="3121"/>${primitive('postgres', 'Stateful')}</bundle>`;

function clusterOf(resources: string, constraints = ''): Cib {
  const nodes = ['1', '2'].map((id) => `<node id="${id}" uname="n${id}"/>`).join('');
  const health = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const status = ['1', '2'].map((id) => `<node_state id="${id}" uname="n${id}" ${health}/>`);
  const options = `<nvpair id="f" name="fencing-enabled" value="${resources.includes(fencer)}"/>`;
  const text = cibDocument({ options, nodes, resources, constraints, status: status.join('') });
  return { ...readCib(text).cib, hasQuorum: true };
}

/** The cluster when it has done all that is planned. */
const settled = (cib: Cib): Cib => execute(decide(readRun(cib, NOW)), cib).revised;

/** The cluster after a failed monitor of the resource on a member. */
function failed(cib: Cib, resource: string): Cib {
  const entry = newEntry({
    id: `${resource}_last_failure_0`,
    operation: 'monitor',
    intervalMs: 10_000,
    callId: Number.MAX_SAFE_INTEGER,
    returnCode: 1,
    expectedReturnCode: 0,
    status: 4,
  });
  const nodeStates = cib.nodeStates.map((state): NodeState => ({
    ...state,
    history: state.history.map((one) => {
      const isThere = one.operations.at(-1)?.returnCode === 0;
      const operations = [...one.operations, entry];
      return one.resource === resource && isThere ? { ...one, operations } : one;
    }),
  }));
  return { ...cib, nodeStates };
}

const changes = (cib: Cib): string => simulate(cib, NOW).actions.map(changeText).join('; ');

const guestCluster = clusterOf(machine + primitive('app'), prefers('app', 'guest'));
const remoteCluster = clusterOf(
  fencer + primitive('far', 'remote') + primitive('app'),
  prefers('app', 'far') + prefers('fencer', 'far'),
);

const unmanaged = clusterOf(
  fencer +
    primitive('far', 'remote', meta('far', 'is-managed', 'false')) +
    primitive('app') +
    primitive('new'),
);

test.each([
  [
    'a guest node runs resources as soon as its machine runs',
    guestCluster,
    'Start vm n1; Start app guest; Start guest n1',
  ],
  ['then nothing changes any more', settled(guestCluster), ''],
  [
    'a guest node is lost with its machine, and fenced by its restart',
    failed(settled(guestCluster), 'vm'),
    'Fence guest; Recover vm n1; Recover app guest; Restart guest n1',
  ],
  [
    'a guest node whose machine was deleted is left',
    { ...settled(guestCluster), resources: clusterOf(primitive('app')).resources, locations: [] },
    'Move app guest n1; Stop vm n1; Stop guest n1',
  ],
  [
    'what can run only on a guest node waits for its machine',
    clusterOf(stopped + primitive('app'), bans('app', 'n1') + bans('app', 'n2')),
    'Start app guest (blocked)',
  ],
  [
    'anything else runs elsewhere meanwhile',
    clusterOf(stopped + primitive('app'), prefers('app', 'guest')),
    'Start app n1',
  ],
  [
    'a remote node that nobody has seen is fenced, if nothing may connect to it',
    clusterOf(fencer + primitive('far', 'remote'), bans('far', 'n1') + bans('far', 'n2')),
    'Fence far; Start fencer n1',
  ],
  [
    'rules do not know the name of a remote node before its first connection',
    clusterOf(
      primitive('far', 'remote') + primitive('app'),
      bans('app', 'n1') +
        bans('app', 'n2') +
        '<rsc_location id="r" rsc="app"><rule id="r1" score="-INFINITY"><expression id="r2" attribute="#uname" operation="eq" value="far"/></rule></rsc_location>',
    ),
    'Start far n1; Start app far',
  ],
  [
    'nor can a colocation tell such nodes apart',
    clusterOf(
      machine + primitive('far', 'remote') + primitive('a') + primitive('b'),
      prefers('b', 'far') + '<rsc_colocation id="k" rsc="a" with-rsc="b" score="-INFINITY"/>',
    ),
    'Start vm n2; Start far n1; Start a n1; Start b far; Start guest n2',
  ],
  [
    'an unmanaged connection can be used',
    { ...settled(remoteCluster), resources: unmanaged.resources },
    'Start new far',
  ],
  [
    'a remote node runs resources, but no fence device',
    remoteCluster,
    'Start fencer n2; Start far n1; Start app far',
  ],
  [
    'a remote node whose connection is lost is fenced',
    failed(settled(remoteCluster), 'far'),
    'Fence far; Recover far n1; Move app far n1',
  ],
  [
    'a bundle starts its containers, connects to them, and starts what is inside',
    clusterOf(bundle),
    'Start db-podman-0 n1; Start db-podman-1 n2; Start db-0 n1; Start db-1 n2; Start postgres:0 db-0; Start postgres:1 db-1',
  ],
  ['and is stable then', settled(settled(clusterOf(bundle))), ''],
])('%s', (_, cib, expected) => {
  expect(changes(cib)).toBe(expected);
});

test('a site of one host says that it ignores them', () => {
  const resources = machine + primitive('far', 'remote') + bundle;
  const { problems } = readCib(cibDocument({ resources }));
  expect(problems.map(({ message }) => message)).toEqual(
    ['guest node "guest" of primitive "vm"', 'remote node "far"', 'bundle "db"'].map(
      (what) => `${what} needs a Pacemaker cluster: a site of one host ignores it`,
    ),
  );
});

const far = primitive('far', 'remote');
const cloned = (id: string, inside = ''): string =>
  `<clone id="all-${id}">${inside}${primitive(id)}</clone>`;

test.each<readonly [string, Cib, string]>([
  [
    'a probe behind a connection that cannot start blocks no start elsewhere',
    { ...clusterOf(far + cloned('a', meta('a', 'requires', 'nothing'))), hasQuorum: false },
    'Start far n1 (blocked); Start a:0 far (blocked); Start a:1 n2; Start a:2 n1',
  ],
  [
    'a rule with "or" gives its score to a remote node that is not connected yet',
    clusterOf(
      far + primitive('a'),
      '<rsc_location id="l" rsc="a"><rule id="r" score="100" boolean-op="or"><expression id="e" attribute="#kind" operation="eq" value="remote"/></rule></rsc_location>',
    ),
    'Start far n1; Start a far',
  ],
  [
    'new remote nodes are different places for what must run with a clone',
    clusterOf(
      far + primitive('near', 'remote') + cloned('a', meta('a', 'clone-max', '1')) + cloned('b'),
      `${prefers('all-a', 'near')}<rsc_colocation id="k" rsc="all-b" with-rsc="all-a" score="INFINITY"/>`,
    ),
    'Start far n1; Start near n2; Start a:0 near; Start b:0 near',
  ],
])('%s', (_, cib, expected) => {
  expect(changes(cib)).toBe(expected);
});
