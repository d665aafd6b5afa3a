/** Finds out whether Pacemaker runs the daemon of this site, and how to get it running then. */
import type { Here } from '../../../client/here/here.ts';
import { idOf, type FoundResource } from '../../../cluster/cib/edit/document.ts';
import { pairsOf } from '../../../cluster/cib/edit/name-values.ts';
import { childrenNamed, type XmlElement } from '../../../cluster/xml/element.ts';
import { nodesOfResource } from './resource-nodes.ts';
import { ownNodeName } from '../../../client/cluster/own-node.ts';
import { openPacemaker } from '../../../client/cluster/pacemaker-cib.ts';
import { boothResourceIn } from '../../../client/here/booth-group.ts';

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
  const found = boothResourceIn(root, configPath);
  return found === null ? null : stepFor(root, found);
}

/** null: Pacemaker does not run the daemon at this moment, or does not answer. */
export function activeDaemonResource({
  configPath,
}: Here): { readonly id: string; readonly node: string } | null {
  const source = openPacemaker();
  const found = source.ok ? boothResourceIn(source.value.root, configPath) : null;
  if (!source.ok || found === null) return null;
  const id = idOf(found.element);
  const [node] = nodesOfResource(source.value.root, id);
  return node === undefined ? null : { id, node };
}

function stepFor(root: XmlElement, { element, around }: FoundResource): DaemonStep {
  const resource = idOf(element);
  const [node] = nodesOfResource(root, resource);
  if (node !== undefined && node !== ownNodeName())
    return { resource, node, command: 'geo status' };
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
