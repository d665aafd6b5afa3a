/** Reads the tickets from the CIB, for the ring at its start. */
import type { Cib, TicketState } from '../../core/cluster/cib/model.ts';
import { parseInteger } from '../../core/cluster/cib/value.ts';
import { ticketOwnNames } from '../../core/ring/member/geo-attributes.ts';
import type { ClusterTicket } from '../../core/ring/member/ports.ts';

/** The tickets among `asked` that the CIB knows. Attributes that booth itself uses are not geo attributes. */
export const storedTickets = (
  cib: Cib,
  asked: readonly string[],
): ReadonlyMap<string, ClusterTicket> =>
  new Map(
    asked.flatMap((name) => {
      const stored = cib.tickets.get(name);
      return stored === undefined ? [] : [[name, clusterTicket(stored)] as const];
    }),
  );

const clusterTicket = (stored: TicketState): ClusterTicket => ({
  granted: stored.isGranted,
  standby: stored.isStandby,
  owner: parseInteger(stored.owner),
  expiresEpochSecs: parseInteger(stored.expires),
  term: parseInteger(stored.term),
  attributes: new Map([...stored.attributes].filter(([name]) => !ticketOwnNames.has(name))),
});
