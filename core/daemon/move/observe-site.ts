/** Observes a site and its cluster for a move of a ticket. */
import type { RingMember } from '../../ring/config/model.ts';
import type { Member } from '../../ring/member/model.ts';
import type { Clock } from '../../ring/member/ports.ts';
import type { SiteObservation } from '../../ring/move/model.ts';
import { silence } from '../../client/dial.ts';
import { memberDial } from '../network/member-dial.ts';
import type { RingReports } from '../reports/ring-reports.ts';

/** Observes one site with respect to one ticket. */
export type ObserveSite = (site: RingMember, ticket: string) => Promise<SiteObservation>;

interface Here {
  readonly member: Member;
  readonly clock: Clock;
}

/** Enough for a busy host; a site that is silent for longer counts as unreachable. */
const ANSWER_MS = 5000;

/** Requests the report of a geobooth member; of a booth daemon only tests whether it is reachable. */
export function siteObserver(here: Here, ask: RingReports['ask']): ObserveSite {
  /** Requests under way by site address, shared by tickets that are moved at the same time. */
  const asking = new Map<string, ReturnType<RingReports['ask']>>();
  const reportOf = (site: RingMember): ReturnType<RingReports['ask']> => {
    const address = site.address.text;
    const open = asking.get(address);
    if (open !== undefined) return open;
    const asked = ask(site, ANSWER_MS).finally(() => asking.delete(address));
    asking.set(address, asked);
    return asked;
  };
  return async (site, ticket) => {
    const asked = await reportOf(site);
    if (!asked.ok) {
      const isOther = ['report-booth', 'report-none'].includes(asked.error.code);
      if (isOther) return testReachability(here, site, asked.error.message);
      return { kind: 'silent', reason: asked.error.message };
    }
    const found = asked.value.tickets.find((one) => one.ticket === ticket);
    if (found !== undefined) return { kind: 'report', ticket: found };
    // An arbitrator reports only the tickets for which it does not vote.
    if (site.role === 'arbitrator' && !asked.value.isJournalUsable)
      return { kind: 'silent', reason: 'it cannot write its journal' };
    if (site.role === 'arbitrator') return { kind: 'mute', reason: 'it is an arbitrator' };
    return { kind: 'silent', reason: 'the ticket is not configured there' };
  };
}

async function testReachability(
  { member, clock }: Here,
  site: RingMember,
  reason: string,
): Promise<SiteObservation> {
  const dial = memberDial(member, clock);
  const conversation = dial(site, { command: 'peers', from: member.setup.self.id });
  const answer = await conversation.next(ANSWER_MS);
  conversation.close();
  // While its crm_ticket runs, a booth daemon accepts connections without answering.
  return answer.ok || answer.error.code === silence
    ? { kind: 'mute', reason }
    : { kind: 'silent', reason: answer.error.message };
}
