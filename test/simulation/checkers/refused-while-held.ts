/**
 * R10: an operator's grant, forced or not, is refused at once at a site that has acked the holder
 * less than a lease ago, as long as the ticket runs there.
 */
import type { MemberId } from '../../../core/base/address.ts';
import { createArrivals } from './arrivals.ts';
import { automaticTickets, runsByGrant, type CheckerKind } from './checker.ts';
import { driftOf } from './drift.ts';

interface Acked {
  readonly to: MemberId;
  readonly term: number;
  readonly atMs: number;
  /** The lease at that site. */
  readonly spanMs: number;
}

export const refusedWhileHeld: CheckerKind = {
  name: 'refused-while-held',
  create: ({ plan, nowMs, hosts, valuesOf, report }) => {
    const drift = driftOf(plan);
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const byId = new Map(hosts.map((host) => [host.memberId, host]));
    const arrivals = createArrivals(nowMs);
    const acked = new Map<string, Acked>();
    const forget = (host: string): void => {
      for (const key of [...acked.keys()]) if (key.startsWith(`${host} `)) acked.delete(key);
    };
    // A daemon that was paused sends its ack long after the message has arrived, perhaps after the ticket was given up.
    const outdated = new Map<string, { readonly atMs: number; readonly below: number }>();
    const outdate = ({ host, ticket }: { host: string; ticket: string }, below: number): void => {
      outdated.set(`${host} ${ticket}`, { atMs: nowMs(), below });
      for (const [key, { to, term }] of acked)
        if (key.endsWith(` ${ticket}`) && byId.get(to)?.name === host && term < below)
          acked.delete(key);
    };
    const note = (host: string, ticket: string, ack: Acked): void => {
      const ended = outdated.get(`${byId.get(ack.to)?.name ?? ''} ${ticket}`);
      if (ended === undefined || ack.atMs >= ended.atMs || ack.term >= ended.below)
        acked.set(`${host} ${ticket}`, ack);
    };
    const judge = (host: string, ticket: string, askedAtMs: number): void => {
      const before = acked.get(`${host} ${ticket}`);
      if (before === undefined || before.atMs > askedAtMs) return;
      const holder = byId.get(before.to);
      if (nowMs() - before.atMs >= before.spanMs * (1 - drift) || holder?.name === host) return;
      if (holder !== undefined && runsByGrant(holder, ticket))
        report(`${host} goes for ${ticket}, which ${holder.name} holds, instead of refusing`);
    };
    return {
      observe: (seen) => {
        arrivals.observe(seen);
        if (seen.kind === 'sent') {
          const { command, request, leader, ticket, term } = seen.message;
          if (command !== 'ack' || request === 'revoke' || leader === null) return;
          if (!automatic.has(ticket)) return;
          const spanMs = arrivals.promisedMs(seen.host, seen.message, valuesOf(seen.host, ticket));
          const atMs = arrivals.ofAcked(seen.host, seen.message);
          note(seen.host, ticket, { to: leader, term, atMs, spanMs });
        } else if (seen.kind === 'forgot') forget(seen.host);
        // An ack no longer counts once its holder has given the ticket up, or holds it in a later term.
        else if (seen.kind === 'resource' && seen.state !== 'running') outdate(seen, Infinity);
        else if (seen.kind === 'written' && !seen.wasGranted) outdate(seen, seen.change.term);
        else if (seen.kind === 'answered' && seen.verb === 'grant' && !seen.isFinal)
          judge(seen.host, seen.ticket, seen.askedAtMs);
      },
    };
  },
};
