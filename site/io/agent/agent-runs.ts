/** Runs the operations of the embedded cluster, and keeps track of them by the number of the call. */
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../core/cluster/transition/operation.ts';
import { signalGroup } from '../../../core/host/process-group.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import { openAttributeStore } from './node-attributes.ts';
import { type OperationRecords, INTERRUPT_GRACE_MS, noteOperation } from './operation-record.ts';
import { type RunningOperation, runOperation } from './run-operation.ts';
import { parameterFault } from './start-check.ts';

export interface AgentRuns {
  /** Starts the operation; always calls `done` once, later. */
  start(callId: number, operation: AgentOperation, done: (outcome: OperationOutcome) => void): void;
  /** Cancels the operation, with KILL soon after TERM; does nothing if it has ended. */
  cancel(callId: number): void;
  /** Call it only when no operation runs any more. */
  close(): void;
}

/**
 * Before a start it checks the parameters. It collects the node attributes that agents set, and records running starts
 * and stops, so that a later daemon can end them.
 */
export function agentRuns(
  stateDir: string,
  agents: AgentFolders,
  records: OperationRecords,
): AgentRuns {
  const running = new Map<number, RunningOperation>();
  const pids = new Map<number, number>();
  const attributes = openAttributeStore(stateDir, agents);
  return {
    start: (callId, asked, done) => {
      const { resource, action } = asked;
      const { operation, folders, take } = attributes.listen(asked);
      let forget = (): void => undefined;
      const begun = runOperation(operation, folders, {
        check: parameterFault,
        onProcess: (pid) => {
          forget();
          pids.set(callId, pid);
          if (action !== 'monitor') forget = noteOperation(records, { pid, resource, action });
        },
        done: (outcome) => {
          forget();
          running.delete(callId);
          pids.delete(callId);
          const said = [...(outcome.attributes ?? []), ...take(outcome)];
          done(said.length === 0 ? outcome : { ...outcome, attributes: said });
        },
      });
      running.set(callId, begun);
    },
    cancel: (callId) => {
      running.get(callId)?.cancel();
      setTimeout(() => {
        const pid = pids.get(callId);
        if (pid !== undefined) signalGroup(pid, 'SIGKILL');
      }, INTERRUPT_GRACE_MS).unref();
    },
    close: attributes.close,
  };
}
