/** The state of bundles, whose replicas the list of configured primitives lacks. */
import { agentNameText } from '../../../cluster/cib/agent-metadata.ts';
import type { Cib } from '../../../cluster/cib/model.ts';
import {
  addressesOf,
  connectionsOf,
  containersOf,
} from '../../../cluster/scheduler/cluster/bundle.ts';
import { instancesIn } from '../../../cluster/scheduler/instances.ts';
import type { ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import { readRun } from '../../../cluster/scheduler/plan-cluster.ts';

export type ShownBundle = Omit<ShownResource, 'group' | 'tickets'> & { readonly image?: string };

/** Each bundle, and the primitive inside it; the replicas are the instances of both. */
export function bundlesIn(cib: Cib, nowEpochS: number): readonly ShownBundle[] {
  if (cib.bundles.length === 0) return [];
  const run = readRun(cib, { nowEpochS });
  const seen = instancesIn(run);
  return cib.bundles.flatMap((bundle) => {
    const containers = containersOf(bundle);
    const instances = run.replicas
      .filter(({ container }) => containers.some(({ id }) => id === container.id))
      .flatMap(({ id }) => seen.get(id) ?? []);
    const main = bundle.child ?? containers[0];
    const agent = main === undefined ? '' : agentNameText({ ...main, standard: main.class });
    const nodes = [...new Set(instances.flatMap(({ node }) => node ?? []))].toSorted();
    const state = stateOf(instances.map((one) => one.state));
    const shared = { agent, state, node: nodes[0] ?? null, nodes, reason: '', instances };
    const inside = bundle.child === null ? [] : [{ ...shared, id: bundle.child.id }];
    return [{ ...shared, id: bundle.id, image: bundle.container.image }, ...inside];
  });
}

/** Adds one resource for each bundle, in place of its containers, which would pass for deleted resources. */
export function withBundles(
  resources: readonly ShownResource[],
  cib: Cib,
  nowEpochS: number,
): readonly ShownResource[] {
  const parts = new Set(
    cib.bundles
      .flatMap((bundle) =>
        [addressesOf, containersOf, connectionsOf].flatMap((partsOf) => partsOf(bundle)),
      )
      .map(({ id }) => id),
  );
  const bundles = bundlesIn(cib, nowEpochS).flatMap(({ image, ...shown }) => {
    const tied = cib.constraints.filter(({ targets }) =>
      targets.some(({ resource }) => resource === shown.id),
    );
    const tickets = [...new Set(tied.map(({ ticket }) => ticket))];
    return image === undefined ? [] : { group: null, tickets, ...shown };
  });
  return [...resources.filter(({ id }) => !parts.has(id)), ...bundles];
}

function stateOf(words: readonly string[]): ShownResource['state'] {
  if (words.some((word) => word.startsWith('FAILED'))) return 'failed';
  if (words.includes('Promoted')) return 'promoted';
  if (words.includes('Started') || words.includes('Unpromoted')) return 'started';
  return words.every((word) => word === 'Stopped') ? 'stopped' : 'pending';
}
