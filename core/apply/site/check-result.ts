/** Refuses edits whose result would not be what the file means. */
import { type Problem, problem } from '../../base/problem.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import type { WantedSite, FoundCluster } from '../model.ts';
import { type TiedResource } from '../model.ts';
import { operationsText } from '../parts.ts';
import type { ClusterScene } from './read-cluster.ts';

interface Edited {
  readonly before: FoundCluster;
  readonly after: FoundCluster;
}

export const faultsOfResult = (
  edited: Edited,
  wanted: WantedSite,
  scene: ClusterScene,
): readonly Problem[] => [
  ...sharedPolicies(edited, wanted),
  ...secondCopies(edited, wanted, scene),
];

/** A ticket constraint that was made by hand can cover several resources. */
function sharedPolicies({ before, after }: Edited, { resources }: WantedSite): readonly Problem[] {
  const policyOf = ({ lossPolicy, clone }: Pick<TiedResource, 'lossPolicy' | 'clone'>): string =>
    lossPolicy ?? (parseBoolean(clone?.['promotable'] ?? '') === true ? 'demote' : 'stop');
  const reached = new Map(after.resources.map((one) => [one.name, policyOf(one)]));
  const expected = new Map(
    [...before.resources.filter(({ name }) => reached.has(name)), ...resources].map((one) => [
      one.name,
      policyOf(one),
    ]),
  );
  return [...expected]
    .filter(([name, policy]) => reached.get(name) !== policy)
    .map(([name]) =>
      problem(
        'apply-conflict',
        `${name} would share a ticket constraint with resources that have another loss-policy; give them all the same one`,
      ),
    );
}

/** After a rename, the old resource would keep running beside the new one, perhaps at another site. */
function secondCopies(
  { before, after }: Edited,
  { resources, ignored }: WantedSite,
  scene: ClusterScene,
): readonly Problem[] {
  const [old, listed] = [
    new Set(before.resources.map(({ name }) => name)),
    new Set([...resources.map(({ name }) => name), ...ignored]),
  ];
  const left = new Map(
    after.resources
      .filter(({ name }) => !listed.has(name))
      .map((one) => [serviceOf(one, scene), one]),
  );
  return after.resources
    .filter(({ name }) => !old.has(name))
    .flatMap((one) => {
      const same = left.get(serviceOf(one, scene));
      if (same === undefined) return [];
      const remedy = same.isOwn
        ? 'add --prune'
        : `first run at each site: geo resource delete ${same.name}`;
      return problem(
        'apply-conflict',
        `${one.name} seems to run the same service as ${same.name}, which is not in the file; to replace it, ${remedy}; to run both, list ${same.name} under ignore`,
      );
    });
}

/** The first required parameter of an agent usually names what it manages, such as a device, an address or a command. */
function serviceOf(
  { name, agent, parameters }: TiedResource,
  { agentNamed }: ClusterScene,
): string {
  if (/:(?:dummy|stateful)$/i.test(agent)) return name;
  const main = agentNamed(agent).metadata?.parameters.find(({ isRequired }) => isRequired);
  return `${agent} ${main === undefined ? operationsText([parameters]) : (parameters[main.name] ?? '')}`;
}
