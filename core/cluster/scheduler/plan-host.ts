/** Plans for a single host: reduces the scheduler's graph to the operations that have to run there. */
import type { Cib } from '../cib/model.ts';
import { operationKey } from '../cib/patch-history.ts';
import {
  type CloneRsc,
  type PrimitiveRsc,
  cloneOf,
  ROLE,
  type Run,
  allPrimitives,
} from './cluster/model.ts';
import type { Action as GraphAction, Task } from './graph/action.ts';
import type { CloneInstances, Notice } from './notification.ts';
import { noticesOf } from './notification-lists.ts';
import type { Action, ResourcePlan, Transition } from './host-plan.ts';
import { decide } from './plan-cluster.ts';
import { describeReason } from './result/describe-reason.ts';
import { type ResourceEntry, resourceEntries } from './result/entries.ts';
import { runnableInOrder } from './result/execute.ts';
import { reasonsForChange, reasonsForNoChange } from './result/why.ts';
import { resourceIdOf } from './resource-state.ts';
import { type ScheduleContext, sceneOf } from './host-state.ts';

/** The operations that bring the resources of this host into their wanted state. */
export function schedule(cib: Cib, context: ScheduleContext): Transition {
  const scene = sceneOf(cib, context);
  for (const { resource, operation } of context.inFlight) {
    const rsc = scene.resources.get(resource);
    if (rsc !== undefined && operation === 'stop') rsc.isStopping = true;
  }
  const plan = decide(scene.run);
  const entries = new Map(
    resourceEntries(scene.run, plan.graph).map((entry) => [entry.rsc, entry]),
  );
  const reasons = new Map(
    allPrimitives(scene.run).map((rsc) => [
      rsc,
      reasonOf(scene.run, rsc, entries.get(rsc) ?? null),
    ]),
  );
  const places = new Map([...scene.resources.keys()].map((id, index) => [id, index]));
  // Stops and demotions keep the order of the graph, everything else follows the order of the resources.
  const place = ({ kind, resource }: Action): number =>
    kind === 'stop' || kind === 'demote' ? 0 : (places.get(resource) ?? 0);
  return {
    resources: [...reasons].map(([rsc, reason]) => ({
      ...planOf(rsc, entries.get(rsc) ?? null),
      now: scene.states.get(resourceIdOf(rsc))?.role ?? 'unknown',
      reason,
    })),
    actions: actionsOf(runnableInOrder(plan), reasons, noticesOf(plan)).toSorted(
      (a, b) => kindOrder.indexOf(a.kind) - kindOrder.indexOf(b.kind) || place(a) - place(b),
    ),
    expired: allPrimitives(scene.run)
      .filter(({ clearFailures }) => clearFailures.size > 0)
      .map(resourceIdOf),
    recheckAtEpochS: scene.run.recheckAtEpochS,
  };
}

/** Probes first, then what takes a resource down, then what brings one up. */
const kindOrder: readonly Action['kind'][] = [
  'probe',
  'cancel',
  'notify',
  'demote',
  'stop',
  'start',
  'promote',
  'monitor',
];

type PlanWithoutState = Omit<ResourcePlan, 'now' | 'reason'>;

function planOf(rsc: PrimitiveRsc, entry: ResourceEntry | null): PlanWithoutState {
  const isUp = rsc.nextRole > ROLE.stopped && rsc.assignedTo !== null;
  return {
    resource: resourceIdOf(rsc),
    group: rsc.parent?.kind === 'group' ? rsc.parent.group.id : null,
    next: !isUp ? 'stopped' : rsc.nextRole === ROLE.promoted ? 'promoted' : 'started',
    isFailed: rsc.isFailed,
    isManaged: rsc.isManaged,
    isBlocked: rsc.isBlocked,
    verb: entry?.verb ?? null,
    isVerbBlocked: entry?.isBlocked ?? false,
  };
}

function reasonOf(run: Run, rsc: PrimitiveRsc, entry: ResourceEntry | null): string {
  if (entry !== null)
    return reasonsForChange(run, entry).join('; ') || describeReason(entry.reason ?? '');
  return reasonsForNoChange(run, rsc).join('; ');
}

const kinds: ReadonlyMap<Task, Action['kind']> = new Map([
  ['start', 'start'],
  ['stop', 'stop'],
  ['promote', 'promote'],
  ['demote', 'demote'],
  ['monitor', 'monitor'],
  ['cancel', 'cancel'],
  ['notify', 'notify'],
]);

function actionsOf(
  ordered: readonly GraphAction[],
  reasons: ReadonlyMap<PrimitiveRsc, string>,
  notices: ReadonlyMap<CloneRsc, CloneInstances>,
): readonly Action[] {
  const real = new Map<GraphAction, string>();
  for (const action of ordered) {
    const { rsc, task, isPseudo } = action;
    if (
      rsc?.kind === 'primitive' &&
      !isPseudo &&
      kinds.has(task) &&
      !delaysTicketLoss(rsc, action)
    ) {
      real.set(action, keyOf(action, rsc));
    }
  }
  return [...real].flatMap(([action, key]) => {
    const { rsc, task, intervalMs } = action;
    const kind = kinds.get(task);
    if (rsc?.kind !== 'primitive' || kind === undefined) return [];
    const isProbe = kind === 'monitor' && intervalMs === 0;
    const operation = kind === 'cancel' || kind === 'probe' ? 'monitor' : kind;
    return [
      {
        key,
        kind: isProbe ? 'probe' : kind,
        resource: resourceIdOf(rsc),
        operation,
        intervalMs,
        isPromoted: rsc.nextRole === ROLE.promoted,
        notice: noticeFor(action, rsc, notices),
        after: waitsFor(action, real),
        reason: isProbe ? 'it is unknown whether it runs here' : (reasons.get(rsc) ?? ''),
      },
    ];
  });
}

const keyOf = ({ task, intervalMs, notify }: GraphAction, rsc: PrimitiveRsc): string =>
  notify === null
    ? operationKey(resourceIdOf(rsc), task === 'cancel' ? 'cancel' : task, intervalMs)
    : `${resourceIdOf(rsc)}_${notify.type}_notify_${notify.operation}`;

/** Notifications before a stop or demotion are skipped when a ticket was lost: a hanging agent must not delay it (R13). */
const delaysTicketLoss = (rsc: PrimitiveRsc, { notify }: GraphAction): boolean =>
  notify?.type === 'pre' &&
  ((notify.operation === 'stop' && rsc.isTicketLost) ||
    (notify.operation === 'demote' && (rsc.isTicketLost || rsc.isPromotionBanned)));

/** The state of the clone's instances, for its agent; monitors do not get it. */
function noticeFor(
  { task, notify }: GraphAction,
  rsc: PrimitiveRsc,
  notices: ReadonlyMap<CloneRsc, CloneInstances>,
): Notice | null {
  const clone = cloneOf(rsc);
  const instances = clone === null || task === 'monitor' ? undefined : notices.get(clone);
  return instances === undefined ? null : { instances, notify };
}

/** Keys of the operations that must end first; steps of groups and clones are resolved to the operations behind them. */
function waitsFor(action: GraphAction, real: ReadonlyMap<GraphAction, string>): readonly string[] {
  const keys = new Set<string>();
  const seen = new Set<GraphAction>([action]);
  const visit = (at: GraphAction): void => {
    for (const { first } of at.before) {
      if (seen.has(first)) continue;
      seen.add(first);
      const key = real.get(first);
      if (key !== undefined) keys.add(key);
      else if (first.isPseudo) visit(first);
    }
  };
  visit(action);
  return [...keys];
}
