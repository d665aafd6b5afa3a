import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
// Loaded here, so that the first test does not spend its time on that.
import '../../../../../core/cli/geo/ring-file/check-ring-file.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

// The shipped agents are in a folder beside the program.
const [, program = ''] = process.argv;
process.argv[1] = join(process.cwd(), 'site/geo');
afterAll(() => {
  process.argv[1] = program;
});

const folder = folderForAllTests('check-file');

const MEMBERS = 'sites: { a: a.invalid, b: 192.0.2.2 }\narbitrators: { c: 192.0.2.3 }\n';

async function checked(resource, members = MEMBERS) {
  const path = join(folder.path, 'ring.yaml');
  writeFileSync(
    path,
    `${members}tickets:\n  web:\n    failover: 30s\n    resources:\n      - { name: app, ${resource} }\n`,
  );
  const { code, text } = await geoText(['check', path, '--json']);
  return { code, ...JSON.parse(text) };
}

test.each(readdirSync('docs/examples').filter((name) => name.endsWith('.yaml')))(
  'the example %s is valid',
  async (name) => {
    const { code, text } = await geoText(['check', `docs/examples/${name}`]);
    expect(text).toContain('valid (0 errors, 0 warnings)');
    expect(code).toBe(0);
  },
);

test('host names, secrets and missing agents are named as unchecked, and are no errors', async () => {
  const result = await checked(
    'agent: "ocf:acme:db", clone: { promotable: true }, parameters: { p: { file: absent }, q: { keep: true } }',
  );
  expect(result).toMatchObject({ code: 0, isValid: true, problems: [] });
  for (const word of ['a.invalid', 'secrets', 'ocf:acme:db'])
    expect(result.unchecked.join()).toContain(word);
});

test.each([
  ['agent: "ocf:acme:db", paramters: {}', 'apply-unknown-key', 7],
  ['agent: "ocf:acme:db", after: db', 'apply-value', 7],
  ['agent: "ocf:acme"', 'edit-agent', 7],
  ['agent: "ocf:geobooth:comand"', 'edit-agent', 7],
  ['agent: "ocf:geobooth:dummy", parameters: { stat: x }', 'edit-option', 7],
  ['agent: "systemd:absent", parameters: { p: 1 }', 'edit-option', 7],
  ['agent: "ocf:acme:db", operations: { stop: { timeout: 5ms } }', 'apply-value', 7],
  ['agent: "ocf:acme:db", operations: { stop: { timeout: 5m } }', 'failover-time-impossible', 5],
  ['agent: IPaddr2, parameters: { ip: 192.0.2.2 }', 'harmful-resource', 7],
])('%s is refused', async (resource, code, line) => {
  expect(await checked(resource)).toMatchObject({
    code: 1,
    isValid: false,
    problems: [{ code, where: { file: join(folder.path, 'ring.yaml'), line } }],
  });
});

test('two members with one host name are refused', async () => {
  const members = MEMBERS.replace('192.0.2.2', 'A.invalid');
  expect(await checked('agent: "ocf:acme:db"', members)).toMatchObject({ code: 1 });
});
