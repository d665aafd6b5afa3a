import { describe, expect, it } from 'vitest';
import type { Cib } from '../../../../core/cluster/cib/model.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { forOneHost } from '../../../../core/cluster/scheduler/host-cib.ts';
import { cannotStopReasons } from '../../../../core/cluster/scheduler/ticket-loss/cannot-stop.ts';
import { longestStops } from '../../../../core/cluster/scheduler/ticket-loss/longest-stop.ts';
import { cibDocument } from '../cib/cib-text.ts';

type Values = Readonly<Record<string, string>>;

const set = (kind: string, id: string, values: Values): string =>
  `<${kind} id="${id}-set">${Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('')}</${kind}>`;

/** Each digit of a sum counts one kind of operation: stops take 1 s, demotes 10 s and notifications 100 s. */
const primitive = (id: string, meta: Values = {}): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Stateful">${set('meta_attributes', id, meta)}<operations>
  <op id="${id}-s" name="stop" interval="0" timeout="1s"/><op id="${id}-d" name="demote" interval="0" timeout="10s"/>
  <op id="${id}-n" name="notify" interval="0" timeout="100s"/></operations></primitive>`;

const clone = (meta: Values): string =>
  `<clone id="all">${set('meta_attributes', 'all', meta)}${primitive('db')}</clone>`;

const tie = (resource: string, policy = 'stop'): string =>
  `<rsc_ticket id="t-${resource}" rsc="${resource}" ticket="T" loss-policy="${policy}"/>`;

const node = (id: string, values: Values = {}): string =>
  `<node id="${id}" uname="n${id}">${set('instance_attributes', `n${id}`, values)}</node>`;

const cibOf = (parts: Parameters<typeof cibDocument>[0]): Cib =>
  readCib(cibDocument({ nodes: node('1') + node('2'), ...parts })).cib;

/** Seconds in a cluster, and on one host. */
const secondsOf = (cib: Cib): readonly number[] =>
  [cib, forOneHost(cib)].map((one) => (longestStops(one)['T'] ?? 0) / 1000);

describe('the time that the loss of a ticket needs', () => {
  it.each([
    [{ promotable: 'true' }, 11, 11],
    [{ notify: 'true' }, 101, 1],
    [{ promotable: 'true', notify: 'true' }, 311, 111],
    [{ promotable: 'true', ordered: 'true' }, 12, 11],
    [{ promotable: 'true', ordered: 'true', 'promoted-max': '2' }, 22, 11],
  ])('is, for a clone with %j, %i s in a cluster and %i s on one host', (meta, ...seconds) => {
    expect(secondsOf(cibOf({ resources: clone(meta), constraints: tie('all') }))).toEqual(seconds);
  });

  it('has all notifications of a clone that only follows a resource of the ticket', () => {
    const resources = primitive('a') + clone({ promotable: 'true', notify: 'true' });
    const constraints = `${tie('a')}<rsc_order id="o" first="a" then="all"/>`;
    expect(secondsOf(cibOf({ resources, constraints }))).toEqual([312, 312]);
  });

  it.each([
    ['', 1],
    ['<rsc_order id="o" first="a" then="b" kind="Optional"/>', 2],
    ['<rsc_order id="o" first="a" then="b" symmetrical="false"/>', 1],
    ['<rsc_order id="o" first="a" first-action="stop" then="b" then-action="stop"/>', 2],
    [
      '<rsc_order id="o" kind="Optional"><resource_set id="s"><resource_ref id="a"/><resource_ref id="b"/></resource_set></rsc_order>',
      2,
    ],
    ['<rsc_order id="o" first="a" then="free" kind="Optional"/>', 1],
  ])('is, for two resources with "%s", %i s', (order, seconds) => {
    const resources = ['a', 'b', 'free'].map((id) => primitive(id)).join('');
    const cib = cibOf({ resources, constraints: tie('a') + tie('b') + order });
    expect(secondsOf(cib)).toEqual([seconds, seconds]);
  });
});

describe('a cluster cannot stop the resources of a ticket', () => {
  const reasonOf = (parts: Parameters<typeof cibDocument>[0]): string | undefined =>
    cannotStopReasons(cibOf({ resources: primitive('a'), constraints: tie('a'), ...parts }), 0).get(
      'T',
    );
  const maintenance = '<nvpair id="m" name="maintenance-mode" value="true"/>';
  const unmanaged = { 'is-managed': 'false' };
  const lastOn1 = (operation: string, returnCode: number): string =>
    `<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
    <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful"><lrm_rsc_op id="a_last_0" operation="${operation}"
    call-id="2" rc-code="${returnCode}" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm></node_state>`;

  it('in maintenance mode, unless the ticket has none or freezes them', () => {
    expect(reasonOf({})).toBeUndefined();
    expect(reasonOf({ options: maintenance })).toBe('the cluster is in maintenance mode');
    expect(reasonOf({ options: maintenance, constraints: '' })).toBeUndefined();
    expect(reasonOf({ options: maintenance, constraints: tie('a', 'freeze') })).toBeUndefined();
  });

  it('if one of them is unmanaged or in maintenance mode', () => {
    expect(reasonOf({ resources: primitive('a', unmanaged) })).toBe('resource a is unmanaged');
    expect(reasonOf({ resources: clone({ maintenance: 'true' }), constraints: tie('all') })).toBe(
      'resource db is in maintenance mode',
    );
  });

  it.each([
    ['', undefined],
    ['<rsc_order id="o" first="b" then="a"/>', undefined],
    ['<rsc_order id="o" first="a" then="b"/>', 'resource b is unmanaged'],
    [
      '<rsc_order id="o" first="b" first-action="stop" then="a" then-action="stop"/>',
      'resource b is unmanaged',
    ],
  ])('if an unmanaged resource must stop first: "%s"', (order, reason) => {
    const resources = primitive('a') + primitive('b', unmanaged);
    expect(reasonOf({ resources, constraints: tie('a') + order })).toBe(reason);
  });

  it('if they run on a node in maintenance mode', () => {
    const on = { maintenance: 'true' };
    const status = lastOn1('start', 0);
    expect(reasonOf({ nodes: node('1', on) + node('2'), status })).toBe(
      'node n1 is in maintenance mode',
    );
    expect(reasonOf({ nodes: node('1') + node('2', on), status })).toBeUndefined();
  });

  it('after a failed stop that no fencing follows', () => {
    const options = '<nvpair id="f" name="stonith-enabled" value="false"/>';
    expect(reasonOf({ options, status: lastOn1('stop', 1) })).toBe(
      'resource a is blocked after a failure',
    );
    expect(reasonOf({ options, status: lastOn1('stop', 0) })).toBeUndefined();
  });
});
