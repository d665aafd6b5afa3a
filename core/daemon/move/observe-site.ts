/** Observes a site and its cluster for a move of a ticket. */
import type { RingMember } from '../../ring/config/model.ts';
import { requestLeadMs } from '../../ring/member/client-requests.ts';
import type { Member } from '../../ring/member/model.ts';
import { silence, type Dial } from '../../client/dial.ts';
import type { Clock } from '../../ring/member/ports.ts';
import { observationIn, type SiteObservation } from '../../ring/readiness/site-readiness.ts';
import type { ChangeNotices } from '../change-notices.ts';
import type { RingReports } from '../reports/ring-reports.ts';

/** Observes one site with respect to one ticket. */
export type ObserveSite = (site: RingMember, ticket: string) => Promise<SiteObservation>;

interface Here {
  readonly member: Member;
  readonly dial: Dial;
  readonly clock: Pick<Clock, 'epochMs'>;
  readonly changes: ChangeNotices;
}

/** Enough for a busy host; a site that is silent for longer counts as unreachable. */
const ANSWER_MS = 5000;

/** Requests the report of a geobooth member; of a booth daemon only tests whether it is reachable. */
export function siteObserver(here: Here, ask: RingReports['ask']): ObserveSite {
  /** Requests under way by site address, shared by tickets that are moved at the same time. */
  const asking = new Map<string, ReturnType<RingReports['ask']>>();
  // A request that began before a change may not show it.
  here.changes.listen((peer) => asking.delete((peer ?? here.member.setup.self).address.text));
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
    return observationIn(
      asked.value,
      ticket,
      here.clock.epochMs() + requestLeadMs(here.member, site.id, 'grant'),
    );
  };
}

async function testReachability(
  { member, dial }: Here,
  site: RingMember,
  reason: string,
): Promise<SiteObservation> {
  const conversation = dial(site, { command: 'peers', from: member.setup.self.id });
  const answer = await conversation.next(ANSWER_MS);
  conversation.close();
  // While its crm_ticket runs, a booth daemon accepts connections without answering.
  return answer.ok || answer.error.code === silence
    ? { kind: 'mute', reason }
    : { kind: 'silent', reason: answer.error.message };
}
