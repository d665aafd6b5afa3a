/** Decides whether an operation succeeded, and whether a failure is counted. */
import type { HistoryEntry } from '../cib/model.ts';
import { OP_STATUS } from '../cib/patch-history.ts';
import { type OperationName, type OperationOutcome, OCF } from './operation.ts';

/** The operation that the agent ran. */
export interface OperationRequest {
  readonly operation: OperationName;
  /** 0 for an operation that does not recur; such a monitor is a probe. */
  readonly intervalMs: number;
  /** True for a recurring monitor of a promoted instance. */
  readonly isPromoted?: boolean;
}

/** The return code that the scheduler expects; a probe is expected to find the resource stopped. */
export function expectedReturnCode(request: OperationRequest): number {
  if (isProbe(request)) return OCF.notRunning;
  return isRecurring(request) && request.isPromoted === true ? OCF.promoted : OCF.success;
}

/** True when the transition can continue as planned. The result of a notification never matters. */
export function isExpected(request: OperationRequest, outcome: OperationOutcome): boolean {
  if (request.operation === 'notify') return outcome.status !== 'cancelled';
  if (outcome.status !== 'done') return false;
  const expected = expectedReturnCode(request);
  return (
    outcome.returnCode === expected ||
    (isRecurring(request) && outcome.returnCode === degradedForm.get(expected))
  );
}

/** True for a failure that raises the fail count. Probes never do: they only ask for the state of the resource. */
export const isCountedFailure = (request: OperationRequest, outcome: OperationOutcome): boolean =>
  outcome.status !== 'cancelled' && !isProbe(request) && !isExpected(request, outcome);

/** The `op-status` that the CIB stores for the outcome. */
export const statusOf = ({ status }: OperationOutcome): HistoryEntry['status'] =>
  status === 'not-installed' ? OP_STATUS.notInstalled : OP_STATUS[status];

const isProbe = ({ operation, intervalMs }: OperationRequest): boolean =>
  operation === 'monitor' && intervalMs === 0;

const isRecurring = ({ operation, intervalMs }: OperationRequest): boolean =>
  operation === 'monitor' && intervalMs > 0;

/** Degraded results count as success, but are displayed. */
const degradedForm: ReadonlyMap<number, number> = new Map([
  [OCF.success, OCF.degraded],
  [OCF.promoted, OCF.degradedPromoted],
]);
