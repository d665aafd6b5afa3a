/**
 * R10: an operator's grant is not committed before every other site has said something since, or
 * the longest lease that an unreachable one may have has expired. `--force` skips that, and so does a planned move.
 */
import type { Asked, Observation } from '../../../site/simulation/observation.ts';
import { isAlwaysMember, valuesIn } from '../../../site/simulation/plan.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { driftOf } from './drift.ts';

interface Asking {
  readonly atMs: number;
  readonly unheard: Set<string>;
  request: number;
  /** The client was told to wait. */
  isUnderWay: boolean;
  /** Its site has led since: a restart does not end the grant any more. */
  hasLed: boolean;
  /** Ended, as far as its member says: the next request is another one. */
  isOver: boolean;
  /** Its site led already and has held no election since, so it refuses the request. A slow disk can delay that answer. */
  isAtLeader: boolean;
}

export const unreachableSites: CheckerKind = {
  name: 'unreachable-sites',
  create: ({ plan, nowMs, hosts, report }) => {
    // All grants after the first one of such a plan are planned moves.
    if (plan.isRoutine === true) return { observe: () => undefined };
    const drift = driftOf(plan);
    const waitsMs = new Map(
      // A reload does not change a wait that has begun: it may be that of any values in the plan.
      automaticTickets(plan).map(({ name }) => [
        name,
        Math.min(
          ...valuesIn(plan, name).map(({ expireMs, acquireAfterMs }) => expireMs + acquireAfterMs),
        ),
      ]),
    );
    const asking = new Map<string, Asking>();
    const leading = new Set<string>();
    const sites = hosts
      .filter(({ isSite, name }) => isSite && isAlwaysMember(plan, name))
      .map(({ name }) => name);
    const judge = (host: string, ticket: string): void => {
      const asked = asking.get(`${host} ${ticket}`);
      const waitMs = waitsMs.get(ticket);
      if (asked === undefined || waitMs === undefined || asked.unheard.size === 0) return;
      if (asked.isAtLeader && !asked.isUnderWay) return;
      const sinceMs = nowMs() - asked.atMs;
      if (sinceMs < waitMs * (1 - drift))
        report(
          `${host} has ${ticket} granted ${String(Math.round(sinceMs))} ms after it was asked, without a word from ${[...asked.unheard].join(', ')}`,
        );
    };
    const onAsked = ({ host, ticket, isForced, request, movedBy }: Asked): void => {
      const key = `${host} ${ticket}`;
      // A forced grant takes over one that waits.
      if (asking.get(key)?.isOver === false && !isForced) return;
      const unheard = new Set(
        sites.filter((name) => name !== host && !isForced && movedBy === undefined),
      );
      const fresh = { isUnderWay: false, hasLed: false, isOver: false };
      asking.set(key, { atMs: nowMs(), unheard, request, isAtLeader: leading.has(key), ...fresh });
    };
    /**
     * A final word without a grant leaves what the ring does by itself. Who hung up has it from
     * nobody: what was under way then goes on, and waits as long (R17).
     */
    const onEnd = ({ host, ticket, request }: Asked, isHeard: boolean): void => {
      const key = `${host} ${ticket}`;
      const asked = asking.get(key);
      if (asked?.request !== request) return;
      if (isHeard || !asked.isUnderWay) asking.delete(key);
      else asked.isOver = true;
    };
    const onAnswered = (seen: Extract<Observation, { kind: 'answered' }>): void => {
      // A revoke ends what was under way.
      if (seen.verb === 'revoke' && seen.result === 'success')
        for (const key of [...asking.keys()])
          if (key.endsWith(` ${seen.ticket}`)) asking.delete(key);
      const asked = asking.get(`${seen.host} ${seen.ticket}`);
      if (!seen.isFinal && asked?.request === seen.request) asked.isUnderWay = true;
      // A grant that has failed before its election was won leaves nothing behind, even if its client is gone.
      const isDropped = seen.result === 'failed' && asked?.hasLed === false;
      if (seen.isFinal && seen.result !== 'pending') onEnd(seen, seen.isHeard || isDropped);
    };
    /** Its requests end with a process; a grant for which it leads goes on behind the restart, and waits on. */
    const onRestart = (host: string): void => {
      for (const [key, asked] of [...asking])
        if (key.startsWith(`${host} `)) {
          if (asked.isUnderWay && asked.hasLed) asked.isOver = true;
          else asking.delete(key);
        }
    };
    const onSent = (key: string, command: string): void => {
      if (command === 'heartbeat') leading.add(key);
      if (command === 'req-vote') leading.delete(key);
      const asked = asking.get(key);
      if (asked === undefined) return;
      asked.hasLed ||= command === 'heartbeat';
      asked.isAtLeader &&= leading.has(key);
    };
    const forget = (host: string): void => {
      for (const key of [...asking.keys()]) if (key.startsWith(`${host} `)) asking.delete(key);
    };
    return {
      observe: (seen) => {
        switch (seen.kind) {
          case 'asked':
            if (seen.verb === 'grant') onAsked(seen);
            // It calls off the grant, even if it fails. What follows is a failover.
            else asking.delete(`${seen.host} ${seen.ticket}`);
            break;
          case 'arrived':
            asking.get(`${seen.host} ${seen.message.ticket}`)?.unheard.delete(seen.from);
            break;
          case 'sent':
            onSent(`${seen.host} ${seen.message.ticket}`, seen.message.command);
            break;
          case 'process':
            if (seen.what === 'ended') onRestart(seen.host);
            break;
          case 'forgot':
            forget(seen.host);
            break;
          case 'written':
            if (seen.change.granted && !seen.wasGranted) judge(seen.host, seen.ticket);
            break;
          case 'answered':
            onAnswered(seen);
            break;
          default:
        }
      },
    };
  },
};
