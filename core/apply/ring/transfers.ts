/** Finds the services that the file takes from one ticket to another, which is where one could run twice or start on old data. */
import { dataResourceId, type Texts, type TiedResource, type WantedResource } from '../model.ts';
import { agentType } from '../site/check-result.ts';
import { sitesOf, surveyedCluster, type PlanInput, type SurveyedMember } from './plan.ts';

/** A site that still runs a resource for another ticket than the file says. */
export interface Transfer {
  /** Its name in the file. */
  readonly resource: string;
  readonly from: string;
  readonly to: string;
  readonly site: SurveyedMember;
}

/** A resource that `geo apply` has created at a site, and that the file no longer has there. */
export interface Abandoned extends TiedResource {
  readonly site: SurveyedMember;
}

export interface Transfers {
  /** The old name by the new one, while booth.conf has the old one. */
  readonly renamedTickets: ReadonlyMap<string, string>;
  readonly pending: readonly Transfer[];
  readonly abandoned: readonly Abandoned[];
  /** The resources that some site has yet to get, or has only together with a former tie. */
  readonly arriving: readonly WantedResource[];
  /** By arriving resource: the other tickets that lose a resource that may be the same service. */
  readonly possibleSources: ReadonlyMap<string, readonly string[]>;
}

export const resourcesAt = (site: SurveyedMember): readonly TiedResource[] =>
  surveyedCluster(site)?.found.resources ?? [];

/** All primitives of the ticket, also those that the file cannot express. */
export function tiedAt(site: SurveyedMember, ticket: string): readonly string[] {
  const tied = surveyedCluster(site)?.found.tied ?? {};
  return Object.hasOwn(tied, ticket) ? (tied[ticket] ?? []) : [];
}

export function formerTicketsAt(site: SurveyedMember, resource: string): readonly string[] {
  const former = surveyedCluster(site)?.notes?.formerTickets ?? {};
  return Object.hasOwn(former, resource) ? (former[resource] ?? []) : [];
}

/** `configured`: the tickets in booth.conf. */
export function findTransfers(input: PlanInput, configured: ReadonlySet<string>): Transfers {
  const sites = sitesOf(input);
  const renamedTickets = new Map(
    input.file.tickets.flatMap(({ name, was }) =>
      was !== null && configured.has(was) ? [[name, was] as const] : [],
    ),
  );
  const successors = new Map([...renamedTickets].map(([name, was]) => [was, name]));
  const wanted = new Map(
    sites.flatMap((site) =>
      site.wanted.resources.flatMap((one) => [
        [one.name, one] as const,
        [one.was ?? one.name, one] as const,
      ]),
    ),
  );
  const pending = sites.flatMap((site) => {
    const described = new Set(resourcesAt(site).map(({ name }) => name));
    const tied = [
      ...resourcesAt(site),
      ...[...successors.keys()].flatMap((ticket) =>
        tiedAt(site, ticket).flatMap((name) => (described.has(name) ? [] : { name, ticket })),
      ),
    ];
    return tied.flatMap(({ name, ticket: from }): readonly Transfer[] => {
      const { name: resource = name, ticket: to = successors.get(from) ?? from } =
        wanted.get(name) ?? {};
      const isData = input.kinds.some(
        (kind) => name === dataResourceId({ kind: kind.name, ticket: from }),
      );
      return to === from || isData ? [] : [{ resource, from, to, site }];
    });
  });
  const abandoned = sites.flatMap(abandonedAt);
  const arrivals = sites.flatMap(arrivingAt);
  const arriving = [...new Map(arrivals.map((one) => [one.name, one])).values()];
  const possibleSources = findSources(arrivals, abandoned);
  return { renamedTickets, pending, abandoned, arriving, possibleSources };
}

/** `arrivals` has a resource once for each site, because its parameters may differ between sites. */
function findSources(
  arrivals: readonly WantedResource[],
  abandoned: readonly Abandoned[],
): Transfers['possibleSources'] {
  const byAgent: TicketSets = new Map();
  const byDefinition: TicketSets = new Map();
  const sources: TicketSets = new Map();
  for (const one of abandoned) {
    addTicket(byAgent, agentType(one), one.ticket);
    // The file may name an OCF agent by its type alone.
    for (const agent of one.agent.startsWith('ocf:') ? [one.agent, agentType(one)] : [one.agent])
      addTicket(byDefinition, definitionOf(agent, one.parameters), one.ticket);
  }
  for (const one of arrivals) {
    const agent = one.agent.includes(':') ? one.agent : agentType(one);
    // An identical definition identifies the service, which then need not wait for other resources of that agent.
    const tickets =
      byDefinition.get(definitionOf(agent, one.parameters.values)) ?? byAgent.get(agentType(one));
    for (const from of tickets ?? []) if (from !== one.ticket) addTicket(sources, one.name, from);
  }
  return new Map([...sources].map(([name, tickets]) => [name, [...tickets]]));
}

export type TicketSets = Map<string, Set<string>>;

export const addTicket = (sets: TicketSets, key: string, ticket: string): void =>
  void sets.set(key, (sets.get(key) ?? new Set<string>()).add(ticket));

const definitionOf = (agent: string, parameters: Texts): string =>
  JSON.stringify([
    agent,
    Object.keys(parameters)
      .toSorted()
      .map((key) => [key, parameters[key]]),
  ]);

function abandonedAt(site: SurveyedMember): readonly Abandoned[] {
  const { resources, ignored, tickets } = site.wanted;
  const kept = new Set([...resources.flatMap(({ name, was = name }) => [name, was]), ...ignored]);
  const isLeftAlone = (ticket: string): boolean =>
    ignored.includes(ticket) && !tickets.includes(ticket);
  return resourcesAt(site)
    .filter(({ name, ticket, isOwn }) => isOwn && !kept.has(name) && !isLeftAlone(ticket))
    .map((one) => ({ ...one, site }));
}

function arrivingAt(site: SurveyedMember): readonly WantedResource[] {
  const present = new Set(resourcesAt(site).map(({ name }) => name));
  return site.wanted.resources.filter(({ name, was = name }) =>
    present.has(name) ? formerTicketsAt(site, name).length > 0 : !present.has(was),
  );
}
