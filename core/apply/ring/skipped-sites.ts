/** Decides which sites count as having an older definition, because a run has skipped them or is unfinished. */
import { problem } from '../../base/problem.ts';
import type { Lists } from '../model.ts';
import {
  sitesOf,
  skippedSitesOf,
  surveyedCluster,
  type PlanInput,
  type RingPlan,
  type SurveyedMember,
} from './plan.ts';
import { formerTicketsAt, resourcesAt, tiedAt, type Transfers } from './transfers.ts';

const notedAt = (site: SurveyedMember): ReadonlyMap<string, readonly string[]> =>
  new Map(Object.entries(surveyedCluster(site)?.notes?.skippedSites ?? {}));

/** Members, the witness and data are changed at all sites or at none. */
export function checkSkippedSites(input: PlanInput, plan: RingPlan): void {
  const [skipped] = skippedSitesOf(input);
  const step = plan.steps.find(({ action, handlesAbsentSites }) =>
    action.kind === 'task'
      ? !handlesAbsentSites && (action.task.kind === 'database' || action.task.kind === 'command')
      : action.kind !== 'activate',
  );
  if (skipped !== undefined && step !== undefined)
    plan.problems.push(
      problem(
        'apply-conflict',
        `cannot ${step.what} while ${skipped.label} does not answer; leave that change out of the file until the site is back`,
      ),
    );
}

/** By ticket. A site stays listed until a survey has shown that it has caught up. */
export function skippedSitesAfter(
  input: PlanInput,
  { abandoned }: Transfers,
  { differences }: RingPlan,
  formerTickets: ReadonlyMap<string, readonly string[]>,
): Lists {
  const [sites, absent] = [sitesOf(input), skippedSitesOf(input).map(({ address }) => address)];
  const notes = sites.map(notedAt);
  const described = new Set(input.file.tickets.map(({ name }) => name));
  const changed = new Set(differences.map(({ ticket }) => ticket));
  const outdated = new Set([
    ...differences.map(({ member, ticket }) => `${member} ${ticket}`),
    ...abandoned.flatMap(({ name, ticket, site }) =>
      sites.every((one) => tiedAt(one, ticket).includes(name)) ? [] : `${site.address} ${ticket}`,
    ),
  ]);
  const yielding = yieldingSites(input, formerTickets);
  const tickets = new Set([
    ...yielding.keys(),
    ...(absent.length > 0 ? described : []),
    ...notes.flatMap((noted) => [...noted.keys()]),
  ]);
  return Object.fromEntries(
    [...tickets].map((ticket) => {
      const still = notes
        .flatMap((noted) => noted.get(ticket) ?? [])
        .filter((site) => absent.includes(site) || outdated.has(`${site} ${ticket}`));
      const missed = changed.has(ticket) || changed.has(null) ? absent : [];
      return [
        ticket,
        [...new Set([...still, ...missed, ...(yielding.get(ticket) ?? [])])].toSorted(),
      ];
    }),
  );
}

/**
 * While a resource needs two tickets, both must fail over to the same site. All standbys but one therefore count as having
 * an older definition, which makes them let that one go first.
 */
function yieldingSites(
  input: PlanInput,
  formerTickets: ReadonlyMap<string, readonly string[]>,
): ReadonlyMap<string, readonly string[]> {
  const sites = sitesOf(input);
  const pairs = sites.flatMap((site) =>
    [...site.wanted.resources, ...resourcesAt(site)].flatMap(({ name, ticket }) =>
      [...(formerTickets.get(name) ?? []), ...formerTicketsAt(site, name)].flatMap((former) => [
        former,
        ticket,
      ]),
    ),
  );
  const tickets = [...new Set(pairs)];
  const unable = new Set(
    tickets.flatMap((ticket) => [input.holders.get(ticket), ...(input.behind.get(ticket) ?? [])]),
  );
  const [, ...others] = sites.flatMap(({ address }) => (unable.has(address) ? [] : address));
  return new Map(others.length === 0 ? [] : tickets.map((ticket) => [ticket, others]));
}

/** True if the site needs a write for what status reads from its cluster. Overrides alone do not make a run change anything. */
export function areNotesOutdated(site: SurveyedMember, skipped: Lists, plan: RingPlan): boolean {
  const cluster = surveyedCluster(site);
  if (cluster?.notes === undefined) return false;
  const noted = notedAt(site);
  const stored = new Map(Object.entries(cluster.found.overrides ?? {}));
  const nothing = { keys: {}, omitted: [] };
  return (
    cluster.notes.hasTemporaryStops ||
    Object.entries(skipped).some(([name, all]) => (noted.get(name) ?? []).join() !== all.join()) ||
    Object.entries(plan.differences.length === 0 ? {} : (site.wanted.overrides ?? {})).some(
      ([name, wanted]) => JSON.stringify(stored.get(name) ?? nothing) !== JSON.stringify(wanted),
    )
  );
}
