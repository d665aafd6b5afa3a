/**
 * Replaces the key of a running ring, member by member, without losing a message.
 *
 * A member with the new key also accepts the old one. To each peer that has not used the new key yet it
 * sends every message twice, signed with each key, so the peer can read one of them. When all peers use the
 * new key, the old one is accepted for one more minute, for requests that are under way.
 */
import { type Instant, after, earliest } from '../../base/instant.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberId } from '../../base/address.ts';
import type { Result } from '../../base/problem.ts';
import type { AuthKey } from '../wire/authentication.ts';
import type { RefusalReason } from '../wire/message.ts';
import { askStatus } from './ask-status.ts';
import { isWitness } from '../config/witness-address.ts';
import type { MemberEffect } from './effect.ts';
import type { Member, Moment } from './model.ts';

/** After this time members that have only the old key are refused. */
export const FORMER_KEY_MS = 24 * 3_600_000;
/** Time for the answers to requests that were signed with the old key. */
const LAST_ANSWERS_MS = 60_000;

/** The old key while it is still accepted; else null. */
export const formerKey = (member: Member, now: Instant): AuthKey | null =>
  member.formerKey !== null && member.formerKey.until > now ? member.formerKey.key : null;

/** The keys to sign a message to that member with: one datagram for each. */
export function keysTo(member: Member, to: MemberId, now: Instant): readonly (AuthKey | null)[] {
  const { key } = member.setup;
  const former = formerKey(member, now);
  return former === null || member.peers.get(to)?.hasNewKey !== false ? [key] : [former, key];
}

/** A key that the member surely accepts, for a question that is sent only once. */
export function keyToAsk(member: Member, to: MemberId, now: Instant): AuthKey | null {
  const [key = null] = keysTo(member, to, now);
  return key;
}

export interface Opened<T> {
  readonly opened: T;
  /** The key that was tried last. */
  readonly key: AuthKey | null;
}

/** Checks a message with the present key, then with the old one, then with that of the site. */
export function openWithKeys<T extends Result<unknown, { readonly reason: RefusalReason }>>(
  member: Member,
  now: Instant,
  open: (key: AuthKey | null) => T,
  siteKey: AuthKey | null = null,
): Opened<T> {
  const { key } = member.setup;
  const opened = open(key);
  if (opened.ok || opened.error.reason !== 'bad-mac') return { opened, key };
  for (const other of [formerKey(member, now), siteKey]) {
    const again = other === null ? opened : open(other);
    if (again.ok) return { opened: again, key: other };
  }
  return { opened, key };
}

/** Ends the time of the old key when all peers use the new one. Call it after each authentic message. */
export function settleFormerKey(member: Member, now: Instant): readonly MemberEffect[] {
  const { formerKey: former, peers } = member;
  if (former === null) return [];
  if (former.until <= now) {
    member.formerKey = null;
    return [];
  }
  const soon = after(now, LAST_ANSWERS_MS);
  if (former.until <= soon || [...peers.values()].some(({ hasNewKey }) => !hasNewKey)) return [];
  member.formerKey = { ...former, until: earliest([former.until, soon]) ?? soon };
  const message = 'every member has the new key; the old key is accepted for 1 more minute';
  return [tell({ event: 'key-everywhere', message })];
}

/** Ends the last minute of the old key at once, because a removed member has it. False: a peer may still need it. */
export function endFormerKey(member: Member): boolean {
  if ([...member.peers.values()].some(({ hasNewKey }) => !hasNewKey)) return false;
  member.formerKey = null;
  return true;
}

/** Starts to use another key; the old one is still accepted for a while. */
export function changeKey(member: Member, { now }: Moment, key: AuthKey): readonly MemberEffect[] {
  const { setup, peers } = member;
  if (setup.key === null || setup.key.secret.equals(key.secret)) return [];
  member.formerKey = { key: setup.key, until: after(now, FORMER_KEY_MS) };
  member.setup = { ...setup, key };
  for (const peer of peers.values()) peer.hasNewKey = isWitness(peer.member);
  const message =
    'a new key is in use; the old key is accepted as well until every member uses the new one, for at most 24 h';
  // The answers show who uses the new key, also in a ring at rest.
  const question = askStatus(member, now, [...member.peers.keys()]);
  return [tell({ event: 'key-changed', message }), ...question];
}

const tell = (said: Pick<LogEvent, 'event' | 'message'>): MemberEffect => ({
  kind: 'event',
  ticket: null,
  event: { level: 'info', ...said, fields: {} },
});
