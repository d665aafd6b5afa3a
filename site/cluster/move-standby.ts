/**
 * Ends the standby that a move begins. A move puts the ticket into standby before the revoke, so that its resources
 * stop normally, and the loss of the ticket fences nothing and leaves nothing running. The standby ends with the
 * revoke, or if the member that carries out the move falls silent. Only the cluster stores whether there is a standby;
 * this module keeps the timers. Ending a standby that does not exist changes nothing.
 */
import { type Problem, ok } from '../../core/base/problem.ts';
import { isForMove, MOVE_MARK } from '../../core/ring/member/geo-attributes.ts';
import type { ClusterPort, ClusterTicket, Defer, Log } from '../../core/ring/member/ports.ts';
import { moveStandby } from '../../core/ring/wire/extended-requests.ts';

/** A move repeats its request every 15 s; this leaves time for a restart of its daemon. */
const SILENCE_MS = 90_000;
/** Time until the next attempt if ending a standby has failed. */
const AGAIN_MS = 5000;

interface Site {
  readonly port: ClusterPort;
  readonly log: Log;
  readonly defer: Defer;
  readonly silenceMs: number;
  readonly againMs: number;
  /** Identifies the timer that ends the standby, for each ticket that had one; null: the standby is being ended, or has ended. */
  readonly ends: Map<string, object | null>;
}

/** Wraps the port of a cluster, so that it ends the standby of moves. */
export function withMoveStandby(
  port: ClusterPort,
  options: {
    readonly log: Log;
    readonly defer: Defer;
    readonly silenceMs?: number;
    readonly againMs?: number;
  },
): ClusterPort {
  const site: Site = {
    port,
    silenceMs: SILENCE_MS,
    againMs: AGAIN_MS,
    ends: new Map(),
    ...options,
  };
  return {
    ...port,
    load: (tickets, done) => {
      port.load(tickets, (loaded) => {
        for (const ticket of tickets) {
          const found = loaded.ok ? loaded.value.get(ticket) : null;
          // If the cluster does not answer, the ticket may be in standby for a move.
          if (found === null || (found !== undefined && isForMove(found.attributes)))
            endLater(site, ticket, site.silenceMs);
        }
        if (!loaded.ok) done(loaded);
        else done(ok(new Map([...loaded.value].map(([ticket, one]) => [ticket, unmarked(one)]))));
      });
    },
    commit: (changes, done) => {
      port.commit(changes, (outcomes) => {
        done(outcomes);
        for (const { ticket, failure } of outcomes) {
          const isRevoked = changes.some((one) => one.ticket === ticket && !one.granted);
          if (isRevoked && failure === null && site.ends.has(ticket)) end(site, ticket);
        }
      });
    },
    setAttribute: (change, done) => {
      const { ticket, name, value } = change;
      if (name === 'standby' && value !== moveStandby.begin) return end(site, ticket, done);
      if (name === 'standby') endLater(site, ticket, site.silenceMs);
      port.setAttribute(change, done);
    },
  };
}

function unmarked(ticket: ClusterTicket): ClusterTicket {
  const attributes = new Map(ticket.attributes);
  attributes.delete(MOVE_MARK);
  return { ...ticket, attributes };
}

function endLater(site: Site, ticket: string, afterMs: number): void {
  const timer = {};
  site.ends.set(ticket, timer);
  site.defer(afterMs, () => {
    if (site.ends.get(ticket) === timer) end(site, ticket);
  });
}

function end(
  site: Site,
  ticket: string,
  done: (failure: Problem | null) => void = () => undefined,
): void {
  const { port, log, ends, againMs } = site;
  ends.set(ticket, null);
  port.setAttribute({ ticket, name: 'standby', value: moveStandby.end }, (failure) => {
    // If a move has begun a new standby meanwhile, it must stay.
    if (failure !== null && ends.get(ticket) === null) {
      endLater(site, ticket, againMs);
      const message = `${ticket} may still be in standby here after its move has ended: ${failure.message}; trying again`;
      log.write({ level: 'warning', event: 'ticket-standby', message, fields: { ticket } });
    }
    done(failure);
  });
}
