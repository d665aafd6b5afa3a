import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { folderForAllTests } from '../../../../support/test-folder.ts';
import { geoText } from '../run-geo.ts';

const cib = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/></nodes><resources>
<bundle id="shop"><podman image="shop:2" replicas="2"/><network control-port="3121"><port-mapping id="p" port="80"/></network>
<storage><storage-mapping id="s" source-dir="/a" target-dir="/b"/></storage>
<primitive id="web" class="ocf" provider="heartbeat" type="apache"/></bundle>
<bundle id="cache"><docker image="redis"/></bundle></resources><constraints/></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="cache-docker-0" class="ocf" provider="heartbeat" type="docker">
<lrm_rsc_op id="o" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/></lrm_resource>
</lrm_resources></lrm></node_state></status></cib>`;

const folder = folderForAllTests('bundle');
beforeAll(() => {
  writeFileSync(join(folder.path, 'cib.xml'), cib);
});

const shown = async (line: string): Promise<string> =>
  (await geoText([...line.split(' '), '-f', join(folder.path, 'cib.xml')])).text;

test('the status has a line for each replica', async () => {
  expect(await shown('status')).toBe(`Resources:
  * Container bundle set: shop [shop:2]:
    * shop-0\t(ocf:heartbeat:apache):\t Stopped
    * shop-1\t(ocf:heartbeat:apache):\t Stopped
  * Container bundle: cache [redis]:
    * cache-docker-0\t(ocf:heartbeat:docker):\t Started n1
`);
});

test('the configuration has image, replicas, network and storage', async () => {
  expect(await shown('resource config shop')).toBe(`Bundle: shop
  Podman: image=shop:2 replicas=2
  Network: control-port=3121
  Port Mapping: id=p port=80
  Storage Mapping: id=s source-dir=/a target-dir=/b
  Resource: web (class=ocf provider=heartbeat type=apache)
`);
});

test('commands skip a bundle aloud, and do not create its primitive outside it', async () => {
  const text = await shown('resource config --output-format cmd');
  expect(text).toContain('bundle "shop" is skipped');
  expect(text).not.toContain('resource create');
});
