/**
 * Plans the changes of the sites' clusters. Each step gives one site the new definition of some tickets in one piece, so
 * that the site is consistent whether or not the other steps follow. Standbys come first, and holders last.
 */
import { problem } from '../../base/problem.ts';
import type { Lists } from '../model.ts';
import { definitionDigest } from '../parts.ts';
import { agentType } from '../site/check-result.ts';
import { stepsForOlderSite } from './older-sites.ts';
import {
  addDifferences,
  holds,
  isOlderSite,
  located,
  sitesOf,
  surveyedCluster,
  taskStep,
  type PlanInput,
  type PlanStep,
  type RingPlan,
  type SurveyedMember,
} from './plan.ts';
import { areNotesOutdated, skippedSitesAfter } from './skipped-sites.ts';
import {
  addTicket,
  formerTicketsAt,
  resourcesAt,
  tiedAt,
  type TicketSets,
  type Transfers,
} from './transfers.ts';

interface Round extends PlanInput {
  readonly transfers: Transfers;
  /** These tickets wait for the next round, in which the resources that they may replace are gone. */
  readonly deferred: ReadonlySet<string>;
  readonly formerTickets: ReadonlyMap<string, readonly string[]>;
  readonly skippedSites: Lists;
}

/** Returns true if some tickets need another round. */
export function planClusters(input: PlanInput, transfers: Transfers, plan: RingPlan): boolean {
  const sites = sitesOf(input);
  for (const site of sites) {
    const { differences = [], interruptions = [] } = surveyedCluster(site) ?? {};
    addDifferences(plan, located(site), differences);
    for (const what of [...interruptions, ...outsideStops(input, site, transfers)])
      plan.interruptions.push({ ...located(site), what });
  }
  const deferred = deferredTickets(input, transfers);
  const formerTickets = formerTicketsOf(input, transfers, deferred);
  const round: Round = {
    ...input,
    transfers,
    deferred,
    formerTickets,
    skippedSites: skippedSitesAfter(input, transfers, plan, formerTickets),
  };
  const scopes = sites.map((site) => ({ site, ...scopesAt(round, site) }));
  const losesResources = (site: SurveyedMember): number =>
    Number(transfers.abandoned.some((one) => one.site === site));
  const steps = [
    ...scopes.flatMap(({ site, idle, held }) =>
      idle.length > 0 || (held.length === 0 && areNotesOutdated(site, round.skippedSites, plan))
        ? changeSteps(round, site, idle)
        : [],
    ),
    // If a service is replaced by one with another agent and ticket, the old one stops first.
    ...scopes
      .toSorted((a, b) => losesResources(b.site) - losesResources(a.site))
      .flatMap(({ site, held }) => (held.length > 0 ? changeSteps(round, site, held) : [])),
  ];
  if (round.formerTickets.size > 0 && transfers.pending.length === 0) refuseOlderSites(round, plan);
  plan.steps.push(...steps);
  return deferred.size > 0 || formerTickets.size > 0;
}

function refuseOlderSites(round: Round, plan: RingPlan): void {
  for (const { label } of sitesOf(round).filter(isOlderSite))
    plan.problems.push(
      problem(
        'release-differs',
        `${label} runs release 0.6.0, which cannot exchange resources between tickets in one run; upgrade it, or remove the old resources first`,
      ),
    );
}

/** A ticket cannot wait for another one that waits for it. Its new resources get former ties instead. */
function deferredTickets({ prunes }: PlanInput, transfers: Transfers): ReadonlySet<string> {
  const { arriving, possibleSources, pending, renamedTickets } = transfers;
  const involved = new Set([
    ...[...possibleSources.values()].flat(),
    ...pending.flatMap(({ from, to }) => [from, to]),
    ...renamedTickets.keys(),
  ]);
  return new Set(
    arriving.flatMap(({ name, ticket }) =>
      prunes && possibleSources.has(name) && !involved.has(ticket) ? ticket : [],
    ),
  );
}

