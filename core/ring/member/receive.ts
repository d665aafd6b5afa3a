/** Checks each datagram of another member and gives its message to the ticket. */
import { type OpenedDatagram, openDatagram } from '../wire/decode-datagram.ts';
import type { RingMessage } from '../wire/message.ts';
import { judgeFreshness } from '../wire/replay-protection.ts';
import { microsecondsOf } from '../wire/sent-at.ts';
import { msOfValidFor } from '../wire/valid-for.ts';
import type { MemberEffect } from './effect.ts';
import { handoverWithout } from './handover-on-wire.ts';
import { withAck } from './late-acks.ts';
import { noteLists } from './member-list-change.ts';
import type { Member, Moment } from './model.ts';
import { reasonAgainst, refuse } from './refused-packets.ts';
import { openWithKeys, settleFormerKey } from './key-rotation.ts';
import { stepTicket } from './run-ticket.ts';
import { heedRefused, noteTime } from './suspend-detection.ts';
import { noteRun } from './duplicate-member.ts';

/** Refuses damaged, forged and repeated datagrams, and counts them. */
export function onDatagram(
  member: Member,
  moment: Moment,
  bytes: Uint8Array,
): readonly MemberEffect[] {
  const { config, self } = member.setup;
  const { opened, key } = openWithKeys(member, moment.now, (one) => openDatagram(bytes, one));
  const from = opened.ok ? opened.value.message.from : opened.error.from;
  const peer = from === null ? undefined : member.peers.get(from);
  if (peer === undefined || from === null) {
    const reason = !opened.ok && from === null ? opened.error.reason : 'unknown-sender';
    return refuse(member, null, from === self.id ? 'own-id' : reason);
  }
  peer.received += 1;
  peer.lastReceivedEpochMs = moment.epochMs;
  if (!opened.ok) return refuse(member, from, opened.error.reason);
  const { sentAt, mac } = opened.value;
  if (mac !== null) {
    const { maxTimeSkewSecs } = config;
    const stale = judgeFreshness(peer.freshness, { sentAt, mac }, moment.epochMs, maxTimeSkewSecs);
    if (stale !== null)
      return [...refuse(member, from, stale), ...heedRefused(member, moment, opened.value, stale)];
    peer.aheadMs = Math.max(0, microsecondsOf(sentAt) / 1000 - moment.epochMs);
  }
  return takeIn(member, moment, opened.value, key === member.setup.key);
}

/** A message between a site and a witness. It never leaves the process, so it has neither a signature nor a time. */
export const onLocalMessage = (
  member: Member,
  moment: Moment,
  message: RingMessage,
): readonly MemberEffect[] =>
  takeIn(member, moment, { message, mac: null, sentAt: { secs: 0, usecs: 0 } }, true);

/** After all checks, because a replayed or garbled packet must not change what is known of its sender. */
function takeIn(
  member: Member,
  moment: Moment,
  opened: OpenedDatagram,
  hasNewKey: boolean,
): readonly MemberEffect[] {
  const { message, mac } = opened;
  const { from, isMarked } = message;
  const unusable = reasonAgainst(member, message);
  if (unusable !== null) return refuse(member, from, unusable);
  const peer = member.peers.get(from);
  if (peer === undefined) return [];
  // A long name of a ticket leaves no room to show anything.
  peer.senderInfo = message.senderInfo ?? (isMarked ? peer.senderInfo : null);
  peer.isMarked = isMarked;
  peer.hasAskedForReport = false;
  peer.hasNewKey = hasNewKey;
  const told = noteRun(member, moment, message);
  if (peer.runs.areTwins) return [...told, ...refuse(member, from, 'runs-twice')];
  noteLists(member, moment, message);
  return [
    ...settleFormerKey(member, moment.now),
    ...(mac === null ? [] : noteTime(member, moment, opened, true)),
    ...deliver(member, moment, message),
  ];
}

function deliver(
  member: Member,
  moment: Moment,
  message: OpenedDatagram['message'],
): readonly MemberEffect[] {
  const { config } = member.setup;
  const { ticket, validFor, leaseUnit, handover, ...rest } = message;
  const slot = member.tickets.get(ticket);
  const peer = member.peers.get(message.from);
  if (slot === undefined || peer === undefined) return [];
  if (message.command === 'ack' && slot.config.mode === 'automatic') {
    peer.ignoresDeclarations = handover === undefined;
    peer.ignoresCopies = handover?.copies === undefined;
    peer.ignoresFloors = handover?.floor === undefined;
    const { round } = slot.state;
    if (round?.command === 'heartbeat' && round.nonce === message.options)
      peer.acks = withAck(peer.acks, round, slot.config, moment.now);
  }
  // Members may use different units during a change of booth.conf; a promise must not become too short (R2).
  const validForMs = msOfValidFor(validFor, leaseUnit ?? config.leaseUnit);
  const fields = { validForMs, ...rest };
  return stepTicket(member, moment, ticket, {
    kind: 'message',
    message: { handover: handover ?? handoverWithout(member, slot, fields), ...fields },
  });
}
