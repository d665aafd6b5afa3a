/**
 * Says what a member without a quorum cannot know: members that it does not reach may have given a ticket to a site that
 * it does not reach either.
 */
import { isUnseen, ticketIn } from '../report/member-report.ts';
import { ownFaultText, type OwnFault } from './own-fault.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import { contactAgoMs, hasNoDaemon, type SeenMember } from '../readiness/reachability.ts';
import { spanText } from '../../base/span.ts';

export interface CutOff {
  /** When this member last heard from one that it no longer reaches; null: never, or they refuse its messages. */
  readonly sinceEpochMs: number | null;
  /** `this host has reached no other member for 12 s`. */
  readonly text: string;
  /** False: the others answer, but refuse the key or the clock of this host. */
  readonly isUnreachable: boolean;
}

export interface Reach {
  readonly seen: readonly SeenMember[];
  /** The members that can vote. */
  readonly present: readonly SeenMember[];
  readonly quorum: number;
  readonly ownFault: OwnFault | null;
}

/** null: this member has a quorum, or every site tells it what it holds. */
export function cutOffFrom(reach: Reach, takenEpochMs: number): CutOff | null {
  const { seen, present, quorum, ownFault } = reach;
  const unseenSite = seen.find(
    (one) =>
      !one.isSelf && one.member.role === 'site' && (one.report === null || !present.includes(one)),
  );
  if (present.length >= quorum || unseenSite === undefined) return null;
  if (ownFault !== null)
    return { sinceEpochMs: null, text: ownFaultText(ownFault), isUnreachable: false };
  const contacts = seen.filter(({ isThere }) => !isThere).flatMap((one) => contactAgoMs(one) ?? []);
  const agoMs = contacts.length === 0 ? null : Math.min(...contacts);
  const sinceEpochMs = agoMs === null ? null : takenEpochMs - agoMs;
  const others = seen.flatMap(({ isThere, isSelf, address }) =>
    isThere && !isSelf ? address : [],
  );
  const voteless = seen.flatMap((one) =>
    one.isThere && !present.includes(one) ? one.address : [],
  );
  const but = voteless.length === 0 ? '' : `, but ${voteless.join(' and ')} cannot vote`;
  const dead = seen.filter(hasNoDaemon).map(({ address }) => address);
  const why = dead.length === 0 ? '' : `, and no daemon answers at ${dead.join(' and ')}`;
  const span = agoMs === null ? 'since its start' : `for ${spanText(agoMs)}`;
  const heard =
    others.length === 0
      ? `has reached no other member ${span}`
      : `reaches only ${others.join(' and ')}`;
  return { sinceEpochMs, isUnreachable: true, text: `this host ${heard}${but}${why}` };
}

/** Whether the service of a ticket may run, here or at a site that a member without a quorum does not reach. */
export function mayRunText(
  { seen, quorum }: Pick<Reach, 'seen' | 'quorum'>,
  { ticket, mode }: Pick<TicketDocument, 'ticket' | 'mode'>,
): string {
  const found = ticketIn(seen.find(({ isSelf }) => isSelf)?.report, ticket);
  const { resources = [], waitingFor = [] } = found === undefined || isUnseen(found) ? {} : found;
  const left = waitingFor.map(({ resource }) => resource).join(', ');
  const isIdle = resources.length > 0 && resources.every(({ state }) => state === 'stopped');
  const here =
    left !== '' ? `${left} may still run here, and ` : isIdle ? 'nothing runs here, and ' : '';
  const dead = seen.filter(hasNoDaemon);
  // The others may reach each other, but a site needs the votes of a quorum.
  const isPossible = mode === 'manual' || seen.length - 1 - dead.length >= quorum;
  const names = dead.map(({ address }) => address).join(' or ') || 'this host';
  return isPossible
    ? `${here}another site may hold it`
    : `${here}no other site can keep it without ${names}`;
}
