/** Reads the log events of a ticket: which site holds it as far as this member knows, in which term, and why. */
import type { LogEvent } from '../../base/log-event.ts';

export interface Observed {
  readonly event: LogEvent;
  readonly timeEpochMs: number;
  /** Address of the client whose request is being handled; null: none. */
  readonly client: string | null;
  /** Address of this member. */
  readonly self: string;
}

export interface Held {
  readonly kind: 'held';
  readonly site: string;
  /** The last term in which the site held the ticket; null: unknown. */
  readonly term: number | null;
  /** The fencing token, which stays the same until the lease breaks; null: unknown. */
  readonly token: number | null;
  /**
   * When the last renewal that arrived here expired; null: it has not. That is no loss yet, because the site may have
   * renewed its lease with other members.
   */
  readonly unheardEpochMs: number | null;
}

export type Standing = { readonly kind: 'unknown' } | Held | { readonly kind: 'lost' } | Revoked;

interface Revoked {
  readonly kind: 'revoked';
  /** Present: a move has handed the ticket over to this site, and no operator wants the service down (R25). */
  readonly successor?: string;
}

export const revokedFor = (successor: string | null): Revoked => ({
  kind: 'revoked',
  ...(successor === null ? {} : { successor }),
});

export const successorIn = (standing: Standing): string | null =>
  standing.kind === 'revoked' ? (standing.successor ?? null) : null;

export const heldBy = (site: string, term: number | null, token: number | null): Held => ({
  kind: 'held',
  site,
  term,
  token,
  unheardEpochMs: null,
});

/** The same site has held the ticket all the time, unless its fencing token has changed. */
export const isUnbroken = (before: Held, now: Held): boolean =>
  before.site === now.site && (before.token ?? now.token) === (now.token ?? before.token);

/** A site knows of its own loss, and of that of another site if that site says so or a quorum elects this one. */
export const isLossKnown = ({ site }: Held, { event: { fields }, self }: Observed): boolean =>
  site === self || fields['isReleased'] === true || fields['state'] === 'leader';

/** As in `booth list`, `none` means revoked, and `NONE` unknown. */
export function standingIn(before: Standing, { event: { fields }, self }: Observed): Standing {
  const token = typeof fields['token'] === 'number' ? fields['token'] : null;
  if (fields['isHeldHere'] === true) return heldBy(self, termIn(fields), token);
  const leader = textIn(fields, 'leader');
  const state = textIn(fields, 'state');
  if (leader === 'none') return revokedFor(textIn(fields, 'successor'));
  const wasHere = before.kind === 'held' && before.site === self;
  // The member has just started and has not heard from the others yet.
  const isJustStarted = fields['before'] === 'init' && textIn(fields, 'why') === '';
  if (leader === 'NONE' && (state === 'init' || isJustStarted) && !wasHere)
    return { kind: 'unknown' };
  const isElsewhere = leader !== null && leader !== 'NONE' && leader !== self;
  return isElsewhere ? heldBy(leader, termIn(fields), token) : { kind: 'lost' };
}

/** The term in which the ticket is held. If this member learned of it late, its own term is a different one. */
export function termIn(fields: LogEvent['fields']): number | null {
  const term = fields[fields['isLate'] === true ? 'heldTerm' : 'term'];
  return typeof term === 'number' ? term : null;
}

export function textIn(fields: LogEvent['fields'], name: string): string | null {
  const value = fields[name];
  return typeof value === 'string' ? value : null;
}

/** The message without the ticket name, because the record has the name in a field. */
export function reasonIn({ message, fields }: LogEvent): string {
  const prefix = `${textIn(fields, 'ticket') ?? ''}: `;
  return message.startsWith(prefix) ? message.slice(prefix.length) : message;
}
