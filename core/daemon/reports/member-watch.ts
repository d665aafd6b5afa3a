/**
 * Acts on the reports that members request from each other anyway: logs members that are lost or back and tickets that
 * have no holder or two, and lets sites that would run more of a service come first in its elections.
 */
import type { Member } from '../../ring/member/model.ts';
import type { Clock, Defer, Log } from '../../ring/member/ports.ts';
import { ringVotes } from '../../ring/readiness/ring-votes.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import type { RingKnowledge } from '../../ring/readiness/reachability.ts';
import { ringState } from '../../ring/view/ring-findings.ts';
import { ticketsToYield } from '../../ring/readiness/yielded-tickets.ts';
import { newRingWatch, watchRing } from '../../ring/view/ring-watch.ts';
import { ringDocument } from '../../ring/report/ring-snapshot.ts';
import { watchTickets, type TicketWatch } from '../../ring/view/ticket-watch.ts';
import { paced } from './paced.ts';
import { heartbeatMs } from './peer-reports.ts';
import { needsSuccessor, ticketsWithSuccessor } from '../../ring/move/ready-successors.ts';

export interface MemberWatchOptions {
  readonly member: Member;
  readonly clock: Clock;
  readonly log: Log;
  readonly defer: Defer;
  readonly yieldTickets: (tickets: ReadonlySet<string>) => void;
  readonly noteSuccessors: (tickets: readonly string[]) => void;
  /** Called with each view of the ring that includes this member's own report. */
  readonly onKnowledge: (knowledge: RingKnowledge) => void;
}

/** A change has to last as many heartbeats: 3 to 30 s. */
const HEARTBEATS = 3;
const PERIOD_MS = 1000;

/** Checks once a heartbeat, and whenever the returned function is called. `whole`: with the report of this member, which may take a while. */
export function watchMembers(
  { member, clock, defer, log, yieldTickets, noteSuccessors, onKnowledge }: MemberWatchOptions,
  reports: () => ReportsDocument,
  whole: () => Promise<ReportsDocument>,
  renewSites: () => Promise<unknown>,
): () => void {
  const knowledgeOf = (all: ReportsDocument): RingKnowledge => ({
    config: member.setup.config,
    ring: ringDocument(member, { now: clock.now(), epochMs: clock.epochMs() }),
    reports: all,
  });
  // A site may have failed since its last report, and the service must not end in vain.
  const findSuccessors = paced({ clock, defer }, PERIOD_MS, async () => {
    await renewSites();
    noteSuccessors(ticketsWithSuccessor(knowledgeOf(await whole())));
  });
  const compareSites = (all: ReportsDocument): void => {
    const knowledge = knowledgeOf(all);
    yieldTickets(ticketsToYield(knowledge, ringVotes(knowledge)));
    if (needsSuccessor(all)) findSuccessors();
    onKnowledge(knowledge);
  };
  let watch = newRingWatch;
  let tickets: TicketWatch = new Map();
  // If the report fails, the last decision stays in force. Clients that request a report are shown the error.
  const decide = paced({ clock, defer }, PERIOD_MS, async () => compareSites(await whole()));
  const lookLater = (): void => defer(heartbeatMs(member), look);
  const look = (): void => {
    const moment = { now: clock.now(), epochMs: clock.epochMs() };
    const { config, formatTime } = member.setup;
    const knowledge = { config, ring: ringDocument(member, moment), reports: reports() };
    const ring = ringState(knowledge);
    const delayMs = HEARTBEATS * heartbeatMs(member);
    const found = watchRing(watch, ring, moment, { delayMs, formatTime });
    ({ watch } = found);
    const ofTickets = watchTickets(tickets, knowledge, ring);
    tickets = ofTickets.watch;
    for (const event of [...found.events, ...ofTickets.events]) log.write(event);
    decide();
    lookLater();
  };
  lookLater();
  return decide;
}
