/**
 * Ends a start or promotion that delays the stop of a lost ticket's resource. Other sites wait only for the operations
 * that take resources down.
 */
import { actionsLeft, isDown, withDone } from '../../core/cluster/transition/walk-plan.ts';
import { cleanUp } from './configuration.ts';
import { recordAsDone } from './record-operations.ts';
import type { EmbeddedState, Underway } from './state.ts';
import { type Turn, emit, log, markDrains } from './turn.ts';

/** Cancels each such operation once the stop or demote of its resource waits for nothing else. */
export function interruptForLoss(turn: Turn): void {
  const { state } = turn;
  if (state.drains.size === 0) return;
  for (const { callId, resource, action } of state.underWay.values()) {
    const isUp = action !== null && action.operation !== 'monitor' && !isDown(action);
    if (isUp && hasLostTicket(state, resource) && isDownNext(state, resource)) {
      emit(turn, { kind: 'cancel', callId });
    }
  }
}

/** Handles the end of a cancelled operation. A start or promotion may have had its effect, so it counts as done. */
export function noteInterrupted(turn: Turn, underWay: Underway): void {
  const { resource, operation, action } = underWay;
  if (operation === 'monitor' || action === null) return;
  turn.state = { ...turn.state, walk: withDone(turn.state.walk, action.key) };
  if (operation === 'notify') return;
  const message = `cancelled the ${operation} of resource ${resource}, because its ticket was lost`;
  log(turn, 'warning', 'operation-cancelled', { message, fields: { resource, operation } });
  // If the ticket has returned meanwhile, only a probe can tell the state of the resource.
  if (!isDownNext(turn.state, resource)) return cleanUp(turn, resource);
  recordAsDone(turn, underWay);
  markDrains(turn, resource);
}

/** A ticket in standby is not lost: no other site is about to start its resources. */
const hasLostTicket = (state: EmbeddedState, resource: string): boolean =>
  (state.ticketsByResource.get(resource) ?? []).some(
    (ticket) =>
      state.cib.tickets.get(ticket)?.isGranted !== true ||
      state.unreliableGrants.get(ticket) === 'lapsed',
  );

const isDownNext = ({ walk }: EmbeddedState, resource: string): boolean =>
  actionsLeft(walk).some(
    (action) =>
      action.resource === resource &&
      isDown(action) &&
      action.after.every((key) => walk.done.has(key)),
  );
