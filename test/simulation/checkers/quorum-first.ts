/**
 * R9, R15: nothing is said or done on behalf of the ring before a quorum stands behind it, the one
 * that does it counted: no site leads before it was voted for, no cluster has the ticket granted anew
 * before a heartbeat of that very term was acked, and no operator is told that it is revoked before
 * that was. Each member counts once, however often it is heard.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { leastQuorum } from '../../../site/simulation/plan.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';

/** Whom a site has heard of each thing it asked for. */
interface Voices {
  readonly hear: (key: string, from: string) => void;
  /** The one that asked is one of them. */
  readonly count: (key: string) => number;
  readonly forget: (key: string) => void;
}

function createVoices(): Voices {
  const heard = new Map<string, Set<string>>();
  return {
    hear: (key, from) => void heard.set(key, (heard.get(key) ?? new Set()).add(from)),
    count: (key) => 1 + (heard.get(key)?.size ?? 0),
    forget: (key) => void heard.delete(key),
  };
}

export const quorumFirst: CheckerKind = {
  name: 'quorum-first',
  create: ({ plan, hosts, report }) => {
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const quorum = leastQuorum(plan);
    const idOf = new Map(hosts.map(({ name, memberId }) => [name, memberId]));
    const [votes, acks, revokeAcks] = [createVoices(), createVoices(), createVoices()];
    const leading = new Set<string>();
    const judge = (count: number, what: string): void => {
      if (count < quorum)
        report(`${what}, ${String(count)} of ${String(hosts.length)} members stand behind it`);
    };
    const hear = (host: string, from: string, message: RingMessage): void => {
      const { command, request, ticket, term, leader } = message;
      const key = `${host} ${ticket} ${String(term)}`;
      if (command === 'vote-for' && leader === idOf.get(host)) votes.hear(key, from);
      if (command !== 'ack') return;
      if (request === 'heartbeat') acks.hear(key, from);
      if (request === 'revoke') revokeAcks.hear(`${host} ${ticket}`, from);
    };
    const onHeartbeat = (host: string, { ticket, term }: RingMessage): void => {
      const key = `${host} ${ticket} ${String(term)}`;
      if (leading.has(key)) return;
      leading.add(key);
      judge(votes.count(key), `${host} leads ${ticket} in term ${String(term)}`);
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'arrived') hear(seen.host, seen.from, seen.message);
        else if (seen.kind === 'sent') {
          const { command, ticket } = seen.message;
          if (command === 'heartbeat' && automatic.has(ticket))
            onHeartbeat(seen.host, seen.message);
        } else if (seen.kind === 'answered') {
          const { host, ticket, verb, result, isFinal } = seen;
          if (verb === 'revoke' && result === 'success' && isFinal && automatic.has(ticket))
            judge(revokeAcks.count(`${host} ${ticket}`), `${host} says that ${ticket} is revoked`);
        } else if (seen.kind === 'written' && seen.change.granted && !seen.wasGranted) {
          const { host, ticket, change } = seen;
          const term = String(change.term);
          // What was acked of revokes so far says nothing of the next one.
          revokeAcks.forget(`${host} ${ticket}`);
          if (automatic.has(ticket))
            judge(
              acks.count(`${host} ${ticket} ${term}`),
              `${host} has ${ticket} granted in term ${term}`,
            );
        }
      },
    };
  },
};
