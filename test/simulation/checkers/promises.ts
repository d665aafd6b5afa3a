/**
 * R5, R7, R8: an ack is a promise. Nobody votes for another or acks another while the one it acked
 * still runs on that promise, nor while it runs the ticket itself; no restart, reboot or loss of
 * memory is an excuse.
 */
import type { MemberId } from '../../../core/base/address.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { createArrivals } from './arrivals.ts';
import { automaticTickets, runsByGrant, type CheckerKind, type ObservedHost } from './checker.ts';
import { driftOf } from './drift.ts';
import { createUnenforcedLeases } from './unenforced-leases.ts';

interface Promised {
  readonly to: MemberId;
  readonly term: number;
  readonly atMs: number;
  readonly spanMs: number;
  /** Number of the round that it acked; 0: it has none. */
  readonly round: number;
}

export const promises: CheckerKind = {
  name: 'promises',
  create: (scene) => {
    const { plan, nowMs, hosts, valuesOf, report } = scene;
    const unenforced = createUnenforcedLeases(scene);
    const drift = driftOf(plan);
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const byId = new Map(hosts.map((host) => [host.memberId, host]));
    const arrivals = createArrivals(nowMs);
    const promised = new Map<string, Promised>();
    /** The term in which each site last began to run a ticket. */
    const runTerms = new Map<string, number>();
    /** Votes given; to say once more to whom one went helps nobody. */
    const voted = new Set<string>();
    const isVoteNew = (host: string, { ticket, term, from, leader }: RingMessage): boolean => {
      const vote = `${host} ${ticket} ${String(term)} ${String(leader)}`;
      if (leader === from || voted.has(vote)) return false;
      voted.add(vote);
      return true;
    };
    /** A vote for oneself; its repetitions ask for nothing that was not asked for before. */
    const isFirstOf = (host: string, { ticket, term }: RingMessage): boolean => {
      const asked = `${host} ${ticket} ${String(term)}`;
      if (voted.has(asked)) return false;
      voted.add(asked);
      return true;
    };
    const isRunning = (id: number, ticket: string): boolean =>
      hosts.some((host) => host.memberId === id && runsByGrant(host, ticket));
    const isGuardedRun = (host: ObservedHost, ticket: string): boolean =>
      runsByGrant(host, ticket) && !unenforced.wasUnenforced(host, ticket, nowMs());
    /** `host` is about to help `to`. */
    const judge = (host: string, to: MemberId, { ticket, command, term }: RingMessage): void => {
      const before = promised.get(`${host} ${ticket}`);
      const does = `${host} sends ${command} of term ${String(term)} for ${byId.get(to)?.name ?? ''}`;
      const self = hosts.find(({ name }) => name === host);
      if (self !== undefined && self.memberId !== to && isGuardedRun(self, ticket))
        report(`${does} while ${ticket} runs at ${host} itself`);
      if (before === undefined || before.to === to || !isRunning(before.to, ticket)) return;
      // That site has stopped and won a later election since, so neither this message nor the promise concerns its run.
      const runTerm = runTerms.get(`${byId.get(before.to)?.name ?? ''} ${ticket}`) ?? 0;
      if (runTerm > Math.max(term, before.term)) return;
      if (nowMs() - before.atMs < before.spanMs * (1 - drift))
        report(
          `${does} although it promised ${ticket} to ${byId.get(before.to)?.name ?? ''} ${String(Math.round(nowMs() - before.atMs))} ms ago, for ${String(before.spanMs)} ms, and it runs there`,
        );
    };
    /** When the host first heard that a holder gives a term away. */
    const givenAwayAtMs = new Map<string, number>();
    const termOf = (host: string, holder: MemberId, { ticket, term }: RingMessage): string =>
      `${host} ${ticket} ${String(holder)} ${String(term)}`;
    const noteAck = (host: string, to: MemberId, message: RingMessage): void => {
      const { ticket, term, options: round } = message;
      const before = promised.get(`${host} ${ticket}`);
      // A lease counts from the first send of its round: to ack that once more promises no more.
      if (round !== 0 && before?.to === to && before.round === round) return;
      const atMs = arrivals.ofAcked(host, message);
      // A pause or a slow disk has held the ack back until after the holder gave that term away.
      if (atMs <= (givenAwayAtMs.get(termOf(host, to, message)) ?? -Infinity)) return;
      const spanMs = arrivals.promisedMs(host, message, valuesOf(host, ticket));
      promised.set(`${host} ${ticket}`, { to, term, atMs, spanMs, round });
    };
    const onSent = (host: string, message: RingMessage): void => {
      const { command, request, leader, ticket, from, term } = message;
      // Its holder itself has ended it, and may hold anew in a later term.
      if (
        command === 'ack' &&
        request === 'revoke' &&
        term >= (promised.get(`${host} ${ticket}`)?.term ?? 0)
      )
        promised.delete(`${host} ${ticket}`);
      if (leader === null || !automatic.has(ticket)) return;
      if (command === 'req-vote' && isFirstOf(host, message)) judge(host, from, message);
      if (command === 'vote-for' && request === 'req-vote' && isVoteNew(host, message))
        judge(host, leader, message);
      if (command !== 'ack' || request === 'revoke') return;
      judge(host, leader, message);
      noteAck(host, leader, message);
    };
    /** The holder gives the ticket away itself, in the term of the promise; it may hold anew in a later one. */
    const onHeard = (host: string, message: RingMessage): void => {
      const { command, leader, ticket, from, term } = message;
      if (command !== 'vote-for' || leader !== null) return;
      const key = termOf(host, from, message);
      if (!givenAwayAtMs.has(key)) givenAwayAtMs.set(key, nowMs());
      const before = promised.get(`${host} ${ticket}`);
      if (before?.to === from && before.term === term) promised.delete(`${host} ${ticket}`);
    };
    return {
      observe: (seen) => {
        arrivals.observe(seen);
        unenforced.observe(seen);
        if (seen.kind === 'granting') runTerms.set(`${seen.host} ${seen.ticket}`, seen.term);
        if (seen.kind === 'sent') onSent(seen.host, seen.message);
        if (seen.kind === 'arrived') onHeard(seen.host, seen.message);
      },
    };
  },
};
