// Where options stand in several blocks, an edit changes what the cluster goes by, and leaves alone what has a rule.
import { expect, test } from 'vitest';
import { setMeta } from '../../../../../core/cluster/cib/edit/meta.ts';
import { setProperties } from '../../../../../core/cluster/cib/edit/property.ts';
import { readCib } from '../../../../../core/cluster/cib/read/read.ts';
import { cibDocument } from '../cib-text.ts';

const block = (id: string, value: string, inside = ''): string =>
  `<meta_attributes id="${id}">${inside}<nvpair id="${id}-r" name="target-role" value="${value}"/></meta_attributes>`;
const never =
  '<rule id="never" score="0"><date_expression id="d" operation="lt" end="2001-01-01"/></rule>';

test.each([
  ['two blocks', block('a', 'Started') + block('b', 'Started')],
  ['a block with a rule', block('a', 'Started', never)],
])('%s: a value that is set counts, and one that is removed is gone', (_, blocks) => {
  const resources = `<primitive id="web" class="ocf" provider="pacemaker" type="Dummy">${blocks}</primitive>`;
  const roleAfter = (value: string): string | undefined => {
    const edit = setMeta(cibDocument({ resources }), 'web', new Map([['target-role', value]]));
    if (!edit.ok) throw new Error(edit.error[0]?.message);
    const [web] = readCib(edit.value.root, { nowEpochS: 1_795_000_000 }).cib.resources;
    return web?.metaAttributes.get('target-role');
  };
  expect(roleAfter('Stopped')).toBe('Stopped');
  expect(roleAfter('')).toBeUndefined();
});

test.each([
  ['geobooth', []],
  ['corosync', ['property "cluster-name" is set by the cluster itself and cannot be changed']],
])('the name of a cluster of %s', (infrastructure, refused) => {
  const options = `<nvpair id="i" name="cluster-infrastructure" value="${infrastructure}"/>`;
  const edit = setProperties(cibDocument({ options }), new Map([['cluster-name', 'a']]), false);
  expect(edit.ok ? [] : edit.error.map(({ message }) => message)).toEqual(refused);
});
