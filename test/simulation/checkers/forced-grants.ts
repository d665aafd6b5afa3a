/**
 * The exception `forced-grant`: finds the runs of a service that an operator's force did not wait for. A forced request
 * that was refused skips nothing, and neither does a forced grant once it has been stored.
 */
import type { Asked, Observation } from '../../../site/simulation/observation.ts';

/** A run of a service. */
interface Run {
  readonly site: { readonly name: string };
}

export interface ForcedGrants {
  readonly observe: (seen: Observation) => void;
  readonly isSkipped: (run: Run) => boolean;
}

/** No grant follows these, whatever was said before. */
const REFUSALS: ReadonlySet<string | null> = new Set([
  'overgrant',
  'handler-failed',
  'prerequisite-failed',
]);

export function createForcedGrants(runs: {
  readonly of: (ticket: string) => readonly Run[];
}): ForcedGrants {
  /** The forced requests at each site that may still lead to a grant. */
  const open = new Map<string, Set<number>>();
  const underWay = new Set<number>();
  const skipped = new WeakSet<Run>();
  const keyOf = ({ ticket, host }: Pick<Asked, 'ticket' | 'host'>): string => `${ticket} ${host}`;
  const onAnswered = (seen: Extract<Observation, { kind: 'answered' }>): void => {
    if (!seen.isFinal) underWay.add(seen.request);
    const isOver = seen.isFinal && (REFUSALS.has(seen.result) || !underWay.has(seen.request));
    if (isOver) open.get(keyOf(seen))?.delete(seen.request);
  };
  /** The force takes effect as soon as its site leads, because the other members learn of it from that site. */
  const onLead = (host: string, ticket: string): void => {
    if ((open.get(keyOf({ ticket, host }))?.size ?? 0) === 0) return;
    for (const run of runs.of(ticket)) if (run.site.name !== host) skipped.add(run);
  };
  return {
    isSkipped: (run) => skipped.has(run),
    observe: (seen) => {
      if (seen.kind === 'asked' && seen.verb === 'grant' && seen.isForced) {
        const key = keyOf(seen);
        open.set(key, (open.get(key) ?? new Set()).add(seen.request));
      } else if (seen.kind === 'answered') onAnswered(seen);
      else if (seen.kind === 'granting') onLead(seen.host, seen.ticket);
      else if (seen.kind === 'sent' && open.size > 0 && seen.message.command === 'heartbeat')
        onLead(seen.host, seen.message.ticket);
      else if (seen.kind === 'written' && seen.change.granted && !seen.wasGranted)
        open.delete(keyOf(seen));
    },
  };
}
