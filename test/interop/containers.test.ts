// Containers of bundles get the parameters that the installed Pacemaker gives them: only then a change of the bundle is seen.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import { containersOf } from '../../core/cluster/scheduler/cluster/bundle.ts';
import { attribute, descendantsNamed, writeXml } from '../../core/cluster/xml/element.ts';
import { cibDocument, xml } from '../core/cluster/cib/cib-text.ts';
import { describeWith } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { folderForAllTests } from '../support/test-folder.ts';

const inside = '<primitive id="in" class="ocf" provider="pacemaker" type="Dummy"/>';
const storage =
  '<storage><storage-mapping id="s1" source-dir="/a" target-dir="/b" options="rw"/><storage-mapping id="s2" source-dir-root="/c" target-dir="/var/log"/></storage>';
const ports =
  '<port-mapping id="p1" port="80"/><port-mapping id="p2" port="81" internal-port="8081"/><port-mapping id="p3" range="90-95"/>';

describeWith(['crm-simulate'], 'the parameters of a container', () => {
  const folder = folderForAllTests('containers');

  it.each([
    `<podman image="i"/>`,
    `<podman image="i" replicas="2"/><network control-port="3333"/>${inside}`,
    `<docker image="i" replicas="3" replicas-per-host="3" run-command="/x y" network="n" options="--a &quot;b&quot;"/><network ip-range-start="10.0.0.253" host-interface="eth0" host-netmask="24">${ports}</network>${storage}${inside}`,
    `<podman image="i" network="host" promoted-max="1"/><network control-port="3121">${ports}</network>${inside}`,
  ])('%s', async (content) => {
    const document = cibDocument({ resources: `<bundle id="b">${content}</bundle>` });
    const path = join(folder.path, 'cib.xml');
    await writeFile(path, writeXml(document));
    const containers = readCib(document).cib.bundles.flatMap(containersOf);
    expect(containers.length).toBeGreaterThan(0);
    for (const { id, instanceAttributes } of containers) {
      const query = ['--resource', id, '--query-xml-raw'];
      const { stdout } = await runCommand('crm_resource', query, { env: { CIB_file: path } });
      const theirs = descendantsNamed(
        xml(stdout.slice(stdout.indexOf('<primitive'))),
        'instance_attributes',
      )
        .flatMap((of) => descendantsNamed(of, 'nvpair'))
        .map((pair) => [attribute(pair, 'name'), attribute(pair, 'value')]);
      expect(Object.fromEntries(instanceAttributes)).toEqual(Object.fromEntries(theirs));
    }
  });
});
