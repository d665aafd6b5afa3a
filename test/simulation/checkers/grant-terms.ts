/**
 * R4, R11: whoever runs something under a ticket later than another site does it in a later term, so
 * that workloads can tell by the term who is the newer holder. A grant that a slow cluster writes
 * when its lease is long over starts nothing.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { createSuspensions } from './suspended.ts';
import { createUnenforcedLeases } from './unenforced-leases.ts';

interface Granted {
  readonly host: string;
  readonly term: number;
  readonly atMs: number;
}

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
    /** The last term that each member has acknowledged since it last lost its journal. */
    const known = new Map<string, Map<string, number>>();
    let forgotAtMs = -Infinity;
    const isExcused = (host: string, ticket: string): boolean =>
      suspensions.isExcused(host, ticket) ||
      hosts.some((site) => site.name === host && unenforced.wasUnenforced(site, ticket, nowMs()));
    /** With a journal, a ring may lose the only voter that knew the last term. */
    const isForgotten = (before: Granted, host: string, ticket: string): boolean =>
      forgotAtMs >= before.atMs && (known.get(host)?.get(ticket) ?? -1) < before.term;
    const onSent = ({ host, message }: Extract<Observation, { kind: 'sent' }>): void => {
      if (message.request !== 'heartbeat' || message.command !== 'ack') return;
      known.set(
        host,
        (known.get(host) ?? new Map<string, number>()).set(message.ticket, message.term),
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
