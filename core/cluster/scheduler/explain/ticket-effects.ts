/** Predicts what a change of the configuration does to the services of all tickets. */
import { withoutNumber } from '../cluster/model.ts';
import { membersOf, metaOf } from '../host-primitives.ts';
import type { PlanContext } from '../plan-cluster.ts';
import type { ResourceChange } from '../result/simulation.ts';
import { ticketsByResource } from '../ticket-loss/dependents.ts';
import { sideEffects, type Change } from './side-effects.ts';

export interface TicketEffects {
  /** Actions such as `stop web`, on resources that the change is not about. */
  readonly stopped: readonly { readonly ticket: string; readonly actions: readonly string[] }[];
  /** Resources that lose their last ticket, or that would start or be promoted without one. */
  readonly untied: readonly { readonly resource: string; readonly formerTicket: string | null }[];
}

const INTERRUPTIONS: ReadonlySet<ResourceChange['action']> = new Set(['Stop', 'Demote', 'Restart']);

export function ticketEffects(change: Change, context: PlanContext): TicketEffects {
  const [before, after] = [ticketsByResource(change.before), ticketsByResource(change.after)];
  const stopped = new Map<string, string[]>();
  const untied = new Map(
    membersOf(change.after).flatMap((member): [string, string | null][] => {
      const id = withoutNumber(member.primitive.id);
      const [ticket] = before.get(id) ?? [];
      const isDisabled = metaOf(change.after, member, 'target-role')?.toLowerCase() === 'stopped';
      return ticket === undefined || after.has(id) || isDisabled ? [] : [[id, ticket]];
    }),
  );
  for (const { action, resource: instance } of sideEffects(
    { ...change, intended: new Set() },
    context,
  )) {
    const resource = withoutNumber(instance);
    const tickets = before.get(resource) ?? [];
    if ((action === 'Start' || action === 'Promote') && !after.has(resource))
      untied.set(resource, tickets[0] ?? null);
    if (!INTERRUPTIONS.has(action) || change.intended.has(resource)) continue;
    for (const ticket of tickets.filter(
      (one) => change.before.tickets.get(one)?.isGranted === true,
    ))
      stopped.set(ticket, [...(stopped.get(ticket) ?? []), `${action.toLowerCase()} ${resource}`]);
  }
  return {
    stopped: [...stopped].map(([ticket, actions]) => ({ ticket, actions })),
    untied: [...untied].map(([resource, formerTicket]) => ({ resource, formerTicket })),
  };
}
