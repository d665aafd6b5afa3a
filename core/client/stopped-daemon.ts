/**
 * Notices that a daemon of this host is stopped (SIGSTOP): the kernel accepts connections for it, but no answer ever
 * comes. Only commands look: a daemon has better things to do than to search the processes of its host.
 */
import { problem, type Problem, err, type Result, causedBy } from '../base/problem.ts';
import { findStoppedListener, type ListeningPlace } from '../host/socket-holder.ts';

/** An answer that has not come by then is looked into. */
const LOOK_AFTER_MS = 1000;

/** Waits for the answer of the daemon that listens there, unless its process is stopped. */
export async function unlessStopped<T, E>(
  place: ListeningPlace,
  answer: Promise<Result<T, E>>,
  failure: (found: Problem) => E,
): Promise<Result<T, E>> {
  let timer: NodeJS.Timeout | undefined;
  const stopped = new Promise<Result<T, E>>((resolve) => {
    timer = setInterval(() => {
      const pid = findStoppedListener(place);
      if (pid !== null) resolve(err(failure(stoppedProblem(pid))));
    }, LOOK_AFTER_MS);
  });
  try {
    return await Promise.race([answer, stopped]);
  } finally {
    clearInterval(timer);
  }
}

const stoppedProblem = (pid: number): Problem =>
  causedBy(
    'SIGSTOP',
    problem(
      'daemon-stopped',
      `the daemon here does not answer: process ${String(pid)} is stopped (SIGSTOP); run here: kill -CONT ${String(pid)}`,
    ),
  );
