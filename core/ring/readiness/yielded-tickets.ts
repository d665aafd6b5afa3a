/** Decides in which elections this site lets other sites come first. */
import { areNeighbours } from '../config/locations.ts';
import type { TicketConfig } from '../config/model.ts';
import { wouldBeElected } from './failover-outlook.ts';
import {
  ANSWER_MS_MIN,
  contactAgoMs,
  WITHOUT_REPORT_MS,
  type RingKnowledge,
  type SeenMember,
} from './reachability.ts';
import { fitnessOf, otherSites } from './ready-sites.ts';
import type { RingVotes } from './ring-votes.ts';

/**
 * The tickets of which another site would run more of the service, or as much next to the lost holder, and could be elected.
 * Without such a site, waiting would only add to the downtime.
 */
export function ticketsToYield(
  { config, ring: { tickets } }: RingKnowledge,
  ring: RingVotes,
): Set<string> {
  const self = ring.seen.find(({ isSelf }) => isSelf);
  if (self?.member.role !== 'site') return new Set();
  const yielded = tickets.filter((ticket) => {
    const holder = ring.seen.find(({ address }) => address === ticket.leader) ?? null;
    if (ticket.mode === 'manual' || holder === self) return false;
    const facts = { ticket, ring, holder };
    const own = fitnessOf(self, facts);
    const last = holder ?? ring.seen.find(({ address }) => address === ticket.lastHolder);
    const isNearer = (site: SeenMember): boolean =>
      last !== undefined &&
      areNeighbours(site.member, last.member) &&
      !areNeighbours(self.member, last.member) &&
      hasOutlived(
        site,
        last,
        config.tickets.find(({ name }) => name === ticket.ticket),
      );
    const isBetter = (site: SeenMember): boolean =>
      fitnessOf(site, facts) >= (own > 0 && isNearer(site) ? own : own + 1);
    return otherSites(facts).some(
      (site) => !site.isAssumed && isBetter(site) && wouldBeElected(site, facts),
    );
  });
  return new Set(yielded.map(({ ticket }) => ticket));
}

/** The last signs of life of two hosts that have failed together are at most a renewal, or a request for a report, apart. */
function hasOutlived(site: SeenMember, lost: SeenMember, ticket?: TicketConfig): boolean {
  const apartMs = Math.min(WITHOUT_REPORT_MS, (ticket?.renewalMs ?? 0) + ANSWER_MS_MIN);
  return !lost.isThere && (contactAgoMs(lost) ?? 0) - (contactAgoMs(site) ?? Infinity) > apartMs;
}
