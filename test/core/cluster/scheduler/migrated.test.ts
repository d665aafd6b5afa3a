// What became of a live migration, when one of its nodes did not do its part.
import { expect, test } from 'vitest';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { simulate } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { cibDocument } from '../cib/cib-text.ts';

const agent = 'class="ocf" provider="heartbeat" type="Xen"';

/** `OPERATION CODE`, in their order; migrations are from n1 to n2. */
function stateText(id: string, operations: readonly string[], isOnline: boolean): string {
  const entries = operations.map((text, index) => {
    const [operation = '', code = '0'] = text.split(' ');
    const expected = operation === 'monitor' ? 7 : 0;
    return `<lrm_rsc_op id="guest_${operation}_0" operation="${operation}" interval="0" call-id="${index + 1}" rc-code="${code}" op-status="0" transition-key="1:1:${expected}:run" migrate_source="n1" migrate_target="n2"/>`;
  });
  const health = isOnline
    ? 'in_ccm="true" crmd="online" join="member" expected="member"'
    : 'in_ccm="false" crmd="offline" join="down" expected="down"';
  return `<node_state id="${id}" uname="n${id}" ${health}><lrm id="${id}"><lrm_resources><lrm_resource id="guest" ${agent}>${entries.join('')}</lrm_resource></lrm_resources></lrm></node_state>`;
}

const start = ['start 0', 'migrate_to 0'];

test.each([
  ['arrived: only its old place is cleared', start, ['monitor 7', 'migrate_from 0'], ['stop n1']],
  ['failed there, and was stopped', start, ['migrate_from 1', 'stop 0'], ['stop n1', 'start n1']],
  ['never arrived, as its target is gone', start, null, ['stop n1', 'start n1']],
  [
    'could not be sent off: it may run at both',
    ['start 0', 'migrate_to 1'],
    ['monitor 7'],
    ['stop n2', 'stop n1', 'start n2'],
  ],
  [
    'could not be sent off, although its source was stopped since: it may run at the target',
    ['start 0', 'migrate_to 1', 'stop 0'],
    ['monitor 0'],
    [],
  ],
  [
    'could not be sent off, and was started again: it may still run at both',
    ['start 0', 'migrate_to 1', 'start 0'],
    ['monitor 7'],
    ['stop n2', 'stop n1', 'start n2'],
  ],
  [
    'failed there, and was not stopped: it may run at both',
    start,
    ['monitor 7', 'migrate_from 1'],
    ['stop n2', 'stop n1', 'start n2'],
  ],
  [
    'failed, of which the target knows nothing',
    ['start 0', 'migrate_to 1'],
    [],
    ['stop n1', 'start n1'],
  ],
  [
    'was stopped and started since',
    [...start, 'stop 0', 'start 0'],
    ['migrate_from 1', 'stop 0'],
    [],
  ],
] as const)('a migration that %s', (_, source, target, expected) => {
  const nodes = ['1', '2'].map((id) => `<node id="${id}" uname="n${id}"/>`).join('');
  const document = cibDocument({
    nodes,
    resources: `<primitive id="guest" ${agent}/>`,
    status: stateText('1', source, true) + stateText('2', target ?? [], target !== null),
  });
  const { cib } = readCib(document);
  const properties = new Map([['fencing-enabled', 'false']]);
  const { executed } = simulate({ ...cib, properties, hasQuorum: true }, { nowEpochS: 1001 });
  const done = executed.flatMap((step) =>
    step.type === 'resource' && step.operation !== 'monitor'
      ? `${step.operation} ${step.node}`
      : [],
  );
  expect(done).toEqual(expected);
});
