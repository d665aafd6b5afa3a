/**
 * R5: a leader that gave the ticket away leads no more in that term. Whoever followed it, and has heard so,
 * does not follow a heartbeat that was longer on its way.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';

/** Before it was heard, an ack may have been on its way to the disk. */
const WRITE_MS = 10;
/** With these it cannot be seen from outside what was refused, or not looked at yet. */
const BLURRING: ReadonlySet<string> = new Set([
  ...['weather', 'wall-step', 'pause', 'suspend'],
  ...['slow-disk', 'full-disk', 'failing-disk'],
]);

export const releasedTerms: CheckerKind = {
  name: 'released-terms',
  create: ({ plan, nowMs, hosts, report }) => {
    // Nor does what a stranger said, whom nobody believes.
    const isBlurred = plan.items.some(
      (item) => BLURRING.has(item.kind) || (item.kind === 'forge' && item.trailer !== 'right'),
    );
    if (isBlurred) return { observe: () => undefined };
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    /** The term in which each host follows whom. */
    const followed = new Map<string, number>();
    const releasedAtMs = new Map<string, number>();
    /** A heartbeat of that term has arrived after its release. A witness may answer an earlier one late. */
    const outdated = new Set<string>();
    const keyOf = (host: string, ticket: string, leader: number): string =>
      `${host} ${ticket} ${String(leader)}`;
    const onAck = (host: string, { ticket, leader, term }: RingMessage): void => {
      const key = keyOf(host, ticket, leader ?? 0);
      followed.set(key, term);
      const atMs = releasedAtMs.get(`${key} ${String(term)}`);
      if (atMs === undefined || nowMs() - atMs < WRITE_MS) return;
      if (!outdated.has(`${key} ${String(term)}`)) return;
      const name = hosts.find(({ memberId }) => memberId === leader)?.name ?? '';
      report(
        `${host} follows ${name} in term ${String(term)} of ${ticket}, which ${name} gave away in it ${String(Math.round(nowMs() - atMs))} ms ago`,
      );
    };
    const onArrival = (
      host: string,
      { command, leader, ticket, from, term }: RingMessage,
    ): void => {
      const key = keyOf(host, ticket, from);
      const ofTerm = `${key} ${String(term)}`;
      if ((command === 'heartbeat' || command === 'update') && releasedAtMs.has(ofTerm))
        outdated.add(ofTerm);
      if (command === 'vote-for' && leader === null && followed.get(key) === term)
        releasedAtMs.set(ofTerm, nowMs());
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'forgot') {
          for (const key of [...releasedAtMs.keys()])
            if (key.startsWith(`${seen.host} `)) releasedAtMs.delete(key);
        }
        if (seen.kind !== 'sent' && seen.kind !== 'arrived') return;
        const { host, message } = seen;
        const { command, request, leader, ticket } = message;
        if (!automatic.has(ticket)) return;
        if (seen.kind === 'arrived') onArrival(host, message);
        else if (command === 'ack' && request !== 'revoke' && leader !== null) onAck(host, message);
      },
    };
  },
};
