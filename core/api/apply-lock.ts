/** Decides which run of an operation may change a site. */
import { APPLY_LOCK_MS, type LockRequest } from './task-routes.ts';

export interface ApplyLock extends Pick<LockRequest, 'run' | 'host'> {
  readonly untilMs: number;
}

/**
 * The request has succeeded if the result names its run. A lock remembers its run after it has ended, so that a run that
 * has stalled cannot continue with a plan that another one has outdated. `isChanging`: a task still changes this site.
 */
export function lockAfter(
  lock: ApplyLock | null,
  { action, run, host }: LockRequest,
  { nowMs, isChanging }: { readonly nowMs: number; readonly isChanging: boolean },
): ApplyLock {
  if (
    lock !== null &&
    lock.run !== run &&
    (action !== 'take' || isChanging || nowMs < lock.untilMs)
  )
    return lock;
  return { run, host, untilMs: action === 'release' ? nowMs : nowMs + APPLY_LOCK_MS };
}
