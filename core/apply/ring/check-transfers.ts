/** Refuses a change of names or tickets that could run a service twice, or start it where its data is behind. */
import { problem, type Problem } from '../../base/problem.ts';
import { agentType, mayBeRenamed, namesByAgent } from '../site/check-result.ts';
import {
  dataAt,
  isOlderSite,
  labelOf,
  referenceConfigLines,
  sitesOf,
  skippedSitesOf,
  surveyedCluster,
  type PlanInput,
} from './plan.ts';
import { stanzasIn, withInherited } from './ticket-stanzas.ts';
import { formerTicketsAt, resourcesAt, tiedAt, type Transfers } from './transfers.ts';

export const checkTransfers = (input: PlanInput, transfers: Transfers): readonly Problem[] => [
  ...(input.prunes ? [] : unannouncedRenames(input, transfers)),
  ...renamesAtOlderSites(input),
  ...[...transfers.renamedTickets].flatMap(([name, was]) => {
    const obstacle = obstacleToRename(input, name, was);
    return obstacle === null
      ? []
      : conflict(`cannot rename ticket ${was} to ${name}, because ${obstacle}`);
  }),
  ...ticketChanges(input, transfers).flatMap((change) => {
    const obstacle = obstacleToChange(input, change, transfers);
    const { resource, from, to, isCertain } = change;
    const what = isCertain
      ? `${resource} cannot go from ticket ${from} to ${to}`
      : `${resource} of ticket ${to} may be the same service as a resource that ticket ${from} loses, and cannot be created now`;
    return obstacle === null ? [] : conflict(`${what}, because ${obstacle}`);
  }),
];

const conflict = (message: string): Problem => problem('apply-conflict', message);

/** Each site checks the same among its own resources, unless it runs release 0.6.0. */
function unannouncedRenames(input: PlanInput, { abandoned, arriving }: Transfers): Problem[] {
  const present = new Set(
    sitesOf(input).flatMap((site) => resourcesAt(site).map(({ name }) => name)),
  );
  const byAgent = namesByAgent(abandoned);
  return arriving.flatMap((one) => {
    const old = byAgent.get(agentType(one));
    return old === undefined || present.has(one.name) ? [] : mayBeRenamed(one.name, old);
  });
}

const renamesAtOlderSites = (input: PlanInput): readonly Problem[] =>
  sitesOf(input)
    .filter((site) => isOlderSite(site) && !input.prunes)
    .flatMap((site) => {
      const present = new Set(resourcesAt(site).map(({ name }) => name));
      return site.wanted.resources.flatMap(({ name, was = '' }) =>
        present.has(was)
          ? problem(
              'release-differs',
              `${site.label} runs release 0.6.0, which does not know "was"; upgrade it, or add --prune to remove ${was} there and create ${name}`,
            )
          : [],
      );
    });

function obstacleToRename(input: PlanInput, name: string, was: string): string | null {
  const sites = sitesOf(input);
  if (sites.some((site) => dataAt(site, was) !== undefined))
    return 'its data is set up under the old name; keep that name';
  const stanza = stanzasIn(referenceConfigLines(input)).stanzas.get(was);
  if (stanza !== undefined && withInherited(stanza).some(([key]) => key === 'attr-prereq'))
    return 'the attributes for its attr-prereq belong to the old name; remove attr-prereq first';
  const resting = sites.find((site) =>
    surveyedCluster(site)?.notes?.ticketsInStandby.includes(was),
  );
  if (resting !== undefined)
    return `it is in standby at ${resting.label}; first run there: geo booth ticket unstandby ${was}`;
  const isNeeded = sites.some(
    (site) =>
      tiedAt(site, was).length > 0 ||
      tiedAt(site, name).some((one) => formerTicketsAt(site, one).includes(was)),
  );
  if (input.granted.has(was) && !input.holders.has(was) && (isNeeded || !input.granted.has(name)))
    return `no site holds it, and only a holder knows which copies of the data are current; wait for the failover, or grant ${was}`;
  return absence(input);
}

function absence(input: PlanInput): string | null {
  const [skipped] = skippedSitesOf(input);
  return skipped === undefined
    ? null
    : `${skipped.label} does not answer, and could later run the service for the old ticket; make this change when all sites answer`;
}

interface TicketChange {
  readonly resource: string;
  readonly from: string;
  readonly to: string;
  /** False: only the agents are the same. */
  readonly isCertain: boolean;
}

/** One for each pair of tickets. */
function ticketChanges(input: PlanInput, transfers: Transfers): readonly TicketChange[] {
  const possible = (input.prunes ? transfers.arriving : []).flatMap(({ name, ticket: to }) =>
    (transfers.possibleSources.get(name) ?? []).map((from) => ({ resource: name, from, to })),
  );
  const all = [
    ...possible.map((one) => ({ ...one, isCertain: false })),
    ...transfers.pending.map((one) => ({ ...one, isCertain: true })),
  ];
  return [...new Map(all.map((one) => [`${one.from} ${one.to}`, one])).values()];
}

function obstacleToChange(
  input: PlanInput,
  { resource, from, to, isCertain }: TicketChange,
  { renamedTickets, pending }: Transfers,
): string | null {
  const older = sitesOf(input).find(isOlderSite);
  if (older !== undefined && isCertain)
    return `${older.label} runs release 0.6.0; upgrade it, or give the resource a new name and use --prune`;
  const isRenamed = renamedTickets.get(to) === from;
  const holder = input.holders.get(from);
  const [unrecorded] = (input.behind.get(from) ?? []).filter(
    (site) => !isRenamed && input.behind.get(to)?.includes(site) !== true,
  );
  if (unrecorded !== undefined)
    return `the data of ${from} is behind at ${labelOf(input, unrecorded)}, and ${to} has no record of that; wait until that site is current, or, if ${to} is the new name of ${from}, add "was: ${from}" to the ticket`;
  // A site that no longer has the old definition does not run the resource for the old ticket.
  const runsThere = pending.some((one) => one.resource === resource && one.site.address === holder);
  const follows = isRenamed ? !runsAlone(input, to, from) : !input.granted.has(to);
  if (holder !== undefined && runsThere && !follows && input.holders.get(to) !== holder)
    return `it runs at ${labelOf(input, holder)}, which does not hold ${to}; first run: geo ${input.holders.has(to) ? 'move' : 'grant'} ${to} ${labelOf(input, holder)}`;
  return isRenamed ? null : absence(input);
}

/** The holder of the ticket runs something for it that does not need the former ticket too. */
export function runsAlone(input: PlanInput, ticket: string, former: string): boolean {
  const site = sitesOf(input).find(({ address }) => address === input.holders.get(ticket));
  return (
    site !== undefined &&
    tiedAt(site, ticket).some((name) => !formerTicketsAt(site, name).includes(former))
  );
}
