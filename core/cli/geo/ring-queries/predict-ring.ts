/** Warns before a command takes the quorum from a ticket, or stops its service through another ticket. */
import { warning, type Problem } from '../../../base/problem.ts';
import type { Here } from '../../../client/here/here.ts';
import { ticketsAfter, type TicketAfter } from '../../../ring/readiness/votes-after.ts';
import { ticketIn } from '../../../ring/report/member-report.ts';
import { ownKnowledge, ownReports } from '../../../client/ring-knowledge.ts';

export const lostQuorums = (tickets: readonly TicketAfter[]): readonly Problem[] =>
  tickets.flatMap(({ outcome, message }) =>
    outcome === 'no-quorum' ? warning('stops-other-service', message) : [],
  );

/** For the stop of the daemon of this host. */
export async function predictStop(here: Here): Promise<readonly Problem[]> {
  const knowledge = await ownKnowledge(here);
  if (knowledge === null) return [];
  const { members, server } = knowledge.ring;
  return lostQuorums(
    ticketsAfter(knowledge, { members: members.map(({ address }) => address), stopped: [server] }),
  );
}

/** For members that were changed in booth.conf by hand. */
export async function predictReload(here: Here): Promise<readonly Problem[]> {
  const knowledge = await ownKnowledge(here);
  return knowledge === null
    ? []
    : lostQuorums(
        ticketsAfter(knowledge, {
          members: knowledge.config.members.map(({ address }) => address.text),
        }),
      );
}

/** For a revoke of the ticket, or its standby. */
export async function predictLoss(here: Here, ticket: string): Promise<readonly Problem[]> {
  const reports = await ownReports(here);
  const others = (reports?.members ?? []).flatMap(({ report, problem }) =>
    problem === null ? (ticketIn(report, ticket)?.alsoStops ?? []) : [],
  );
  return [...new Set(others)].map((other) =>
    warning(
      'stops-other-service',
      `this also stops resources of ticket ${other}, because they depend on ticket ${ticket}`,
    ),
  );
}
