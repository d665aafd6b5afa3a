/** Changes a CIB before a simulation: grants or revokes tickets, takes nodes down. */
import type { Cib, NodeState, TicketState } from '../../cib/model.ts';

export type TicketChange = 'grant' | 'revoke' | 'standby' | 'activate';

/** The CIB with these tickets changed; a missing ticket is created. */
export function withTicketChange(cib: Cib, ids: readonly string[], change: TicketChange): Cib {
  const tickets = new Map(cib.tickets);
  for (const id of ids) {
    const ticket = tickets.get(id) ?? unknownTicket(id);
    tickets.set(id, {
      ...ticket,
      isGranted: change === 'grant' || (change !== 'revoke' && ticket.isGranted),
      isStandby: change === 'standby' || (change !== 'activate' && ticket.isStandby),
    });
  }
  return { ...cib, tickets };
}

const unknownTicket = (id: string): TicketState => ({
  id,
  isGranted: false,
  isStandby: false,
  lastGrantedEpochS: null,
  owner: null,
  expires: null,
  term: null,
  attributes: new Map(),
});

/** The CIB with the node offline; null when the node does not exist. */
export function withNodeDown(cib: Cib, name: string): Cib | null {
  const state = cib.nodeStates.find((one) => one.name === name) ?? null;
  const configured = cib.nodes.find((one) => one.name === name) ?? null;
  if (state === null && configured === null) return null;
  const unseen = { attributes: new Map(), utilization: new Map(), history: [], isRemote: false };
  const down: NodeState = {
    ...(state ?? { ...unseen, id: configured?.id ?? '' }),
    name,
    hasMembership: true,
    isMember: false,
    isControllerOnline: false,
    join: 'down',
    expected: 'down',
  };
  const others = cib.nodeStates.filter((one) => one !== state);
  const index = state === null ? others.length : cib.nodeStates.indexOf(state);
  return { ...cib, nodeStates: others.toSpliced(index, 0, down) };
}
