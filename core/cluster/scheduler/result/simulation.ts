/** Simulates the next transition for `geo simulate`: the state now, the planned actions, and the state afterwards. */
import type { Cib } from '../../cib/model.ts';
import { type Node, type Role, ROLE, type Run } from '../cluster/model.ts';
import { type Plan, type PlanContext, decide, readRun } from '../plan-cluster.ts';
import { type ResourceEntry, fenceEntries, resourceEntries } from './entries.ts';
import { type Step, execute } from './execute.ts';
import { type Status, settledStatusOf, statusOf } from './status.ts';
import { generalReason, reasonsForChange } from './why.ts';

export interface Simulation {
  readonly current: Status;
  readonly actions: readonly (ResourceChange | Fencing)[];
  readonly executed: readonly Step[];
  readonly revised: Status;
}

export interface ResourceChange {
  readonly action: ResourceEntry['verb'];
  readonly resource: string;
  readonly from: string | null;
  readonly to: string | null;
  readonly fromRole: string | null;
  readonly toRole: string | null;
  readonly blocked: boolean;
  readonly reason: string | null;
  /** For people: the constraint, ticket, failure or option behind the change. Never empty. */
  readonly why: readonly string[];
}

export interface Fencing {
  readonly action: 'Fence';
  readonly node: string;
  readonly operation: 'reboot' | 'off' | 'on';
  readonly reason: string;
}

export function simulate(cib: Cib, context: PlanContext): Simulation {
  const { revised, ...transition } = simulateTransition(cib, context);
  return { ...transition, revised: settledStatusOf(readRun(revised, context)) };
}

/** Only the actions, without the state before and after them. */
export const plannedActions = (cib: Cib, context: PlanContext): Simulation['actions'] =>
  changesOf(decide(readRun(cib, context)));

/** Apart, so that the memory of a large plan is free again before the state afterwards is read. */
function simulateTransition(
  cib: Cib,
  context: PlanContext,
): Omit<Simulation, 'revised'> & { readonly revised: Cib } {
  const run = readRun(cib, context);
  const current = statusOf(run);
  const plan = decide(run);
  const { executed, revised } = execute(plan, cib, true);
  return { current, actions: changesOf(plan), executed, revised };
}

function changesOf(plan: Plan): Simulation['actions'] {
  const { run, graph } = plan;
  const fences = fenceEntries(plan).map(({ node, operation, reason }): Fencing => ({
    action: 'Fence',
    node: node.name,
    operation,
    reason,
  }));
  return [...fences, ...resourceEntries(run, graph).map((entry) => changeOf(run, entry))];
}

const nameOf = (node: Node | null): string | null => node?.name ?? null;

const roleWords: Readonly<Record<Role, string | null>> = {
  [ROLE.unknown]: null,
  [ROLE.stopped]: 'Stopped',
  [ROLE.started]: 'Started',
  [ROLE.unpromoted]: 'Unpromoted',
  [ROLE.promoted]: 'Promoted',
};

/** Roles are given only when the resource is promoted or will be, or when its role gets another name. */
function changeOf(run: Run, entry: ResourceEntry): ResourceChange {
  const { verb, rsc, from, to, fromRole, toRole, isBlocked, reason } = entry;
  const reasons = reasonsForChange(run, entry);
  const isRenamed = fromRole === ROLE.started && toRole === ROLE.unpromoted;
  const hasRoles = isRenamed || fromRole >= ROLE.unpromoted || toRole === ROLE.promoted;
  return {
    action: verb,
    resource: rsc.id,
    from: nameOf(from),
    to: nameOf(to),
    fromRole: hasRoles ? roleWords[fromRole] : null,
    toRole: hasRoles && verb !== 'Stop' ? roleWords[toRole] : null,
    blocked: isBlocked,
    reason,
    why: reasons.length === 0 ? [generalReason(entry)] : reasons,
  };
}
