/** Warns that a command at a site without the ticket does not reach the service, which runs at another site. */
import { warning, type Problem } from '../../../base/problem.ts';
import type { Here } from '../../../client/here/here.ts';
import { ownReports } from '../../../client/ring-knowledge.ts';
import type { Cib } from '../../../cluster/cib/model.ts';
import { withoutNumber } from '../../../cluster/scheduler/cluster/model.ts';
import { switchedOff } from '../../../cluster/scheduler/explain/switched-off.ts';
import { ticketsByResource } from '../../../cluster/scheduler/ticket-loss/dependents.ts';
import type { SiteTicketReport } from '../../../ring/report/member-report.ts';
import { isUp } from '../../../ring/report/resource-report.ts';
import { membersOf } from '../../../cluster/scheduler/host-primitives.ts';

type Resource = SiteTicketReport['resources'][number];

export interface OtherHolder {
  readonly site: string;
  readonly ticket: string;
  readonly resources: readonly Resource[];
}

/** The other sites that hold a ticket of these primitives, with their state there. Empty if the daemon does not answer. */
export async function otherHolders(
  here: Here,
  cib: Cib,
  ids: readonly string[],
): Promise<readonly OtherHolder[]> {
  const tickets = ticketsByResource(cib);
  const absent = new Set(
    ids
      .flatMap((id) => tickets.get(id) ?? [])
      .filter((one) => cib.tickets.get(one)?.isGranted !== true),
  );
  const reports = absent.size === 0 ? null : await ownReports(here);
  return (reports?.members ?? []).flatMap(({ address, report, problem }) =>
    report === null || problem !== null || address === reports?.server
      ? []
      : report.tickets
          .filter(({ ticket, isHeldHere }) => isHeldHere && absent.has(ticket))
          .map(({ ticket, resources }) => ({
            site: report.name ?? address,
            ticket,
            resources: resources.filter(({ id }) => ids.includes(withoutNumber(id))),
          })),
  );
}

/** Why a resource that a command needs to run does not run here; null: no other site is known to hold its ticket. */
export async function heldElsewhere(
  here: Here,
  cib: Cib,
  ids: readonly string[],
): Promise<string | null> {
  const [holder] = await otherHolders(here, cib, ids);
  if (holder === undefined) return null;
  const { site, ticket, resources } = holder;
  return `${resources.some(isUp) ? `it runs at ${site}, which` : site} holds ticket ${ticket}; run the command there`;
}

interface Leftover {
  /** Whether the command would have changed this resource, had it run at the holder. */
  readonly applies: (resource: Resource) => boolean;
  readonly state: string;
}

const stillOff: Leftover = {
  applies: ({ isSwitchedOff, isUnmanaged }) => isSwitchedOff === true || isUnmanaged === true,
  state: 'stays disabled, banned or unmanaged',
};
const stillFailed: Leftover = {
  applies: ({ failures, state }) => failures !== undefined || state === 'failed',
  state: 'keeps its failures',
};

/** By the last word of a command. */
const leftovers: ReadonlyMap<string, Leftover> = new Map([
  ['enable', stillOff],
  ['manage', stillOff],
  ['clear', stillOff],
  ['cleanup', stillFailed],

  ['update', { applies: isUp, state: 'keeps running unchanged' }],
  ['restart', { applies: isUp, state: 'is not restarted' }],
]);

const NAMES_MAX = 5;

function warningAbout(
  { site, ticket, resources }: OtherHolder,
  { applies, state }: Leftover,
  consequence: string,
): readonly Problem[] {
  const ids = resources.filter(applies).map(({ id }) => id);
  if (ids.length === 0) return [];
  const names = `${ids.slice(0, NAMES_MAX).join(', ')}${ids.length > NAMES_MAX ? ' and more' : ''}`;
  const message = `this affects only this site: ${ids.length > 1 ? 'each of ' : ''}${names} ${state} at ${site}, which holds ticket ${ticket}; ${consequence}`;
  return [warning('only-this-site', message)];
}

/** For a command that names these primitives. */
export async function leftAtHolders(
  here: Here,
  cib: Cib,
  verb: string,
  ids: readonly string[],
): Promise<readonly Problem[]> {
  const leftover = leftovers.get(verb);
  if (leftover === undefined) return [];
  const holders = await otherHolders(here, cib, ids);
  return holders.flatMap((one) =>
    warningAbout(one, leftover, 'to change that, run the command there'),
  );
}

/** For a command after which this site would not start these primitives. */
export async function lostFailovers(
  here: Here,
  cib: Cib,
  ids: readonly string[],
): Promise<readonly Problem[]> {
  const holders = await otherHolders(here, cib, ids);
  return holders.flatMap((one) =>
    warningAbout(
      one,
      { applies: isUp, state: 'keeps running' },
      'it can no longer fail over to this site',
    ),
  );
}

/** The primitives with a ticket that a change disables, bans, unmanages or deletes. */
export function haltedBy(before: Cib, after: Cib): readonly string[] {
  const offIn = (cib: Cib): ReadonlySet<string> =>
    new Set([...switchedOff(cib)].map(withoutNumber));
  const [wasOff, isOff] = [offIn(before), offIn(after)];
  const kept = new Set(membersOf(after).map(({ primitive }) => withoutNumber(primitive.id)));
  return [...ticketsByResource(before).keys()].filter(
    (id) => !wasOff.has(id) && (isOff.has(id) || !kept.has(id)),
  );
}
