// Whether a fence device runs with the parameters that are configured, also where a report hides its password.
import { expect, test } from 'vitest';
import { operationDigest } from '../../../../core/cluster/cib/digest.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { simulate } from '../../../../core/cluster/scheduler/result/simulation.ts';
import { cibDocument } from '../cib/cib-text.ts';
import { pairs } from './site.ts';

const started = new Map([
  ['ip', '192.0.2.1'],
  ['passwd', 'secret'],
  ['pcmk_host_list', 'n1'],
]);
const digest = operationDigest(started);
const secure = operationDigest(new Map([['ip', '192.0.2.1']]));

test.each([
  ['unchanged', 'ip=192.0.2.1 passwd=secret pcmk_host_list=n1', []],
  ['with a new address', 'ip=192.0.2.2 passwd=secret pcmk_host_list=n1', ['Restart']],
  ['with a new password', 'ip=192.0.2.1 passwd=other pcmk_host_list=n1', ['Restart']],
  ['with a hidden password', 'ip=192.0.2.1 passwd=**** pcmk_host_list=n1', []],
  ['with both', 'ip=192.0.2.2 passwd=**** pcmk_host_list=n1', ['Restart']],
])('a fence device %s', (_, parameters, expected) => {
  const agent = 'class="stonith" type="fence_ipmilan"';
  const entry = `<lrm_rsc_op id="f_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" op-digest="${digest}" op-secure-digest="${secure}" op-secure-params=" password  passwd "/>`;
  const document = cibDocument({
    nodes: '<node id="1" uname="n1"/>',
    resources: `<primitive id="f" ${agent}><instance_attributes id="i">${pairs(parameters)}</instance_attributes></primitive>`,
    status: `<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources><lrm_resource id="f" ${agent}>${entry}</lrm_resource></lrm_resources></lrm></node_state>`,
  });
  const cib = { ...readCib(document).cib, hasQuorum: true };
  expect(simulate(cib, { nowEpochS: 1001 }).actions.map(({ action }) => action)).toEqual(expected);
});

test('a changed definition does not keep a resource from its live migration', () => {
  const agent = 'class="ocf" provider="heartbeat" type="Xen"';
  const moving = pairs('allow-migrate=true');
  const state = (id: number, history = ''): string =>
    `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${id}"><lrm_resources>${history}</lrm_resources></lrm></node_state>`;
  const entry = `<lrm_rsc_op id="vm_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0" op-digest="${digest}"/>`;
  const document = cibDocument({
    nodes: '<node id="1" uname="n1"/><node id="2" uname="n2"/>',
    resources: `<primitive id="vm" ${agent}><meta_attributes id="m">${moving}</meta_attributes></primitive>`,
    constraints: '<rsc_location id="l" rsc="vm" node="n1" score="-INFINITY"/>',
    status: state(1, `<lrm_resource id="vm" ${agent}>${entry}</lrm_resource>`) + state(2),
  });
  const { cib } = readCib(document);
  const properties = new Map([['fencing-enabled', 'false']]);
  const { actions } = simulate({ ...cib, properties, hasQuorum: true }, { nowEpochS: 1001 });
  expect(actions.map(({ action }) => action)).toEqual(['Migrate']);
});
