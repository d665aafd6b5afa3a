/**
 * Routine work costs no downtime. In a plan with only routine operations the service never stops and keeps its fencing
 * token, and a planned move starts it within a few round trips after the old site has stopped it.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { isStandbyRequest, type CheckerKind } from './checker.ts';
import { witnessDelayMs } from './witness-delay.ts';

/** The notice of the stop, the revoke and the grant, each over a new connection and after a check of both sites; then the election and its heartbeat. */
const ROUND_TRIPS = 14;
/** Pauses between reports, journals, handlers and an embedded cluster. */
const WRITES_MS = 150;
/** A Pacemaker site polls its resources, and runs a tool for each write. */
const PACEMAKER_MS = 3000;

/** A plan that was shrunk may lack a move, so that a fault which was meant for another member strikes the holder. */
const takesAway = (item: PlanItem, host: string): boolean => {
  if (item.kind === 'cut') return item.from.includes(host);
  if (item.kind === 'members') return item.host === host && !item.ring.includes(host);
  return item.kind === 'reboot' && item.host === host;
};

export const routineWork: CheckerKind = {
  name: 'routine-work',
  create: ({ plan, nowMs, after, hosts, report, measure }) => {
    const [ticket] = plan.tickets;
    if (plan.isRoutine !== true || ticket === undefined) return { observe: () => undefined };
    const hasPacemaker = hosts.some(({ isPacemaker }) => isPacemaker);
    // Two sites are a quorum by themselves. With more, the revoke, the vote and the heartbeat may need the witness.
    const witnessMs = hosts.filter(({ isSite }) => isSite).length > 2 ? witnessDelayMs(plan, 3) : 0;
    const moveMs =
      2 * ROUND_TRIPS * plan.latencyMs + WRITES_MS + witnessMs + (hasPacemaker ? PACEMAKER_MS : 0);
    let holder: string | null = null;
    let token: number | null = null;
    let isMoving = false;
    let isRoutine = true;
    const onFault = (item: PlanItem): void => {
      const isLong = item.kind === 'kill' && item.host === holder && item.forMs > ticket.timeoutMs;
      isRoutine = holder === null || !(isLong || takesAway(item, holder));
      measure(isRoutine ? 'routine operations' : 'routine plans given up', 1);
    };
    const onResource = ({ host, state, why }: Extract<Observation, { kind: 'resource' }>): void => {
      if (state === 'running') {
        if (isMoving) measure('planned moves', 1);
        holder = host;
        isMoving = false;
      } else if (!isMoving) report(`${host} stops ${ticket.name} during routine work: ${why}`);
      else if (state === 'stopped') awaitStart(host);
    };
    const awaitStart = (from: string): void => {
      const stoppedAtMs = nowMs();
      after(moveMs, () => {
        if (isRoutine && isMoving)
          report(
            `${ticket.name} runs nowhere ${String(Math.round(nowMs() - stoppedAtMs))} ms after ${from} has stopped it for a planned move`,
          );
      });
    };
    const onWritten = ({ host, change }: Extract<Observation, { kind: 'written' }>): void => {
      if (!change.granted) return;
      if (!isMoving && token !== null && change.term !== token)
        report(
          `the token of ${ticket.name} at ${host} changes from ${String(token)} to ${String(change.term)} during routine work`,
        );
      token = change.term;
    };
    return {
      observe: (seen) => {
        if (!isRoutine) return;
        if (seen.kind === 'fault' && !seen.isOver) onFault(seen.item);
        else if (isStandbyRequest(seen)) isMoving = true;
        else if (seen.kind === 'resource') onResource(seen);
        else if (seen.kind === 'written') onWritten(seen);
      },
    };
  },
};
