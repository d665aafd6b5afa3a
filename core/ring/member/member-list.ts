/**
 * R18: which members this one counts on while their list in booth.conf changes.
 *
 * Two majorities of one list always share a member; majorities of two lists may not. So from the moment a member has
 * another list until the change has ended, a holder needs a quorum of the former list too, and this member supports no
 * new holder that does not know both lists. The change ends when the members that have not followed it are too few for
 * a quorum of the former list: from then on no site can hold a ticket with that list alone. Removed members still count
 * for the former list as long as they run, but nobody waits for them.
 *
 * A way back is a change of its own, but others may still go forward meanwhile, or have never left. So it ends only when
 * all common members follow it, and until then this member supports no new holder. Nobody gives new support to a member
 * whose present list is the own former one.
 */
import { crc32, type MemberId } from '../../base/address.ts';
import type { Instant } from '../../base/instant.ts';
import { problem, type Problem } from '../../base/problem.ts';
import type { RingMember } from '../config/model.ts';
import { quorumOf } from '../ticket/quorum.ts';
import type { SenderInfo } from '../wire/message.ts';

export interface MemberLists {
  /** The members of booth.conf. */
  readonly present: readonly RingMember[];
  /** The members before the last change; null: no change is remembered. */
  readonly former: readonly RingMember[] | null;
  /** False: the last change has ended, so only the present list counts. */
  readonly isChanging: boolean;
  /** The last change leads to the list that this member had before the former one. */
  readonly isWayBack?: true;
  /** Members that cannot show their list or are gone, and that an operator has confirmed to follow the change. */
  readonly confirmed: readonly MemberId[];
  /** Members that changes before the last one have removed, the latest last; absent: none (R26). */
  readonly departed?: readonly MemberId[];
  /** An operator has just set the list, without a change that the former members could follow. It is not stored. */
  readonly isAccepted?: true;
}

/** How far a change has got, as this member knows. */
export interface ListProgress {
  /**
   * Until then this member may support a lease that rests on the former list alone, or on one that it has forgotten;
   * null: not any more.
   */
  readonly boundUntil: Instant | null;
  readonly askAt: Instant;
  /** Members repeat it in their answers: an answer from before the change proves nothing. */
  readonly nonce: number;
  /**
   * Members that support no lease that rests on the former list alone, each with the tickets whose state it has told
   * since.
   */
  readonly follow: ReadonlyMap<MemberId, ReadonlySet<string>>;
  /** What they know of each ticket. */
  readonly told: ReadonlyMap<string, ToldTicket>;
}

/** What a quorum of the former members may know of a ticket, and this member does not. */
export interface ToldTicket {
  readonly highestTerm: number;
  /** Members whose last answer said that they do not know its last state. */
  readonly unsure: readonly MemberId[];
  /** The last term in which it was revoked; null: nobody remembers a revoke. */
  readonly revokedTerm: number | null;
}

type List = readonly Pick<RingMember, 'id'>[];

/** The lists of a member whose booth.conf names these members, after it counted on `known`; null: it has forgotten. */
export function listsAfter(known: MemberLists | null, members: readonly RingMember[]): MemberLists {
  if (known === null) return { present: members, former: null, isChanging: false, confirmed: [] };
  if (isSameList(known.present, members)) return { ...known, present: members };
  const change = {
    present: members,
    former: known.present,
    isChanging: true,
    confirmed: [],
    ...departedFrom(known),
  };
  return leadsBack(known, members) ? { ...change, isWayBack: true } : change;
}

const DEPARTED_MAX = 64;

export function departedFrom({
  present,
  former,
  departed = [],
}: MemberLists): Pick<MemberLists, 'departed'> {
  const removed = (former ?? []).map(({ id }) => id).filter((id) => !has(present, id));
  const all = [...new Set([...departed, ...removed])].slice(-DEPARTED_MAX);
  return all.length === 0 ? {} : { departed: all };
}

/** The members that the last change has added, and that have never belonged to the ring before. */
export const addedBy = ({ present, former, departed = [] }: MemberLists): MemberId[] =>
  present.map(({ id }) => id).filter((id) => !has(former ?? [], id) && !departed.includes(id));

export const NOTHING_TOLD: ToldTicket = { highestTerm: 0, unsure: [], revokedTerm: null };

const leadsBack = ({ former }: MemberLists, next: List): boolean =>
  former !== null && isSameList(former, next);

const OR_ACCEPT =
  '. If no daemon runs with an earlier list any more: geo booth member accept REASON';

/** Why this member cannot count on these members next; null: it can. */
export function listProblem(known: MemberLists, next: readonly RingMember[]): Problem | null {
  const { present, former, isChanging } = known;
  if (isSameList(present, next)) return null;
  if (isChanging && !leadsBack(known, next)) {
    const message = `booth.conf names the members ${namesOf(next)}, but the change from ${namesOf(former ?? [])} to ${namesOf(present)} has not ended yet: restore that list, and wait until "geo booth status" shows the end of the change${OR_ACCEPT}`;
    return problem('members-still-changing', message);
  }
  if (!hasQuorumWithout(present, next) && !hasQuorumWithout(next, present)) return null;
  const message = `booth.conf names the members ${namesOf(next)}, but this member uses the list ${namesOf(present)}: with so many changes at once two sites could hold one ticket; restore that list, and change one member at a time (geo booth member)${OR_ACCEPT}`;
  return problem('members-too-different', message);
}

