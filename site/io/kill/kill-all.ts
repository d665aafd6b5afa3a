/** Sends SIGKILL to all processes that a search finds. */
import { errnoCode } from '../../../core/host/errno.ts';

const SEARCHES_MAX = 50;

/** A process can fork until it has the signal, so the search is repeated until it twice finds no new one. False: one is left. */
export function killAll(find: () => readonly number[]): boolean {
  const signalled = new Set<number>();
  let [isAllowed, emptySearches] = [true, 0];
  for (let search = 0; search < SEARCHES_MAX && emptySearches < 2; search += 1) {
    const found = find().filter((pid) => !signalled.has(pid));
    emptySearches = found.length === 0 ? emptySearches + 1 : 0;
    for (const pid of found) {
      signalled.add(pid);
      isAllowed = sendKill(pid) && isAllowed;
    }
  }
  return isAllowed && emptySearches === 2;
}

function sendKill(pid: number): boolean {
  try {
    return process.kill(pid, 'SIGKILL');
  } catch (thrown) {
    return errnoCode(thrown) === 'ESRCH';
  }
}
