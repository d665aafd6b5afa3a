/** Tracks which lost tickets still have running resources. A revoke is answered without waiting for them (R13). */
import { after, earlier, msBetween } from '../../core/base/instant.ts';
import type { TicketDrain } from '../../core/cluster/cib/cluster-report.ts';
import { stillActive } from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { type Scene, sceneOf, stateOf } from '../../core/cluster/scheduler/host-state.ts';
import { isActive } from '../../core/cluster/scheduler/resource-state.ts';
import type { Drain } from '../cluster/port.ts';
import type { Moment } from './contract.ts';
import { type Draining, type EmbeddedState, isHeldNow, scheduleContextOf } from './state.ts';
import { type Turn, emit, log } from './turn.ts';

/**
 * Checks the tickets whose resources have changed, and reports once when all resources of a lost ticket have stopped.
 */
export function updateDrains(turn: Turn): void {
  const stale = turn.staleDrains;
  turn.staleDrains = new Set();
  if (stale !== 'all' && stale.size === 0) return;
  const { state, moment } = turn;
  const scene = sceneOf(state.cib, scheduleContextOf(state, moment.epochMs));
  const drains = new Map<string, Draining>(state.drains);
  for (const ticket of stale === 'all' ? allTickets(state) : stale) {
    const chains = state.dependents.get(ticket) ?? [];
    const before = state.drains.get(ticket);
    drains.delete(ticket);
    if (chains.length === 0 || isHeldNow(state, ticket)) continue;
    const waitingFor = stillActive(scene, chains);
    const lost = before ?? { sinceAt: moment.now, ...lossOf(state, ticket, moment) };
    const wasActive = before?.wasActive === true || isUnfinished(state, ticket);
    if (waitingFor.length > 0) {
      const isActive = wasActive || isAnyActive(scene, state, ticket);
      drains.set(ticket, { ...lost, waitingFor, wasActive: isActive });
    } else if (wasActive) {
      noteDrained(turn, ticket, lost);
    }
  }
  turn.state = { ...turn.state, drains, grants: withoutEndedDeclarations(state, drains) };
}

/** Other sites stop relying on the stops of a revoked or lapsed ticket once it is drained. */
const withoutEndedDeclarations = (
  { grants, unreliableGrants }: EmbeddedState,
  drains: EmbeddedState['drains'],
): EmbeddedState['grants'] =>
  new Map(
    [...grants].map(([ticket, grant]) => [
      ticket,
      (grant.granted && unreliableGrants.get(ticket) !== 'lapsed') || drains.has(ticket)
        ? grant
        : { ...grant, declaredStopMs: null, killAt: undefined },
    ]),
  );

/** The previous daemon saw the loss of the ticket, but not the end of its resources. */
const isUnfinished = ({ losses }: EmbeddedState, ticket: string): boolean =>
  losses.get(ticket)?.tookMs === null;

type Loss = Pick<Draining, 'lostAt' | 'lostEpochMs'>;

/** When the ticket was lost: as the previous daemon recorded it, else when a lease without renewal ended it, else now. */
function lossOf(state: EmbeddedState, ticket: string, { now, epochMs }: Moment): Loss {
  const known = state.losses.get(ticket);
  if (known?.tookMs === null) {
    const { lostEpochMs } = known;
    return { lostAt: after(now, Math.min(0, lostEpochMs - epochMs)), lostEpochMs };
  }
  const stopAt = state.grants.get(ticket)?.stopAt ?? now;
  const lostAt = state.unreliableGrants.get(ticket) === 'lapsed' ? earlier(now, stopAt) : now;
  return { lostAt, lostEpochMs: Math.round(epochMs - msBetween(lostAt, now)) };
}

const allTickets = (state: EmbeddedState): ReadonlySet<string> =>
  new Set([...state.dependents.keys(), ...state.drains.keys()]);

/** Whether all resources of the ticket have stopped, and which have not. */
export function drainOf(state: EmbeddedState, ticket: string, epochMs: number): Drain {
  const chains = state.dependents.get(ticket);
  if (chains === undefined) return { isDrained: true };
  const draining = state.drains.get(ticket);
  if (draining !== undefined) {
    return { isDrained: false, waitingFor: draining.waitingFor, sinceAt: draining.sinceAt };
  }
  if (!isHeldNow(state, ticket)) return { isDrained: true };
  const scene = sceneOf(state.cib, scheduleContextOf(state, epochMs));
  return { isDrained: false, waitingFor: stillActive(scene, chains), sinceAt: null };
}

const isAnyActive = (scene: Scene, state: EmbeddedState, ticket: string): boolean =>
  (state.dependents.get(ticket) ?? []).some((chain) =>
    chain.some((member) => isActive(stateOf(scene, member).role)),
  );

function noteDrained(turn: Turn, ticket: string, { lostAt, lostEpochMs }: Loss): void {
  const tookMs = Math.round(msBetween(lostAt, turn.moment.now));
  const loss: TicketDrain = { ticket, lostEpochMs, tookMs, waitingFor: [] };
  turn.state = { ...turn.state, losses: new Map([...turn.state.losses, [ticket, loss]]) };
  emit(turn, { kind: 'change', change: { kind: 'drained', ticket, tookMs } });
  const message = `all resources of ticket ${ticket} have stopped, ${tookMs} ms after it was lost`;
  log(turn, 'info', 'ticket-drained', { message, fields: { ticket, tookMs } });
}
