// Constraints that move a resource or ban it from a node.
import { expect, test } from 'vitest';
import { banResource } from '../../../../core/cluster/cib/edit/move.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';

const text =
  '<cib><configuration><nodes><node id="1" uname="alpha"/></nodes><resources><primitive id="web"/></resources></configuration></cib>';

const banned = (node: string): readonly string[] => {
  const root = readXml(text);
  if (!root.ok) throw new Error(root.error.message);
  const edit = banResource(root.value, { resource: 'web', node, isPromoted: false, until: null });
  const problems = edit.ok ? edit.value.warnings : edit.error;
  return problems.map(({ severity, message }) => `${severity}: ${message}`);
};

test('a ban names its constraint, and the command that deletes it', () => {
  expect(banned('alpha')).toEqual([
    'warning: constraint "cli-ban-web-on-alpha" stays in effect; "geo resource clear web" deletes it',
  ]);
});

test('a refused ban does not claim that a constraint was added', () => {
  expect(banned('beta')).toEqual(['error: node "beta" does not exist (existing nodes: alpha)']);
});
