// Which of several values wins; each row is what `crm_simulate` and `crm_resource` of Pacemaker 2.1.5 do.
import { expect, test } from 'vitest';
import { propertiesOf } from '../../../../core/cluster/cib/edit/property.ts';
import { valueIn } from '../../../../core/cluster/cib/edit/name-values.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { read, xml } from './cib-text.ts';

const block = (kind: string, id: string, values: string, score = ''): string =>
  `<${kind} id="${id}" ${score}>${values
    .split(' ')
    .map((value, index) => `<nvpair id="${id}-${index}" name="batch-limit" value="${value}"/>`)
    .join('')}</${kind}>`;

test.each([
  ['the last of two blocks', ['x:1', 'y:2'], '2'],
  ['the one with the higher score', ['x:1:5', 'y:2'], '1'],
  ['the last of two with the same score', ['x:1:5', 'y:2:5', 'z:3'], '2'],
  ['the first value inside a block', ['x:1 2'], '1'],
  ['cib-bootstrap-options before all others', ['cib-bootstrap-options:1', 'y:2:9'], '1'],
])('%s', (_, written, expected) => {
  const blocks = (kind: string): string =>
    written
      .map((one) => {
        const [id = '', values = '', score] = one.split(':');
        return block(kind, id, values, score === undefined ? '' : `score="${score}"`);
      })
      .join('');
  const root = xml(
    `<cib><configuration><crm_config>${blocks('cluster_property_set')}</crm_config></configuration></cib>`,
  );
  expect(readCib(root).cib.properties.get('batch-limit')).toBe(expected);
  expect(propertiesOf(root).get('batch-limit')).toBe(expected);
  const resource = xml(`<primitive id="a">${blocks('meta_attributes')}</primitive>`);
  expect(valueIn(resource, 'meta_attributes', 'batch-limit')).toBe(expected);
});

test.each([
  ['5', 'template'],
  ['0', 'own'],
])('a block of the template with score %s: its %s value', (score, expected) => {
  const blocks = (id: string, value: string): string =>
    ['instance_attributes', 'meta_attributes']
      .map((kind) => block(kind, `${id}-${kind}`, value, `score="${id === 't' ? score : '0'}"`))
      .join('');
  const agent = 'class="ocf" provider="pacemaker" type="Dummy"';
  const resources = `<template id="t" ${agent}>${blocks('t', 'template')}</template><primitive id="a" template="t">${blocks('a', 'own')}</primitive>`;
  const [resource] = read({ resources }).cib.resources;
  expect(resource?.metaAttributes.get('batch-limit')).toBe(expected);
  if (resource?.kind !== 'primitive') throw new Error('no primitive');
  expect(resource.instanceAttributes.get('batch-limit')).toBe(expected);
});
