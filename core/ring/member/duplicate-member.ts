/**
 * Notices a member that runs twice: two hosts with the same identity, such as copies of one virtual machine. Each keeps
 * promises that the other does not know of, so nothing that either says counts until one of them has been silent for
 * several leases: one that only others reach may still be there.
 *
 * After a restart the old run may still be heard, because messages may be late. But it cannot acknowledge a heartbeat
 * that was sent after the new run was heard.
 */
import { type Instant, after } from '../../base/instant.ts';
import type { RingMessage } from '../wire/message.ts';
import type { MemberEffect } from './effect.ts';
import type { Member, Moment } from './model.ts';
import type { Peer, PeerRun } from './peer.ts';

const RUNS_MAX = 4;
const SILENT_LEASES = 10;

/** Notes which run sent the message; the effects tell of twins, once. */
export function noteRun(
  member: Member,
  { now }: Moment,
  message: RingMessage,
): readonly MemberEffect[] {
  const { from, senderInfo } = message;
  const peer = member.peers.get(from);
  if (peer === undefined || senderInfo === null) return [];
  const { areTwins, heard } = peer.runs;
  const recent = heard.filter(
    ({ run, lastAt }) => run === senderInfo.run || after(lastAt, silentMs(member)) > now,
  );
  const known = recent.find(({ run }) => run === senderInfo.run);
  const { run, start } = senderInfo;
  const mine: PeerRun = { run, start, since: known?.since ?? now, lastAt: now };
  const others = recent.filter((one) => one !== known).slice(1 - RUNS_MAX);
  const answeredAt = sendingOf(member, message);
  const hasNewer =
    answeredAt !== null &&
    others.some((one) => one.start >= start && one.since > mine.since && one.since < answeredAt);
  const runs = { heard: [...others, mine], areTwins: others.length > 0 && (areTwins || hasNewer) };
  peer.runs = runs;
  return runs.areTwins && !areTwins ? [tellTwins(peer)] : [];
}

const longestLeases = new WeakMap<Member['tickets'], number>();

/** Of the longest lease. After a restart of a peer each of its messages asks, so the tickets are searched only once. */
function silentMs({ tickets }: Member): number {
  const longestMs =
    longestLeases.get(tickets) ??
    Math.max(...[...tickets.values()].map(({ config }) => config.expireMs));
  longestLeases.set(tickets, longestMs);
  return SILENT_LEASES * longestMs;
}

/** When the heartbeat was sent that the message acknowledges; null: it acknowledges none of now. */
function sendingOf(member: Member, { command, options, ticket }: RingMessage): Instant | null {
  const round = member.tickets.get(ticket)?.state.round ?? null;
  return command === 'ack' && round !== null && round.nonce === options ? round.sentAt : null;
}

export const twinsText = ({ member: { address } }: Peer): string =>
  `two hosts run as ${address.text} at the same time, so neither of them counts; on the copy, usually the host that was started last: geo booth stop; then give it its own address; the other host counts again ${String(SILENT_LEASES)} leases later`;

const tellTwins = (peer: Peer): MemberEffect => ({
  kind: 'event',
  ticket: null,
  event: {
    level: 'error',
    event: 'member-runs-twice',
    message: twinsText(peer),
    fields: { peer: peer.member.address.text },
  },
});
