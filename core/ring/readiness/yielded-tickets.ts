/** Decides in which elections this site lets other sites come first. */
import { wouldBeElected } from './failover-outlook.ts';
import type { RingKnowledge } from './reachability.ts';
import { fitnessOf, otherSites } from './ready-sites.ts';
import type { RingVotes } from './ring-votes.ts';

/**
 * The tickets of which another site would run more of the service, and could be elected. Without such a site, waiting
 * would only add to the downtime.
 */
export function ticketsToYield({ ring: { tickets } }: RingKnowledge, ring: RingVotes): Set<string> {
  const self = ring.seen.find(({ isSelf }) => isSelf);
  if (self?.member.role !== 'site') return new Set();
  const yielded = tickets.filter((ticket) => {
    const holder = ring.seen.find(({ address }) => address === ticket.leader) ?? null;
    if (ticket.mode === 'manual' || holder === self) return false;
    const facts = { ticket, ring, holder };
    const own = fitnessOf(self, facts);
    return otherSites(facts).some(
      (site) => !site.isAssumed && fitnessOf(site, facts) > own && wouldBeElected(site, facts),
    );
  });
  return new Set(yielded.map(({ ticket }) => ticket));
}
