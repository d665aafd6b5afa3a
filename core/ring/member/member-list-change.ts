/**
 * Carries a change of the member list to its end (R18, `member-list.ts`): keeps the former members reachable, asks the
 * others whether they follow the change, and forgets the former list when enough of them do.
 */
import type { MemberId } from '../../base/address.ts';
import { type Instant, after, later } from '../../base/instant.ts';
import type { RingMember } from '../config/model.ts';
import { revokedTermIn } from '../ticket/status.ts';
import type { RingMessage } from '../wire/message.ts';
import { msOfValidFor } from '../wire/valid-for.ts';
import type { MemberEffect } from './effect.ts';
import {
  countedFrom,
  followersOf,
  isChangeOver,
  isSameList,
  listDigest,
  listsAfter,
  mayLagBehind,
  namesOf,
  showLists,
  type ListProgress,
  type MemberLists,
  NOTHING_TOLD,
} from './member-list.ts';
import type { Member, Moment } from './model.ts';
import { newPeer } from './peer.ts';
import { askStatus } from './ask-status.ts';
import { UNSURE } from '../ticket/lost-journal.ts';

const ASK_MS = 2000;

/** Puts lists in force: who is a peer, and what the tickets count. */
export function countOn(member: Member, lists: MemberLists): void {
  const { peers, setup } = member;
  member.lists = lists;
  member.counted = countedFrom(lists);
  const others = member.counted.members.filter(({ id }) => id !== setup.self.id);
  for (const id of peers.keys()) if (!others.some((one) => one.id === id)) peers.delete(id);
  for (const one of others) {
    const known = peers.get(one.id);
    peers.set(one.id, known === undefined ? newPeer(one) : { ...known, member: one });
  }
}

/** booth.conf has been reloaded. A leader renews at once, so that its lease soon rests on both lists. */
export function changeLists(
  member: Member,
  moment: Moment,
  members: readonly RingMember[],
): readonly MemberEffect[] {
  const isSame = isSameList(member.lists.present, members);
  countOn(member, listsAfter(member.lists, members));
  if (isSame) return [];
  return [...watchLists(member, moment), { kind: 'remember-lists', ticket: null }];
}

/** Begins to follow a change, or the end of promises that this member may have forgotten. */
export function watchLists(member: Member, { now }: Moment): readonly MemberEffect[] {
  const { lists, tickets, setup } = member;
  let boundUntil = now;
  let isForgetful = false;
  for (const { state } of tickets.values()) {
    isForgetful ||= state.abstainUntil !== null;
    boundUntil = later(boundUntil, later(state.promise?.until ?? now, state.abstainUntil ?? now));
  }
  member.areListsStored = false;
  member.listProgress = null;
  const isWatched = lists.isChanging || isForgetful;
  member.senderInfo = { ...member.senderInfo, ...showLists(lists, isWatched) };
  if (!isWatched) return [];
  const nonce = lists.isChanging ? setup.random.nextU32() || 1 : 0;
  member.listProgress = {
    boundUntil,
    askAt: after(now, ASK_MS),
    nonce,
    follow: new Map(),
    told: new Map(),
  };
  return lists.isChanging ? [tell('members-changing', describeChange(lists))] : [];
}

/** Does what is due: shows that this member follows, asks the others, or ends the change. */
export function followChange(member: Member, { now }: Moment): readonly MemberEffect[] {
  const { listProgress: progress, lists } = member;
  if (progress === null || progress.askAt > now) return [];
  const { boundUntil } = progress;
  const isBound = boundUntil !== null && (boundUntil > now || !member.areListsStored);
  member.senderInfo = { ...member.senderInfo, ...showLists(lists, isBound) };
  const askAt = after(now, ASK_MS);
  member.listProgress = { ...progress, boundUntil: isBound ? boundUntil : null, askAt };
  if (!lists.isChanging) {
    if (!isBound) member.listProgress = null;
    return [];
  }
  if (isChangeOver(lists, new Set(followersIn(member)))) return endChange(member);
  return askMissing(member, now);
}

/** The members that follow the change and have told all that they know; perhaps this one, too. */
export function followersIn({ listProgress, tickets, setup }: Member): readonly MemberId[] {
  if (listProgress === null) return [];
  const { follow, boundUntil } = listProgress;
  const others = [...follow].filter(([, told]) =>
    [...tickets.keys()].every((one) => told.has(one)),
  );
  return [...(boundUntil === null ? [setup.self.id] : []), ...others.map(([id]) => id)];
}

