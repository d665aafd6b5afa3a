/** Says in one word how each resource of a ticket stands in the whole ring, by the reports of the sites. */
import type { SeenMember } from '../readiness/reachability.ts';
import { hasCurrentReport } from '../readiness/ready-sites.ts';
import { isUnseen, ticketIn, type SiteTicketReport } from '../report/member-report.ts';
import type { ResourceState } from './explanation.ts';

type Resource = SiteTicketReport['resources'][number];

/** The holder decides. Without one, a resource is stopped only if every site says so. Old reports supply only names. */
export function ticketResources(
  seen: readonly SeenMember[],
  ticket: string,
  holder: string | null,
): ResourceState[] {
  const sites = seen.filter(({ member }) => member.role === 'site');
  const deciding = holder === null ? sites : sites.filter(({ address }) => address === holder);
  const idsAt = (some: readonly SeenMember[]): readonly string[] =>
    some.flatMap(({ report }) => ticketIn(report, ticket)?.resources ?? []).map(({ id }) => id);
  const ids = idsAt(deciding).length > 0 ? idsAt(deciding) : idsAt(sites);
  const reports = deciding.map((site) => currentReport(site, ticket));
  return [...new Set(ids)].flatMap((id) => {
    const states = reports.flatMap((report) =>
      report === undefined
        ? 'unknown'
        : report.resources.filter((one) => one.id === id).map(stateOf),
    );
    const state = states.find((one) => one !== 'stopped') ?? states[0];
    return state === undefined ? [] : { id, state };
  });
}

function currentReport(site: SeenMember, ticket: string): SiteTicketReport | undefined {
  const report = site.isThere && hasCurrentReport(site) ? ticketIn(site.report, ticket) : undefined;
  return report === undefined || isUnseen(report) ? undefined : report;
}

const stateOf = ({ state, isUnpromoted }: Resource): ResourceState['state'] =>
  state === 'started' && isUnpromoted === true ? 'unpromoted' : state;
