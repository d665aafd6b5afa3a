// The advice to let Pacemaker run the daemon, which `geo join`, `geo invite` and `geo apply` give.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { resolveHere } from '../../../core/client/here/here.ts';
import { formatXml } from '../../../core/cluster/xml/element.ts';
import { clusterAdvice } from '../../../core/operations/trust/invite.ts';
import { cibDocument } from '../cluster/cib/cib-text.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

const advice = expect.stringContaining('geo booth create ip 192.0.2.1');

test.each([
  ['this ring', 'ring', []],
  ['another ring', 'other', [advice]],
])('in a cluster that runs the daemon of %s', async (_, config, expected) => {
  const folder = await folderForThisTest('cluster-advice');
  onTestFinished(() => void vi.unstubAllEnvs());
  const at = (name: string): string => join(folder.path, name);
  const resources = `<primitive id="d" class="ocf" provider="pacemaker" type="booth-site">
    <instance_attributes id="p"><nvpair id="c" name="config" value="${config}"/></instance_attributes></primitive>`;
  writeFileSync(at('cib.xml'), formatXml(cibDocument({ resources })));
  writeFileSync(at('cibadmin'), `#!/bin/sh\ncat ${at('cib.xml')}\n`, { mode: 0o755 });
  writeFileSync(at('ring.conf'), 'site = 192.0.2.1\n');
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH'] ?? ''}`);
  const here = resolveHere({ configPath: at('ring.conf'), self: null, stateDir: at('state') });
  const [site] = (await here.file()).config.members;
  expect(await clusterAdvice(here, site)).toEqual(expected);
});
