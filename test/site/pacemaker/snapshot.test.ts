// The state of resources in a Pacemaker cluster of two nodes, and when all resources of a lost ticket have stopped.
import { expect, test } from 'vitest';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { snapshotOfCib } from '../../../site/pacemaker/snapshot.ts';

const NOW_EPOCH_S = 1_795_178_400;

/** The last recorded operation of a resource on a node. */
type Last = 'start' | 'starting' | 'stop' | 'probe';

function operation(resource: string, last: Last): string {
  const isOpen = last === 'starting';
  const [task, code] = last === 'probe' ? ['monitor', 7] : isOpen ? ['start', 193] : [last, 0];
  const state = isOpen ? '-1' : '0';
  const key = `1:2:${String(code)}:8b1e8a4e-2ad6-4b0b-a8a7-0c3f7f2a7c0a`;
  return `<lrm_rsc_op id="${resource}_last_0" operation_key="${resource}_${task}_0" operation="${task}"
    transition-key="${key}" transition-magic="${state}:${String(code)};${key}" call-id="7" rc-code="${String(code)}" op-status="${state}" interval="0"/>`;
}

function snapshot(
  nodes: Readonly<Record<string, Readonly<Record<string, Last>> | 'gone'>>,
  tied = 'g',
) {
  const names = Object.keys(nodes);
  const states = Object.entries(nodes).map(([name, records], index) => {
    const isGone = records === 'gone';
    const resources = Object.entries(isGone ? { a: 'start' as const } : records).map(
      ([id, last]) =>
        `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="Dummy">${operation(id, last)}</lrm_resource>`,
    );
    const state = isGone
      ? 'in_ccm="false" crmd="offline" join="down" expected="member"'
      : 'in_ccm="true" crmd="online" join="member" expected="member"';
    return `<node_state id="${String(index)}" uname="${name}" ${state}><lrm id="${String(index)}"><lrm_resources>${resources.join('')}</lrm_resources></lrm></node_state>`;
  });
  const text = `<cib have-quorum="1"><configuration><crm_config/>
    <nodes>${names.map((name, index) => `<node id="${String(index)}" uname="${name}"/>`).join('')}</nodes>
    <resources><group id="g"><primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/></group></resources>
    <constraints><rsc_ticket id="t" rsc="${tied}" ticket="T" loss-policy="stop"/></constraints></configuration>
    <status>${states.join('')}<tickets><ticket_state id="T" granted="false"/></tickets></status></cib>`;
  const read = readXml(text, 'test');
  if (!read.ok) throw new Error(read.error.message);
  return snapshotOfCib(readCib(read.value, { nowEpochS: NOW_EPOCH_S }).cib, text, NOW_EPOCH_S);
}

const nothing = { a: 'probe', b: 'probe' } as const;

test.each([
  ['all has stopped on both', { n1: { a: 'stop', b: 'stop' }, n2: nothing }, []],
  ['one still runs on the second', { n1: nothing, n2: { a: 'start', b: 'stop' } }, ['a']],
  ['both run, the last one first', { n1: { a: 'start', b: 'start' }, n2: nothing }, ['b', 'a']],
  ['a node has joined and told of nothing', { n1: { a: 'stop', b: 'stop' }, n2: {} }, ['b', 'a']],
  ['a node that ran it is gone, and not fenced yet', { n1: nothing, n2: 'gone' }, ['a']],
] as const)('%s', (_, nodes, waitingFor) => {
  const drain = snapshot(nodes).drained('T');
  expect(drain).toMatchObject(
    waitingFor.length === 0 ? { isDrained: true } : { isDrained: false, waitingFor },
  );
});

test('what is being started does not run yet', () => {
  const { resources } = snapshot({ n1: { a: 'start', b: 'starting' }, n2: nothing });
  expect(resources.map(({ role }) => role)).toEqual(['started', 'starting']);
});

test('a resource that only follows a tied one is waited for after that one has stopped', () => {
  const drain = snapshot({ n1: { a: 'stop', b: 'start' }, n2: nothing }, 'a').drained('T');
  expect(drain).toMatchObject({ isDrained: false, waitingFor: ['b'] });
});
