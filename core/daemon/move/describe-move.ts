/** Describes a move: as a document for HTTP clients, and in log lines. */
import type { OperationDocument } from '../../api/documents.ts';
import { presentStepText } from '../../api/move-step-text.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { MoveOrder, MoveState } from '../../ring/move/model.ts';
import type { MoveUnderWay } from '../../ring/report/member-report.ts';

export const moveDocument = ({ order, stage, steps, returning }: MoveState): OperationDocument => ({
  id: order.id,
  change: 'move',
  ticket: order.ticket,
  site: order.to,
  from: order.from,
  user: order.user,
  startedEpochMs: order.startedEpochMs,
  ...(returning === null
    ? { untilEpochMs: (steps[0]?.endedEpochMs ?? order.startedEpochMs) + order.timeoutMs }
    : {}),
  state: stage.kind === 'ended' ? 'ended' : 'under-way',
  outcome: stage.kind === 'ended' ? stage.outcome : null,
  message: stage.kind === 'ended' ? stage.message : null,
  steps: [...steps],
});

/** For the reports of this member. */
export const reportedMove = (move: OperationDocument, epochMs: number): MoveUnderWay => ({
  ticket: move.ticket,
  from: move.from ?? '',
  to: move.site,
  user: move.user,
  doing: presentStepText(move, epochMs) ?? 'preparing the next step',
});

const fieldsOf = ({ ticket, from, to, user }: MoveOrder) => ({ ticket, from, to, user });

export function logMoveStart(log: Log, { order, returning }: MoveState): void {
  const { ticket, from, to, user } = order;
  const isResumed = returning !== null;
  const message = isResumed
    ? `${ticket}: ${user} had started a move from ${from} to ${to} before this daemon was restarted; checking where the ticket is now`
    : `${ticket}: ${user} started a move from ${from} to ${to}`;
  const fields = { ...fieldsOf(order), isResumed };
  log.write({ level: 'info', event: 'move-begun', message, fields });
}

/** `term`: the present one of the ticket; null: this ring no longer has the ticket. */
export function logMoveEnd(log: Log, { order, stage }: MoveState, term: number | null): void {
  if (stage.kind !== 'ended') return;
  const { outcome } = stage;
  const isLost = outcome === 'nowhere' || outcome === 'unclear';
  const message = `${order.ticket}: the move from ${order.from} to ${order.to} has ended: ${stage.message}`;
  const fields = { ...fieldsOf(order), term, outcome };
  log.write({ level: isLost ? 'error' : 'info', event: 'move-ended', message, fields });
}
