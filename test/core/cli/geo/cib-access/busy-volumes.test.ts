/** Commands refuse to unmount the volume on which they were typed. No daemon runs here, so /proc can stand for that volume. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { volumeProblems } from '../../../../../core/cli/geo/cib-access/busy-volumes.ts';
import { formatXml } from '../../../../../core/cluster/xml/element.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../../../support/temporary-directory.ts';
import { cibDocument } from '../../../cluster/cib/cib-text.ts';
import { geoText } from '../run-geo.ts';

const home = process.cwd();
let folder: TemporaryDirectory;
const at = (name: string): string => join(folder.path, name);
const run = (line: string) =>
  geoText([...line.split(' '), '-c', at('ring.conf'), '--state-dir', folder.path]);

beforeEach(async () => {
  folder = await makeTemporaryDirectory('volumes');
  writeFileSync(at('ring.conf'), 'site = 127.0.0.1\nticket = "db"\nticket = "web"\n');
  writeFileSync(at('ring.local.conf'), 'cluster = embedded\n');
  const started = (id: string, type: string) =>
    `<lrm_resource id="${id}" class="ocf" provider="heartbeat" type="${type}"><lrm_rsc_op id="${id}_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/></lrm_resource>`;
  const cib = cibDocument({
    options: '<nvpair id="q" name="no-quorum-policy" value="ignore"/>',
    resources: `<group id="all"><primitive id="data" class="ocf" provider="heartbeat" type="Filesystem">
      <instance_attributes id="i"><nvpair id="d" name="directory" value="/proc/"/></instance_attributes></primitive>
      <primitive id="app" class="ocf" provider="heartbeat" type="Dummy"/></group>`,
    constraints: '<rsc_ticket id="c" ticket="db" rsc="all" loss-policy="stop"/>',
    status: `<node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources>${started('data', 'Filesystem')}${started('app', 'Dummy')}</lrm_resources></lrm></node_state>
      <tickets><ticket_state id="db" granted="true"/><ticket_state id="web" granted="true"/></tickets>`,
  });
  writeFileSync(at('cib.xml'), formatXml(cib), { mode: 0o600 });
  process.chdir('/proc/sys');
});
afterEach(() => {
  process.chdir(home);
  return folder.remove();
});

test.each([
  'move db',
  'move db --force',
  'move db --dry-run',
  'resource disable data --dry-run',
  'revoke db',
  'drill db',
  'standby',
  'ticket standby db',
  'resource disable data',
  'resource disable all',
  'node standby alpha',
])('geo %s is refused on the volume', async (line) => {
  expect(await run(line)).toEqual({ code: 1, text: expect.stringContaining('[volume-in-use]') });
});

test.each(['resource disable app', 'ticket standby web'])(
  'geo %s leaves the volume mounted, and is not refused for it',
  async (line) => expect((await run(line)).text).not.toContain('[volume-in-use]'),
);

test('in another folder, the volume can be stopped', async () => {
  process.chdir('/');
  expect((await run('resource disable data')).code).toBe(0);
});

test.each([
  [[], 'error'],
  [['--force'], 'warning'],
  [['--dry-run'], 'error'],
  [['--dry-run', '--force'], 'warning'],
])('with %j, a parent process on the volume is an %s', (flags, severity) => {
  const user = { pid: process.ppid, name: 'bash', folder: '/srv/db', mounts: ['/srv/db'] };
  const call = { flags: new Map(flags.map((flag) => [flag, ''])) };
  expect(volumeProblems([{ resource: 'data', tickets: ['db'], user }], call)).toMatchObject([
    { severity },
  ]);
});
