/** Answers what would happen if the holder of a ticket died now: which sites would take over and when, or why none would. */
import type { TicketConfig } from '../config/model.ts';
import { areNeighbours } from '../config/locations.ts';
import { isWitness } from '../config/witness-address.ts';
import { databaseTroubles } from '../report/database-troubles.ts';
import { longestElectionMs, splitVoteMs } from '../ticket/election-retry.ts';
import { standsAfterMs } from '../ticket/election-times.ts';
import { shortestLeaseMs } from '../ticket/lease-times.ts';
import { allBehindText, copyOf, refusalsOfRing } from './copies.ts';
import { contactIn, ticketIn, type Obstacle } from '../report/member-report.ts';
import { linkState } from './links.ts';
import { udpBlocks, udpBlockText, udpWorks } from './paths.ts';
import { ruleOf } from './obstacles.ts';
import type { FailoverOutlook } from './outlook-document.ts';
import { isRefused, onlyVotes, WITHOUT_REPORT_MS, type SeenMember } from './reachability.ts';
import {
  failoverReadiness,
  fitnessOf,
  hasCurrentReport,
  isOutdated,
  otherSites,
  sitesThatCanRun,
  wouldServe,
  wouldStand,
  type SiteFacts,
} from './ready-sites.ts';

export interface OutlookFacts extends SiteFacts {
  readonly config: TicketConfig;
}

/** The waits are counted by clocks that may be a little slow. */
export const SLOW_CLOCK = 1.01;

type Cause = NonNullable<FailoverOutlook['obstacle']>['cause'];

const none = (cause: Cause, message: string): FailoverOutlook => ({
  sites: [],
  withinMs: null,
  obstacle: { cause, message },
});

export function failoverOutlook(facts: OutlookFacts): FailoverOutlook {
  const { ticket, ring, holder } = facts;
  if (ticket.mode === 'manual') return none('manual', 'no automatic failover (manual ticket)');
  if (ticket.pause !== undefined) return none('paused', PAUSED);
  const [refusal] = refusalsOfRing(ticketIn(holder?.report, ticket.ticket));
  if (refusal !== undefined) return none('no-site', refusal.message.replace(/, so .*/, ''));
  const able = sitesThatCanRun(facts).filter((site) => !isStillStopping(site, facts));
  const elected = goingFirst(
    able.filter((site) => wouldBeElected(site, facts)),
    facts,
  );
  const [stopping, waitMs] = [otherStoppingSite(facts), gateWaitMs(facts)];
  const isOpen = stopping === undefined && waitMs !== Infinity;
  if (elected.length === 0) return withoutElected(able, isOpen, facts);
  for (const site of ring.present.filter((one) => one !== holder && !able.includes(one))) {
    const why = whyNotYielding(site, elected, facts);
    if (why !== null)
      return {
        ...none('no-site', `${site.address} is not ready, but may take over first because ${why}`),
        ...(isOpen && { unreadySites: [site, ...elected].map(({ address }) => address) }),
      };
  }
  if (stopping !== undefined)
    return none(
      'paused',
      `a failover would wait until ${stopping} confirms that nothing runs there`,
    );
  if (waitMs === Infinity) return none('paused', PAUSED);
  const ordered = nearestOf(elected, facts).toSorted(
    (a, b) => standsMs(a, facts) - standsMs(b, facts),
  );
  const firstMs = Math.min(...ordered.map((site) => standsMs(site, facts)));
  return {
    sites: ordered.map(({ address }) => address),
    withinMs:
      Math.ceil(Math.max(firstMs, waitMs) * SLOW_CLOCK) +
      electionMs(facts.config, electionScene(facts)) +
      Math.max(
        ...ordered.map(({ report }) => ticketIn(report, ticket.ticket)?.keeper?.takeoverMs ?? 0),
      ),
    obstacle: null,
  };
}

/** A site of an earlier release, or with other labels, gives the neighbours of the holder no head start. */
function nearestOf(sites: readonly SeenMember[], facts: OutlookFacts): readonly SeenMember[] {
  const near = sites.filter(({ member }) => areNeighbours(member, facts.holder?.member));
  const firstMs = Math.min(...near.map((site) => standsMs(site, facts)));
  return sites.filter((site) => near.includes(site) || standsMs(site, facts) <= firstMs);
}

