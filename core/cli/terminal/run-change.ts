/** Connects an operation to the command line: its options, its terminal, and Ctrl-C. */
import { TASK_COMMAND } from '../../api/task-routes.ts';
import { stopSignals } from '../../host/shutdown.ts';
import type { OperationContext } from '../../operations/context.ts';
import type { Plan } from '../../operations/plan.ts';
import { recordRun } from '../../operations/record-run.ts';
import { lockRing } from '../../operations/ring-lock.ts';
import {
  nestedPorts,
  runOperation,
  type Operation,
  type Outcome,
  type RunOptions,
  type RunPorts,
} from '../../operations/runner.ts';
import type { Call } from './command.ts';
import { whileWaiting } from './progress.ts';
import { hereOf } from './run-program.ts';
import { ringWords, tell, type Terminal } from './terminal.ts';

/** Also for commands that only survey. */
export const contextOf = (
  { flags, requestTimeoutMs }: Pick<Call, 'flags' | 'requestTimeoutMs'>,
  terminal: Terminal,
): OperationContext => ({
  here: () => hereOf(flags).here,
  knownHosts: flags.get('--known-hosts'),
  ringOptions: ringWords(flags),
  requestTimeoutMs,
  inform: (text) => tell(terminal, 'info', text),
  waitFor: () => undefined,
  noteChange: (change) => terminal.account?.changes.push(change),
});

/** Runs the operation, or with `--dry-run` only plans it. The command prints the outcome. */
export function runChange<Survey, Action, Planned extends Plan<Action>>(
  call: Call,
  terminal: Terminal,
  operationFor: (context: OperationContext) => Operation<Survey, Action, Planned>,
  options: RunOptions<Action, Planned> = {},
): Promise<Outcome<Action, Planned>> {
  return whileWaiting(terminal, { what: 'the members', leftMs: null }, ({ expect }) =>
    untilInterrupted((signal) => {
      const context: OperationContext = {
        ...contextOf(call, terminal),
        waitFor: (what, leftMs) => expect({ what, leftMs }),
      };
      const operation = operationFor(context);
      // The run that has sent a task holds the lock, and writes the record.
      const [nested, isTask] = [nestedPorts(signal), process.argv.includes(TASK_COMMAND)];
      const ports: RunPorts = {
        signal,
        lock: isTask || operation.needsNoLock ? nested.lock : () => lockRing(context, signal),
        record: isTask ? nested.record : (record) => recordRun(context, record),
      };
      return runOperation(operation, ports, {
        isDryRun: call.flags.has('--dry-run'),
        ...options,
        onStep: (step, number) => {
          context.waitFor(`the step "${step.what}"`, null);
          options.onStep?.(step, number);
        },
      });
    }),
  );
}

const ignore = (): void => undefined;

/** The first signal cancels the work, so that it can be rolled back. The second one ends the process. */
export async function untilInterrupted<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const stopListening = (): void => {
    for (const name of stopSignals) process.off(name, interrupt);
  };
  const interrupt = (): void => {
    stopListening();
    controller.abort();
  };
  for (const name of stopSignals) process.on(name, interrupt);
  // A lost terminal must not leave a change half done.
  process.on('SIGHUP', ignore);
  process.stderr.on('error', ignore);
  try {
    return await work(controller.signal);
  } finally {
    stopListening();
    process.off('SIGHUP', ignore);
    process.stderr.off('error', ignore);
  }
}
