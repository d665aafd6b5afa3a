/** Plans the grants of new and renamed tickets, and the removal of old ones. */
import { fileText } from '../../base/file-text.ts';
import { problem, warning, type Problem } from '../../base/problem.ts';
import type { WantedTicket } from '../file/wanted-ring.ts';
import { differenceAbout, differencesOf, partOf } from '../parts.ts';
import { runsAlone } from './check-transfers.ts';
import { activationSteps } from './plan-config.ts';
import {
  addDifferences,
  configLines,
  holds,
  labelOf,
  located,
  sitesOf,
  surveyedCluster,
  taskStep,
  type PlanInput,
  type PlanStep,
  type RingPlan,
} from './plan.ts';
import { stanzasIn, ticketPart, withStanzas } from './ticket-stanzas.ts';
import { formerTicketsAt, tiedAt, type Transfers } from './transfers.ts';

function addGrant(input: PlanInput, ticket: string, address: string, plan: RingPlan): void {
  const place = labelOf(input, address);
  addDifferences(plan, { member: address, place }, [
    differenceAbout(partOf('grant', ticket, {}, ticket), 'created'),
  ]);
  plan.steps.push({
    what: `grant ${ticket} to ${place}`,
    member: address,
    action: { kind: 'grant', ticket, site: address },
  });
}

const revokeStep = (ticket: string, holder: string): PlanStep => ({
  what: `revoke ${ticket}`,
  member: holder,
  action: { kind: 'revoke', ticket, site: holder },
});

const markStep = (
  input: PlanInput,
  copy: { readonly ticket: string; readonly site: string; readonly isBehind: boolean },
  holder: string,
): PlanStep => ({
  what: `record that the data of ${copy.ticket} is ${copy.isBehind ? 'behind' : 'current'} at ${labelOf(input, copy.site)}`,
  member: holder,
  action: { kind: 'mark-copy', holder, ...copy },
});

/**
 * A ticket that takes over a running service goes to the site of that service, before any resource is tied to it.
 * Returns those tickets, for which `start-at` no longer counts.
 */
export function planSuccessors(
  input: PlanInput,
  { renamedTickets, pending }: Transfers,
  plan: RingPlan,
): ReadonlySet<string> {
  const sources = new Map([
    ...pending.flatMap(({ from, to }) =>
      input.granted.has(to) || !input.holders.has(from) ? [] : [[to, from] as const],
    ),
    ...renamedTickets,
  ]);
  for (const [ticket, former] of sources) {
    const [target, holder] = [input.holders.get(former), input.holders.get(ticket)];
    if (target === undefined || (holder !== target && hasTakenOver(input, ticket, former)))
      continue;
    const recorded = input.behind.get(ticket) ?? [];
    if (holder !== undefined && holder !== target) {
      // The two tickets have failed over to different sites, after an interrupted run.
      if (recorded.includes(target))
        plan.steps.push(markStep(input, { ticket, site: target, isBehind: false }, holder));
      plan.steps.push(revokeStep(ticket, holder));
    }
    if (holder !== target) addGrant(input, ticket, target, plan);
    for (const site of renamedTickets.has(ticket) ? (input.behind.get(former) ?? []) : [])
      if (!recorded.includes(site))
        plan.steps.push(markStep(input, { ticket, site, isBehind: true }, target));
  }
  return new Set([...sources].flatMap(([to, from]) => (input.granted.has(from) ? to : [])));
}

/** The new ticket decides where the service runs, or an operator has revoked it since. */
function hasTakenOver(input: PlanInput, ticket: string, former: string): boolean {
  const isFormerNeeded = sitesOf(input).some(
    (site) =>
      tiedAt(site, former).length > 0 ||
      tiedAt(site, ticket).some((name) => formerTicketsAt(site, name).includes(former)),
  );
  return input.granted.has(ticket) && (runsAlone(input, ticket, former) || !isFormerNeeded);
}

