// Bundles that change: other containers, more or fewer replicas, and orders between bundles.
import { expect, test } from 'vitest';
import { operationDigest } from '../../../../core/cluster/cib/digest.ts';
import type { Cib, HistoryEntry } from '../../../../core/cluster/cib/model.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import {
  addressOf,
  containerParameters,
} from '../../../../core/cluster/scheduler/cluster/container.ts';
import { newEntry } from '../../../../core/cluster/scheduler/history/entry.ts';
import { decide, readRun } from '../../../../core/cluster/scheduler/plan-cluster.ts';
import { execute } from '../../../../core/cluster/scheduler/result/execute.ts';
import { simulate } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { decidedOtherwise } from '../../../../core/cluster/scheduler/explain/older-versions.ts';
import { cibDocument } from '../cib/cib-text.ts';
import { changeText } from './cluster.ts';

const NOW = { nowEpochS: 1001 };

interface Written {
  readonly image?: string;
  readonly replicas?: number;
  readonly network?: string;
  readonly meta?: string;
}

const bundle = (
  id: string,
  { image = 'i:1', replicas = 2, network = 'control-port="3121"', meta = '' }: Written = {},
): string => `<bundle id="${id}">${meta}<podman image="${image}" replicas="${replicas}"/>
  <network ${network}/><primitive id="${id}-in" class="ocf" provider="pacemaker" type="Dummy"/></bundle>`;

const interleaved = (id: string): string =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-i" name="interleave" value="true"/></meta_attributes>`;

function cibOf(resources: string, constraints = ''): Cib {
  const ids = ['1', '2', '3'];
  const health = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const nodes = ids.map((id) => `<node id="${id}" uname="n${id}"/>`).join('');
  const status = ids.map((id) => `<node_state id="${id}" uname="n${id}" ${health}/>`).join('');
  const { cib } = readCib(cibDocument({ nodes, resources, constraints, status }));
  return { ...cib, hasQuorum: true };
}

/** The cluster in which the first CIB runs, with the configuration of the second one. */
function changed(before: Cib, after: Cib): Cib {
  const { revised } = execute(decide(readRun(before, NOW)), before);
  const digests = new Map(
    before.bundles.flatMap((one) =>
      Array.from({ length: one.replicas }, (_, number) => [
        `${one.id}-podman-${number}`,
        operationDigest(containerParameters(one, number)),
      ]),
    ),
  );
  const withDigest = (entry: HistoryEntry, resource: string): HistoryEntry =>
    entry.operation === 'start' ? { ...entry, digest: digests.get(resource) ?? null } : entry;
  const nodeStates = revised.nodeStates.map((state) => ({
    ...state,
    history: state.history.map((one) => ({
      ...one,
      operations: one.operations.map((entry) => withDigest(entry, one.resource)),
    })),
  }));
  return { ...after, nodeStates };
}

const changes = (cib: Cib): readonly string[] =>
  simulate(cib, NOW).actions.map(changeText).toSorted();

test.each<[what: string, before: Written, after: Written, expected: readonly string[]]>([
  ['nothing changed', {}, {}, []],
  [
    'another image restarts all containers',
    {},
    { image: 'i:2' },
    ['a-0 n1', 'a-1 n2', 'a-in:0 a-0', 'a-in:1 a-1', 'a-podman-0 n1', 'a-podman-1 n2'].map(
      (one) => `Restart ${one}`,
    ),
  ],
  [
    'one more replica starts beside the others',
    {},
    { replicas: 3 },
    ['Start a-2 n3', 'Start a-in:2 a-2', 'Start a-podman-2 n3'],
  ],
  [
    'one less stops with what is inside',
    {},
    { replicas: 1 },
    ['Stop a-1 n2', 'Stop a-in a-1', 'Stop a-podman-1 n2'],
  ],
])('%s', (_, before, after, expected) => {
  expect(changes(changed(cibOf(bundle('a', before)), cibOf(bundle('a', after))))).toEqual(expected);
});

test('replicas that know each other by address all restart when one is added', () => {
  const network = 'ip-range-start="192.0.2.9"';
  const [before, after] = [2, 3].map((replicas) => cibOf(bundle('a', { replicas, network })));
  if (before === undefined || after === undefined) throw new Error('no cluster');
  const containers = changes(changed(before, after)).filter((one) => one.includes('podman'));
  expect(containers).toEqual([
    'Restart a-podman-0 n1',
    'Restart a-podman-1 n2',
    'Start a-podman-2 n3',
  ]);
});

test('the last part of an address is 1 to 254', () => {
  const [one] = cibOf(bundle('a', { network: 'ip-range-start="192.0.2.253"' })).bundles;
  if (one === undefined) throw new Error('no bundle');
  expect([0, 1, 2, 256].map((number) => addressOf(one, number))).toEqual([
    '192.0.2.253',
    '192.0.2.254',
    '192.0.3.1',
    '192.0.4.1',
  ]);
});

/** The cluster after a failure of what runs in the first container of `a`. */
function failedInside(cib: Cib): Cib {
  const entry = newEntry({
    id: 'a-in_last_failure_0',
    operation: 'monitor',
    intervalMs: 10_000,
    callId: Number.MAX_SAFE_INTEGER,
    returnCode: 7,
    expectedReturnCode: 0,
    status: 0,
  });
  const nodeStates = cib.nodeStates.map((state) => ({
    ...state,
    history: state.history.map((one) =>
      state.name === 'a-0' && one.resource.startsWith('a-in')
        ? { ...one, operations: [...one.operations, entry] }
        : one,
    ),
  }));
  return { ...cib, nodeStates };
}

test.each([
  ['other bundles', ''],
  ['interleaved bundles', 'interleaved'],
])('a recovery inside a container leaves %s after it alone', (_, kind) => {
  const [a, b] = ['a', 'b'].map((id) =>
    bundle(id, { replicas: 3, meta: kind === '' ? '' : interleaved(id) }),
  );
  const order = '<rsc_order id="o" first="a" then="b"/>';
  const cib = cibOf(`${a ?? ''}${b ?? ''}`, order);
  expect(changes(failedInside(changed(cib, cib)))).toEqual(['Recover a-in:0 a-0']);
});

test('a bundle that older versions promote elsewhere is named: they ask no host before a container runs there', () => {
  const meta =
    '<meta_attributes id="m"><nvpair id="t" name="container-attribute-target" value="host"/></meta_attributes>';
  const stopped = cibOf(bundle('a', { meta }).replace('<podman ', '<podman promoted-max="1" '));
  const scored = new Map([['master-a-in', '10']]);
  const nodes = stopped.nodes.map((node) =>
    node.name === 'n2' ? { ...node, attributes: scored } : node,
  );
  const cib = { ...stopped, nodes };
  expect(changes(cib)).toContain('Promote a-in:1 a-1');
  expect(decidedOtherwise(cib, NOW, simulate(cib, NOW).actions)).toEqual([
    expect.stringMatching(
      /^that Pacemaker 2.1.5 decides otherwise about bundle "a": Start a-in a-0, Start a-in a-1, /,
    ),
  ]);
});
