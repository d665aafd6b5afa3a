/** Finds the nodes on which a resource runs. */
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { resourcesOf } from '../../../cluster/scheduler/shown-resources.ts';
import { bundlesIn } from './bundle-status.ts';

/** The nodes of all primitives in the resource, each once. `isPromoted`: only where an instance is promoted. */
export function nodesOfResource(
  root: XmlElement,
  id: string,
  isPromoted = false,
): readonly string[] {
  const inside = new Set(primitivesOf(root, id).map(idOf));
  const [{ cib }, nowEpochS] = [readCib(root), Math.floor(Date.now() / 1000)];
  const nodes = [...resourcesOf(cib, nowEpochS), ...bundlesIn(cib, nowEpochS)]
    .filter((one) => one.id === id || inside.has(one.id))
    .flatMap(({ instances }) => instances)
    .filter(({ state }) => !isPromoted || state.endsWith('Promoted'))
    .flatMap(({ node }) => node ?? []);
  return [...new Set(nodes)];
}
