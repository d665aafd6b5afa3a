/** A plan's booth.conf, read as a daemon reads it. */
import { writtenKey } from '../../core/ring/config/line-syntax.ts';
import type { RingConfig } from '../../core/ring/config/model.ts';
import { printConfig } from '../../core/ring/config/print.ts';
import type { Plan, TicketPlan, TicketValues } from './plan.ts';
import { configOfRoles, readConfig } from './ring-config.ts';

export function configOfPlan({
  hosts,
  tickets,
  failoverSites,
}: Pick<Plan, 'hosts' | 'tickets' | 'failoverSites'>): RingConfig {
  const plain = configOfRoles(
    hosts.map(({ role, isWitness }) => (isWitness === true ? 'witness' : role)),
    tickets.flatMap(ticketLines),
  );
  const members = plain.members.map((member, index) => {
    const location = hosts[index]?.location;
    return location === undefined ? member : { ...member, location };
  });
  const config = { ...plain, members };
  if (failoverSites === undefined) return config;
  const ids = failoverSites.flatMap(
    (site) => config.members[hosts.findIndex(({ name }) => name === site)]?.id ?? [],
  );
  return { ...config, tickets: config.tickets.map((one) => ({ ...one, failoverSites: ids })) };
}

/** The same booth.conf with other values of a ticket, read as a daemon reads it. */
export function withValues(config: RingConfig, ticket: string, values: TicketValues): RingConfig {
  const tickets = config.tickets.map((one) => (one.name === ticket ? { ...one, ...values } : one));
  // The unit on the wire is that of the new spans.
  return readConfig(printConfig({ ...config, tickets, leaseUnit: 's' }));
}

/** The same booth.conf with only these members; `hosts` names all members of `of` in their order. */
export function withMembers(
  config: RingConfig,
  of: { readonly members: RingConfig['members']; readonly hosts: readonly string[] },
  ring: readonly string[],
): RingConfig {
  const members = of.members.filter((_, index) => ring.includes(of.hosts[index] ?? ''));
  return readConfig(printConfig({ ...config, members, leaseUnit: 's' }));
}

/** Without the ticket, or with it again: `of` has what the plan says of it. */
export function withTicket(
  config: RingConfig,
  of: RingConfig,
  ticket: string,
  values: TicketValues | null,
): RingConfig {
  const tickets = of.tickets.flatMap((planned) => {
    if (planned.name === ticket) return values === null ? [] : [{ ...planned, ...values }];
    return config.tickets.filter(({ name }) => name === planned.name);
  });
  return readConfig(printConfig({ ...config, tickets, leaseUnit: 's' }));
}

/** Whole seconds as seconds: the unit of leases on the wire depends on it. */
const span = (ms: number): string => (ms % 1000 === 0 ? String(ms / 1000) : `${String(ms)}ms`);

const ticketLines = (ticket: TicketPlan): string[] => [
  `ticket = "${ticket.name}"`,
  `expire = ${span(ticket.expireMs)}`,
  ...(ticket.shortLeaseMs === undefined
    ? []
    : [`${writtenKey('short-lease')} = ${span(ticket.shortLeaseMs)}`]),
  ...(ticket.shortRenewalMs === undefined
    ? []
    : [`${writtenKey('short-renewal')} = ${span(ticket.shortRenewalMs)}`]),
  `timeout = ${span(ticket.timeoutMs)}`,
  `retries = ${String(ticket.retries)}`,
  `renewal-freq = ${span(ticket.renewalMs)}`,
  // Without the line a failover waits for as long as the stops need.
  ...(ticket.acquireAfterMs === 0 ? [] : [`acquire-after = ${span(ticket.acquireAfterMs)}`]),
  `mode = ${ticket.mode}`,
  ...(ticket.hasHandler ? ['before-acquire-handler = /usr/local/bin/asked'] : []),
  ...(ticket.prerequisite === null ? [] : [`attr-prereq = ${ticket.prerequisite} ready eq yes`]),
];
