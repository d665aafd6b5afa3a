/** Describes a ticket that a site holds without a quorum, and names that way out when the quorum is lost (R22). */
import { hasNoDaemon, type SeenMember } from '../readiness/reachability.ts';
import type { WithoutQuorum } from '../report/leaseless-report.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { ticketIn } from '../report/member-report.ts';
import type { Verdict } from './explanation.ts';
import { finding, type Finding } from './explanation.ts';
import { forcedGrant } from './gate-text.ts';
import { serviceAt, verdict } from './service-state.ts';
import type { VerdictFacts } from './verdict-facts.ts';

type Facts = Pick<VerdictFacts, 'ticket' | 'ring'>;

const grantAlone = (ticket: string, site: string): string =>
  `${forcedGrant(ticket, site)} --without-quorum`;

/** The site itself knows most. A rival that still runs the service may not have reached it yet. */
function holdingOf({
  ticket: { ticket, withoutQuorum },
  ring,
}: Facts): (WithoutQuorum & { readonly serving: readonly string[] }) | null {
  if (withoutQuorum === undefined) return null;
  const reportOf = (one: SeenMember): SiteTicketReport | undefined =>
    one.isThere ? ticketIn(one.report, ticket) : undefined;
  const [own = withoutQuorum] = ring.seen.flatMap((one) =>
    one.address === withoutQuorum.site && !one.isSelf ? (reportOf(one)?.withoutQuorum ?? []) : [],
  );
  const serving = ring.seen.flatMap((one) =>
    one.address !== own.site && reportOf(one)?.isHeldHere === true ? one.address : [],
  );
  return { ...own, serving, rivals: [...new Set([...own.rivals, ...serving])] };
}

/** null: the ticket is an ordinary one. */
export function soleHolderVerdict(facts: VerdictFacts): Verdict | null {
  const holding = holdingOf(facts);
  if (holding === null) return null;
  const { site, kind, rivals, serving } = holding;
  if (serving.length > 0 && kind !== 'revoked')
    return verdict(
      'up',
      'error',
      `DANGER: HELD TWICE, by ${site} without a quorum and by ${serving.join(' and ')}; choose the site whose data counts`,
    );
  const member = facts.ring.seen.find(({ address, isThere }) => isThere && address === site);
  const { state, text } =
    kind === 'revoked'
      ? verdict('nobody', 'error', `revoked at ${site}`)
      : member === undefined
        ? verdict('unknown', 'error', `unknown: ${site} held it and does not answer`)
        : serviceAt(member, facts);
  if (rivals.length > 0)
    return verdict(
      state,
      'error',
      `DANGER: ${text}, but ${rivals.join(' and ')} may have other data; choose the site whose data counts`,
    );
  return verdict(
    state,
    'error',
    kind === 'manual'
      ? `${text}; UNPROTECTED: the ticket is manual at ${site}, but automatic here`
      : `${text}; WITHOUT QUORUM: no failover, and a lost site that cannot reach ${site} may start it too`,
  );
}

/** The commands are part of the text, and never the next step, because only an operator can know that they are safe. */
export function soleHolderFindings(facts: Facts): readonly Finding[] {
  const holding = holdingOf(facts);
  if (holding === null) return wayOut(facts);
  const { site, kind, rivals, serving, waitsFor } = holding;
  const { ticket } = facts.ticket;
  const revoke = (address: string): string => `geo revoke ${ticket} ${address}`;
  if (kind === 'manual')
    return [
      finding(
        'without-quorum',
        site,
        `no other site starts the service while ${site} holds the ticket as a manual one; to return to automatic failover, run there: ${revoke(site)} && geo booth ticket update ${ticket} mode=automatic && geo booth reload && geo grant ${ticket} ${site} && geo booth sync --activate`,
      ),
    ];
  const others = rivals.join(' and ');
  if (rivals.length > 0)
    return [
      finding(
        'rival-site',
        site,
        `${site} and ${others} may each have writes that the other lacks, so save those first; to keep the data of ${site}: ${[...serving.map(revoke), grantAlone(ticket, site)].join(' && ')}; to keep that of ${others}: ${revoke(site)}`,
      ),
    ];
  const missing =
    waitsFor.length === 0
      ? ''
      : `, and ${waitsFor.join(' and ')} has returned, or has been rebuilt or replaced`;
  return [
    finding(
      'without-quorum',
      site,
      `it was granted without a quorum; it becomes an ordinary ticket again, without a stop, when a quorum answers${missing}`,
    ),
  ];
}

/** This site, if it could run the service alone, and the members that it does not reach; null: the ring has a quorum. */
function lastSite({
  ticket,
  ring,
}: Facts): { readonly site: string; readonly lost: readonly SeenMember[] } | null {
  const site = ring.present.find(({ member, isSelf }) => isSelf && member.role === 'site');
  const lost = ring.seen.filter(({ isThere }) => !isThere);
  const isWanted = ticket.mode === 'automatic' && ticket.term > 0 && ticket.state !== 'nobody';
  return site !== undefined && isWanted && ring.seen.length - lost.length < ring.quorum
    ? { site: site.address, lost }
    : null;
}

const namesOf = (members: readonly SeenMember[]): string =>
  `${members.map(({ address }) => address).join(' and ')} ${members.length === 1 ? 'is' : 'are'}`;

/** The end of the first line. It is empty while a lease lasts, because a short outage needs no operator. */
export function lastSiteText(facts: Facts): string {
  const last = facts.ticket.leaseLeftMs === null ? lastSite(facts) : null;
  // Starting a daemon is the safe way to a quorum.
  if (last === null || last.lost.some(hasNoDaemon)) return '';
  return `; only if ${namesOf(last.lost)} switched off: ${grantAlone(facts.ticket.ticket, last.site)}`;
}

function wayOut(facts: Facts): readonly Finding[] {
  const last = lastSite(facts);
  if (last === null) return [];
  const message = `if ${namesOf(last.lost)} gone, this site can run the service alone; if another site still runs it, it then runs twice: ${grantAlone(facts.ticket.ticket, last.site)}`;
  return [finding('no-quorum', last.site, message)];
}