/** A site with an older definition lets the others go first, if its release can do that and it gets their reports. */
function goingFirst(sites: readonly SeenMember[], facts: SiteFacts): readonly SeenMember[] {
  const current = sites.filter((site) => !isOutdated(site, facts));
  const yields = ({ report }: SeenMember): boolean =>
    report?.knowsSkippedSites === true &&
    current.some(({ address }) => contactIn(report, address)?.isAnswering !== false);
  return sites.filter((site) => current.includes(site) || !yields(site));
}

/** `isOpen`: no site that still stops the service would keep the next holder from starting it. */
function withoutElected(
  able: readonly SeenMember[],
  isOpen: boolean,
  facts: OutlookFacts,
): FailoverOutlook {
  const outlook =
    able.length === 0 ? withoutReadySite(facts) : none('no-quorum', withoutQuorumText(able, facts));
  const unready = isOpen && outlook.obstacle?.cause !== 'unconfirmed' ? lastResorts(facts) : [];
  return unready.length === 0 ? outlook : asLastResort(unready, facts);
}

function withoutReadySite(facts: SiteFacts): FailoverOutlook {
  const others = otherSites(facts);
  if (others.length === 0) return none('no-site', 'there is no other site');
  const blocked = blockedText(
    others.filter((site) => lacksVotes(site, facts)),
    facts,
  );
  if (blocked !== null) return none('no-quorum', blocked);
  const unreported = others.find(
    (site) => votesWithoutReport(site, facts) && copyOf(site, facts)?.isBehind !== true,
  );
  if (unreported !== undefined) return withoutReport(unreported, facts);
  const invalid = ownFault(others, facts);
  return none('no-site', allBehindText(facts) || (invalid ? faultText(invalid) : NONE_READY));
}

const NONE_READY = 'no other site is ready';

export interface SiteFault extends Obstacle {
  readonly member: string;
}

const faultsOf = (sites: readonly SeenMember[], facts: SiteFacts): readonly SiteFault[] =>
  sites.flatMap((site) =>
    failoverReadiness(site, facts).obstacles.map((one) => ({ ...one, member: site.address })),
  );

/** The first obstacle that concerns the service or its data, and so belongs on the first line. */
const ownFault = (sites: readonly SeenMember[], facts: SiteFacts): SiteFault | undefined =>
  faultsOf(sites, facts).find(
    ({ code }) => code === 'resource-invalid' || Object.hasOwn(databaseTroubles, code),
  );

const faultText = ({ member, code, message }: SiteFault): string =>
  `${member} is not ready: ${message.replace(code === 'resource-invalid' ? /; fix that.*/ : /; .*/, '')}`;

/** The obstacle that the message of an outlook quotes; undefined: it quotes none. */
export const quotedFault = (
  { obstacle }: FailoverOutlook,
  facts: SiteFacts,
): SiteFault | undefined =>
  faultsOf(otherSites(facts), facts).find((one) => faultText(one) === obstacle?.message);

/** Sites that are not ready, and would win the election because no ready site can. They are ranked as in `yielded-tickets.ts`. */
function lastResorts(facts: SiteFacts): readonly SeenMember[] {
  const sites = otherSites(facts).filter(
    (site) =>
      wouldServe(site, facts) && wouldBeElected(site, facts) && !isStillStopping(site, facts),
  );
  const best = Math.max(...sites.map((site) => fitnessOf(site, facts)));
  return sites.filter((site) => fitnessOf(site, facts) === best);
}

function asLastResort(sites: readonly SeenMember[], facts: SiteFacts): FailoverOutlook {
  const fault = ownFault(sites, facts);
  const [ready] = sitesThatCanRun(facts);
  const otherwise = ready === undefined ? NONE_READY : 'no ready site would have a quorum';
  return {
    ...none('no-site', fault ? faultText(fault) : otherwise),
    unreadySites: sites.map(({ address }) => address),
  };
}

/** A site that answers neither the requests nor the probes of this member would not get its vote. */
function withoutReport(site: SeenMember, facts: SiteFacts): FailoverOutlook {
  const { ring, holder } = facts;
  const self = ring.seen.find(({ isSelf }) => isSelf);
  const isUnreached = !site.isThere && site.report?.answersProbes === true;
  const voters = ring.seen.filter((one) => one !== holder && one !== self);
  return isUnreached && self !== undefined && voters.length < ring.quorum
    ? none('no-quorum', `a failover would have no quorum without the vote of ${self.address}`)
    : none('unconfirmed', `${site.address} votes, but its report does not arrive`);
}

