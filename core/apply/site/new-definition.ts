/** Derives the CIB that a site is to have from the one that it has. */
import { problem, type Problem } from '../../base/problem.ts';
import { idOf, startFindings } from '../../cluster/cib/edit/document.ts';
import { renameResources } from '../../cluster/cib/edit/rename-resources.ts';
import { withoutTemporaryStops } from '../../cluster/cib/edit/temporary-stop.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import type { FoundCluster, WantedSite } from '../model.ts';
import { withNewTickets } from './former-ties.ts';
import {
  matchCluster,
  prunedResources,
  replacedResources,
  withoutPruned,
  type Scope,
} from './match-cluster.ts';
import { afterEdit } from './match-resource.ts';
import { readCluster, type ClusterContext } from './read-cluster.ts';
import { isOwnConstraint, resourceIndex } from './start-order.ts';

export interface NewDefinition {
  readonly before: FoundCluster;
  /** The new name by the old one. */
  readonly renames: ReadonlyMap<string, string>;
  /** The old definition with the new names. */
  readonly renamed: XmlElement;
  readonly next: XmlElement;
  /** The old names of the resources that `next` could not stop, because it lacks them or gives them another agent. */
  readonly retired: readonly string[];
  readonly problems: readonly Problem[];
}

export function newDefinition(
  present: XmlElement,
  wanted: WantedSite,
  context: ClusterContext,
  isInScope: Scope,
): NewDefinition {
  const root = withoutTemporaryStops(present);
  const findings = startFindings();
  const before = readCluster(root, context);
  const renames = renamesAt(root, before, wanted, findings.list);
  for (const { ticket, was = '' } of wanted.resources) if (!isInScope(ticket)) renames.delete(was);
  const successors = new Map(
    Object.entries(wanted.renamedTickets ?? {}).map(([to, old]) => [old, to]),
  );
  const pruned = prunedResources(before, wanted).flatMap(({ name, ticket }) =>
    isInScope(successors.get(ticket) ?? ticket) ? name : [],
  );
  const renamed = renameResources(
    root,
    renames,
    (one) => isOwnConstraint(one) || (one.name === 'rsc_ticket' && idOf(one).startsWith('ticket-')),
  );
  const without = afterEdit(renamed, withoutPruned(renamed, pruned), findings);
  const retied = wanted.mayChangeTickets
    ? withNewTickets(without, wanted, context.tickets, isInScope)
    : without;
  const replaced = replacedResources(root, wanted, context).filter(({ ticket }) =>
    isInScope(ticket),
  );
  return {
    before,
    renames,
    renamed,
    next: afterEdit(retied, matchCluster(retied, wanted, context, isInScope), findings),
    retired: [...pruned, ...renames.keys(), ...replaced.map(({ name }) => name)],
    problems: findings.list,
  };
}

/** `was` has no effect once the site no longer has the old name. */
function renamesAt(
  root: XmlElement,
  before: FoundCluster,
  { resources }: WantedSite,
  problems: Problem[],
): Map<string, string> {
  const renames = new Map<string, string>();
  const renamed = resources.filter(({ was }) => was !== undefined);
  const index = renamed.length === 0 ? new Map<string, unknown>() : resourceIndex(root);
  const described = new Set(before.resources.map(({ name }) => name));
  for (const { name, was = '', line } of renamed.filter((one) => index.has(one.was ?? ''))) {
    const obstacle = index.has(name)
      ? `both exist; remove "was", and add --prune or run: geo resource delete ${was}`
      : described.has(was)
        ? null
        : `${was} is no plain resource of a ticket of this ring`;
    if (obstacle === null) renames.set(was, name);
    else
      problems.push(
        problem('apply-conflict', `cannot rename ${was} to ${name}, because ${obstacle}`, { line }),
      );
  }
  return renames;
}
