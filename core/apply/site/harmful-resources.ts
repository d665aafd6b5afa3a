/** Reports the resources of a file, or of a changed CIB, that would harm their site. */
import { problem, type Problem } from '../../base/problem.ts';
import { allResources, idOf } from '../../cluster/cib/edit/document.ts';
import { type Harm, type ProbedResource, targetsOf } from '../../cluster/cib/harmful-probe.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import type { WantedSite } from '../model.ts';
import { agentIn, textsIn, ticketTies } from './read-cluster.ts';
import { resourceIndex } from './start-order.ts';

type Judge = (resource: ProbedResource) => readonly Harm[];

export const harmfulResources = ({ resources }: WantedSite, judge: Judge): readonly Problem[] =>
  resources.flatMap(({ name, agent, parameters, line, parameterLines }) =>
    judge({ name, agent, parameters: parameters.values }).map(({ target, message }) =>
      problem('harmful-resource', message, {
        line: parameterLines[target.parameter ?? ''] ?? line,
      }),
    ),
  );

/** The primitives that manage something that a host could need. */
export const probedResourcesIn = (root: XmlElement): readonly ProbedResource[] =>
  allResources(root)
    .filter(({ element }) => element.name === 'primitive')
    .map(({ element }) => ({
      name: idOf(element),
      agent: agentIn(element),
      parameters: textsIn(element, 'instance_attributes'),
    }))
    .filter((one) => targetsOf(one).length > 0);

/** The resources that a change ties to a ticket, or makes manage something else while they are tied. */
export function newlyProbed(root: XmlElement, next: XmlElement): readonly ProbedResource[] {
  const tiedIn = (of: XmlElement): readonly ProbedResource[] => {
    const all = probedResourcesIn(of);
    const ties = all.length === 0 ? null : ticketTies(of, resourceIndex(of));
    return all.filter(({ name }) => ties?.get(name)?.length !== 0);
  };
  const keyOf = (one: ProbedResource): string => JSON.stringify([one.name, targetsOf(one)]);
  const known = new Set(tiedIn(root).map(keyOf));
  return tiedIn(next).filter((one) => !known.has(keyOf(one)));
}