export const namesOf = (members: readonly RingMember[]): string =>
  members.map(({ address }) => address.text).join(', ');

/** Some members of `list` that are not in `other` could decide alone. */
const hasQuorumWithout = (list: List, other: List): boolean =>
  list.filter(({ id }) => !has(other, id)).length >= quorumOf(list);

/** What follows from the lists for the tickets. */
export interface Counted {
  /** Everybody whose answers count. Removed members only answer, so they stand here as arbitrators. */
  readonly members: readonly RingMember[];
  /** A quorum is more than half of each of these. */
  readonly lists: readonly (readonly MemberId[])[];
  /** Digests that a member has to show to get new support; none if no change is remembered. */
  readonly digests: readonly number[];
  /** Digest of the former list, also after the end of the change; null: none is remembered. */
  readonly formerDigest: number | null;
  /** On a way back, another member's digests do not show whether it has ended this change or an earlier one. */
  readonly isOnWayBack: boolean;
}

export function countedFrom({ present, former, isChanging, isWayBack }: MemberLists): Counted {
  const lists = isChanging && former !== null ? [present, former] : [present];
  const leaving = lists.flat().filter(({ id }) => !has(present, id));
  return {
    members: [...present, ...leaving.map((one) => ({ ...one, role: 'arbitrator' as const }))],
    lists: lists.map((list) => list.map(({ id }) => id)),
    digests: former === null ? [] : lists.map(listDigest),
    formerDigest: former === null ? null : listDigest(former),
    isOnWayBack: isChanging && isWayBack === true,
  };
}

/** Members that have to follow the change; the others were removed. */
export const followersOf = ({ present, former }: MemberLists): MemberId[] =>
  (former ?? []).map(({ id }) => id).filter((id) => has(present, id));

/** Without those who follow the change, the former list has no quorum any more. */
export function isChangeOver(lists: MemberLists, follow: ReadonlySet<MemberId>): boolean {
  const { present, former, confirmed, isWayBack } = lists;
  const left = (former ?? []).filter(({ id }) => !follow.has(id) && !confirmed.includes(id));
  if (isWayBack === true && left.some(({ id }) => has(present, id))) return false;
  return former === null || left.length < quorumOf(former);
}

/** Shown instead of a list by a member that may have forgotten what it promised. */
export const UNSURE_LIST = 0xffff_ffff;

/**
 * What a member shows of its lists. `isBound`: it may still support a lease that rests on the former list alone, or on
 * one that it has forgotten. Then `list` is the former digest inverted, so that nobody takes it for a member that
 * follows, on the way back neither.
 */
export function showLists(
  { present, former }: MemberLists,
  isBound: boolean,
): Pick<SenderInfo, 'list' | 'otherList'> {
  const [now, before] = [listDigest(present), former === null ? 0 : listDigest(former)];
  if (!isBound) return { list: now, otherList: before };
  return { list: before === 0 ? UNSURE_LIST : inverted(before), otherList: now };
}

const inverted = (digest: number): number => ~digest >>> 0 || 1;

/**
 * The sender knows every list that this member counts on: it needs a quorum of each, or has seen the end of the change.
 * Members that show nothing, as those of release 0.1.0-first, cannot be judged.
 */
export function knowsLists(counted: Counted, senderInfo: SenderInfo | null): boolean {
  const { digests, formerDigest, isOnWayBack } = counted;
  if (senderInfo === null || formerDigest === null) return true;
  if (isOnWayBack || presentOf(counted, senderInfo) === formerDigest) return false;
  const { list, otherList } = senderInfo;
  return digests.every((one) => one === list || inverted(one) === list || one === otherList);
}

/** A lease of the sender may rest on the former list alone. */
export const mayLagBehind = (counted: Counted, senderInfo: SenderInfo | null): boolean =>
  senderInfo !== null &&
  !knowsLists(counted, senderInfo) &&
  presentOf(counted, senderInfo) !== counted.digests[0];

/** The digest of the list in the sender's booth.conf. */
const presentOf = ({ digests }: Counted, { list, otherList }: SenderInfo): number =>
  digests.some((one) => inverted(one) === list) ? otherList : list;

/** Every message shows them, and a list never changes. */
const digests = new WeakMap<List, number>();

/** The same for the same members in any order, and never 0. */
export function listDigest(members: List): number {
  const known = digests.get(members);
  if (known !== undefined) return known;
  const ids = members.map(({ id }) => Number(id)).sort((a, b) => a - b);
  const digest = crc32(new TextEncoder().encode(ids.join())) || 1;
  digests.set(members, digest);
  return digest;
}

export const isSameList = (one: List, other: List): boolean =>
  one.length === other.length && one.every(({ id }) => has(other, id));

const has = (list: List, id: MemberId): boolean => list.some((member) => member.id === id);
