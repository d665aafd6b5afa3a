import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgeProcesses } from '../../../../../core/cli/geo/doctor/process-checks.ts';
import { readCib } from '../../../../../core/cluster/cib/read/read.ts';
import { cibDocument } from '../../../cluster/cib/cib-text.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

const OPT_OUT =
  '<meta_attributes id="m"><nvpair id="n" name="kill-leftovers" value="false"/></meta_attributes>';
const cibWith = (agent, inner = '') =>
  readCib(cibDocument({ resources: `<primitive id="web" ${agent}>${inner}</primitive>` }), null)
    .cib;
const ocf = (provider, type) => `class="ocf" provider="${provider}" type="${type}"`;
const nginx = ocf('heartbeat', 'nginx');

test.each([
  ['a running resource in its group', nginx, { populated: 1 }, 'good'],
  ['a server that was restarted by hand', nginx, { populated: 0 }, 'notice'],
  ['an address, which has no processes', ocf('heartbeat', 'IPaddr2'), { populated: 0 }, 'good'],
  ['a running resource without a group', nginx, {}, 'notice'],
  ['a stopped resource', nginx, { running: [] }, 'good'],
  ['a resource that has opted out', nginx, { inner: OPT_OUT, running: [] }, 'notice'],
  ['an agent for SAP', ocf('suse', 'SAPHana'), { running: [] }, 'notice'],
  ['a unit of systemd', 'class="systemd" type="nginx"', {}, 'good'],
  ['a resource with a keeper', ocf('geobooth', 'drbd'), {}, 'good'],
  ['a command without a group', ocf('geobooth', 'command'), {}, 'notice'],
])(
  'the check of %s',
  async (_, agent, { inner = '', populated = null, running = ['web'] }, severity) => {
    const { path } = await folderForThisTest('groups');
    if (populated !== null) {
      mkdirSync(join(path, 'ring.web'));
      writeFileSync(join(path, 'ring.web/cgroup.events'), `populated ${populated}\nfrozen 0\n`);
    }
    const found = judgeProcesses(cibWith(agent, inner), { prefix: join(path, 'ring.') }, running);
    expect(found).toMatchObject([{ code: 'processes', severity }]);
  },
);

test('a daemon without control groups is named, with its remedy', () => {
  const found = judgeProcesses(cibWith(nginx), { lack: 'no groups', remedy: 'mount them' }, []);
  expect(found).toMatchObject([{ severity: 'notice', next: 'mount them' }]);
});
