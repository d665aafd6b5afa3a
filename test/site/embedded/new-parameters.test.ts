import { expect, test } from 'vitest';
import { guardedLists, guardStopsOf } from '../../../site/embedded/guard-stops.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { boot, commit, give, pass } from './host.ts';

const pair = (name: string, value: string) =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;
const meta = (inner: string) => `<meta_attributes id="m">${inner}</meta_attributes>`;

function document(folder: string, more = '') {
  const db = `<primitive id="db" class="ocf" provider="geobooth" type="dummy">
    <instance_attributes id="i">${pair('folder', folder)}</instance_attributes>
    <operations><op id="o" name="monitor" interval="3s"/></operations></primitive>`;
  return cibDocument({
    resources: `<clone id="all">${meta(pair('promotable', 'true') + more)}${db}</clone>`,
    constraints: '<rsc_ticket id="c" ticket="T" rsc="all" rsc-role="Promoted"/>',
    nodes: `<node id="1" uname="alpha"><instance_attributes id="a">${pair('master-db', '5')}</instance_attributes></node>`,
  });
}

function demoted() {
  const host = boot(document('/old'));
  commit(host, 'T', true);
  commit(host, 'T', false);
  pass(host, 4000);
  expect(host.calls.splice(0)).toEqual(['start db', 'promote db', 'demote db']);
  return host;
}

test.each([2, 5, 6])(
  'a resource whose monitor has answered %i starts once its parameters are corrected',
  (code) => {
    const host = demoted();
    give(host, { kind: 'configuration', foreign: document('/typo') });
    host.answers.set('monitor db', code);
    pass(host, 10_000);
    expect(host.calls.splice(0)).toEqual(['stop db']);
    host.answers.clear();
    give(host, { kind: 'configuration', foreign: document('/old') });
    pass(host, 10_000);
    expect(host.calls).toEqual(['start db']);
  },
);

test.each([
  ['', undefined],
  [pair('is-managed', 'false'), 'false'],
])('the environment of a monitor shows an unmanaged resource (%#)', (more, value) => {
  const host = demoted();
  give(host, { kind: 'configuration', foreign: document('/new', more) });
  host.hanging.add('monitor db');
  pass(host, 4000);
  const environments = [...host.pending.values()].map(({ environment }) => environment);
  expect(environments.map((one) => one['OCF_RESKEY_CRM_meta_is_managed'])).toEqual([value]);
});

test('the guard stops a resource with the parameters of its promotion', () => {
  const host = demoted();
  give(host, { kind: 'configuration', foreign: document('/new') });
  pass(host, 4000);
  commit(host, 'T', true);
  expect(host.calls).toEqual(['promote db']);
  const [stop] = guardStopsOf(host.state, guardedLists(host.state, 'T')).flat();
  expect([stop?.parameters, stop?.demote?.parameters]).toEqual([
    { folder: '/new' },
    { folder: '/new' },
  ]);
});
