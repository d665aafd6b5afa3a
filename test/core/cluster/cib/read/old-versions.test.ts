import { expect, test } from 'vitest';
import { checkCib } from '../../../../../core/cluster/cib/check.ts';
import { idOf } from '../../../../../core/cluster/cib/edit/document.ts';
import { defaultFor } from '../../../../../core/cluster/cib/options.ts';
import {
  broughtForward,
  withPromotableClones,
} from '../../../../../core/cluster/cib/read/old-versions.ts';
import { readCib } from '../../../../../core/cluster/cib/read/read.ts';
import { descendantsNamed, withAttributes } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument, lines, xml } from '../cib-text.ts';

const document = withAttributes(
  cibDocument({
    options: `<nvpair id="o1" name="default_resource_stickiness" value="200"/><nvpair id="o2" name="no_quorum_policy" value="ignore"/>
      <nvpair id="o3" name="is-managed-default" value="false"/><nvpair id="o4" name="expected-quorum-votes" value="2"/>`,
    more: '<rsc_defaults><meta_attributes id="d"><nvpair id="d1" name="is-managed" value="true"/></meta_attributes></rsc_defaults>',
    status: `<node_state id="1" uname="alpha"><transient_attributes id="1"><instance_attributes id="s"><nvpair id="s1" name="fail-count-web" value="3"/></instance_attributes></transient_attributes></node_state>`,
  }),
  { 'validate-with': 'pacemaker-1.2', crm_feature_set: '3.0.9' },
);

test('words of Pacemaker 1 have their meaning of today, and are told once', () => {
  const { cib, problems } = readCib(document);
  expect(defaultFor(cib.resourceDefaults, 'resource-stickiness', null)).toBe('200');
  expect(defaultFor(cib.resourceDefaults, 'is-managed', null)).toBe('true');
  expect(cib.properties.get('no-quorum-policy')).toBe('ignore');
  expect(cib.nodeStates[0]?.attributes).toEqual(new Map([['fail-count-web#any_0', '3']]));
  expect(lines(problems)).toEqual([
    'warning cib-older-words: names from Pacemaker 1 are read as their current equivalents: default_resource_stickiness is now resource-stickiness in rsc_defaults; no_quorum_policy is now no-quorum-policy; is-managed-default is now is-managed in rsc_defaults; expected-quorum-votes has no effect any more',
  ]);
});

test('attributes of agents, references and a missing configuration stay as they are', () => {
  const old = { 'validate-with': 'pacemaker-2.3' };
  const options =
    '<nvpair id="h" name="hana_prd_site_srHook" value="SOK"/><nvpair id-ref="m"/><nvpair id="m" name="maintenance-mode" value="true"/>';
  const { cib } = readCib(withAttributes(cibDocument({ options }), old));
  expect(cib.properties.get('hana_prd_site_srHook')).toBe('SOK');
  expect(cib.properties.get('maintenance-mode')).toBe('true');
  const empty = withAttributes(xml('<cib epoch="1"><status/></cib>'), old);
  expect(readCib(empty).problems.map(({ code }) => code)).toContain('cib-missing-section');
});

test('a document of Pacemaker 2 stays as it is', () => {
  const { cib, problems } = readCib(withAttributes(document, { 'validate-with': 'pacemaker-3.0' }));
  expect(cib.properties.get('no_quorum_policy')).toBe('ignore');
  expect(problems).toEqual([]);
});

test('a master is a clone that is promotable', () => {
  const primitive = '<primitive id="db" class="ocf" provider="p" type="x"/>';
  const root = xml(`<cib><master id="m">${primitive}</master></cib>`);
  expect(withPromotableClones(root)).toEqual(
    xml(
      `<cib><clone id="m">${primitive}<meta_attributes id="m-meta"><nvpair id="m-promotable" name="promotable" value="true"/></meta_attributes></clone></cib>`,
    ),
  );
});

test('of the timeouts of an operation only the last one among its parameters stays', () => {
  const block = (kind: string, secs: string): string =>
    `<${kind}_attributes id="b${secs}"><nvpair id="p${secs}" name="timeout" value="${secs}"/></${kind}_attributes>`;
  const withBlocks = (...blocks: readonly string[]) =>
    cibDocument({
      resources: `<primitive id="a" class="lsb" type="x"><operations><op id="o" name="stop" interval="0">${blocks.join('')}</op></operations></primitive>`,
    });
  const old = withBlocks(block('meta', '5'), block('instance', '7'), block('instance', '600'));
  const { root } = broughtForward(withAttributes(old, { 'validate-with': 'pacemaker-2.5' }));
  expect(descendantsNamed(root, 'nvpair').map(idOf)).toEqual(['o-fencing', 'p600']);
  const twice = withBlocks(block('meta', '5'), block('meta', '600'));
  expect(lines(checkCib(twice).problems)).toContainEqual(expect.stringContaining('is set twice'));
});
