/** Explains why a resource of a lost ticket has not stopped yet. */
import type { UndrainedResource } from '../../core/cluster/cib/cluster-report.ts';
import type { ResourcePlan } from '../../core/cluster/scheduler/host-plan.ts';
import { hostCib } from '../../core/cluster/scheduler/host-cib.ts';
import { whyUnmanaged } from '../../core/cluster/scheduler/ticket-loss/cannot-stop.ts';
import type { EmbeddedState, Underway } from './state.ts';
import { secondsText } from '../../core/base/span.ts';

/** The reason for each of the resources, in the same order. */
export function undrained(
  state: EmbeddedState,
  resources: readonly string[],
): readonly UndrainedResource[] {
  const plans = new Map(state.walk.transition.resources.map((plan) => [plan.resource, plan]));
  const underWay = new Map([...state.underWay.values()].map((one) => [one.resource, one]));
  return resources.map((resource) => {
    const plan = plans.get(resource) ?? null;
    const isBlocked = plan === null || plan.isBlocked || !plan.isManaged;
    return { resource, reason: reasonOf(state, underWay.get(resource) ?? null, plan), isBlocked };
  });
}

function reasonOf(
  state: EmbeddedState,
  underWay: Underway | null,
  plan: ResourcePlan | null,
): string {
  if (underWay !== null && underWay.intervalMs === 0) {
    const since = new Date(underWay.begunEpochMs).toISOString();
    const limit = secondsText(underWay.timeoutMs);
    const what = underWay.operation === 'monitor' ? 'probe' : underWay.operation;
    return `its ${what} has been running since ${since} (timeout ${limit})`;
  }
  if (plan === null) return 'it is no longer configured';
  if (plan.isBlocked)
    return `${plan.reason}; fix the cause, then run: geo resource cleanup ${plan.resource}`;
  if (!plan.isManaged)
    return `it is not managed: ${unmanagedBy(state, plan.resource) ?? plan.reason}`;
  return plan.now === 'unknown' ? 'its state is still unknown' : 'it is waiting to be stopped';
}

/** The setting that makes the cluster leave the resource alone; null: there is none. */
function unmanagedBy({ cib, node, members }: EmbeddedState, resource: string): string | null {
  const member = members.get(resource);
  if (member === undefined) return null;
  return whyUnmanaged(hostCib(cib, { node: node.name, inFlight: [] }), member);
}
