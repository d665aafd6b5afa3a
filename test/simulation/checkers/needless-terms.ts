/**
 * R11: a message of an older term changes nothing. A site that stood for election in a term, and has heard
 * nothing since that could close it, stands in the same one again.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';

interface Candidacy {
  readonly term: number;
  readonly sinceMs: number;
}

/** Between a vote that is written down and the request for others, which leaves behind it. */
const WRITE_MS = 5;
/** With these it cannot be seen from outside what a member has taken in by when. */
const BLURRING: ReadonlySet<string> = new Set([
  'members',
  ...['weather', 'slow-disk', 'full-disk', 'failing-disk', 'pause', 'suspend', 'wall-step'],
  ...['reconfigure', 'reload'],
]);

export const needlessTerms: CheckerKind = {
  name: 'needless-terms',
  create: ({ plan, nowMs, hosts, report }) => {
    if (plan.items.some(({ kind }) => BLURRING.has(kind))) return { observe: () => undefined };
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const candidacies = new Map<string, Candidacy>();
    const closedAtMs = new Map<string, number>();
    const idOf = (host: string): number | undefined =>
      hosts.find(({ name }) => name === host)?.memberId;
    const close = (host: string, ticket: string): void => {
      closedAtMs.set(`${host} ${ticket}`, nowMs());
    };
    const mayClose = (host: string, message: RingMessage): boolean => {
      const { command, request, result, leader, term, ticket } = message;
      const own = candidacies.get(`${host} ${ticket}`)?.term ?? 0;
      // A request for the status closes a term only by passing on that a site has led in it.
      if (command === 'status')
        return (
          message.handover?.statements.some((one) => one.state !== 'assumed' && one.term >= own) ===
          true
        );
      if (command === 'vote-for' && request === 'req-vote')
        return term > own || leader !== idOf(host);
      const isRefusal = command === 'rejected' && request === 'req-vote';
      return !(isRefusal && result !== 'you-are-outdated' && term < own);
    };
    const judge = (host: string, { ticket, term }: RingMessage): void => {
      const key = `${host} ${ticket}`;
      const before = candidacies.get(key);
      if (before?.term === term) return;
      const isClosed = (closedAtMs.get(key) ?? -Infinity) >= (before?.sinceMs ?? 0) - WRITE_MS;
      candidacies.set(key, { term, sinceMs: nowMs() });
      if (before !== undefined && !isClosed)
        report(
          `${host} stands for ${ticket} in term ${String(term)}, and has heard nothing that closed term ${String(before.term)}`,
        );
    };
    const onSent = (host: string, message: RingMessage): void => {
      const { command, ticket } = message;
      if (!automatic.has(ticket)) return;
      if (command === 'req-vote') judge(host, message);
      else if (command !== 'status' && command !== 'my-index' && command !== 'rejected')
        close(host, ticket);
    };
    const onOther = (seen: Observation): void => {
      if (seen.kind === 'written' || (seen.kind === 'asked' && seen.verb === 'revoke'))
        close(seen.host, seen.ticket);
      else if (seen.kind === 'process')
        for (const key of [...candidacies.keys()])
          if (key.startsWith(`${seen.host} `)) candidacies.delete(key);
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'sent') onSent(seen.host, seen.message);
        else if (seen.kind === 'arrived') {
          if (mayClose(seen.host, seen.message)) close(seen.host, seen.message.ticket);
        } else onOther(seen);
      },
    };
  },
};