function formerTicketsOf(
  input: PlanInput,
  { arriving, possibleSources, pending, renamedTickets }: Transfers,
  deferred: ReadonlySet<string>,
): ReadonlyMap<string, readonly string[]> {
  const found: TicketSets = new Map();
  for (const { resource, from } of pending) addTicket(found, resource, from);
  for (const { name, ticket } of arriving)
    for (const from of deferred.has(ticket) ? [] : (possibleSources.get(name) ?? []))
      addTicket(found, name, from);
  const unfinished = new Set(pending.map(({ from }) => from));
  for (const site of sitesOf(input)) {
    // Sites may have different resources for one service, so all resources of a renamed ticket count.
    const tied = [...renamedTickets.keys()].flatMap((ticket) =>
      tiedAt(site, ticket).map((name) => ({ name, ticket })),
    );
    for (const { name, ticket } of [...site.wanted.resources, ...tied]) {
      const was = renamedTickets.get(ticket);
      if (was !== undefined && unfinished.has(was)) addTicket(found, name, was);
    }
  }
  return new Map([...found].map(([name, tickets]) => [name, [...tickets].toSorted()]));
}

type Tickets = readonly (string | null)[];

/** The tickets to change at a site, by whether it holds them. */
function scopesAt(round: Round, site: SurveyedMember): { idle: Tickets; held: Tickets } {
  const { transfers, deferred, formerTickets } = round;
  const cluster = surveyedCluster(site);
  const pending = transfers.pending.filter((one) => one.site === site);
  const retied = Object.entries(cluster?.found.tied ?? {}).flatMap(([ticket, names]) =>
    names.some(
      (name) =>
        formerTicketsAt(site, name).join() !==
        (formerTickets.get(name) ?? []).filter((one) => one !== ticket).join(),
    )
      ? ticket
      : [],
  );
  const all = [
    ...new Set([
      ...(cluster?.differences ?? []).map(({ ticket }) => ticket),
      ...pending.flatMap(({ from, to }) => [from, to]),
      ...retied,
    ]),
  ].filter((ticket) => ticket === null || !deferred.has(ticket));
  const successors = new Map([...transfers.renamedTickets].map(([name, was]) => [was, name]));
  for (const ticket of [...all]) {
    const successor = successors.get(ticket ?? '');
    if (successor !== undefined && !all.includes(successor)) all.push(successor);
  }
  // Both tickets of a resource must change in the same step.
  const isHeld = (ticket: string | null): boolean =>
    holds(round, site, pending.length > 0 ? null : ticket);
  return { idle: all.filter((one) => !isHeld(one)), held: all.filter(isHeld) };
}

const NAMES_MAX = 5;

function changeSteps(round: Round, site: SurveyedMember, scope: Tickets): readonly PlanStep[] {
  const cluster = surveyedCluster(site);
  if (cluster === null) return [];
  if (isOlderSite(site)) return stepsForOlderSite(site, scope, round.isForced);
  const tickets = new Set(scope);
  const own = cluster.differences.filter(({ ticket }) => tickets.has(ticket));
  const names =
    own.length > NAMES_MAX ? `${own.length} resources` : own.map(({ name }) => name).join(', ');
  const verb = own.every(({ state }) => state === 'removed') ? 'remove' : 'configure';
  const bookkeeping =
    scope.length === 0
      ? 'record how the sites differ'
      : `finish the change of tickets for ${scope.join(', ')}`;
  return [
    taskStep(own.length === 0 ? bookkeeping : `${verb} ${names}`, site, {
      kind: 'change',
      wanted: site.wanted,
      scope: [...scope],
      expected: definitionDigest(cluster.found, scope),
      isForced: round.isForced,
      formerTickets: Object.fromEntries(
        [...round.formerTickets].map(([name, former]) => [name, [...former]]),
      ),
      skippedSites: round.skippedSites,
      epochMs: round.epochMs,
    }),
  ];
}

/** A site without the ticket stops a service that it finds running. That needs no consent if it is a second copy of the holder's. */
function outsideStops(
  input: PlanInput,
  site: SurveyedMember,
  { abandoned }: Transfers,
): readonly string[] {
  const running = new Set(surveyedCluster(site)?.runningOutside);
  // The cluster has started these itself, under their old names.
  const replaced = new Set(
    abandoned.flatMap((one) =>
      one.site === site && holds(input, site, one.ticket) ? agentType(one) : [],
    ),
  );
  return site.wanted.resources
    .filter((one) => running.has(one.name) && !replaced.has(agentType(one)))
    .flatMap(({ name, ticket }) => {
      const holder = input.members.find((member) => holds(input, member, ticket));
      const isCopy = holder && resourcesAt(holder).some((one) => one.name === name);
      return holder === site || isCopy === true ? [] : `stop ${name} (started outside the cluster)`;
    });
}
