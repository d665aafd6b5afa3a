/**
 * Finds grants that no resource may be started under (R8, R14): `unconfirmed` if the grant was only found in the CIB at
 * start, is not on disk yet, the guard has not confirmed its deadline, or no quorum has acknowledged its stops;
 * `lapsed` if the lease was not renewed in time. A lapsed
 * ticket counts as lost even if the ring has not revoked it, because this daemon may have been paused.
 */
import { type Instant, after, earliest } from '../../core/base/instant.ts';
import type { TicketDoubt } from '../../core/cluster/scheduler/ticket-doubt.ts';
import { isAheadOfQuorum } from './declared-stops.ts';
import type { EmbeddedState } from './state.ts';
import { type Turn, log } from './turn.ts';

/** The daemon begins to stop resources this long before the guard would. */
export const LAPSE_MARGIN_MS = 50;

/** Updates `unreliableGrants`; a change requires a new plan. */
export function updateUnreliableGrants(turn: Turn): void {
  const found = findUnreliable(turn.state, turn.moment.now);
  const before = turn.state.unreliableGrants;
  const isSame =
    found.size === before.size &&
    [...found].every(([ticket, doubt]) => before.get(ticket) === doubt);
  if (isSame) return;
  turn.state = { ...turn.state, unreliableGrants: found };
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  for (const [ticket, doubt] of found) {
    if (doubt === 'lapsed' && before.get(ticket) !== 'lapsed') {
      const message = `stopping the resources of ticket ${ticket}: its lease was neither renewed nor revoked in time`;
      log(turn, 'error', 'lease-lapsed', { message, fields: { ticket } });
    }
  }
}

/** When the next lease expires; null: none will. */
export const nextLeaseExpiryAt = (state: EmbeddedState): Instant | null =>
  earliest(
    [...state.dependents.keys()].map((ticket) =>
      state.unreliableGrants.get(ticket) === 'lapsed' ? null : lapseAt(state, ticket),
    ),
  );

function findUnreliable(state: EmbeddedState, now: Instant): ReadonlyMap<string, TicketDoubt> {
  const doubts = new Map<string, TicketDoubt>();
  for (const ticket of state.dependents.keys()) {
    const doubt = doubtAbout(state, ticket, now);
    if (doubt !== null) doubts.set(ticket, doubt);
  }
  return doubts;
}

function doubtAbout(state: EmbeddedState, ticket: string, now: Instant): TicketDoubt | null {
  if (state.cib.tickets.get(ticket)?.isGranted !== true) return null;
  const at = lapseAt(state, ticket);
  if (at !== null && at <= now) return 'lapsed';
  const grant = state.grants.get(ticket);
  if (grant === undefined || grant.revision > state.disk.writtenRevision) return 'unconfirmed';
  if (isAheadOfQuorum(state, ticket)) return 'unconfirmed';
  if (grant.stopAt === null || !state.guard.isWanted) return null;
  const pending = state.guard.pendingStops.get(ticket);
  const isHeard =
    pending !== undefined && state.guard.isThere && pending.listWord <= state.guard.heardWord;
  return isHeard ? null : 'unconfirmed';
}

function lapseAt(state: EmbeddedState, ticket: string): Instant | null {
  const grant = state.grants.get(ticket);
  return grant === undefined || !grant.granted || grant.stopAt === null
    ? null
    : after(grant.stopAt, -LAPSE_MARGIN_MS);
}