const latestReports = ({ ring }: Pick<SiteFacts, 'ring'>): readonly SeenMember['latest'][] =>
  ring.seen.map(({ latest }) => latest);

export const votesWithoutReport = (
  member: SeenMember,
  facts: Pick<SiteFacts, 'ring' | 'holder'>,
): boolean =>
  !hasCurrentReport(member) &&
  ((member.latest?.udp === 'both' && !isRefused(member)) ||
    onlyVotes(latestReports(facts), member.address) ||
    reportsOnlyTo(facts.holder, member));

/** The holder still gets its votes and reports, long after the last report has arrived here. */
function reportsOnlyTo(holder: SeenMember | null, member: SeenMember): boolean {
  if (holder === null || !hasCurrentReport(holder)) return false;
  const { isAnswering = false, missesRenewals = false } =
    contactIn(holder.report, member.address) ?? {};
  return (
    isAnswering &&
    !missesRenewals &&
    (member.latest?.agoMs ?? Infinity) - (holder.latest?.agoMs ?? 0) > WITHOUT_REPORT_MS
  );
}

/** It would win the election, but start the service only after a stop of unknown length. */
const isStillStopping = ({ report }: SeenMember, { ticket, holder }: SiteFacts): boolean =>
  holder !== null && (ticketIn(report, ticket.ticket)?.waitingFor.length ?? 0) > 0;

/** Every new holder would wait for it, also if it only checks its resources after a boot. It may be out of reach for reports, and still be heard by a voter. */
const otherStoppingSite = ({ ticket, ring, holder }: SiteFacts): string | undefined =>
  ring.present
    .flatMap(({ report }) => report?.takeovers?.[ticket.ticket]?.stopping ?? [])
    .find((address) => holder !== null && address !== holder.address);

/** Why a site would stand for election although the `ready` ones would run more of the service; null: it lets them go first. */
function whyNotYielding(
  site: SeenMember,
  ready: readonly SeenMember[],
  facts: SiteFacts,
): string | null {
  if (site.member.role !== 'site' || !wouldStand(site, facts)) return null;
  if (site.report?.takeovers === undefined) return 'it runs a release before 0.2.0';
  const addresses = ready.map(({ address }) => address);
  const isCutOff = addresses.every((one) => contactIn(site.report, one)?.isAnswering === false);
  return isCutOff && wouldBeElected(site, facts)
    ? `it cannot reach ${addresses.join(' or ')}`
    : null;
}

/** The members that would vote for the site, itself included. */
const votersOf = (site: SeenMember, facts: SiteFacts): readonly SeenMember[] =>
  facts.ring.present.filter(
    (voter) =>
      voter !== facts.holder &&
      !facts.ring.withoutDatagrams.includes(voter) &&
      (voter === site || wouldAnswer(voter, site, facts)) &&
      supportsTakeover(voter, facts.ticket.ticket),
  );

/** Without probes, a request over TCP in either direction stands in for them. Datagrams from a voter do not prove that it hears the site. */
function wouldAnswer(voter: SeenMember, site: SeenMember, facts: SiteFacts): boolean {
  const udp = udpWorks(site, voter);
  if (udp === null && onlyVotes(latestReports(facts), voter.address)) return true;
  const { isAnswering = true, isAsking = false } = contactIn(site.report, voter.address) ?? {};
  const isReached = udp ?? ((isAnswering || isAsking) && linkState(site, voter) !== 'down');
  // A voter that has removed the site no longer lists it.
  const contact = contactIn(voter.report, site.address);
  const isKnown = voter.report === null || contact !== undefined;
  return isReached && isKnown && contact?.isOutsider !== true;
}

/** Members of releases before 0.1.0-third, and booth, do not say whether they would vote. */
function supportsTakeover({ report }: SeenMember, ticket: string): boolean {
  if (report?.takeovers !== undefined) return report.takeovers[ticket]?.wouldVote === true;
  const obstacles = ticketIn(report, ticket)?.obstacles ?? [];
  return obstacles.map(ruleOf).every(({ vote }) => vote === 'yes' || vote === 'later');
}

