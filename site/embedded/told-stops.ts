/**
 * Tells the ring how long the resources of a ticket may take to stop (R19), and which still run after the ticket was lost:
 * a site that an operator grants it to waits for them.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import { areNodesInStandby } from '../../core/cluster/scheduler/in-standby.ts';
import { longestStopMs } from '../../core/cluster/scheduler/ticket-loss/longest-stop.ts';
import type { TicketStops } from '../../core/ring/member/ports.ts';
import type { StopsUnderWay } from '../../core/ring/ticket/turn.ts';
import { undrained } from './drain-reason.ts';
import type { Draining, EmbeddedState } from './state.ts';
import { type Turn, emit } from './turn.ts';

/** Added to the stop timeouts before a stop counts as hanging. */
const SLACK_MS = 2000;

/** When everything has stopped, or something hangs. */
export const stoppedBy = (state: EmbeddedState, ticket: string, { sinceAt }: Draining): Instant =>
  after(sinceAt, (state.toldStops.byTicket.get(ticket)?.longestMs ?? 0) + SLACK_MS);

export function tellStops(turn: Turn): void {
  addTimeouts(turn);
  const { drains, toldStops } = turn.state;
  const byTicket = new Map(toldStops.byTicket);
  for (const [ticket, before] of toldStops.byTicket) {
    const draining = drains.get(ticket);
    const { longestMs, isIdle } = before;
    const calm = { longestMs, isIdle };
    const stops =
      draining === undefined ? calm : { ...calm, stopping: underWay(turn.state, ticket, draining) };
    if (isSame(before, stops)) continue;
    byTicket.set(ticket, stops);
    emit(turn, { kind: 'change', change: { kind: 'stops', ticket, stops } });
  }
  turn.state = { ...turn.state, toldStops: { ...toldStops, byTicket } };
}

/** Adds the stop timeouts up again after a change of the configuration. */
function addTimeouts(turn: Turn): void {
  const { basis, cib, dependents, toldStops } = turn.state;
  if (toldStops.basis === basis) return;
  const byTicket = new Map(toldStops.byTicket);
  const isIdle = areNodesInStandby(cib);
  for (const ticket of new Set([...byTicket.keys(), ...dependents.keys()])) {
    const longestMs = longestStopMs(cib, dependents.get(ticket) ?? []);
    const before = byTicket.get(ticket);
    if (before?.longestMs === longestMs && before.isIdle === isIdle) continue;
    const stops = { ...before, longestMs, isIdle };
    byTicket.set(ticket, stops);
    emit(turn, { kind: 'change', change: { kind: 'stops', ticket, stops } });
  }
  turn.state = { ...turn.state, toldStops: { basis, byTicket } };
}

function underWay(state: EmbeddedState, ticket: string, draining: Draining): StopsUnderWay {
  const stuck = undrained(state, draining.waitingFor).find(({ isBlocked }) => isBlocked);
  return {
    until: stoppedBy(state, ticket, draining),
    failure: stuck === undefined ? null : `${stuck.resource}: ${stuck.reason}`,
  };
}

const isSame = (one: TicketStops, other: TicketStops): boolean =>
  one.stopping?.until === other.stopping?.until &&
  one.stopping?.failure === other.stopping?.failure;
