/** Decides the next write of a site that carries out a step of `geo apply`. It is called again until the definition is replaced. */
import { err, hasErrors, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { withSiteOverrides, withSkippedSites } from '../../cluster/cib/edit/apply-notes.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import type { PlanContext } from '../../cluster/scheduler/plan-cluster.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { definitionDigest } from '../parts.ts';
import type { ChangeTask, OlderClusterTask } from '../tasks.ts';
import { isStopping, transitionOf, type SiteChange } from './change-site.ts';
import { withFormerTies } from './former-ties.ts';
import type { Scope } from './match-cluster.ts';
import { newDefinition } from './new-definition.ts';
import { readCluster, type ClusterContext } from './read-cluster.ts';

export interface SiteWrite {
  /** It is the given CIB itself while the site only has to wait. */
  readonly root: XmlElement;
  /** The cluster must refuse the write if one of these resources has started meanwhile. */
  readonly stopped: readonly string[];
  /** What has yet to stop. Empty: this write replaces the definition. */
  readonly active: readonly string[];
}

/** The first write changes the orders, so later calls pass a task whose `expected` is null. */
export function nextWrite(
  root: XmlElement,
  task: ChangeTask,
  context: ClusterContext,
  moment: PlanContext,
): Result<SiteWrite, readonly Problem[]> {
  const { wanted, scope, expected, isForced } = task;
  const tickets = new Set(scope);
  const isInScope: Scope = (ticket) => tickets.has(ticket);
  const definition = newDefinition(root, wanted, context, isInScope);
  if (hasErrors(definition.problems)) return err(definition.problems);
  if (expected !== null && expected !== definitionDigest(definition.before, scope))
    return err([outdated('its resources were changed')]);
  const next = withFormerTies(definition.next, task.formerTickets, isInScope);
  const change = {
    ...definition,
    next,
    root,
    wanted,
    isInScope,
    after: readCluster(next, context),
  };
  const missing = missingTicket(change, moment);
  if (missing !== undefined) return err([outdated(`it no longer holds ${missing}`)]);
  const transition = transitionOf(change, context, moment);
  if (!transition.ok) return transition;
  const { mustStop, active, stopping, interruptions } = transition.value;
  if (!isForced && interruptions.length > 0)
    return err([
      problem(
        'apply-interrupts',
        `the cluster has changed since the plan was made, and this step would now ${interruptions.join(', ')}; add --force to allow that`,
      ),
    ]);
  if (stopping !== null)
    return ok({
      root: isStopping(root, transition.value, moment) ? root : stopping,
      stopped: [],
      active,
    });
  const noted = withSkippedSites(next, task.skippedSites, task.epochMs);
  return ok({ root: withSiteOverrides(noted, wanted.overrides ?? {}), stopped: mustStop, active });
}

/** No ticket has this name, so a resource that needs it does not start. */
const UNFINISHED = 'geo apply is unfinished';

/**
 * Release 0.6.0 sends `prune` to all sites, and then `configure`. The site makes its whole change with the first of them.
 * Until the second, a new resource may be one that another site still runs for another ticket, so it has to wait.
 */
export function taskOfOlderCaller(
  { kind, ...task }: OlderClusterTask,
  root: XmlElement,
  context: ClusterContext,
): ChangeTask {
  const present = new Set(readCluster(root, context).resources.map(({ name }) => name));
  const waiting = kind === 'prune' && context.tickets.size > 1 ? task.wanted.resources : [];
  const formerTickets = Object.fromEntries(
    waiting.flatMap(({ name }) => (present.has(name) ? [] : [[name, [UNFINISHED]]])),
  );
  return { ...task, kind: 'change', expected: null, formerTickets, skippedSites: {}, epochMs: 0 };
}

const outdated = (why: string): Problem =>
  problem(
    'apply-conflict',
    `the plan for this site is outdated, because ${why}; run the command again`,
  );

/** A resource changes its ticket only at a site that holds both, or else it would stop. */
function missingTicket(
  { root, before, after, renames }: SiteChange,
  moment: PlanContext,
): string | undefined {
  const wanted = new Map(after.resources.map(({ name, ticket }) => [name, ticket]));
  const { tickets } = readCib(root, moment).cib;
  const isHeld = (ticket: string): boolean => tickets.get(ticket)?.isGranted === true;
  return before.resources
    .filter(({ ticket }) => isHeld(ticket))
    .map(({ name }) => wanted.get(renames.get(name) ?? name))
    .find((ticket) => ticket !== undefined && !isHeld(ticket));
}
