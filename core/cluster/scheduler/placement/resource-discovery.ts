/** Applies `resource-discovery` of location constraints: where a resource is looked for, and may run at all. */
import { type Node, type Rsc, childrenOf, type Run } from '../cluster/model.ts';
import { ban } from './location.ts';

/** With discovery `exclusive`, the resource is restricted to the nodes that such constraints name. */
export function applyDiscovery(run: Run, rsc: Rsc): void {
  if (rsc.locations.some(({ discovery }) => discovery === 'exclusive')) {
    for (const node of run.nodes) if (!isListed(rsc, node)) ban(rsc, node);
  }
  for (const child of childrenOf(rsc)) applyDiscovery(run, child);
}

const isListed = ({ locations }: Rsc, node: Node): boolean =>
  locations.some(({ discovery, scores }) => discovery === 'exclusive' && scores.has(node));

/** False where a constraint says that the resource is never there, so that no probe is needed. */
export function isDiscoveredOn(rsc: Rsc, node: Node): boolean {
  const { locations, parent } = rsc;
  const isNever = locations.some(
    ({ discovery, scores }) => discovery === 'never' && scores.has(node),
  );
  const isExclusive = locations.some(({ discovery }) => discovery === 'exclusive');
  if (isNever || (isExclusive && !isListed(rsc, node))) return false;
  return parent === null || isDiscoveredOn(parent, node);
}
