/** The guard that has started this daemon. It needs no start, only the order to serve the state directory. */
import { type StartedGuard, endGuard } from './process.ts';
import { GUARD_IS_PARENT } from './supervised-daemon.ts';

export interface GuardParent {
  /** Orders the guard to serve the state directory; null: it was ordered before. */
  serve(stateDir: string): StartedGuard | null;
}

/** Null: the parent is not a guard. Removes the variable that says so from the environment. */
export function takeGuardParent(environment: NodeJS.ProcessEnv): GuardParent | null {
  const isMarked = environment[GUARD_IS_PARENT] !== undefined;
  delete environment[GUARD_IS_PARENT];
  if (!isMarked || process.send === undefined) return null;
  let isAsked = false;
  return {
    serve: (stateDir) => {
      if (isAsked) return null;
      isAsked = true;
      const pid = process.ppid;
      const started = {
        sinceMs: performance.now(),
        hasEnded: !process.connected,
        pids: [pid],
        end: (): void => {
          endGuard(pid, stateDir);
        },
      };
      process.once('disconnect', () => {
        started.hasEnded = true;
      });
      process.channel?.unref();
      process.send?.('serve', undefined, undefined, () => undefined);
      return started;
    },
  };
}
