/** Tells what follows from a grant or revoke: when the resources start, or which ones still stop. */
import { setTimeout as sleep } from 'node:timers/promises';
import { askApi } from '../../../client/ask-api.ts';
import { commandDial } from '../../../client/command-dial.ts';
import type { Here } from '../../../client/here/here.ts';
import { requestMemberReport } from '../../../client/request-member-report.ts';
import { membersSeen } from '../../../ring/readiness/reachability.ts';
import { ticketIn } from '../../../ring/report/member-report.ts';
import { Explanation } from '../../../ring/view/explanation.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { ownKnowledge } from '../../../client/ring-knowledge.ts';

/** Time for the news of the change to reach the daemon of this host. */
const PATIENCE_MS = 2000;
const ASK_AGAIN_MS = 200;

export interface ChangedTicket {
  readonly change: 'grant' | 'revoke';
  readonly ticket: string;
  /** The site that was asked. */
  readonly site: string;
}

/** The verdict of `geo status`; null: the daemon of this host does not answer, or does not know yet. */
export async function ticketNews(changed: ChangedTicket, here: Here): Promise<string | null> {
  const peer = await peerOfSite(here);
  if (!peer.ok) return null;
  const untilMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const asked = await askApi(peer.value, {
      method: 'GET',
      path: `/tickets/${encodeURIComponent(changed.ticket)}/explain`,
      timeoutMs: PATIENCE_MS,
      answer: Explanation,
    });
    if (!asked.ok) return null;
    const { verdict } = asked.value;
    if (verdict === undefined) return null;
    if (isAfter(changed, asked.value)) return `${changed.ticket}: ${verdict.text}`;
    if (performance.now() >= untilMs) return null;
    await sleep(ASK_AGAIN_MS);
  }
}

const isAfter = ({ change, site }: ChangedTicket, { holder, standing }: Explanation): boolean =>
  change === 'grant' ? holder === site : standing === 'revoked';

/** Asks the site itself, because an earlier report may have another cause. null: it runs booth, or does not answer. */
export async function handlerFailure(
  { ticket, site }: ChangedTicket,
  here: Here,
): Promise<string | null> {
  const [knowledge, ring] = await Promise.all([ownKnowledge(here), here.ring()]);
  const seen =
    knowledge === null ? undefined : membersSeen(knowledge).find(({ address }) => address === site);
  if (!ring.ok || seen?.isGeobooth !== true) return null;
  const asked = await requestMemberReport(seen.member, {
    dial: commandDial(ring.value),
    from: seen.member.id,
    timeoutMs: PATIENCE_MS,
  });
  const obstacles = asked.ok ? ticketIn(asked.value.report, ticket)?.obstacles : undefined;
  return obstacles?.find(({ code }) => code === 'handler-failed')?.message ?? null;
}
