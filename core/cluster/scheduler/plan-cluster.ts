/**
 * The scheduler: makes a plan from a CIB. The same CIB and context always give the
 * same plan.
 */
import type { Cib } from '../cib/model.ts';
import { primitivesOf } from '../cib/query.ts';
import { isConnection } from '../cib/read/resources.ts';
import { connectionsOf } from './cluster/bundle.ts';
import { buildNodes } from './cluster/build-nodes.ts';
import { buildResources, initialScores } from './cluster/build.ts';
import { guestConnectionsOf, leftConnectionsOf } from './cluster/connections.ts';
import { ROLE, type Run, allPrimitives, primitivesIn, rscNamed } from './cluster/model.ts';
import { settingsOf } from './cluster/settings.ts';
import type { Doubts } from './ticket-doubt.ts';
import { orderConfigured, unassignUnmatched } from './graph/configured-orders.ts';
import { createActions } from './graph/create.ts';
import { scheduleFencing } from './graph/fencing.ts';
import { type Graph, newGraph } from './graph/graph.ts';
import { orderInside } from './graph/inside-orders.ts';
import { scheduleMonitors } from './graph/monitors.ts';
import { scheduleNotifications } from './graph/notify.ts';
import { scheduleProbes } from './graph/probes.ts';
import { orderRemotes } from './graph/remote-orders.ts';
import { scheduleUnfencing } from './graph/unfencing.ts';
import { settle } from './graph/settle.ts';
import { readHistories } from './history/read-history.ts';
import { assignAll } from './placement/choose-node.ts';
import { readColocations } from './placement/colocation.ts';
import { applyDiscovery } from './placement/resource-discovery.ts';
import { banFailed } from './placement/failures.ts';
import { placeContainers } from './placement/containers.ts';
import { applyLocations, banEverywhere } from './placement/location.ts';
import { readHealth, readLocations, readStickiness } from './placement/read-locations.ts';
import { byPlacementOrder } from './placement/instance-order.ts';
import { addPromotionScores, nameRole } from './placement/promotion.ts';
import { applyTickets } from './placement/tickets.ts';

export interface PlanContext {
  readonly nowEpochS: number;
  readonly doubts?: Doubts;
  /** Places and promotes instances of clones as Pacemaker 2.1.5 does. */
  readonly isOlderPacemaker?: boolean;
}

export interface Plan {
  readonly run: Run;
  readonly graph: Graph;
}

/** Reads nodes, resources and their history, before anything is decided. */
export function readRun(cib: Cib, context: PlanContext): Run {
  const settings = settingsOf(cib, context.nowEpochS);
  // A site of one host has no further nodes: their resources are treated as any others.
  const isOneHost = cib.isOneHost === true;
  const guests = isOneHost ? [] : guestConnectionsOf(cib);
  const remotes = isOneHost ? [] : primitivesOf(cib).map(({ primitive }) => primitive);
  const implicit = isOneHost ? [] : [...guests, ...cib.bundles.flatMap(connectionsOf)];
  const connections = [...remotes.filter(isConnection), ...implicit];
  const left = isOneHost ? [] : leftConnectionsOf(cib, [...remotes, ...implicit]);
  const nodes = buildNodes(cib, settings, [...connections, ...left]);
  const run: Run = {
    cib,
    nowEpochS: context.nowEpochS,
    settings,
    nodes,
    nodeById: new Map([
      ...nodes.map((node) => [node.name, node] as const),
      ...nodes.map((node) => [node.id, node] as const),
    ]),
    initialScores: initialScores(nodes),
    resources: [],
    rscById: new Map(),
    cloneByChild: new Map(),
    replicas: [],
    hasFenceDevice: primitivesOf(cib).some(({ primitive }) => primitive.class === 'stonith'),
    doubts: context.doubts ?? new Map(),
    isOlderPacemaker: context.isOlderPacemaker ?? false,
    recheckAtEpochS: null,
  };
  buildResources(run, guests);
  readHistories(run);
  return run;
}

/** Makes the plan. The run is modified, so it cannot be used for another plan. */
export function decide(run: Run): Plan {
  const graph = newGraph(run.cib.isOneHost === true);
  holdBackUnsafe(run);
  readColocations(run);
  readLocations(run);
  readHealth(run);
  applyLocations(run);
  if (run.settings.isFencing && !run.hasFenceDevice) {
    stopSurplus(run, graph);
    return { run, graph };
  }
  banSurplus(run);
  for (const rsc of run.resources) applyDiscovery(run, rsc);
  // Tickets come first: a resource that a lost ticket leaves unmanaged gets no stickiness.
  applyTickets(run);
  for (const rsc of run.resources) readStickiness(run, rsc);
  for (const rsc of allPrimitives(run)) banFailed(run, rsc);
  placeContainers(run);
  assignAll(run);
  unassignUnmatched(run);
  for (const rsc of run.resources) createActions(run, graph, rsc);
  scheduleProbes(run, graph);
  for (const rsc of run.resources) orderInside(graph, rsc);
  orderConfigured(run, graph);
  orderRemotes(run, graph);
  scheduleFencing(run, graph);
  scheduleUnfencing(run, graph);
  settle(run, graph);
  scheduleMonitors(run, graph);
  scheduleNotifications(run, graph);
  return { run, graph };
}

/**
 * With fencing enabled but no fence device, a lost node could never be fenced: the cluster does nothing but stop instances
 * above the limits of their clones.
 */
function stopSurplus(run: Run, graph: Graph): void {
  for (const rsc of allPrimitives(run)) rsc.nextRole = ROLE.unknown;
  for (const clone of run.resources) {
    if (clone.kind !== 'clone' || clone.isBundle) continue;
    if (clone.isPromotable) addPromotionScores(run, clone);
    const inOrder = clone.instances.toSorted(byPlacementOrder(run, clone));
    for (const instance of inOrder.slice(clone.max)) {
      if (clone.isPromotable) nameRole(instance);
      for (const rsc of primitivesIn(instance)) rsc.nextRole = ROLE.stopped;
      createActions(run, graph, instance);
    }
  }
}

/** Instances above the limit of their clone must stop, even if they had the best scores. */
function banSurplus(run: Run): void {
  for (const clone of run.resources) {
    if (clone.kind !== 'clone') continue;
    for (const instance of clone.instances) if (instance.isOrphan) banEverywhere(run, instance);
  }
}

/** Bans resources with a constraint that is not understood. */
function holdBackUnsafe(run: Run): void {
  for (const [id, reason] of run.cib.unsafe) {
    const rsc = rscNamed(run, id);
    if (rsc === null) continue;
    banEverywhere(run, rsc);
    for (const one of primitivesIn(rsc)) one.whyNot = reason;
  }
}
