/** If a majority has lost its journals since the last lease, nobody can rule out a revoke, and only an operator can grant the ticket (R15). */
import type { Plan } from '../../../site/simulation/plan.ts';
import type { Observation } from '../../../site/simulation/observation.ts';

export function createForgetfulMajority({ tickets, hosts }: Plan) {
  const forgetful = new Map(tickets.map(({ name }) => [name, new Set<string>()]));
  return {
    observe: (seen: Observation): void => {
      if (seen.kind === 'forgot') for (const members of forgetful.values()) members.add(seen.host);
      // reload.md: a ticket that is removed and added again may need a grant.
      if (seen.kind === 'fault' && seen.item.kind === 'reload' && seen.item.values === null)
        forgetful.get(seen.item.ticket)?.add(seen.item.host);
      if (
        seen.kind === 'sent' &&
        (seen.message.command === 'heartbeat' || seen.message.command === 'ack')
      )
        forgetful.get(seen.message.ticket)?.delete(seen.host);
    },
    blocks: (ticket: string): boolean => (forgetful.get(ticket)?.size ?? 0) > hosts.length / 2,
  };
}
