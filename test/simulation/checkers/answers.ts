/**
 * R17: a request has one final answer, and none after it; and it has one in time, unless the daemon that
 * was asked ended first. Whoever follows another site has told its own operators by then.
 */
import type { Asked, Observation } from '../../../site/simulation/observation.ts';
import { createArrivals } from './arrivals.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { longestStopMsOf } from '../../../site/simulation/plan.ts';
import { driftOf } from './drift.ts';
import { patienceMsOf } from './patience.ts';

interface Open extends Asked {
  readonly atMs: number;
}

/** An answer leaves behind what was written down before it. */
const WRITE_MS = 10;

export const answers: CheckerKind = {
  name: 'answers',
  create: ({ plan, nowMs, after, report }) => {
    const ended = new Set<number>();
    const open = new Map<number, Open>();
    const arrivals = createArrivals(nowMs);
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const longestStopMs = longestStopMsOf(plan) * (1 + driftOf(plan));
    /** What it was asked meanwhile, and what came in, is looked at all at once. */
    const isAnyPaused = plan.items.some(({ kind }) => kind === 'pause' || kind === 'suspend');
    const textOf = ({ request, verb, ticket }: Asked): string =>
      `#${String(request)} (${verb} ${ticket})`;
    const onAsked = (asked: Asked): void => {
      open.set(asked.request, { ...asked, atMs: nowMs() });
      if (asked.verb !== 'grant' || isAnyPaused || !automatic.has(asked.ticket)) return;
      // It is given up after that time, twice the longest stop included, or elected by then and has its commit before
      // it, which waits for stops.
      const patienceMs = 2 * patienceMsOf(plan, asked.ticket) + 3 * longestStopMs;
      after(patienceMs, () => {
        if (open.has(asked.request))
          report(
            `${asked.host} has not decided ${textOf(asked)} after ${String(Math.round(patienceMs / 1000))} s`,
          );
      });
    };
    /** Requests die with the process. */
    const forget = (host: string): void => {
      for (const [request, asked] of open) if (asked.host === host) open.delete(request);
    };
    const onFollowing = ({ host, message }: Extract<Observation, { kind: 'sent' }>): void => {
      const { command, request, leader, ticket } = message;
      const isFollowing = command === 'ack' && request !== 'revoke' && leader !== null;
      if (!isFollowing || isAnyPaused || open.size === 0 || !automatic.has(ticket)) return;
      if (!arrivals.isAnswer(host, message)) return;
      const heardAtMs = arrivals.ofAcked(host, message);
      for (const asked of open.values())
        if (asked.host === host && asked.ticket === ticket && asked.atMs < heardAtMs - WRITE_MS)
          report(`${host} follows another site, and leaves ${textOf(asked)} without an answer`);
    };
    return {
      observe: (seen) => {
        arrivals.observe(seen);
        if (seen.kind === 'asked') onAsked(seen);
        else if (seen.kind === 'sent') onFollowing(seen);
        else if (seen.kind === 'process' && seen.what === 'ended') forget(seen.host);
        else if (seen.kind === 'ended')
          for (const asked of open.values())
            report(`${asked.host} never says what became of ${textOf(asked)}`);
        if (seen.kind !== 'answered') return;
        const { host, request, result } = seen;
        if (ended.has(request))
          report(`${host} answers ${textOf(seen)} once more after its end: ${result ?? 'nothing'}`);
        if (!seen.isFinal) return;
        ended.add(request);
        open.delete(request);
      },
    };
  },
};
