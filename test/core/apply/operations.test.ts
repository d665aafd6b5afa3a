import { expect, test } from 'vitest';
import { planSite } from '../../../core/apply/site/plan-site.ts';
import { readCluster } from '../../../core/apply/site/read-cluster.ts';
import { parseAgentName, readAgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';
import { setProperties } from '../../../core/cluster/cib/edit/property.ts';
import { cibWith, MEMBERS, ringPlan, scene, wanted } from './described.ts';

const ACTIONS = {
  server: `<action name="monitor" depth="0" timeout="30s" interval="5s"/>
    <action name="monitor" depth="10" timeout="45s" interval="30s"/>`,
  pair: `<action name="monitor" role="Promoted" timeout="40s" interval="5s"/>
    <action name="monitor" role="Unpromoted" timeout="30s" interval="6s"/>
    <action name="monitor" role="Promoted" depth="20" interval="90s"/>`,
  deep: '<action name="monitor" depth="10" interval="5s"/>',
};

const agentNamed = (text) => {
  const name = parseAgentName(text);
  const xml = `<resource-agent name="x"><actions><action name="stop" timeout="50s"/>${ACTIONS[name.type]}</actions></resource-agent>`;
  return { name, metadata: readAgentMetadata(xml, text).value, trouble: '' };
};

function applied(type, operations, root = cibWith()) {
  const text = `${MEMBERS}tickets: { web: { resources: [{ name: a, agent: "ocf:x:${type}", operations: ${operations} }] } }`;
  const own = { ...scene, agentNamed };
  const plan = planSite(root, wanted(text).members[0].site, own, { nowEpochS: 0 });
  return { ...plan, resource: readCluster(plan.next, own).resources[0] };
}

const existing = (operations) =>
  cibWith(
    `<primitive id="a" class="ocf" provider="x" type="server"><operations>${operations}<op id="s" name="stop" interval="0s" timeout="50s"/></operations></primitive>`,
    '<rsc_ticket id="t" ticket="web" rsc="a" loss-policy="stop"/>',
  );

const [PROMOTED, UNPROMOTED] = [
  { role: 'Promoted', interval: '5s', timeout: '40s' },
  { role: 'Unpromoted', interval: '6s', timeout: '30s' },
];

test.each([
  ['server', '{}', [{ interval: '5s', timeout: '30s' }]],
  ['pair', '{}', [PROMOTED, UNPROMOTED]],
  ['deep', '{}', [{ interval: '60s' }]],
  ['server', '{ monitor: { timeout: 9s } }', [{ interval: '5s', timeout: '9s' }]],
  ['server', '{ monitor: { interval: 9s } }', [{ interval: '9s', timeout: '30s' }]],
  ['server', '{ monitor: { OCF_CHECK_LEVEL: 10 } }', [{ interval: '60s', OCF_CHECK_LEVEL: '10' }]],
  ['server', '{ monitor: [{ interval: 5s }, {}] }', [{ interval: '5s' }, { interval: '60s' }]],
  ['server', '{ monitor: [] }', undefined],
  [
    'pair',
    '{ monitor: { timeout: 9s } }',
    [PROMOTED, UNPROMOTED].map((one) => ({ ...one, timeout: '9s' })),
  ],
  ['pair', '{ monitor: { interval: 9s } }', [{ interval: '9s', timeout: '30s' }]],
  ['pair', '{ monitor: { role: Promoted } }', [PROMOTED]],
])('the monitors of a new %s with %s', (type, operations, monitors) => {
  const { resource, problems, next } = applied(type, operations);
  expect(problems).toEqual([]);
  expect(resource.allOperations.monitor).toEqual(monitors);
  expect(applied(type, operations, next).differences).toEqual([]);
});

test('another option of stop keeps the timeout of the agent', () => {
  expect(applied('server', '{ stop: { on-fail: block } }').resource.allOperations.stop).toEqual([
    { timeout: '50s', 'on-fail': 'block' },
  ]);
});

const ALL_MONITORS = `<op id="m" name="monitor" interval="5s" timeout="30s"/><op id="n" name="monitor" interval="30s" timeout="45s"><instance_attributes id="i"><nvpair id="l" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes></op>`;

test.each([
  ['{}', ALL_MONITORS],
  ['{ monitor: { timeout: 9s } }', '<op id="m" name="monitor" interval="60s" timeout="9s"/>'],
  ['{ monitor: { interval: 9s } }', '<op id="m" name="monitor" interval="9s"/>'],
])('what 0.6.0 has made of %s is no difference', (operations, made) => {
  expect(applied('server', operations, existing(made))).toMatchObject({
    differences: [],
    problems: [],
  });
});

test('deep monitors stay through another change, and are exported, until the file names a monitor', () => {
  const after = (operations) => applied('server', operations, existing(ALL_MONITORS)).resource;
  expect(after('{ stop: { timeout: 9s } }').operations.monitor).toHaveLength(2);
  expect(after('{ monitor: { interval: 5s } }').operations).toEqual({});
});

test.each([
  ['stop: { timeout: 5ms }', ['error']],
  ['stop: { timeout: 500ms }', ['warning']],
  ['stop: { timeout: 20000 }', ['warning']],
  ['stop: { timeout: 1.5m }', ['warning']],
  ['monitor: { interval: 10ms }', ['warning']],
  ['monitor: { interval: 0 }', ['warning']],
  ['stop: { timeout: 2h, interval: 0 }', []],
])('%s gives %j', (operation, severities) => {
  const { problems } = applied('server', `{ ${operation} }`);
  const own = problems.filter(({ code }) => code === 'apply-value');
  expect(own).toMatchObject(severities.map((severity) => ({ severity, where: { line: 3 } })));
});

test('an impossible timeout that a resource has already is only a warning', () => {
  const root = existing('<op id="m" name="monitor" interval="5s" timeout="5ms"/>');
  expect(applied('server', '{ monitor: { timeout: 5ms } }', root).problems).toMatchObject([
    { severity: 'warning' },
  ]);
});

test.each([
  ['maintenance-mode', 'false', 0],
  ['maintenance-mode', 'off', 0],
  ['cluster-recheck-interval', '900s', 0],
  ['maintenance-mode', 'true', 1],
  ['cluster-recheck-interval', '60s', 1],
])('%s=%s at one site makes %i differences', (name, value, count) => {
  const root = setProperties(cibWith(), new Map([[name, value]]), false).value.root;
  const { differences } = ringPlan(`${MEMBERS}tickets: { web: {} }`, [{ root }]);
  expect(differences.filter(({ kind }) => kind === 'property')).toHaveLength(count);
});
