/** Finds out whether Pacemaker runs the daemon of this site, and how to get it running then. */
import { hostname } from 'node:os';
import { configNameOf } from '../../../ring/config/config-name.ts';
import type { Here } from '../../../client/here/here.ts';
import { findBooth } from '../../../cluster/cib/edit/booth-resources.ts';
import { idOf, type FoundResource } from '../../../cluster/cib/edit/document.ts';
import { pairsOf } from '../../../cluster/cib/edit/name-values.ts';
import { childrenNamed, type XmlElement } from '../../../cluster/xml/element.ts';
import { nodesOfResource } from './resource-nodes.ts';
import { openPacemaker } from './pacemaker-cib.ts';

export interface DaemonStep {
  /** The resource of the daemon; null: the cluster does not answer. */
  readonly resource: string | null;
  /** Where to type the command; null: here. */
  readonly node: string | null;
  readonly command: string;
}

/** null: Pacemaker has no resource for this ring. Call it only at a Pacemaker site. */
export function stepThroughPacemaker({ configPath }: Here): DaemonStep | null {
  const source = openPacemaker();
  if (!source.ok) return { resource: null, node: null, command: 'pcs cluster start' };
  const { root } = source.value;
  const paths = [configPath, `/etc/booth/${configNameOf(configPath)}.conf`];
  const [found] = paths.flatMap((path) => findBooth(root, path));
  return found === undefined ? null : stepFor(root, found);
}

function stepFor(root: XmlElement, { element, around }: FoundResource): DaemonStep {
  const resource = idOf(element);
  const [node = hostname()] = nodesOfResource(root, resource);
  if (node !== hostname()) return { resource, node, command: 'geo status' };
  const disabled = [...around, element].filter(isDisabled).map(idOf);
  const command =
    disabled.length > 0
      ? `geo resource enable ${disabled.join(' ')}`
      : `geo resource cleanup ${idOf(around.at(-1) ?? element)}`;
  return { resource, node: null, command };
}

const isDisabled = (resource: XmlElement): boolean =>
  childrenNamed(resource, 'meta_attributes')
    .flatMap(pairsOf)
    .some(([name, value]) => name === 'target-role' && value.toLowerCase() === 'stopped');
