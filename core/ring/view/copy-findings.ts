/** Shows what a failover would lose, and which copies of the data need attention. */
import { sizeText } from '../../base/byte-size.ts';
import { kindOf } from '../../base/data-kind-name.ts';
import { areNeighbours } from '../config/locations.ts';
import { behindText, copyOf, otherCopies, type CopyFacts } from '../readiness/copies.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import { ticketIn } from '../report/member-report.ts';
import { databasesOf } from './databases.ts';
import { finding, type Finding } from './explanation.ts';

/** What a failover to one of these sites would lose; empty: no agent has said it. `lost`: a location that fails with the holder. */
export function dataLossText(
  sites: readonly SeenMember[],
  facts: CopyFacts,
  lost?: string,
): string {
  const copies = sites.map((site) => copyOf(site, facts));
  if (copies.every((one) => one?.state === 'sync')) return 'in sync';
  const lags = copies.flatMap((one) => (one?.state === 'async' ? (one.lagBytes ?? 0) : []));
  if (lags.length === 0) return '';
  const size = sizeText(Math.max(...lags));
  // Only with `replication: nearby` does a keeper allow a lag and yet have a synchronous standby.
  const source = facts.ring.present.find(
    (one) =>
      !areNeighbours(one.member, { location: lost }) &&
      copyOf(one, facts)?.state === 'sync' &&
      ticketIn(one.report, facts.ticket.ticket)?.keeper?.maxLagBytes !== undefined,
  );
  return source
    ? `would fetch ${size} from ${source.address}`
    : `asynchronous: would lose ${size} now`;
}

/** The cause may have to be repaired before a new copy. */
function whyUnusable(address: string, { ring, ticket }: CopyFacts): string {
  const site = ring.seen.find((one) => one.address === address);
  const reported = site?.isThere === true ? ticketIn(site.report, ticket.ticket) : undefined;
  return (
    reported?.obstacles.find(({ code }) => code === 'copy-unusable')?.message ??
    'the copy of the data at this site can no longer follow the holder'
  );
}

export function copyFindings(facts: CopyFacts): readonly Finding[] {
  const { ticket } = facts.ticket;
  return otherCopies(facts).flatMap((copy) => {
    if (copy.state === 'unusable') {
      const message = whyUnusable(copy.site, facts);
      const data = databasesOf(facts).databases?.find(({ kind }) => kind !== undefined);
      const next = `geo ${kindOf(data)} standby ${ticket} --replace-data`;
      return [finding('copy-unusable', copy.site, message, next)];
    }
    if (!copy.isBehind) return [];
    const outlook =
      facts.holder?.isThere === true
        ? `it cannot take over until it has caught up${copy.state === 'absent' ? ', and it receives nothing from the holder' : ''}`
        : 'it does not take over, because it lacks acknowledged writes; bring back the site that has them, or accept their loss with a forced grant';
    return [finding('copy-behind', copy.site, `${behindText(copy)}: ${outlook}`)];
  });
}