export function planFirstGrant(
  input: PlanInput,
  { name, startAt }: WantedTicket,
  { abandoned }: Transfers,
  plan: RingPlan,
): void {
  if (startAt === null || input.granted.has(name)) return;
  const label = labelOf(input, startAt);
  if (sitesOf(input).every(({ address }) => address !== startAt))
    return void plan.problems.push(
      problem(
        'apply-conflict',
        `${name} cannot start at ${label}, which does not answer; name another site in start-at`,
      ),
    );
  addGrant(input, name, startAt, plan);
  // Whatever the agents are, the new ticket may be meant to replace one that leaves the file.
  const listed = new Set([...input.file.tickets.map((one) => one.name), ...input.file.ignored]);
  const dropped = [
    ...abandoned.map(({ ticket }) => ticket),
    ...[...input.behind].flatMap(([ticket, sites]) => (sites.includes(startAt) ? ticket : [])),
  ];
  for (const old of new Set(dropped.filter((ticket) => !listed.has(ticket)))) {
    const holder: string = input.holders.get(old) ?? startAt;
    const remedy = `if ${name} is the new name of ${old}, add "was: ${old}" to it`;
    if (input.behind.get(old)?.includes(startAt) === true)
      plan.problems.push(
        problem(
          'apply-conflict',
          `${name} would start at ${label}, where the data of ${old} is behind; ${remedy}; otherwise list ${old} under ignore, or remove it in a run of its own`,
        ),
      );
    else if (holder !== startAt)
      warnOfOtherSite(
        plan,
        warning(
          'apply-conflict',
          `${name} starts at ${label}, although ${old} runs at ${labelOf(input, holder)}; ${remedy}`,
        ),
      );
  }
}

/** The plan shows it too, because warnings are printed only at the end of a run. */
function warnOfOtherSite(plan: RingPlan, found: Problem): void {
  plan.problems.push(found);
  const grant = plan.differences.pop();
  if (grant !== undefined) plan.differences.push({ ...grant, remark: found.message });
}

/** `text`: booth.conf with the tickets of the file. */
export function planRemovedTickets(
  input: PlanInput,
  text: string,
  transfers: Transfers,
  plan: RingPlan,
): void {
  const lines = configLines({ config: text });
  const kept = new Set([...input.file.tickets.map(({ name }) => name), ...input.file.ignored]);
  const renamed = new Set(transfers.renamedTickets.values());
  const names = [...stanzasIn(lines).stanzas.values()].flatMap(({ name, isOwn }) =>
    renamed.has(name) || (input.prunes && isOwn && !kept.has(name)) ? name : [],
  );
  if (names.length === 0) return;
  for (const name of names) {
    for (const member of input.members.filter(({ access }) => access !== 'silent')) {
      addDifferences(plan, located(member), differencesOf([ticketPart(name, [])], []));
      // Scripts and load balancers may follow a ticket that has no resources.
      if (holds(input, member, name))
        plan.interruptions.push({ ...located(member), what: `revoke ${name}` });
    }
    const holder = input.holders.get(name);
    if (holder !== undefined) plan.steps.push(revokeStep(name, holder));
  }
  checkLeftovers(
    input,
    names.filter((name) => !renamed.has(name)),
    transfers,
    plan,
  );
  const without = fileText(withStanzas(lines, new Map(names.map((name) => [name, null]))));
  plan.steps.push(
    ...activationSteps(input, { from: text, to: without }, plan),
    ...sitesOf(input).flatMap((site) =>
      surveyedCluster(site) === null
        ? []
        : taskStep('delete the state of removed tickets', site, { kind: 'forget-tickets' }),
    ),
  );
}

/** Refuses to remove a ticket to which something stays tied. */
function checkLeftovers(
  input: PlanInput,
  tickets: readonly string[],
  { abandoned }: Transfers,
  plan: RingPlan,
): void {
  const commands = [
    '"geo resource delete"',
    ...input.kinds.map(({ name }) => `"geo ${name} release"`),
  ];
  for (const site of sitesOf(input)) {
    const leaving = new Set([
      ...abandoned.flatMap((one) => (one.site === site ? one.name : [])),
      ...site.wanted.resources.flatMap(({ name, was = name }) => [name, was]),
    ]);
    for (const ticket of tickets) {
      const left = tiedAt(site, ticket).filter((name) => !leaving.has(name));
      if (left.length > 0)
        plan.problems.push(
          problem(
            'apply-conflict',
            `cannot remove ticket ${ticket}, because ${site.label} still has ${left.join(', ')}; first use ${commands.join(' or ')} there`,
          ),
        );
    }
  }
}
