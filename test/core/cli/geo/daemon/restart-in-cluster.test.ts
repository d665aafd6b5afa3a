// How `geo booth restart` calls Pacemaker's tools. Scripts stand in for them; test/packages/hosts/from-booth.test.ts has the real ones.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { formatXml } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument } from '../../../cluster/cib/cib-text.ts';
import { boothCluster } from '../doctor/booth-dependents.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const running = (id: string, type: string): string =>
  `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="${type}">
    <lrm_rsc_op id="${id}_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0"/></lrm_resource>`;
const HISTORY = `<lrm id="one"><lrm_resources>${running('address', 'Dummy')}${running('daemon', 'booth-site')}</lrm_resources></lrm>`;

/** The daemon runs on the node `one`. Returns the first argument of each call of crm_resource. */
async function restart({
  isOrdered = true,
  node = 'one',
  failing = 'nothing',
  flags = [] as string[],
}) {
  const folder = await folderForThisTest('restart-in-cluster');
  onTestFinished(() => void vi.unstubAllEnvs());
  const at = (name: string): string => join(folder.path, name);
  const constraints = isOrdered ? '<rsc_order id="o" first="ring" then="site"/>' : '';
  const parts = boothCluster({ constraints }, true);
  const status = parts.status?.replace('/>', `>${HISTORY}</node_state>`);
  const daemon = `<instance_attributes id="p"><nvpair id="c" name="config" value="${at('ring.conf')}"/></instance_attributes>`;
  const { resources } = boothCluster({ daemon }, true);
  writeFileSync(at('cib.xml'), formatXml(cibDocument({ ...parts, resources, status })));
  const tools = {
    cibadmin: `cat ${at('cib.xml')}`,
    crm_node: `echo ${node}`,
    crm_resource: `echo "$1" >>${at('calls')}; [ "$1" != ${failing} ]`,
    systemctl: 'exit 1',
  };
  for (const [name, line] of Object.entries(tools))
    writeFileSync(at(name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH'] ?? ''}`);
  writeFileSync(at('ring.conf'), 'site = 192.0.2.1\n');
  writeFileSync(at('ring.local.conf'), `cluster = pacemaker\nstate-dir = ${at('state')}\n`);
  const { code } = await runGeo(['booth', 'restart', '-c', at('ring.conf'), ...flags]);
  const calls = existsSync(at('calls')) ? readFileSync(at('calls'), 'utf8').trim().split('\n') : [];
  return { code, calls };
}

const [BEGIN, END] = ['--set-parameter=maintenance', '--delete-parameter=maintenance'];
const ALL = [BEGIN, '--wait', '--force-stop', '--force-start', END];

test.each([
  [
    'leaves it to the cluster if nothing depends on the daemon',
    { isOrdered: false },
    0,
    ['--restart'],
  ],
  ['runs the agent in maintenance if the service does', {}, 0, ALL],
  ['starts the daemon even after a failed stop', { failing: '--force-stop' }, 1, ALL],
  ['ends the maintenance after a failed start', { failing: '--force-start' }, 1, ALL],
  [
    'stops nothing while the monitor may still run',
    { failing: '--wait' },
    1,
    [BEGIN, '--wait', END],
  ],
  ['fails if the maintenance does not end', { failing: END }, 1, ALL],
  ['is refused on another node', { node: 'two' }, 1, []],
  ['can be forced on another node', { node: 'two', flags: ['--force'] }, 0, ['--restart']],
])('the restart %s', async (_, scene, code, calls) => {
  expect(await restart(scene)).toEqual({ code, calls });
});
