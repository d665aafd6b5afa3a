/**
 * Changes the cluster of a site in one piece. A resource that the new definition lacks has no constraints left, so the old
 * definition must order its stop:
 *
 * 1. While something runs that has to stop, it gets a temporary stop in the old definition.
 * 2. Once all of that has stopped, one write replaces the definition, and the cluster starts what is missing.
 *
 * Where nothing runs, only the second write is needed. If the process dies before it, the stops end, and the site
 * continues with the old definition.
 */
import { err, hasErrors, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { startFindings } from '../../cluster/cib/edit/document.ts';
import {
  TEMPORARY_STOP_S,
  temporaryStopsIn,
  withTemporaryStops,
} from '../../cluster/cib/edit/temporary-stop.ts';
import type { Cib } from '../../cluster/cib/model.ts';
import { readCib } from '../../cluster/cib/read/read.ts';
import { activeAmong } from '../../cluster/scheduler/active-resources.ts';
import { withoutNumber } from '../../cluster/scheduler/cluster/model.ts';
import { hostCib } from '../../cluster/scheduler/host-cib.ts';
import type { PlanContext } from '../../cluster/scheduler/plan-cluster.ts';
import { plannedActions, type ResourceChange } from '../../cluster/scheduler/result/simulation.ts';
import { isRunning, resourcesOf } from '../../cluster/scheduler/shown-resources.ts';
import type { XmlElement } from '../../cluster/xml/element.ts';
import { dataResourceId, type FoundCluster, type WantedSite } from '../model.ts';
import { operationsText } from '../parts.ts';
import type { Scope } from './match-cluster.ts';
import type { NewDefinition } from './new-definition.ts';
import { type ClusterContext, haltIn } from './read-cluster.ts';
import { withFollowers, withOrders } from './start-order.ts';
import { STORAGE_AGENT } from '../../cluster/scheduler/ticket-loss/replication.ts';

export interface SiteChange extends NewDefinition {
  /** The CIB that the site has, with its status. */
  readonly root: XmlElement;
  /** What `next` contains. */
  readonly after: FoundCluster;
  readonly wanted: WantedSite;
  readonly isInScope: Scope;
}

export interface Transition {
  /** The old names of the resources that must not run when the definition is replaced. */
  readonly mustStop: readonly string[];
  /** Those of them that may still run. */
  readonly active: readonly string[];
  /** The old definition with the temporary stops; null: nothing has to stop. */
  readonly stopping: XmlElement | null;
  /** What needs `--force`, such as `restart web`. */
  readonly interruptions: readonly string[];
}

export function modelOf(
  root: XmlElement,
  { isPacemaker }: ClusterContext,
  moment: PlanContext,
): Cib {
  const { cib } = readCib(root, moment);
  const [node] = cib.nodeStates;
  return isPacemaker || node === undefined ? cib : hostCib(cib, { node: node.name, inFlight: [] });
}

const HARMLESS: ReadonlySet<ResourceChange['action']> = new Set(['Start', 'Promote', 'Reload']);

/** Fails if the cluster would not stop what has to stop. */
export function transitionOf(
  change: SiteChange,
  context: ClusterContext,
  moment: PlanContext,
): Result<Transition, readonly Problem[]> {
  const { root, next, before, retired } = change;
  const actionsIn = (one: XmlElement): readonly ResourceChange[] =>
    plannedActions(modelOf(one, context, moment), moment).flatMap((action) =>
      action.action === 'Fence' || HARMLESS.has(action.action)
        ? []
        : { ...action, resource: withoutNumber(action.resource) },
    );
  const keyOf = ({ action, resource, from, to }: ResourceChange): string =>
    JSON.stringify([action, resource, from, to]);
  const due = new Set(actionsIn(root).map(keyOf));
  const isCaused = (action: ResourceChange): boolean => !due.has(keyOf(action));
  const afterwards = actionsIn(next).filter(isCaused);
  const { cib } = readCib(root, moment);
  const running = new Set(
    resourcesOf(cib, moment.nowEpochS).flatMap((one) => (isRunning(one) ? one.id : [])),
  );
  const changed = withNewParameters(change);
  const mustStop = withStorageUsers(before, [
    ...retired,
    ...afterwards.flatMap((one) => (/^(?:Stop|Restart)$/.test(one.action) ? one.resource : [])),
    // One that starts just now would later be stopped with parameters that it has not started with.
    ...changed.filter((name) => !running.has(name)),
    ...[...temporaryStopsIn(root)].flatMap(([name, endS]) => (endS > moment.nowEpochS ? name : [])),
  ]);
  const active = activeAmong(root, mustStop, moment);
  const stopping = active.length === 0 ? null : withStops(change, new Set(mustStop), moment);
  const stops = stopping === null ? [] : actionsIn(stopping).filter(({ blocked }) => !blocked);
  // A cluster that does not manage a resource now would restart it later, without anybody's consent.
  const stopSet = new Set(mustStop);
  const unplanned = changed.filter((name) => running.has(name) && !stopSet.has(name));
  const trial = withTemporaryStops(root, new Set(unplanned), moment.nowEpochS);
  const possible = unplanned.length === 0 ? [] : actionsIn(trial).filter(({ blocked }) => !blocked);
  const stopped = new Set([...stops, ...possible].map(({ resource }) => resource));
  const stuck = [...active, ...unplanned].filter((one) => running.has(one) && !stopped.has(one));
  if (stuck.length > 0) return err([wouldNotStop(stuck)]);
  const interruptions = interruptionsOf(change, stops.filter(isCaused), afterwards);
  return ok({
    mustStop,
    active,
    stopping,
    interruptions: [...interruptions, ...resumed(change, cib)],
  });
}

/** `stops`: under the old definition. `afterwards`: what the new one would do to the resources that run now. */
function interruptionsOf(
  change: SiteChange,
  stops: readonly ResourceChange[],
  afterwards: readonly ResourceChange[],
): readonly string[] {
  const { renames, retired, after } = change;
  const kept = new Set(after.resources.map(({ name }) => name));
  const verbs = new Map(
    stops.map(({ resource }) => [renames.get(resource) ?? resource, 'restart']),
  );
  const waiting = awaitingPromotion(change);
  for (const { action, resource } of afterwards.filter((one) => !renames.has(one.resource)))
    if (waiting.has(resource)) verbs.set(resource, 'restart');
    else if (action === 'Stop' || !verbs.has(resource)) verbs.set(resource, action.toLowerCase());
  for (const name of retired) if (verbs.has(name) && !kept.has(name)) verbs.set(name, 'stop');
  return [...verbs].map(([name, verb]) => `${verb} ${name}`);
}

/** The scheduler cannot foresee the promotion of a new clone, whose agent has set no score yet, or the starts after it. */
function awaitingPromotion({ before, after }: SiteChange): ReadonlySet<string> {
  const old = new Set(before.resources.map(({ name }) => name));
  const clones = after.resources.filter(
    (one) => !old.has(one.name) && haltIn(one) === null && one.clone?.['promotable'] !== undefined,
  );
  return withFollowers(
    after.resources,
    clones.map(({ name }) => name),
  );
}

const wouldNotStop = (names: readonly string[]): Problem =>
  problem(
    'apply-conflict',
    `${names.join(', ')} must stop for this change, but the cluster would not do that now; end its maintenance mode, manage the resources again, or clean up their failures; "geo status --full" there shows the cause`,
  );

function withNewParameters({ before, after }: SiteChange): readonly string[] {
  const wanted = new Map(
    after.resources.map((one) => [one.name, operationsText([one.parameters])]),
  );
  return before.resources.flatMap(({ name, parameters }) =>
    wanted.has(name) && wanted.get(name) !== operationsText([parameters]) ? name : [],
  );
}

/** A service keeps its files open, so it must stop before its storage does, even if it will no longer need it. */
function withStorageUsers({ resources }: FoundCluster, names: readonly string[]): string[] {
  const stopped = new Set(names);
  const storage = resources.filter(
    ({ name, agent }) => stopped.has(name) && STORAGE_AGENT.test(agent),
  );
  return [
    ...new Set([
      ...names,
      ...withFollowers(
        resources,
        storage.map(({ name }) => name),
      ),
    ]),
  ];
}

/** A resource that already has all it needs by the new definition gets its new order now, so that it keeps running. */
function withStops(
  { root, before, wanted, isInScope }: SiteChange,
  mustStop: ReadonlySet<string>,
  { nowEpochS }: PlanContext,
): XmlElement {
  const tickets = new Map([
    ...before.resources.map(({ name, ticket }) => [name, ticket] as const),
    ...before.databases.map((data) => [dataResourceId(data), data.ticket] as const),
  ]);
  const waiting = withFollowers(wanted.resources, [
    ...mustStop,
    ...wanted.resources.flatMap(({ name }) => (tickets.has(name) ? [] : name)),
  ]);
  const staying = wanted.resources.filter(
    ({ name, ticket, after }) =>
      isInScope(ticket) &&
      !waiting.has(name) &&
      after.every((first) => tickets.get(first) === tickets.get(name)),
  );
  const listed = new Set([...wanted.resources.map(({ name }) => name), ...mustStop]);
  const findings = startFindings();
  const ordered = withOrders(root, staying, listed, findings);
  return withTemporaryStops(hasErrors(findings.list) ? root : ordered, mustStop, nowEpochS);
}

/** The file overrules an operator who has halted a resource at the holder. */
function resumed({ before, after, renames }: SiteChange, { tickets }: Cib): readonly string[] {
  const halts = new Map(after.resources.map((one) => [one.name, haltIn(one)]));
  return before.resources.flatMap((one) => {
    const [name, halt] = [renames.get(one.name) ?? one.name, haltIn(one)];
    const isResumed = halt !== null && halts.has(name) && halts.get(name) !== halt;
    return isResumed && tickets.get(one.ticket)?.isGranted === true
      ? `resume the ${halt} resource ${name}`
      : [];
  });
}

/** True while the temporary stops in the CIB cover these resources for long enough. */
export function isStopping(
  root: XmlElement,
  { mustStop }: Transition,
  { nowEpochS }: PlanContext,
): boolean {
  const ends = temporaryStopsIn(root);
  return mustStop.every((name) => (ends.get(name) ?? 0) > nowEpochS + (TEMPORARY_STOP_S * 2) / 3);
}
