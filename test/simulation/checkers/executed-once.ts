/**
 * R17: a request is executed once and lives until its outcome, whether or not its client still
 * listens. A site stands for election on an operator's behalf only while an operator's grant is open
 * there, and revokes in the ring only while a revoke is, or a grant that it calls off. A move that
 * has told a site to expect it stands for one such request (R25).
 */
import type { LogEvent } from '../../../core/ring/member/ports.ts';
import { OWN_REQUEST } from '../../../core/ring/ticket/requests.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Asked } from '../../../site/simulation/observation.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { patienceMsOf } from './patience.ts';

interface Open {
  readonly verb: Asked['verb'];
  /** What is answered "pending" goes on until then. */
  untilMs: number;
}

export const executedOnce: CheckerKind = {
  name: 'executed-once',
  create: ({ plan, nowMs, report }) => {
    const patienceMs = new Map(
      automaticTickets(plan).map(({ name }) => [name, patienceMsOf(plan, name)]),
    );
    const open = new Map<string, Map<number, Open>>();
    /** What each site has stood for, or revoked, in which term and which round: repeats are no second time. */
    const done = new Set<string>();
    const [expectingMove, passedTo] = [new Set<string>(), new Set<string>()];
    const openAt = (host: string, ticket: string): Map<number, Open> => {
      const key = `${host} ${ticket}`;
      const found = open.get(key) ?? new Map<number, Open>();
      open.set(key, found);
      return found;
    };
    const isOpen = (host: string, ticket: string, isMeant: (one: Open) => boolean): boolean =>
      [...openAt(host, ticket).values()].some((one) => one.untilMs >= nowMs() && isMeant(one));
    /** A revoke that is repeated may have become one of a later term: another site revoked that one. */
    const isFirst = (host: string, { command, ticket, term, options }: RingMessage): boolean => {
      const key = `${host} ${ticket} ${command}`;
      const keys = [`${key} ${String(term)}`];
      if (command === 'revoke') keys.push(`${key} of round ${String(options)}`);
      const isRepeat = keys.some((one) => done.has(one));
      for (const one of keys) done.add(one);
      return !isRepeat;
    };
    const onLogged = (host: string, { event, fields }: LogEvent): void => {
      const ticket = String(fields['ticket']);
      if (event === 'move-expected') expectingMove.add(`${host} ${ticket}`);
      if (fields['isPassedOn'] !== true) return;
      const verb = event === 'grant-requested' ? 'grant' : 'revoke';
      if (verb === 'revoke' && !expectingMove.delete(`${host} ${ticket}`))
        report(`${host} passes ${ticket} on, although no move has asked for that`);
      if (verb === 'grant' && !passedTo.delete(`${host} ${ticket}`))
        report(`${host} takes ${ticket}, although no site has passed it on`);
      const untilMs = nowMs() + (patienceMs.get(ticket) ?? 0);
      openAt(host, ticket).set(OWN_REQUEST, { verb, untilMs });
    };
    const onSent = (host: string, message: RingMessage): void => {
      const { command, ticket, term, reason } = message;
      if (!patienceMs.has(ticket)) return;
      const isStanding = command === 'req-vote' && reason === 'admin';
      if (!isStanding && command !== 'revoke') return;
      if (!isFirst(host, message)) return;
      if (isStanding && !isOpen(host, ticket, ({ verb }) => verb === 'grant'))
        report(
          `${host} stands for ${ticket} in term ${String(term)} on an operator's behalf, no grant is open there`,
        );
      if (command === 'revoke' && !isOpen(host, ticket, () => true))
        report(
          `${host} revokes ${ticket} in term ${String(term)}, no operator's request is open there`,
        );
    };
    const onEnd = ({ host, ticket, request, verb }: Asked, isGoingOn: boolean): void => {
      const requests = openAt(host, ticket);
      if (isGoingOn)
        requests.set(request, { verb, untilMs: nowMs() + (patienceMs.get(ticket) ?? 0) });
      else requests.delete(request);
    };
    /** Requests die with the process. */
    const forget = (host: string): void => {
      for (const [key, requests] of open) if (key.startsWith(`${host} `)) requests.clear();
    };
    return {
      observe: (seen) => {
        switch (seen.kind) {
          case 'sent':
            onSent(seen.host, seen.message);
            break;
          case 'asked':
            openAt(seen.host, seen.ticket).set(seen.request, {
              verb: seen.verb,
              untilMs: Infinity,
            });
            break;
          case 'answered':
            if (seen.isFinal) onEnd(seen, seen.result === 'pending');
            break;
          case 'arrived':
            if (seen.message.command === 'revoke' && seen.message.result === 'pending')
              passedTo.add(`${seen.host} ${seen.message.ticket}`);
            break;
          case 'logged':
            onLogged(seen.host, seen.event);
            break;
          case 'process':
            if (seen.what === 'ended') forget(seen.host);
            break;
          default:
        }
      },
    };
  },
};
