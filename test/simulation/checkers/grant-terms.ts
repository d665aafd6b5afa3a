/**
 * R4, R11: whoever runs something under a ticket later than another site does it in a later term, so
 * that workloads can tell by the term who is the newer holder. A grant that a slow cluster writes
 * when its lease is long over starts nothing.
 */
import type { Observation } from '../observation.ts';
import { automaticTickets, isAbandoned, type CheckerKind } from './checker.ts';

interface Granted {
  readonly host: string;
  readonly term: number;
  readonly atMs: number;
}

export const grantTerms: CheckerKind = {
  name: 'grant-terms',
  create: ({ plan, nowMs, hosts, report }) => {
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const last = new Map<string, Granted>();
    /** As each site's cluster has it. */
    const terms = new Map<string, number>();
    /** The term of the last grant that each site's cluster got. */
    const grants = new Map<string, number>();
    /** What a machine that was suspended still believes: it runs on until the first message reaches it. */
    const outdated = new Set<string>();
    const onWrite = (seen: Extract<Observation, { kind: 'written' }>): void => {
      const key = `${seen.host} ${seen.ticket}`;
      const { granted, term } = seen.change;
      // A cluster that has forgotten the grant gets the same one again, and the ring is not asked for that.
      if (!granted || seen.wasGranted || grants.get(key) !== term) outdated.delete(key);
      terms.set(key, term);
      if (granted) grants.set(key, term);
    };
    return {
      observe: (seen) => {
        // With a memory, a ring may lose the quorum that knew the last term.
        if (seen.kind === 'forgot') last.clear();
        if (seen.kind === 'fault' && seen.isOver && seen.item.kind === 'suspend')
          for (const name of automatic) outdated.add(`${seen.item.host} ${name}`);
        if (seen.kind === 'written') onWrite(seen);
        if (seen.kind !== 'resource' || seen.state !== 'running') return;
        const { host, ticket } = seen;
        const term = terms.get(`${host} ${ticket}`);
        if (term === undefined || !automatic.has(ticket)) return;
        if (outdated.has(`${host} ${ticket}`) || isAbandoned(hosts, host, ticket)) return;
        const before = last.get(ticket);
        if (before !== undefined && before.host !== host && term <= before.term)
          report(
            `${host} has ${ticket} granted in term ${String(term)}, ${before.host} had it in term ${String(before.term)} at ${(before.atMs / 1000).toFixed(3)}`,
          );
        last.set(ticket, { host, term, atMs: nowMs() });
      },
    };
  },
};
