/**
 * R4, R11: each new holder runs the service in a later term, so that storage can recognise the newer holder.
 * A grant that a slow cluster writes after its lease has ended starts nothing.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { leastQuorum } from '../../../site/simulation/plan.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { createSuspensions } from './suspended.ts';
import { createUnenforcedLeases } from './unenforced-leases.ts';

interface Granted {
  readonly host: string;
  readonly term: number;
  readonly atMs: number;
}

const leaseOf = (ticket: string, { host, term }: Omit<Granted, 'atMs'>): string =>
  `${ticket} ${host} ${String(term)}`;

export const grantTerms: CheckerKind = {
  name: 'grant-terms',
  create: (scene) => {
    const { plan, nowMs, hosts, report } = scene;
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const last = new Map<string, Granted>();
    /** As each site's cluster has it. */
    const terms = new Map<string, number>();
    const suspensions = createSuspensions(scene, () => undefined);
    const unenforced = createUnenforcedLeases(scene);
    /** The leases that each member has acknowledged since it last lost its journal. */
    const known = new Map<string, Set<string>>();
    const quorum = leastQuorum(plan);
    let forgotAtMs = -Infinity;
    const isExcused = (host: string, ticket: string): boolean =>
      suspensions.isExcused(host, ticket) ||
      hosts.some((site) => site.name === host && unenforced.wasUnenforced(site, ticket, nowMs()));
    /** After the loss of a journal, the new holder may find a quorum in which no member knows the last term. */
    const isForgotten = (before: Granted, host: string, ticket: string): boolean => {
      const unaware = hosts
        .map(({ name }) => name)
        .filter((name) => known.get(name)?.has(leaseOf(ticket, before)) !== true);
      return forgotAtMs >= before.atMs && unaware.includes(host) && unaware.length >= quorum;
    };
    const onSent = ({ host, message }: Extract<Observation, { kind: 'sent' }>): void => {
      const { command, request, ticket, term, leader } = message;
      const holder = hosts.find(({ memberId }) => memberId === leader)?.name;
      if (request !== 'heartbeat' || command !== 'ack' || holder === undefined) return;
      known.set(
        host,
        (known.get(host) ?? new Set<string>()).add(leaseOf(ticket, { host: holder, term })),
      );
    };
    return {
      observe: (seen) => {
        suspensions.observe(seen);
        unenforced.observe(seen);
        if (seen.kind === 'forgot') {
          forgotAtMs = nowMs();
          known.delete(seen.host);
        }
        if (seen.kind === 'sent') onSent(seen);
        if (seen.kind === 'written') terms.set(`${seen.host} ${seen.ticket}`, seen.change.term);
        if (seen.kind !== 'resource' || seen.state !== 'running') return;
        const { host, ticket } = seen;
        const term = terms.get(`${host} ${ticket}`);
        if (term === undefined || !automatic.has(ticket)) return;
        if (isExcused(host, ticket)) return;
        const before = last.get(ticket);
        if (
          before !== undefined &&
          before.host !== host &&
          term <= before.term &&
          !isForgotten(before, host, ticket)
        )
          report(
            `${host} has ${ticket} granted in term ${String(term)}, ${before.host} had it in term ${String(before.term)} at ${(before.atMs / 1000).toFixed(3)}`,
          );
        last.set(ticket, { host, term, atMs: nowMs() });
      },
    };
  },
};
