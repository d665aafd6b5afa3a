/** Finds the resources of a ring file that would harm this host. Each node of a Pacemaker site checks its own. */
import type { WantedSite } from '../../apply/model.ts';
import { harmfulResources, probedResourcesIn } from '../../apply/site/harmful-resources.ts';
import type { Problem } from '../../base/problem.ts';
import { openCluster } from '../../client/cluster/cib-source.ts';
import type { Here } from '../../client/here/here.ts';
import { harmsHere } from '../../host/vital-parts.ts';

export async function surveyHarm(here: Here, wanted: WantedSite): Promise<readonly Problem[]> {
  const suspected = harmfulResources(wanted, harmsHere(here, [], []));
  if (suspected.length === 0) return [];
  const source = await openCluster(here, true);
  return source.ok
    ? harmfulResources(wanted, harmsHere(here, [], probedResourcesIn(source.value.root)))
    : suspected;
}
