/**
 * Chooses the length of each lease of a ticket that has `short-lease` (R24).
 *
 * No lease is longer than `expire`, so every wait for the end of a forgotten promise uses `expire` and covers them all.
 * The holder alone decides to ask for less, and does so only while that would speed up a failover.
 */
import type { MemberId } from '../../base/address.ts';
import { msBetween, later, after } from '../../base/instant.ts';
import { isWitness } from '../config/witness-address.ts';
import { isBehind } from '../wire/copies.ts';
import { shortestLeaseMs, leftMs } from './lease-times.ts';
import { isQuorum } from './quorum.ts';
import type { TicketState, TicketPromise } from './state.ts';
import { isSiteId, peersOf, type TicketContext } from './turn.ts';

/** The promise to itself with which a leader begins a heartbeat. Its span is what the heartbeat asks for. */
export function ownPromise(
  state: TicketState,
  context: TicketContext,
  term: number,
): TicketPromise {
  const { config, now, self } = context;
  const { expireMs, shortLeaseMs } = config;
  const before =
    shortLeaseMs !== undefined && state.promise?.to === self.id ? state.promise.until : now;
  // Promises never shorten, so the lease may use what is left of them. The wire may carry only whole seconds.
  const promisedMs = Math.floor(leftMs(before, now) / 1000) * 1000;
  const spanMs =
    shortLeaseMs !== undefined && isShortLeaseUseful(state, context)
      ? Math.min(expireMs, Math.max(shortLeaseMs, promisedMs))
      : expireMs;
  return { to: self.id, term, until: later(before, after(now, spanMs)), spanMs };
}

function isShortLeaseUseful(state: TicketState, context: TicketContext): boolean {
  const { config, stops, isGuarded, members } = context;
  if (
    !isGuarded ||
    config.handler !== null ||
    stops?.cannotStop !== undefined ||
    members.some(isWitness)
  )
    return false;
  const absent = absentMembers(state, context);
  const voters = peersOf(context).flatMap(({ id }) =>
    absent.includes(id) || !context.markedPeers.has(id) ? [] : id,
  );
  const mayTakeOver = (id: MemberId): boolean =>
    isSiteId(context, id) &&
    !isBehind(state.copies, id) &&
    config.failoverSites?.includes(id) !== false;
  return isQuorum(context, voters) && voters.some(mayTakeOver);
}

/**
 * The members that have been silent for a short lease while a quorum has answered: only then are they reminded.
 * A holder that hears nobody must not ask for a long lease, because the others may still hear it.
 */
const absentMembers = (
  { silent, lease }: TicketState,
  { config }: TicketContext,
): readonly MemberId[] =>
  silent !== null &&
  lease !== null &&
  msBetween(silent.since, silent.remindAt) >= shortestLeaseMs(config)
    ? silent.members
    : [];