/** A member that does not follow yet is asked about one ticket only. */
function askMissing(member: Member, now: Instant): readonly MemberEffect[] {
  const { listProgress: progress, lists, setup, tickets } = member;
  if (progress === null) return [];
  const others = followersOf(lists).filter((id) => id !== setup.self.id);
  const hesitant = others.filter((id) => !progress.follow.has(id));
  return [
    ...askStatus(member, now, hesitant, { options: progress.nonce }),
    ...[...tickets.keys()].flatMap((ticket) => {
      const silent = others.filter((id) => progress.follow.get(id)?.has(ticket) === false);
      return askStatus(member, now, silent, { options: progress.nonce, ticket });
    }),
  ];
}

/**
 * An operator says of a member that cannot show its list, or is gone for good, that it follows. `said`: its address and
 * the reason. Nothing happens if this member does not wait for it.
 */
export function confirmFollower(
  member: Member,
  { now }: Moment,
  { address, reason }: { readonly address: string; readonly reason: string },
): readonly MemberEffect[] {
  const { lists, listProgress: progress, setup } = member;
  const found = lists.former?.find((one) => one.address.text === address);
  if (found === undefined || !lists.isChanging || progress === null) return [];
  if (found.id === setup.self.id || lists.confirmed.includes(found.id)) return [];
  member.lists = { ...lists, confirmed: [...lists.confirmed, found.id] };
  member.areListsStored = false;
  member.listProgress = { ...progress, askAt: now };
  const message = `an operator confirmed that ${address} follows the membership change: ${reason}`;
  return [{ kind: 'remember-lists', ticket: null }, tell('member-confirmed', message)];
}

function endChange(member: Member): readonly MemberEffect[] {
  const { lists } = member;
  countOn(member, { ...lists, isChanging: false });
  // Others may still wait for this member, so it goes on watching until it can show that it follows.
  if (member.listProgress?.boundUntil === null) member.listProgress = null;
  return [
    { kind: 'remember-lists', ticket: null },
    tell('members-changed', `the change of members has ended: ${namesOf(lists.present)}`),
  ];
}

/** Learns from a message whether its sender follows the change, or holds a ticket with the former list alone. */
export function noteLists(member: Member, { now }: Moment, message: RingMessage): void {
  const { listProgress: progress, lists, counted } = member;
  if (progress === null || !lists.isChanging) return;
  const { command, request, senderInfo, options } = message;
  const isAnswer = command === 'my-index' && request === 'status' && options === progress.nonce;
  if (isAnswer && senderInfo?.list === listDigest(lists.present))
    member.listProgress = withAnswer(member, progress, message);
  const isLeading = command === 'heartbeat' || command === 'update';
  if (!isLeading || progress.boundUntil === null || !mayLagBehind(counted, senderInfo)) return;
  const longestMs = Math.max(...[...member.tickets.values()].map(({ config }) => config.expireMs));
  const boundUntil = later(progress.boundUntil, after(now, longestMs));
  member.listProgress = { ...progress, boundUntil };
}

function withAnswer(
  { setup }: Member,
  progress: ListProgress,
  { from, ticket, term, result, reason, validFor, leaseUnit }: RingMessage,
): ListProgress {
  const known = progress.told.get(ticket) ?? NOTHING_TOLD;
  const validForMs = msOfValidFor(validFor, leaseUnit ?? setup.config.leaseUnit);
  const revokedTerm = result === 'ticket-idle' ? revokedTermIn({ term, validForMs }) : 0;
  const told = {
    highestTerm: Math.max(known.highestTerm, term),
    unsure: [...known.unsure.filter((id) => id !== from), ...(reason === UNSURE ? [from] : [])],
    revokedTerm: Math.max(known.revokedTerm ?? 0, revokedTerm) || null,
  };
  const tickets = new Set([...(progress.follow.get(from) ?? []), ticket]);
  return {
    ...progress,
    follow: new Map([...progress.follow, [from, tickets]]),
    told: new Map([...progress.told, [ticket, told]]),
  };
}

const describeChange = ({ present, former }: MemberLists): string =>
  `the members have changed from ${namesOf(former ?? [])} to ${namesOf(present)}: until the others follow, a holder needs a quorum of both`;

const tell = (event: string, message: string): MemberEffect => ({
  kind: 'event',
  ticket: null,
  event: { level: 'info', event, message, fields: {} },
});
