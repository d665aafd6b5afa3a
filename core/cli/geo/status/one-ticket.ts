/** Narrows a status to one ticket, for `geo status TICKET`. */
import type { ShownStatus } from '../ring-queries/shown-status.ts';

/** What concerns the whole ring stays. */
export function statusOfTicket(shown: ShownStatus, name: string): ShownStatus {
  const { verdicts, ring, readiness, cluster } = shown;
  const only = <T extends { readonly ticket?: string }>(all: readonly T[]): T[] =>
    all.filter(({ ticket = name }) => ticket === name);
  return {
    verdicts: only(verdicts),
    ring: ring && { ...ring, tickets: only(ring.tickets), warnings: only(ring.warnings) },
    readiness: readiness && {
      ...readiness,
      tickets: only(readiness.tickets),
      findings: only(readiness.findings),
    },
    cluster: cluster && {
      ...cluster,
      resources: cluster.resources.filter(({ tickets }) => tickets.includes(name)),
      drains: only(cluster.drains),
    },
  };
}
