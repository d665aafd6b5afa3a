/** Says which site holds a ticket: for decisions, and for people. */
import type { MemberId } from '../../base/address.ts';
import type { Instant } from '../../base/instant.ts';
import { servesWithoutLease } from '../wire/leaseless.ts';
import type { HeardLeader, RevokedHolder, TicketState } from './state.ts';

/** The site that holds or is just acquiring the ticket, while its lease may still run; else null. */
export function liveHolder(state: TicketState, now: Instant): MemberId | null {
  if (state.role === 'leader' && state.promise !== null && state.promise.until > now)
    return state.promise.to;
  if (state.holder.kind !== 'member' || state.holder.isReleased) return null;
  if (state.lease !== null && state.lease.until > now) return state.holder.id;
  if (state.promise === null || state.promise.until <= now) return null;
  return state.promise.to;
}

/**
 * The holder that is shown to people, with its term. It differs from `liveHolder` in two cases: after its
 * lease this site is not shown, although its promise to itself still lives; and a holder is shown that this
 * member hears but cannot acknowledge.
 */
export function shownHolder(
  state: TicketState,
  { now, self }: { readonly now: Instant; readonly self: MemberId },
): ShownHolder | null {
  const { lease, promise, role } = state;
  // Not the term of this member, which may be higher after elections that nobody won.
  const { term, until } = lease ?? promise ?? { term: state.term, until: now };
  if (state.sole !== undefined)
    return state.sole.isRevoked ? null : { id: self, term: state.sole.token, until: now };
  if (role === 'leader') return { id: self, term, until };
  return lease === null
    ? (leaselessHolder(state, now, self) ?? followedHolder(state, now, self))
    : { id: self, term, until };
}

type ShownHolder = Omit<HeardLeader, 'kind'>;

/** A site that holds the ticket without a lease keeps repeating that. */
function leaselessHolder(
  { gate, isManual }: TicketState,
  now: Instant,
  self: MemberId,
): ShownHolder | null {
  const found = gate.declarations.find(
    (one) => servesWithoutLease(one) && one.site !== self && one.until > now,
  );
  return found === undefined || isManual ? null : { id: found.site, term: found.term, until: now };
}

function followedHolder(state: TicketState, now: Instant, self: MemberId): ShownHolder | null {
  const { heard, promise } = state;
  const { term, until } = promise ?? { term: state.term, until: now };
  if (heard?.kind === 'nobody') return null;
  if (heard?.kind === 'leader' && heard.until > now) return heard;
  const id = liveHolder(state, now);
  return id === null || id === self ? null : { id, term, until };
}

/** The site that holds a manual ticket: it has no lease that could end. */
export const manualHolder = ({ holder }: TicketState) =>
  holder.kind === 'member' && !holder.isReleased ? holder : null;

/** The revoke or hand-over that is shown to people; null: the ticket is held, or its holder is unknown. */
export function shownRevoke({ holder, heard, sole }: TicketState): RevokedHolder | null {
  if (sole !== undefined) return sole.isRevoked ? { kind: 'nobody', term: sole.token } : null;
  const known = heard ?? holder;
  if (known.kind === 'member' && known.successor !== undefined)
    return { kind: 'nobody', term: known.term, successor: known.successor };
  return known.kind === 'nobody' ? known : null;
}

export const isShownRevoked = (state: TicketState): boolean => shownRevoke(state) !== null;

/** R22: a site that serves without a lease, while this one has a lease but does not run the service; null: there is none. */
export function survivorToYieldTo({
  state,
  context: { now, self },
}: {
  readonly state: TicketState;
  readonly context: { readonly now: Instant; readonly self: { readonly id: MemberId } };
}): MemberId | null {
  const { lease, sole, commit, grantRequest } = state;
  const isExempt =
    lease === null ||
    sole !== undefined ||
    commit.wanted === 'granted' ||
    grantRequest?.isForced === true;
  return isExempt ? null : (leaselessHolder(state, now, self.id)?.id ?? null);
}
