/**
 * R7, R12: the first grant of a ticket waits for nobody. In a ring whose members all serve nothing
 * was promised yet, however lately they came up and whatever they have to ask each other first.
 */
import { paceOf } from '../../../core/ring/witness/pace.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { witnessDelayMs } from './witness-delay.ts';

/** Members ask each other again every second, and so does a candidate that was put off. */
const ASKED_AGAIN_MS = 5000;

export const firstGrants: CheckerKind = {
  name: 'first-grants',
  create: ({ plan, nowMs, after, hosts, valuesOf, report }) => {
    const unasked = new Set(
      automaticTickets(plan)
        .filter(({ prerequisite }) => prerequisite === null)
        .map(({ name }) => name),
    );
    /** A member answers the others when its cluster has stored what it was asked for; three questions follow. */
    const storedMs = Math.max(
      0,
      ...plan.items.map((item) => (item.kind === 'slow-commits' ? item.commitMs : 0)),
    );
    const askedAgainMs = Math.max(ASKED_AGAIN_MS, storedMs + 3000);
    /** A rival, or an operator, may have taken it away since. */
    const granted = new Set<string>();
    let faults = 0;
    let troubledAtMs = -Infinity;
    /** A site waits for a request that a store has dropped, also after the store has recovered. */
    let requestEndsAtMs = 0;
    const isCalm = (): boolean => faults === 0 && hosts.every((host) => host.isServing());
    const judge = (host: string, ticket: string): void => {
      const askedAtMs = nowMs();
      const { acquireAfterMs, timeoutMs } = valuesOf(host, ticket);
      // The other site may not have read its cluster yet, and acknowledges the next repetition.
      const readingMs = plan.hosts.some(({ pacemaker }) => pacemaker !== undefined) ? timeoutMs : 0;
      const witnessMs = witnessDelayMs(plan, 3) + Math.max(0, requestEndsAtMs - askedAtMs);
      const boundMs =
        askedAgainMs + 2 * acquireAfterMs + 10 * plan.latencyMs + readingMs + witnessMs;
      after(boundMs, () => {
        if (!granted.has(`${host} ${ticket}`) && isCalm() && troubledAtMs < askedAtMs)
          report(
            `${host} has not got ${ticket} ${String(boundMs)} ms after it was asked, though everybody serves and nobody ever had it`,
          );
      });
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'fault') {
          // Until a change of the members has ended, some vote for no new holder (R18).
          if (seen.item.kind === 'members') unasked.clear();
          if (seen.item.kind === 'store') requestEndsAtMs = nowMs() + paceOf(plan).limitMs;
          faults += seen.isOver ? -1 : 1;
          troubledAtMs = nowMs();
        } else if (seen.kind === 'written') {
          if (seen.change.granted) granted.add(`${seen.host} ${seen.ticket}`);
        } else if (seen.kind === 'process') troubledAtMs = nowMs();
        else if (seen.kind === 'asked' && unasked.delete(seen.ticket) && seen.verb === 'grant') {
          if (isCalm()) judge(seen.host, seen.ticket);
        } else if (seen.kind === 'asked') troubledAtMs = nowMs();
      },
    };
  },
};
