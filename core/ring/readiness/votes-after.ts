/** Predicts for every ticket whether enough votes remain after a change of the members, or after one of them stops. */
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

const isMajorityWithout = (all: readonly string[], lost: readonly string[]): boolean =>
  2 * all.filter((one) => !lost.includes(one)).length > all.length;
