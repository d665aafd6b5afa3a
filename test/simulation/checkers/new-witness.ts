/** The manual: a new witness helps with the failover of a ticket only after its holder has reached the store once. */
import type { Observation } from '../../../site/simulation/observation.ts';
import type { Plan } from '../../../site/simulation/plan.ts';

export interface NewWitness {
  readonly observe: (seen: Observation) => void;
  /**
   * A takeover needs a witness that has never acknowledged a lease of the ticket. It needs the witness if a member is
   * missing, or has lost its journal and asks all others for the last state (R15).
   */
  readonly blocks: (ticket: string, isMemberMissing: boolean) => boolean;
}

export function createNewWitness(plan: Plan): NewWitness {
  const witness = plan.hosts.find(({ isWitness }) => isWitness === true)?.name;
  const reached = new Set<string>();
  let hasMemberForgotten = false;
  return {
    observe: (seen) => {
      hasMemberForgotten ||= seen.kind === 'forgot';
      // A deleted object does not vote until an operator has replaced the witness.
      if (seen.kind === 'fault' && seen.item.kind === 'forget' && seen.item.host === witness)
        reached.clear();
      if (seen.kind !== 'sent' || seen.host !== witness) return;
      const { command, request, ticket } = seen.message;
      if (command === 'ack' && request === 'heartbeat') reached.add(ticket);
    },
    blocks: (ticket, isMemberMissing) =>
      witness !== undefined && !reached.has(ticket) && (isMemberMissing || hasMemberForgotten),
  };
}
