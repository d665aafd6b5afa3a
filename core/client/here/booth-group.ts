/** Reads from the CIB which addresses Pacemaker brings up for the daemon of a ring, as pcs does to learn the site. */
import { resolve } from 'node:path';
import { parseAddress, type IpAddress } from '../../base/address.ts';
import { configPath as pathOfName } from '../../base/config-path.ts';
import { addressesNear, findBooth } from '../../cluster/cib/edit/booth-resources.ts';
import type { FoundResource } from '../../cluster/cib/edit/document.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { readXml, XML_MAX_CHARACTERS } from '../../cluster/xml/read.ts';
import { readBounded } from '../../host/owned-files.ts';
import { cibadmin } from '../../host/cibadmin.ts';
import { configNameOf } from '../../ring/config/config-name.ts';
import { PACEMAKER_CIB } from './pacemaker-node.ts';

/** The resource that runs the daemon of this configuration, or of the one with the same name in /etc/booth. */
export const boothResourceIn = (root: XmlElement, configPath: string): FoundResource | null =>
  findBooth(root, resolve(configPath))[0] ??
  findBooth(root, pathOfName(`${configNameOf(configPath)}.conf`))[0] ??
  null;

/** null: the cluster does not run this daemon, or its configuration cannot be read. */
export async function boothGroupAddresses(
  configPath: string,
): Promise<readonly IpAddress[] | null> {
  const root = readXml(await cibText(), 'the CIB');
  const service = root.ok ? boothResourceIn(root.value, configPath) : null;
  if (!root.ok || service === null) return null;
  return addressesNear(root.value, service).flatMap((text) => parseAddress(text) ?? []);
}

/** While the cluster is stopped on this node, its last configuration is on disk. */
async function cibText(): Promise<string> {
  const answer = await cibadmin(['--query']);
  if (answer.ok) return answer.value;
  const saved = readBounded(PACEMAKER_CIB, { bytesMax: XML_MAX_CHARACTERS });
  return saved.ok ? Buffer.from(saved.value).toString('utf8') : '';
}
