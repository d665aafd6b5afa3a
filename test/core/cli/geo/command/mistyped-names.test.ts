/** A command that names a ticket or a resource that does not exist says so, with the likely name. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { writeXml } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument } from '../../../cluster/cib/cib-text.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

const folder = folderForAllTests('mistyped-names');
const at = (name: string): string => join(folder.path, name);

beforeAll(() => {
  const cib = cibDocument({
    resources: '<primitive id="website" class="ocf" provider="geobooth" type="dummy"/>',
    constraints: '<rsc_ticket id="tie" ticket="orders" rsc="website"/>',
    status: '<tickets><ticket_state id="orders" granted="false"/></tickets>',
  });
  writeFileSync(at('cib.xml'), writeXml(cib));
  writeFileSync(
    at('booth.conf'),
    'site = 127.0.200.1\nsite = 127.0.200.2\narbitrator = 127.0.200.3\nticket = orders\n',
  );
  writeFileSync(
    at('booth.local.conf'),
    `self = 127.0.200.1\ncluster = embedded\nstate-dir = ${folder.path}\nhandler-dry-run = orders\n`,
  );
});

const said = async (line: string): Promise<string> =>
  (await geoText([...line.split(' '), '-c', at('booth.conf')])).text;

test.each([
  ...[
    'status',
    'config',
    'failcount',
    'cleanup',
    'enable',
    'disable',
    'delete',
    'restart',
    'move',
    'clear',
    'clone',
    'utilization',
    'debug-monitor',
  ].map((verb) => `resource ${verb} websiet`),
  'resource meta websiet priority=1',
  'resource op add websiet monitor',
  'resource group add all websiet',
  'tag create all websiet',
  'constraint ref websiet',
  'constraint location config resources websiet',
  'constraint order remove websiet',
  'constraint colocation remove website websiet',
  'constraint ticket add orders websiet',
  'constraint ticket remove orders websiet',
  'booth ticket rehearse orders websiet',
])('%s', async (line) => {
  expect(await said(line)).toContain('did you mean "website"?');
});

test.each([
  ...['standby', 'unstandby', 'cleanup', 'term', 'held', 'remove'].map(
    (verb) => `booth ticket ${verb} odrers`,
  ),
  'booth ticket update odrers expire=60',
  'booth ticket rehearse odrers website',
  'constraint ticket remove odrers website',
  'simulate --ticket-grant odrers',
  'history odrers',
])('%s', async (line) => {
  expect(await said(line)).toContain('did you mean "orders"?');
});

test.each([
  'resource failcount website',
  'constraint ref website',
  'simulate --ticket-grant orders',
  'booth ticket rehearse orders website',
])('%s warns of nothing', async (line) => {
  expect(await said(line)).not.toMatch(/Warning|Error/);
});

test.each([
  ['standby orders', 'geo booth ticket standby orders'],
  ['unstandby orders', 'geo booth ticket unstandby orders'],
  ['site drain orders', 'geo move orders'],
  ['grant 127.0.200.2 orders', 'geo grant <ticket> [<site>]'],
])('%s says that a ticket is no member', async (line, remedy) => {
  const text = await said(line);
  expect(text).toContain('"orders" is a ticket, not a member');
  expect(text).toContain(remedy);
});
