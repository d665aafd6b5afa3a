/**
 * Acts on the reports that members request from each other anyway: logs members that are lost or back and tickets that
 * have no holder or two, and lets sites that would run more of a service come first in its elections.
 */
import type { Member } from '../../ring/member/model.ts';
import type { Clock, Log } from '../../ring/member/ports.ts';
import type { ReportsDocument } from '../../ring/view/heard-reports.ts';
import type { RingSight } from '../../ring/view/reachability.ts';
import { ringState } from '../../ring/view/readiness.ts';
import { ticketsToYield } from '../../ring/view/yielded-tickets.ts';
import { newRingWatch, watchRing } from '../../ring/view/ring-watch.ts';
import { ringDocument } from '../../ring/view/ring-view.ts';
import { watchTickets, type TicketWatch } from '../../ring/view/ticket-watch.ts';
import { heartbeatMs } from './peer-reports.ts';

export interface MemberWatchOptions {
  readonly member: Member;
  readonly clock: Clock;
  readonly log: Log;
  readonly yieldTickets: (tickets: ReadonlySet<string>) => void;
  /** Called with each view of the ring that includes this member's own report. */
  readonly onSight: (sight: RingSight) => void;
}

/** A change has to last as many heartbeats: 3 to 30 s. */
const HEARTBEATS = 3;

/** Looks once a heartbeat; returns what ends that. `whole`: with the report of this member, which may take a while. */
export function watchMembers(
  { member, clock, log, yieldTickets, onSight }: MemberWatchOptions,
  reports: () => ReportsDocument,
  whole: () => Promise<ReportsDocument>,
): () => void {
  const compareSites = (all: ReportsDocument): void => {
    const ring = ringDocument(member, { now: clock.now(), epochMs: clock.epochMs() });
    const sight = { config: member.setup.config, ring, reports: all };
    yieldTickets(ticketsToYield(sight, ringState(sight)));
    onSight(sight);
  };
  let watch = newRingWatch;
  let tickets: TicketWatch = new Map();
  let timer: NodeJS.Timeout;
  const lookLater = (): void => {
    timer = setTimeout(look, heartbeatMs(member)).unref();
  };
  const look = (): void => {
    const moment = { now: clock.now(), epochMs: clock.epochMs() };
    const { config, formatTime } = member.setup;
    const sight = { config, ring: ringDocument(member, moment), reports: reports() };
    const ring = ringState(sight);
    const delayMs = HEARTBEATS * heartbeatMs(member);
    const found = watchRing(watch, ring, moment, { delayMs, formatTime });
    ({ watch } = found);
    const ofTickets = watchTickets(tickets, sight, ring);
    tickets = ofTickets.watch;
    for (const event of [...found.events, ...ofTickets.events]) log.write(event);
    // If the report fails, the last decision stays in force. Clients that request a report are shown the error.
    whole().then(compareSites, () => undefined);
    lookLater();
  };
  lookLater();
  return () => {
    clearTimeout(timer);
  };
}
