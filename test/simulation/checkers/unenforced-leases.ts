/**
 * The exception `lease-not-enforced`: a Pacemaker cluster has a ticket granted without lease rules, and its daemon is dead
 * or cannot revoke. The cluster then runs what it was last told to run.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { valuesIn } from '../../../site/simulation/plan.ts';
import type { CheckScene, ObservedHost } from './checker.ts';

export interface UnenforcedLeases {
  readonly observe: (seen: Observation) => void;
  /** Nothing could end the lease at that moment, which must be now or the beginning of the site's last stop. */
  readonly wasUnenforced: (site: ObservedHost, ticket: string, atMs: number) => boolean;
}

/** A daemon that works again needs this long to read its cluster and to revoke, after its next retry. */
const RECOVERY_MS = 2000;

export function createUnenforcedLeases({ plan, hosts, nowMs }: CheckScene): UnenforcedLeases {
  const sites = hosts.filter(({ isPacemaker }) => isPacemaker);
  const recoveredAtMs = new Map<string, number>();
  const isUnenforced = (site: ObservedHost, ticket: string): boolean =>
    site.isUnguarded(ticket) &&
    site.isGranted(ticket) &&
    (!site.isServing() || site.isRefusingWrites());
  const note = (site: ObservedHost, ticket: string): void => {
    const retryMs = Math.max(...valuesIn(plan, ticket).map(({ timeoutMs }) => timeoutMs));
    const freeAtMs = Math.max(nowMs(), site.busyUntilMs(ticket));
    recoveredAtMs.set(`${site.name} ${ticket}`, freeAtMs + retryMs + RECOVERY_MS);
  };
  return {
    observe: (seen) => {
      // The end of a fault is observed while the fault is still in force.
      const isFaultOver = seen.kind === 'fault' && seen.isOver;
      const isStart = seen.kind === 'process' && seen.what === 'started';
      if (!isFaultOver && !isStart) return;
      for (const site of sites)
        for (const { name } of plan.tickets) if (isUnenforced(site, name)) note(site, name);
    },
    wasUnenforced: (site, ticket, atMs) =>
      isUnenforced(site, ticket) ||
      atMs <= (recoveredAtMs.get(`${site.name} ${ticket}`) ?? -Infinity),
  };
}