/** A site counts votes among the members that it knows itself, and while they change among the former ones too (R18). */
export function wouldBeElected(site: SeenMember, facts: SiteFacts): boolean {
  const voters = votersOf(site, facts);
  const isMajorityOf = (list: readonly string[]): boolean =>
    2 * voters.filter(({ address }) => list.includes(address)).length > list.length;
  const { from, to } = site.report?.membersChange ?? {};
  const known = site.report?.heard.map(({ address }) => address).concat(site.address);
  return (
    voters.includes(site) &&
    voters.length >= facts.ring.quorum &&
    [known, from, to].every((list) => list === undefined || isMajorityOf(list))
  );
}

/** Whether blocked paths leave the site without a quorum once the holder is gone. */
const lacksVotes = (site: SeenMember, { ring, holder }: SiteFacts): boolean =>
  ring.seen.filter((one) => one !== holder && udpWorks(site, one) !== false).length < ring.quorum;

/** The first blocked path of one of these sites; null: they have none. */
export function blockedText(
  sites: readonly SeenMember[],
  { ring }: Pick<SiteFacts, 'ring'>,
): string | null {
  const block = udpBlocks(ring.seen).find(({ member, others }) =>
    [member, ...others].some((one) => sites.includes(one)),
  );
  return block === undefined ? null : udpBlockText(block);
}

function withoutQuorumText(able: readonly SeenMember[], facts: OutlookFacts): string {
  const blocked = blockedText(
    able.filter((site) => lacksVotes(site, facts)),
    facts,
  );
  if (blocked !== null) return `a failover would have no quorum: ${blocked}`;
  const [voters = []] = able
    .map((site) => votersOf(site, facts))
    .toSorted((a, b) => b.length - a.length);
  const missing = facts.ring.seen.filter((one) => one !== facts.holder && !voters.includes(one));
  const names = missing.map(({ address }) => address).join(' and ');
  return `a failover would have no quorum${names === '' ? '' : ` without the vote of ${names}`}`;
}

/** From the loss of the holder until the site asks for votes. */
const standsMs = ({ report }: SeenMember, { config }: OutlookFacts): number =>
  ticketIn(report, config.name)?.standsWithinMs ?? standsAfterMs(config);

/**
 * From the loss of the holder until all promises have ended, and the service has stopped at all other sites. The new holder
 * learns of the waits of every member that answers it.
 */
function gateWaitMs({ config, ticket, ring, holder }: OutlookFacts): number {
  const usualMs = shortestLeaseMs(config) + (ticket.overrunMs ?? 0);
  const waitsMs = ring.seen
    .filter((one) => one.isThere && one !== holder)
    .map(({ report }) => {
      const { waitMs = config.expireMs + (ticket.overrunMs ?? 0) } =
        report?.takeovers?.[config.name] ?? {};
      return waitMs ?? Infinity;
    });
  // During a change of members, they keep passing the end of the lease on to each other, each time with a delay.
  const isChanging = ring.present.some(({ report }) => report?.membersChange !== undefined);
  return Math.max(usualMs, ...waitsMs) + (isChanging ? config.expireMs : 0);
}

export interface ElectionScene {
  /** The sites besides the holder and the winner. */
  readonly rivals: number;
  readonly hasWitness: boolean;
}

function electionScene({ ring, holder }: OutlookFacts): ElectionScene {
  const sites = ring.present.filter((one) => one.member.role === 'site' && one !== holder);
  return {
    rivals: Math.max(0, sites.length - 1),
    hasWitness: ring.seen.some(({ member }) => isWitness(member)),
  };
}

/** For journals, and for the cluster to store the grant. */
const WRITES_MS = 500;

/** An election, the time for a promise that ends a little later, and one more election for each rival that may split the votes. */
export function electionMs(config: TicketConfig, { rivals, hasWitness }: ElectionScene): number {
  // A site sees the last promise of a witness late, and has to pause between its vote and its first heartbeat.
  const witnessMs = hasWitness ? 2 * config.timeoutMs : 0;
  // With `short-renewal`, the ring has no booth and no Pacemaker. The `timeout` that booth would need covers the writes.
  const writesMs = config.shortRenewalMs === undefined ? WRITES_MS : 0;
  const ownMs = longestElectionMs(config) + config.timeoutMs + writesMs;
  return ownMs + witnessMs + rivals * splitVoteMs(config);
}

export const PAUSED = 'automatic failover is paused';
