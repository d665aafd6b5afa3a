/** Predicts for every ticket whether enough votes remain after a change of the members, or after one of them stops. */
import { ticketIn } from '../report/member-report.ts';
import { linkState } from './links.ts';
import { udpWorks } from './paths.ts';
import { onlyVotes, type RingKnowledge, type SeenMember } from './reachability.ts';
import { ringVotes } from './ring-votes.ts';

export interface VoterChange {
  /** The addresses of all members after the change. A new one is expected to answer. */
  readonly members: readonly string[];
  /** They remain members, but no longer answer. */
  readonly stopped?: readonly string[];
}

export interface TicketAfter {
  readonly ticket: string;
  readonly outcome: 'unchanged' | 'no-failover' | 'no-quorum';
  readonly message: string;
}

/** Leaves out the tickets that need no quorum now, or have none to lose. */
export function ticketsAfter(
  knowledge: RingKnowledge,
  { members, stopped = [] }: VoterChange,
): readonly TicketAfter[] {
  const { seen, present, withoutDatagrams } = ringVotes(knowledge);
  const before = knowledge.ring.members.map(({ address }) => address);
  return knowledge.ring.tickets.flatMap(
    ({ ticket, mode, state, term, leader, withoutQuorum }): readonly TicketAfter[] => {
      if (mode === 'manual' || state === 'nobody' || term === 0 || withoutQuorum !== undefined)
        return [];
      const holder = present.find(
        ({ address }) => address === leader && !stopped.includes(address),
      );
      const isHeard = (one: SeenMember): boolean =>
        holder === undefined ||
        one === holder ||
        linkState(holder, one) !== 'down' ||
        (udpWorks(holder, one) === null && onlyVotes(knowledge.reports.members, one.address));
      const silent = seen
        .filter((one) => !present.includes(one) || withoutDatagrams.includes(one) || !isHeard(one))
        .map(({ address }) => address)
        .filter((one) => before.includes(one));
      if (!isMajorityWithout(before, silent)) return [];
      const lost = members.filter((one) => silent.includes(one) || stopped.includes(one));
      if (!isMajorityWithout(members, lost)) {
        const effect =
          holder === undefined
            ? `no site could take over ticket ${ticket}`
            : `the service of ticket ${ticket} would stop at ${holder.address}`;
        return [
          {
            ticket,
            outcome: 'no-quorum',
            message: `${effect}: there would be no quorum without the vote of ${lost.join(' or ')}`,
          },
        ];
      }
      if (holder === undefined) return [];
      const runs = `${holder.address} keeps ticket ${ticket}`;
      return [
        isMajorityWithout(members, [...lost, holder.address])
          ? { ticket, outcome: 'unchanged', message: runs }
          : {
              ticket,
              outcome: 'no-failover',
              message: `${runs}, but a failover would have no quorum`,
            },
      ];
    },
  );
}

/** Says for each ticket whose writes would stop without these members why they would. */
export function lackOfCopies(
  knowledge: RingKnowledge,
  removed: readonly string[],
): readonly string[] {
  const sites = ringVotes(knowledge).seen.filter(({ member }) => member.role === 'site');
  const left = sites.filter(({ address }) => !removed.includes(address)).length;
  return knowledge.ring.tickets.flatMap(({ ticket }) => {
    const needed = Math.max(
      ...sites.map(({ report }) => ticketIn(report, ticket)?.keeper?.minCopies ?? 1),
    );
    return left < sites.length && left < needed && needed > 1
      ? `all writes of ticket ${ticket} would wait, because its min-copies of ${String(needed)} is more than the sites that remain; lower it first`
      : [];
  });
}

const isMajorityWithout = (all: readonly string[], lost: readonly string[]): boolean =>
  2 * all.filter((one) => !lost.includes(one)).length > all.length;
