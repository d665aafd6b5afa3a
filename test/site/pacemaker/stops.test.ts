// When a Pacemaker site of two nodes reports that the resources of a lost ticket have stopped, from the CIB to the report.
import { expect, test } from 'vitest';
import { instantOf } from '../../../core/base/instant.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { clusterReports } from '../../../site/io/cluster-report.ts';
import { snapshotOfCib } from '../../../site/pacemaker/snapshot.ts';
import { type SeenStops, stopsIn } from '../../../site/pacemaker/stops.ts';

const NOW_EPOCH_S = 1_795_178_400;

/** The last operation of a resource on a node: its name, result, expected result, and age in seconds. -1 is pending. */
const operations = {
  absent: ['monitor', 7, 7, 5],
  probing: ['monitor', -1, 7, 5],
  started: ['start', 0, 0, 5],
  migrating: ['migrate_to', -1, 0, 5],
  demoted: ['demote', 0, 0, 5],
  stopped: ['stop', 0, 0, 5],
  'demote failed': ['demote', 1, 0, 5],
  'stop failed': ['stop', 1, 0, 5],
  'stop failed long ago': ['stop', 1, 0, 100],
} as const;

type Records = Readonly<Record<string, keyof typeof operations>>;

const recordText = ([id, last]: [string, keyof typeof operations]): string => {
  const [task, code, expected, ageS] = operations[last];
  const [status, result] = code < 0 ? [-1, 193] : [0, code];
  const key = `1:2:${expected}:8b1e8a4e-2ad6-4b0b-a8a7-0c3f7f2a7c0a`;
  return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="Dummy">
    <lrm_rsc_op id="${id}_last_0" operation_key="${id}_${task}_0" operation="${task}" transition-key="${key}"
      transition-magic="${status}:${result};${key}" call-id="7" rc-code="${result}" op-status="${status}" interval="0"
      last-rc-change="${NOW_EPOCH_S - ageS}"/></lrm_resource>`;
};

const meta = (id: string, name: string, value: string): string =>
  `<meta_attributes id="${id}"><nvpair id="${id}-1" name="${name}" value="${value}"/></meta_attributes>`;
const dummy = (id: string, inside = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${inside}</primitive>`;
const tie = (id: string, how = 'loss-policy="stop"'): string =>
  `<rsc_ticket id="t" rsc="${id}" ticket="T" ${how}/>`;

/** Resources and constraints. */
const sites = {
  none: ['', ''],
  plain: [dummy('a', meta('m', 'failure-timeout', '60s')), tie('a')],
  follower: [
    dummy('a') + dummy('b'),
    `${tie('a')}<rsc_colocation id="c" rsc="b" with-rsc="a" score="INFINITY"/>`,
  ],
  unique: [`<clone id="c">${meta('m', 'globally-unique', 'true')}${dummy('a')}</clone>`, tie('c')],
  promotable: [
    `<clone id="c">${meta('m', 'promotable', 'true')}${dummy('a')}</clone>`,
    tie('c', 'rsc-role="Promoted" loss-policy="demote"'),
  ],
  guest: [dummy('a', meta('m', 'remote-node', 'guest')) + dummy('b'), tie('a')],
} as const;

type Poll = readonly [site: keyof typeof sites, nodes: Readonly<Record<string, Records>>];

async function poll([site, nodes]: Poll, before: SeenStops | null): Promise<SeenStops | null> {
  const [resources, constraints] = sites[site];
  const states = Object.entries(nodes).map(
    ([
      name,
      records,
    ]) => `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="${name}"><lrm_resources>${Object.entries(records).map(recordText).join('')}</lrm_resources></lrm></node_state>`,
  );
  const text = `<cib have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="p"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources>${dummy('ip')}${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status>${states.join('')}<tickets><ticket_state id="T" granted="false"/></tickets></status></cib>`;
  const read = readXml(text, 'test');
  if (!read.ok) throw new Error(read.error.message);
  const value = snapshotOfCib(
    readCib(read.value, { nowEpochS: NOW_EPOCH_S }).cib,
    text,
    NOW_EPOCH_S,
  );
  const report = (await clusterReports(() => Promise.resolve({ ok: true, value }))(['T'])).get('T');
  return report === undefined
    ? null
    : stopsIn(report, before, { now: instantOf(0), phase: 'revoked' });
}

const ip = { ip: 'absent' } as const;
const on = (site: Poll[0], n1: Records, n2: Records = { a: 'absent' }): Poll => [
  site,
  { n1: { ...ip, ...n1 }, n2: { ...ip, ...n2 } },
];
const replica = { a: 'started' } as const;

test.each<[string, readonly Poll[]]>([
  [
    'a cleanup after a failed stop',
    [
      on('plain', { a: 'stop failed' }),
      on('plain', {}),
      on('plain', { a: 'probing' }),
      on('plain', { a: 'absent' }),
    ],
  ],
  [
    'a failed stop that expires',
    [
      on('plain', { a: 'stop failed' }),
      on('plain', { a: 'stop failed long ago' }),
      on('plain', { a: 'stopped' }),
    ],
  ],
  ['a live migration', [on('plain', { a: 'migrating' }), on('plain', { a: 'stopped' })]],
  [
    'a resource that is deleted while it stops',
    [on('plain', { a: 'started' }), on('none', { a: 'started' }), on('none', { a: 'stopped' })],
  ],
  [
    'a failed demote, a failed stop and a cleanup',
    [
      on('promotable', { a: 'demote failed' }, replica),
      on('promotable', { a: 'stop failed' }, replica),
      on('promotable', {}, replica),
      on('promotable', { a: 'demoted' }, replica),
    ],
  ],
  [
    'the second instance of a unique clone',
    [
      on('unique', { 'a:0': 'stopped' }, { 'a:1': 'started' }),
      on('unique', { 'a:0': 'stopped' }, { 'a:1': 'stopped' }),
    ],
  ],
  [
    'a follower, while a node joins',
    [
      on('follower', { a: 'stopped', b: 'started' }),
      ['follower', { n1: { a: 'stopped', b: 'started' }, n2: {} }],
      ['follower', { n1: { a: 'stopped', b: 'stopped' }, n2: {} }],
    ],
  ],
])('%s: only the last poll ends the stop', async (_, polls) => {
  const seen: (SeenStops | null)[] = [];
  for (const one of polls) seen.push(await poll(one, seen.at(-1) ?? null));
  const isStopping = seen.map((one) => one?.stops.stopping !== undefined);
  expect(isStopping).toEqual(polls.map((one) => one !== polls.at(-1)));
  expect(seen.at(-2)?.stops.longestMs).toBe(seen[0]?.stops.longestMs);
});

test('the stop of a guest node takes as long as its resources, its connection and its machine', async () => {
  const seen = await poll(['guest', { n1: { a: 'started' }, guest: { b: 'started' } }], null);
  expect(seen?.stops.longestMs).toBe(3 * 20_000 + 2000);
});
