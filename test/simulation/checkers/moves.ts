/** A move ends, says the truth about its outcome, and does not abandon the ticket. An automatic move has its reason. */
import type { LogEvent } from '../../../core/base/log-event.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { isFault, longestStopMsOf, valuesIn } from '../../../site/simulation/plan.ts';
import type { CheckerKind } from './checker.ts';
import { driftOf } from './drift.ts';

interface Move {
  readonly host: string;
  readonly ticket: string;
  readonly to: string;
  hasRunAtTarget: boolean;
  hasRevoked: boolean;
  isDisturbed: boolean;
}

export const moves: CheckerKind = {
  name: 'moves',
  create: ({ plan, hosts, nowMs, report, measure }) => {
    const open = new Map<string, Move>();
    /** Who has ever started which move. Only such a move can be continued. */
    const started = new Set<string>();
    const siteAt = (address: unknown) => hosts.find((host) => host.address === address);
    /** By host: when its daemon last started. */
    const startedAtMs = new Map<string, number>();
    const calmMs =
      2 *
        Math.max(
          ...plan.tickets.flatMap(({ name }) =>
            valuesIn(plan, name).map(({ expireMs }) => expireMs),
          ),
        ) +
      longestStopMsOf(plan);
    let [faults, troubledAtMs] = [0, 0];
    const disturb = (): void => {
      troubledAtMs = nowMs();
      for (const move of open.values()) move.isDisturbed = true;
    };

    function onBegun(host: string, fields: LogEvent['fields']): void {
      const { ticket: name, to, user, isResumed } = fields;
      const ticket = String(name);
      const key = `${host} ${ticket}`;
      const order = `${key} ${String(to)} ${String(user)}`;
      const isContinued = isResumed === true && started.has(order);
      started.add(order);
      // A restarted daemon continues its move.
      if (open.has(key)) return;
      if (open.size > 0) disturb();
      open.set(key, {
        host,
        ticket,
        to: siteAt(to)?.name ?? '',
        hasRunAtTarget: siteAt(to)?.resource(ticket) !== 'stopped',
        hasRevoked: false,
        isDisturbed: faults > 0 || nowMs() < troubledAtMs + calmMs,
      });
      const stableMs = Math.min(
        ...plan.items.map((item) => (item.kind === 'automate' ? item.stableMs : Infinity)),
      );
      const upMs = nowMs() - (startedAtMs.get(host) ?? 0);
      // tickets.md: the next daemon returns the ticket of an unfinished move, unless it has arrived. That is no new failback.
      if (user === 'failback' && !isContinued && upMs * (1 + driftOf(plan)) < stableMs)
        report(`${host} fails ${ticket} back ${String(upMs)} ms after its start`);
      if (user === 'failover' && !plan.items.some(isFault))
        report(`${host} hands ${ticket} over, although nothing has failed`);
    }

    function onEnded(host: string, { fields: { ticket, outcome, user }, message }: LogEvent): void {
      const key = `${host} ${String(ticket)}`;
      const move = open.get(key);
      open.delete(key);
      if (move === undefined) return;
      measure(`moves by ${String(user)} ${String(outcome)}`, 1);
      if (outcome === 'succeeded' && !move.hasRunAtTarget && !message.includes('not started there'))
        report(`the service has not run at the target: ${message}`);
      if (outcome === 'stayed' && move.hasRevoked) report(`the ticket was revoked: ${message}`);
      if (!move.isDisturbed && ['nowhere', 'unclear', 'elsewhere'].includes(String(outcome)))
        report(`nothing has disturbed the move: ${message}`);
    }

    function onProgress(seen: Observation): void {
      for (const move of open.values()) {
        if (!('ticket' in seen) || seen.ticket !== move.ticket) continue;
        if (seen.kind === 'resource' && seen.host === move.to) move.hasRunAtTarget = true;
        if (
          seen.kind === 'answered' &&
          seen.movedBy === move.host &&
          seen.verb === 'revoke' &&
          seen.result === 'success'
        )
          move.hasRevoked = true;
      }
    }

    function onEnd(): void {
      for (const { host, ticket } of open.values())
        if (hosts.find(({ name }) => name === host)?.isServing() === true)
          report(`the move of ${ticket} by ${host} never ends`);
    }

    return {
      observe: (seen) => {
        onProgress(seen);
        if (seen.kind === 'fault') faults += seen.isOver ? -1 : 1;
        if (
          seen.kind === 'fault' ||
          seen.kind === 'process' ||
          (seen.kind === 'asked' && seen.movedBy === undefined)
        )
          disturb();
        if (seen.kind === 'process' && seen.what === 'started') startedAtMs.set(seen.host, nowMs());
        if (seen.kind === 'ended') onEnd();
        if (seen.kind !== 'logged') return;
        if (seen.event.event === 'move-begun') onBegun(seen.host, seen.event.fields);
        if (seen.event.event === 'move-ended') onEnded(seen.host, seen.event);
      },
    };
  },
};
