/** Answers what would happen if a whole location were lost. */
import { areNeighbours, locationsOf } from '../config/locations.ts';
import type { RingMember } from '../config/model.ts';
import { ticketIn } from '../report/member-report.ts';
import { quorumOf } from '../ticket/quorum.ts';
import { otherCopies } from './copies.ts';
import { failoverOutlook, type OutlookFacts } from './failover-outlook.ts';
import type { LocationOutlook } from './outlook-document.ts';
import type { SeenMember } from './reachability.ts';

/** About the location of the holder; undefined: it has none, or the ticket never fails over. */
export function locationOutlook(facts: OutlookFacts): LocationOutlook | undefined {
  const { ring, holder, ticket } = facts;
  const location = holder?.member.location;
  if (location === undefined || ticket.mode === 'manual') return undefined;
  const isOutside = ({ member }: SeenMember): boolean => !areNeighbours(member, { location });
  const present = ring.present.filter(isOutside);
  if (present.length < ring.quorum) {
    const message = votesText(present.length, ring.quorum);
    return { location, sites: [], withinMs: null, obstacle: { cause: 'no-quorum', message } };
  }
  // What the holder and its neighbours have reported about the other sites still counts.
  const seen = ring.seen.filter((one) => one === holder || isOutside(one));
  const voters = ring.present.filter((one) => seen.includes(one));
  const outlook = failoverOutlook({ ...facts, ring: { ...ring, seen, present: voters } });
  return { location, ...outlook, ...lossAt(outlook.sites, facts) };
}

const votesText = (left: number, quorum: number): string =>
  `the other members have only ${String(left)} of the ${String(quorum)} votes that are needed`;

function lossAt(sites: readonly string[], facts: OutlookFacts): Pick<LocationOutlook, 'loss'> {
  // The keeper of the holder may be silent.
  const [maxBytes] = [facts.holder, ...facts.ring.seen].flatMap(
    (one) => ticketIn(one?.report, facts.ticket.ticket)?.keeper?.maxLagBytes ?? [],
  );
  const lags = otherCopies(facts)
    .filter(({ site, state }) => sites.includes(site) && state !== 'sync')
    .map(({ lagBytes }) => lagBytes ?? Infinity);
  if (maxBytes === undefined || lags.length === 0) return {};
  return { loss: { maxBytes, lagBytes: lags.includes(Infinity) ? null : Math.max(...lags) } };
}

/** One sentence for each location whose loss would stop every automatic ticket, even if all other members work. */
export const fatalLocations = (
  members: readonly Pick<RingMember, 'role' | 'location'>[],
): readonly string[] =>
  locationsOf(members).flatMap((location) => {
    const others = members.filter((one) => one.location !== location);
    const head = `the ring would not survive the loss of ${location}`;
    if (others.every(({ role }) => role !== 'site'))
      return `${head}, which has all sites; add a site in another location`;
    if (others.length >= quorumOf(members)) return [];
    const remedy = members.some((one) => one.location === location && one.role !== 'site')
      ? 'put the arbitrator or the witness in a location of its own'
      : 'each location needs less than half of the members, so add votes in a further location';
    return `${head}: ${votesText(others.length, quorumOf(members))}; ${remedy}`;
  });
