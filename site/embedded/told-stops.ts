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
import type { Draining, EmbeddedState, ToldStops } from './state.ts';
import { type Turn, emit } from './turn.ts';

/** Added to the stop timeouts before a stop counts as hanging. */
const SLACK_MS = 2000;

/** Differs from every `EmbeddedState.basis`. */
const NOT_CALCULATED = -1;

/** No ticket has been reported yet. */
export const noStopsTold: ToldStops = {
  basis: NOT_CALCULATED,
  watched: new Set(),
  byTicket: new Map(),
};

/** When everything has stopped, or something hangs. */
export const stoppedBy = (state: EmbeddedState, ticket: string, { sinceAt }: Draining): Instant =>
  after(sinceAt, (state.toldStops.byTicket.get(ticket)?.longestMs ?? 0) + SLACK_MS);

/** Adds the ring's tickets to those that are reported: the ring also waits for a report on a ticket without resources. */
export function watchTickets(turn: Turn, tickets: readonly string[]): void {
  const { toldStops } = turn.state;
  const watched = new Set([...toldStops.watched, ...tickets]);
  turn.state = { ...turn.state, toldStops: { ...toldStops, watched, basis: NOT_CALCULATED } };
}

/** Reports each ticket whose stops have changed, or were not reported yet. */
export function tellStops(turn: Turn): void {
  const { state } = turn;
  const { basis, drains, toldStops } = state;
  const byTicket = new Map(toldStops.byTicket);
  const current = toldStops.basis === basis ? toldStops.byTicket : calculateStops(state);
  for (const [ticket, { longestMs, isIdle }] of current) {
    const calm = { longestMs, isIdle };
    const draining = drains.get(ticket);
    const stops =
      draining === undefined
        ? calm
        : { ...calm, stopping: underWay(state, draining, calm.longestMs) };
    if (isSame(byTicket.get(ticket), stops)) continue;
    byTicket.set(ticket, stops);
    emit(turn, { kind: 'change', change: { kind: 'stops', ticket, stops } });
  }
  turn.state = { ...state, toldStops: { ...toldStops, basis, byTicket } };
}

function calculateStops(state: EmbeddedState): ReadonlyMap<string, TicketStops> {
  const { cib, dependents, toldStops } = state;
  const isIdle = areNodesInStandby(cib);
  const tickets = new Set([
    ...toldStops.watched,
    ...toldStops.byTicket.keys(),
    ...dependents.keys(),
  ]);
  return new Map(
    [...tickets].map((ticket) => [
      ticket,
      { longestMs: longestStopMs(cib, dependents.get(ticket) ?? []), isIdle },
    ]),
  );
}

function underWay(state: EmbeddedState, draining: Draining, longestMs: number): StopsUnderWay {
  const stuck = undrained(state, draining.waitingFor).find(({ isBlocked }) => isBlocked);
  return {
    until: after(draining.sinceAt, longestMs + SLACK_MS),
    failure: stuck === undefined ? null : `${stuck.resource}: ${stuck.reason}`,
  };
}

const isSame = (one: TicketStops | undefined, other: TicketStops): boolean =>
  one?.longestMs === other.longestMs &&
  one.isIdle === other.isIdle &&
  one.stopping?.until === other.stopping?.until &&
  one.stopping?.failure === other.stopping?.failure;
