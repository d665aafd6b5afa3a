/** Refuses edits whose result would not be what the file means. */
import { type Problem, problem } from '../../base/problem.ts';
import { parseBoolean } from '../../cluster/cib/value.ts';
import type { WantedSite, FoundCluster } from '../model.ts';
import { type TiedResource } from '../model.ts';
import { operationsText } from '../parts.ts';
import type { ClusterContext } from './read-cluster.ts';

interface Edited {
  readonly before: FoundCluster;
  readonly after: FoundCluster;
}

export const faultsOfResult = (
  edited: Edited,
  wanted: WantedSite,
  context: ClusterContext,
): readonly Problem[] => [
  ...sharedPolicies(edited, wanted),
  ...secondCopies(edited, wanted, context),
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
  context: ClusterContext,
): readonly Problem[] {
  const [old, listed] = [
    new Set(before.resources.map(({ name }) => name)),
    new Set([...resources.map(({ name }) => name), ...ignored]),
  ];
  const left = after.resources.filter(({ name }) => !listed.has(name));
  const own = namesByAgent(left.filter(({ isOwn }) => isOwn));
  const byHand = new Map(left.map((one) => [serviceOf(one, context), one.name]));
  return after.resources
    .filter(({ name }) => !old.has(name))
    .flatMap((one) => {
      const [abandoned, same] = [own.get(agentType(one)), byHand.get(serviceOf(one, context))];
      if (abandoned !== undefined) return mayBeRenamed(one.name, abandoned);
      return same === undefined
        ? []
        : problem(
            'apply-conflict',
            `${one.name} seems to run the same service as ${same}, which is not in the file; if it is the same, add "was: ${same}"; to run both, list ${same} under ignore`,
          );
    });
}

/** The file may leave out the standard and the provider. */
export const agentType = ({ agent }: { readonly agent: string }): string =>
  agent.slice(agent.lastIndexOf(':') + 1).toLowerCase();

export function namesByAgent(
  resources: readonly TiedResource[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const names = new Map<string, Set<string>>();
  for (const one of resources)
    names.set(agentType(one), (names.get(agentType(one)) ?? new Set<string>()).add(one.name));
  return names;
}

const NAMES_MAX = 5;

export function mayBeRenamed(name: string, abandoned: ReadonlySet<string>): Problem {
  const [first = '', ...others] = abandoned;
  const all = `${[first, ...others.slice(0, NAMES_MAX - 1)].join(', ')}${abandoned.size > NAMES_MAX ? ' and more' : ''}`;
  const old = others.length === 0 ? first : 'OLD-NAME';
  return problem(
    'apply-conflict',
    `${name} is new, and has the same agent as ${all}, which the file no longer has; if it is a new name, add "was: ${old}"; to remove ${all}, add --prune; to run both, list ${old} under ignore`,
  );
}

/** The first required parameter of an agent usually names what it manages, such as a device, an address or a command. */
function serviceOf(
  { name, agent, parameters }: TiedResource,
  { agentNamed }: ClusterContext,
): string {
  if (/:(?:dummy|stateful)$/i.test(agent)) return name;
  const main = agentNamed(agent).metadata?.parameters.find(({ isRequired }) => isRequired);
  return `${agent} ${main === undefined ? operationsText([parameters]) : (parameters[main.name] ?? '')}`;
}
