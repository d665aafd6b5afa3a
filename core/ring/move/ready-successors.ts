/** Finds the tickets that a site without a guard can give up without leaving their service down. */
import type { RingKnowledge } from '../readiness/reachability.ts';
import { sitesThatCanRun } from '../readiness/ready-sites.ts';
import { ringVotes } from '../readiness/ring-votes.ts';
import type { ReportsDocument } from '../report/heard-reports.ts';

/** Whether this site holds a ticket without a guard. */
export const needsSuccessor = ({ server, members }: ReportsDocument): boolean =>
  (members.find(({ address }) => address === server)?.report?.tickets ?? []).some(
    ({ isHeldHere, obstacles }) => isHeldHere && obstacles.some(({ code }) => code === 'no-guard'),
  );

/** The tickets of this site for which another site is ready. A site whose report is missing is not. */
export function ticketsWithSuccessor(knowledge: RingKnowledge): readonly string[] {
  const ring = ringVotes(knowledge);
  const holder = ring.seen.find(({ isSelf }) => isSelf) ?? null;
  return knowledge.ring.tickets
    .filter(({ leader }) => leader === holder?.address)
    .filter((ticket) => sitesThatCanRun({ ticket, ring, holder }).length > 0)
    .map(({ ticket }) => ticket);
}
