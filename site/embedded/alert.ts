/**
 * Makes the alerts of the embedded cluster, with the fields that Pacemaker gives its alert agents (commands, section
 * 10).
 */
import { fencingActionIn } from './fence-device.ts';
import type { Alert } from '../../core/ring/alert/alert.ts';
import type { OperationOutcome } from '../../core/cluster/transition/operation.ts';
import { expectedReturnCode, statusOf } from '../../core/cluster/transition/judge-outcome.ts';
import type { Underway } from './state.ts';
import { type Turn, emit } from './turn.ts';

/** Alerts that an operation has ended, except for a probe with the expected result. */
export function alertOperation(turn: Turn, underWay: Underway, outcome: OperationOutcome): void {
  const { resource, operation, intervalMs } = underWay;
  const expected = expectedReturnCode(underWay);
  const { returnCode, execMs, exitReason } = outcome;
  if (operation === 'monitor' && intervalMs === 0 && returnCode === expected) return;
  const description = outcome.status === 'done' && returnCode === expected ? 'ok' : exitReason;
  tell(turn, {
    kind: 'resource',
    resource,
    task: operation,
    intervalMs,
    returnCode,
    execMs,
    expectedReturnCode: expected,
    status: statusOf(outcome),
    description: description === '' ? outcome.status : description,
  });
}

export const alertTicket = (
  turn: Turn,
  { ticket, granted, term }: { ticket: string; granted: boolean; term: number },
): void => {
  const task = granted ? 'grant' : 'revoke';
  const description = `${granted ? 'granted' : 'revoked'} in the cluster of this site`;
  tell(turn, { kind: 'ticket', ticket, task, isDone: true, term, by: 'ring', description });
};

const tell = (turn: Turn, alert: Alert): void => {
  emit(turn, { kind: 'alert', alert });
};

/** Alerts that an attribute of this node has changed; null: it was removed. */
export const alertAttribute = (turn: Turn, name: string, value: string | null): void => {
  tell(turn, { kind: 'attribute', name, value });
};

/** Alerts that this host is about to be fenced (return code 0), or that fencing failed (1). */
export const alertFencing = (turn: Turn, returnCode: 0 | 1, description: string): void => {
  const task = fencingActionIn(turn.state.cib);
  tell(turn, { kind: 'fencing', task, returnCode, description });
};
