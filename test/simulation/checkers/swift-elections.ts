/**
 * R12: nobody waits for the dead. In a ring whose members have all been heard, a candidate that a
 * quorum has voted for leads at once, even if other members do not answer, unless failover may be paused.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { driftOf } from './drift.ts';
import { createPauses } from './pauses.ts';

interface Candidacy {
  readonly term: number;
  /** Of its first request: votes that come after `timeout` are too late for it. */
  readonly sinceMs: number;
  readonly voters: Set<string>;
  isWon: boolean;
  /** It leads, or something else became of it. */
  isOver: boolean;
}

/** How long a trouble of a host explains that it is slow. */
const EXCUSE_MS = 3000;
/** A request is on a healthy disk and has left by then; the candidacy may have ended meanwhile. */
const WRITE_MS = 5;
const answersOrQuestions: ReadonlySet<string> = new Set(['status', 'my-index', 'vote-for']);

export const swiftElections: CheckerKind = {
  name: 'swift-elections',
  create: (scene) => {
    const { plan, nowMs, after, hosts, report } = scene;
    const drift = driftOf(plan);
    const timeoutsMs = new Map(
      automaticTickets(plan).map(({ name, timeoutMs }) => [name, timeoutMs * (1 - drift)]),
    );
    const isRingChanging = plan.items.some(({ kind }) => kind === 'members');
    // R18: a quorum of two lists is more than half of each.
    const quorum = isRingChanging ? hosts.length : Math.floor(hosts.length / 2) + 1;
    const candidacies = new Map<string, Candidacy>();
    /** Whom each run of a daemon has heard. */
    const heard = new Map<string, Set<string>>();
    /** When each ticket of a host last heard what may end a candidacy. */
    const interruptedAtMs = new Map<string, number>();
    const excusedAtMs = new Map<string, number>();
    /** Until then the clock of a host that was suspended is behind: it and the others refuse each other's messages. */
    const behindUntilMs = new Map<string, number>();
    const isHealthy = (name: string): boolean => {
      const host = hosts.find((one) => one.name === name);
      const sinceMs = nowMs() - (excusedAtMs.get(name) ?? -Infinity);
      return host !== undefined && host.isServing() && !host.isAiling() && sinceMs > EXCUSE_MS;
    };
    const pauses = createPauses(scene);
    /** By ticket: the members that have taken part in a lease. Any other cannot tell its state from a lost journal (R15). */
    const experienced = new Map<string, Set<string>>();
    const mayObject = (name: string, ticket: string, { voters }: Candidacy): boolean => {
      const sure = hosts.filter(
        (one) =>
          voters.has(one.name) &&
          (voters.size === hosts.length || experienced.get(ticket)?.has(one.name) !== false),
      );
      // A site cannot observe the end of its stops before its cluster has stored the revoke.
      const isRevokeLate = hosts.some(
        (one) => one.name !== name && one.isServing() && one.isAiling() && one.isGranted(ticket),
      );
      return isRevokeLate || sure.length === 0 || pauses.mayBePaused(ticket, sure);
    };
    const isInTime = ({ sinceMs }: Candidacy, ticket: string): boolean =>
      nowMs() - sinceMs < (timeoutsMs.get(ticket) ?? 0);
    const win = (name: string, ticket: string, candidacy: Candidacy): void => {
      const boundMs = (timeoutsMs.get(ticket) ?? 0) / 2;
      const isEverybodyHeard = (heard.get(name)?.size ?? 0) === hosts.length - 1;
      if (boundMs === 0 || candidacy.isWon || !isEverybodyHeard) return;
      candidacy.isWon = true;
      after(boundMs, () => {
        if (!candidacy.isOver && isHealthy(name) && !mayObject(name, ticket, candidacy))
          report(
            `${name} does not lead ${ticket} ${String(boundMs)} ms after a quorum voted for it in term ${String(candidacy.term)}`,
          );
      });
    };
    const onSent = (host: string, { command, ticket, term }: RingMessage): void => {
      const key = `${host} ${ticket}`;
      if (command === 'heartbeat' || command === 'ack')
        experienced.set(ticket, (experienced.get(ticket) ?? new Set()).add(host));
      const before = candidacies.get(key);
      const isSame = before?.term === term && isInTime(before, ticket);
      if (command === 'req-vote' && !isSame)
        candidacies.set(key, {
          term,
          sinceMs: nowMs(),
          voters: new Set([host]),
          isWon: false,
          isOver: nowMs() - (interruptedAtMs.get(key) ?? -Infinity) < WRITE_MS,
        });
      // What it says otherwise shows that it is no candidate any more.
      if (before !== undefined && command !== 'req-vote' && command !== 'my-index')
        before.isOver ||= command !== 'rejected' && command !== 'status';
    };
    const onArrived = (host: string, from: string, message: RingMessage): void => {
      const { command, request, ticket, term, leader } = message;
      if (nowMs() > Math.max(...[from, host].map((name) => behindUntilMs.get(name) ?? -Infinity)))
        heard.set(host, (heard.get(host) ?? new Set()).add(from));
      const key = `${host} ${ticket}`;
      if (!answersOrQuestions.has(command)) interruptedAtMs.set(key, nowMs());
      const candidacy = candidacies.get(key);
      if (candidacy === undefined || !isInTime(candidacy, ticket)) return;
      const self = hosts.find(({ name }) => name === host)?.memberId;
      if (command === 'vote-for' && request === 'req-vote') {
        if (term === candidacy.term && leader === self) candidacy.voters.add(from);
        else if (term >= candidacy.term) candidacy.isOver = true;
        if (candidacy.voters.size >= quorum) win(host, ticket, candidacy);
      } else if (command !== 'status' && command !== 'my-index') candidacy.isOver = true;
    };
    // Nor by whose `timeout` it is counted while another one is rolled out.
    // What is late or comes twice may be refused as stale, and behind a slow disk a candidacy may be
    // over before its request leaves: neither can be seen from outside.
    const late: ReadonlySet<string> = new Set(['weather', 'slow-disk', 'reconfigure', 'reload']);
    if (plan.items.some(({ kind }) => late.has(kind))) return { observe: () => undefined };
    return {
      observe: (seen) => {
        pauses.observe(seen);
        if (seen.kind === 'sent') onSent(seen.host, seen.message);
        else if (seen.kind === 'arrived') onArrived(seen.host, seen.from, seen.message);
        else if (seen.kind === 'fault' && 'host' in seen.item) {
          const { item } = seen;
          excusedAtMs.set(item.host, nowMs());
          if (item.kind === 'suspend') behindUntilMs.set(item.host, nowMs() + item.behindMs);
        } else if (seen.kind === 'process') {
          excusedAtMs.set(seen.host, nowMs());
          heard.delete(seen.host);
          for (const [key, candidacy] of candidacies)
            if (key.startsWith(`${seen.host} `)) candidacy.isOver = true;
        } else if (seen.kind === 'asked' || seen.kind === 'answered') {
          const candidacy = candidacies.get(`${seen.host} ${seen.ticket}`);
          // Called off, or answered otherwise.
          if (candidacy !== undefined) candidacy.isOver ||= seen.kind === 'asked' || seen.isFinal;
        }
      },
    };
  },
};
