/** Finds the tickets that this site could give up without leaving their service down. */
import type { RingKnowledge } from '../readiness/reachability.ts';
import { sitesThatCanRun } from '../readiness/ready-sites.ts';
import type { RingVotes } from '../readiness/ring-votes.ts';

/** The tickets of this site for which another site is ready. A site whose report is missing is not. */
export function ticketsWithSuccessor(
  { ring: { tickets } }: RingKnowledge,
  ring: RingVotes,
): readonly string[] {
  const holder = ring.seen.find(({ isSelf }) => isSelf) ?? null;
  return tickets
    .filter(({ leader }) => leader === holder?.address)
    .filter((ticket) => sitesThatCanRun({ ticket, ring, holder }).length > 0)
    .map(({ ticket }) => ticket);
}
