/**
 * The promise: never does anything run at two sites under one automatic ticket, unless an operator
 * forced it; what stops gets `acquire-after` before another site begins; and whatever stops as fast as planned has
 * stopped by then, where the lease and `acquire-after` leave time for the plan (R19).
 */
import { type Plan, plannedStopMs, toldStopMs, type TicketValues, valuesIn } from '../plan.ts';
import { automaticTickets, isAbandoned, type CheckerKind, type ObservedHost } from './checker.ts';
import { driftOf } from './drift.ts';
import { createForcedGrants } from './forced-grants.ts';
import { createSuspensions } from './suspended.ts';

const ROUNDING_MS = 1;
/** How much earlier than it must a cluster is told to stop, so that it has stored that in time. */
const MARGIN_MS = 200;

/** How long resources may take to stop after the last retry of a renewal, until another site may start them. */
function timeToStopMs({ hosts }: Plan, values: TicketValues, drift: number): number {
  // The holder counts its tries on a clock that may be slow, while the others count the lease on fast ones.
  const triedMs = (values.renewalMs + (values.retries + 1) * values.timeoutMs) * (1 + drift);
  const leaseMs = values.expireMs * (1 - drift) - triedMs - MARGIN_MS;
  if (values.acquireAfterMs > 0) return leaseMs + values.acquireAfterMs * (1 - drift);
  // Without acquire-after the next site waits for as long as its own resources would need, at most for a lease.
  const sites = hosts.filter(({ role }) => role === 'site');
  const neededMs = Math.min(...sites.map(toldStopMs)) - Math.max(0, leaseMs);
  return leaseMs + Math.min(Math.max(0, neededMs), values.expireMs * (1 - drift));
}

/** The sites whose resources have stopped after that time, if all goes as planned there. */
const sitesWithin = (plan: Plan, leftMs: number): ReadonlySet<string> => {
  const inTime = plan.hosts.filter(
    (host) => host.stopMs <= plannedStopMs(host) && toldStopMs(host) <= leftMs,
  );
  return new Set(inTime.map(({ name }) => name));
};
/** A busy cluster is asked again so late, and looks at dates once a second. */
const LATE_MS = 1500;

export const mutualExclusion: CheckerKind = {
  name: 'mutual-exclusion',
  create: (scene) => {
    const { plan, nowMs, hosts, report, measure } = scene;
    const drift = driftOf(plan);
    const drains = new Map(
      // While a booth.conf is rolled out, any of its values may be the one that is kept to.
      automaticTickets(plan).map(({ name }) => [
        name,
        Math.min(...valuesIn(plan, name).map(({ acquireAfterMs }) => acquireAfterMs)),
      ]),
    );
    /** What `acquire-after` has to cover at a site whose Pacemaker is late. */
    const lateMs = (host: string): number =>
      plan.items.reduce(
        (sum, item) =>
          item.kind === 'cluster-trouble' && item.host === host && item.trouble !== 'refuses'
            ? sum + item.forMs + LATE_MS
            : sum,
        0,
      );
    /** Sites by how much time their stops have at least: after the loss of a ticket, and after a revoke. */
    const inTime = new Map(
      plan.tickets.map(({ name }) => {
        const values = valuesIn(plan, name);
        const leftMs = Math.min(...values.map((one) => timeToStopMs(plan, one, drift)));
        const silentMs = Math.min(...values.map(({ expireMs }) => expireMs * (1 - drift)));
        return [name, { lost: sitesWithin(plan, leftMs), revoked: sitesWithin(plan, silentMs) }];
      }),
    );
    const stopBeganAtMs = new Map<string, number>();
    const forced = createForcedGrants();
    /** Tickets that an operator has revoked since they last ran: the next site waits for the stops. */
    const revoked = new Set<string>();
    const isPlanned = (ticket: string, { name, stopMs }: ObservedHost, drainMs: number): boolean =>
      stopMs <= drainMs * (1 - drift) ||
      (lateMs(name) === 0 &&
        inTime.get(ticket)?.[revoked.has(ticket) ? 'revoked' : 'lost'].has(name) === true);
    const judge = (ticket: string, host: string, acquireAfterMs: number): void => {
      // A resumed machine also repairs a grant that its cluster has forgotten. It is judged when its excuse ends.
      if (suspensions.isExcused(host, ticket) || isAbandoned(hosts, host, ticket)) return;
      for (const other of hosts) {
        if (other.name === host || !other.isSite || other.isUnguarded(ticket)) continue;
        const drainMs = acquireAfterMs - lateMs(other.name);
        if (forced.isForced(ticket, host) || forced.isForced(ticket, other.name)) continue;
        if (suspensions.isExcused(other.name, ticket)) continue;
        if (other.resource(ticket) === 'running') {
          report(`${ticket} runs at ${host} while it still runs at ${other.name}`);
          continue;
        }
        const sinceMs = nowMs() - (stopBeganAtMs.get(`${ticket} ${other.name}`) ?? -Infinity);
        if (sinceMs < drainMs * (1 - drift) - ROUNDING_MS)
          report(
            `${ticket} runs at ${host} ${String(Math.round(sinceMs))} ms after ${other.name} began to stop it, acquire-after is ${String(acquireAfterMs)} ms`,
          );
        else if (other.resource(ticket) === 'stopping' && isPlanned(ticket, other, drainMs))
          report(`${ticket} runs at ${host} while ${other.name} is still stopping it`);
        else if (other.resource(ticket) === 'stopping')
          measure('start beside a stop that does not fit', 1);
      }
    };
    const suspensions = createSuspensions(scene, (host, ticket) => {
      const drainMs = drains.get(ticket);
      const isRunning = hosts.find(({ name }) => name === host)?.resource(ticket) === 'running';
      if (drainMs !== undefined && isRunning) judge(ticket, host, drainMs);
    });
    return {
      observe: (seen) => {
        forced.observe(seen);
        suspensions.observe(seen);
        if (seen.kind === 'answered' && seen.verb === 'revoke' && seen.result === 'success')
          revoked.add(seen.ticket);
        if (seen.kind !== 'resource') return;
        if (seen.state === 'stopping') stopBeganAtMs.set(`${seen.ticket} ${seen.host}`, nowMs());
        const drainMs = drains.get(seen.ticket);
        if (seen.state === 'running' && drainMs !== undefined)
          judge(seen.ticket, seen.host, drainMs);
        if (seen.state === 'running') revoked.delete(seen.ticket);
      },
    };
  },
};
