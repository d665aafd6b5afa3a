/** A copy of the configuration goes back into force at a site whose tickets are renewed meanwhile. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { geoText, runGeo } from '../run-geo.ts';

const base = readFileSync(join(import.meta.dirname, '../pcs/base.xml'), 'utf8');
const end = (ticket: string, date: string, ...resources: readonly string[]): string => {
  const id = `geobooth-lease-${ticket}-1`;
  const references = resources.map((one) => `<resource_ref id="${one}"/>`).join('');
  return `<rsc_location id="${id}"><resource_set id="${id}-set">${references}</resource_set><rule id="${id}-rule" score="-INFINITY"><date_expression id="${id}-end" operation="gt" start="${date}"/></rule></rsc_location>`;
};
const [BEFORE, NOW] = ['2026-12-18T10:00:00Z', '2026-12-18T10:05:00Z'];

const folder = folderForEachTest('cluster-push');
const inForce = (): string => readFileSync(join(folder.path, 'cib.xml'), 'utf8');
const copy = (): string => join(folder.path, 'copy.xml');
function putIntoForce(epoch: number, constraints: string, more = ''): void {
  const text = base
    .replace('epoch="8"', `epoch="${String(epoch)}"`)
    .replace('<constraints/>', `<constraints>${constraints}</constraints>`)
    .replace('</crm_config>', `${more}</crm_config>`);
  writeFileSync(join(folder.path, 'cib.xml'), text);
}
async function geo(line: string, on = join(folder.path, 'cib.xml')): Promise<string> {
  const { code, text } = await geoText(['-f', on, ...line.split(' ')]);
  return code === 0 ? 'done' : text;
}

beforeEach(async () => {
  putIntoForce(8, end('T', BEFORE, 'a', 'b'));
  expect(await geo(`cluster cib ${copy()}`)).toBe('done');
  writeFileSync(join(folder.path, 'original.xml'), readFileSync(copy()));
  expect(await geo('constraint location c prefers n1', copy())).toBe('done');
});

test.each(['', ' diff-against=original.xml', ' scope=configuration'])(
  'after many renewals: cib-push copy.xml%s',
  async (more) => {
    putIntoForce(30, end('T', NOW, 'a', 'b') + end('U', NOW, 'c'));
    const words = more.replace('original.xml', join(folder.path, 'original.xml'));
    expect(await geo(`cluster cib-push ${copy()}${words}`)).toBe('done');
    expect(inForce()).toContain('id="location-c-n1-INFINITY"');
    // Those of the copy would stop what is held.
    expect(inForce()).not.toContain(BEFORE);
    expect(inForce().split(NOW)).toHaveLength(3);
  },
);

test('an end goes with what it ends, and with the ticket', async () => {
  expect(await geo('resource delete a', copy())).toBe('done');
  putIntoForce(30, end('U', NOW, 'a') + end('V', NOW, 'a', 'b'));
  expect(await geo(`cluster cib-push ${copy()}`)).toBe('done');
  const [, ...ends] = inForce().split('<rsc_location id="geobooth-lease-');
  expect(ends).toHaveLength(1);
  expect(ends[0]).toMatch(/^V-1"[^]*<resource_ref id="b"\/>/);
});

test('what somebody else has changed meanwhile is no renewal', async () => {
  const property =
    '<cluster_property_set id="s"><nvpair id="p" name="p" value="1"/></cluster_property_set>';
  putIntoForce(30, end('T', NOW, 'a', 'b'), property);
  expect(await geo(`cluster cib-push ${copy()}`)).toMatch(/older than the active configuration/);
  const original = join(folder.path, 'original.xml');
  expect(await geo(`cluster cib-push ${copy()} diff-against=${original}`)).toMatch(
    /has changed since the file of diff-against was written/,
  );
});

test('an option of Pacemaker 1 is refused with the command of today', async () => {
  expect(await geo('property set default-action-timeout=60s')).toContain(
    'instead: geo resource op defaults update timeout=60s',
  );
});

test.each(['status', 'constraint', 'resource disable a'])(
  'geo %s says what a cluster would refuse in its file',
  async (line) => {
    putIntoForce(8, '<rsc_order id="o" first="a" then="b" knid="Optional"/>');
    const { err } = await runGeo(['-f', join(folder.path, 'cib.xml'), ...line.split(' ')]);
    expect(err).toMatch(/cib\.xml:\d+.*knid/);
  },
);

test('a ban may last for months, and name a guest node; a mistyped node clears nothing', async () => {
  expect(await geo('resource meta b remote-node=guest --force')).toBe('done');
  expect(await geo('resource ban a guest lifetime=P3M')).toBe('done');
  const [, end = ''] = /operation="lt" end="([^"]+)"/.exec(inForce()) ?? [];
  expect((Date.parse(end) - Date.now()) / 86_400_000).toBeGreaterThan(88);
  expect(await geo('resource clear a gest')).toContain('"gest" does not exist');
});
