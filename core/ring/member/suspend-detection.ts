/**
 * Notices that this host stood still. While a virtual machine is suspended, its boot clock does not go on, so a holder
 * believes in its lease for as long again. But the wall clocks of the other members have gone on further than the
 * boot clock here. Two members have to show that, because one may only have set its clock.
 */
import { isWitness } from '../config/witness-address.ts';
import type { OpenedDatagram } from '../wire/decode-datagram.ts';
import type { RefusalReason } from '../wire/message.ts';
import { microsecondsOf } from '../wire/sent-at.ts';
import type { MemberEffect } from './effect.ts';
import type { Member, Moment } from './model.ts';
import { readPeerClock } from './peer-clock.ts';
import { askStatus } from './ask-status.ts';
import { stepTicket } from './run-ticket.ts';

const CLOCKS_NEEDED = 2;

/** Reads the clock of the sender, and has every ticket doubt its lease when this host must have stood still. */
export function noteTime(
  member: Member,
  moment: Moment,
  { message, sentAt }: OpenedDatagram,
  isFresh: boolean,
): readonly MemberEffect[] {
  const { now } = moment;
  const { from } = message;
  const peer = member.peers.get(from);
  // Times of booth jump by up to a second.
  if (peer === undefined || !message.isMarked) return [];
  const sentMs = microsecondsOf(sentAt) / 1000;
  const before = peer.clock;
  const clock = readPeerClock(before, { sentMs, isFresh }, now);
  peer.clock = clock;
  if (clock === null || clock.leaptAt === null) return [];
  const { peers, tickets } = member;
  const hosts = [...peers.values()].filter((one) => !isWitness(one.member));
  const leapt = hosts.filter((one) => (one.clock?.leaptAt ?? null) !== null);
  if (leapt.length < Math.min(CLOCKS_NEEDED, hosts.length)) {
    // The answers show whether the other clocks have leapt, too.
    const isHolding = [...tickets.values()].some(({ state }) => state.lease !== null);
    return isHolding && before?.leaptAt === null ? askStatus(member, now, [...peers.keys()]) : [];
  }
  for (const one of peers.values()) one.clock = null;
  const stoodMs = sentMs - now - clock.aheadMs;
  return [...tickets.keys()].flatMap((ticket) =>
    stepTicket(member, moment, ticket, { kind: 'stood-still', stoodMs }),
  );
}

/** A message that came at the wrong time changes nothing, but it may show that this host is the one that is behind. */
export function heedRefused(
  member: Member,
  moment: Moment,
  opened: OpenedDatagram,
  verdict: RefusalReason,
): readonly MemberEffect[] {
  const { from, command, leader, ticket, term } = opened.message;
  if (verdict === 'replayed') return [];
  const isLeading = (command === 'heartbeat' || command === 'update') && leader === from;
  const isFromTheFuture = isLeading && verdict === 'from-the-future';
  return [
    ...noteTime(member, moment, opened, false),
    ...(isLeading || command === 'revoke'
      ? stepTicket(member, moment, ticket, { kind: 'refused-claim', from, term, isFromTheFuture })
      : []),
  ];
}
