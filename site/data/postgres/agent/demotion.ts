/**
 * Lets the keeper outlive the demotion of a move, because commits at the other site wait until it has started the standby. The
 * action asks the keeper to pause, and kills a keeper that does not agree at once. Either way, nothing can restart the primary.
 */
import type { AwaitedSenders } from '../decide/preparation.ts';
import { processFile, waitFor } from '../server/server.ts';
import { readKeeperState, wakeKeeper } from './keeper-process.ts';
import { readRuntimeFile, writeRuntimeFile, type Place } from './resource.ts';

const ANSWER_MS = 300;
const CHECK_MS = 5;

export interface Demotion {
  /** The process of the action. */
  readonly pid: number;
  readonly isKeeperPaused: boolean;
}

/** null: no action waits for the keeper, or relies on its pause. */
export function demotionOf(place: Place): Demotion | null {
  const [pid, answer] = readRuntimeFile(place, 'demotion')?.split(' ') ?? [];
  return pid !== undefined && processFile(Number(pid), 'cmdline').endsWith('\0demote\0')
    ? { pid: Number(pid), isKeeperPaused: answer === 'paused' }
    : null;
}

export const confirmPause = (place: Place, { pid }: Demotion): void =>
  writeRuntimeFile(place, 'demotion', `${String(pid)} paused`);

export const endPause = (place: Place): void => writeRuntimeFile(place, 'demotion', null);

export const writeAwaitedSenders = (place: Place, senders: AwaitedSenders | null): void =>
  writeRuntimeFile(place, 'senders', senders && [senders.limitMs ?? '', ...senders.pids].join());

export function readAwaitedSenders(place: Place): AwaitedSenders | null {
  const [limit, ...pids] = readRuntimeFile(place, 'senders')?.split(',') ?? [];
  return limit === undefined
    ? null
    : { limitMs: limit === '' ? null : Number(limit), pids: pids.map(Number) };
}

/** True: the keeper does nothing until `endPause`, or until this process has ended. */
export async function pauseKeeper(place: Place): Promise<boolean> {
  const state = readKeeperState(place);
  if (state?.condition !== 'primary' || state.isOverdue) return false;
  writeRuntimeFile(place, 'demotion', String(process.pid));
  wakeKeeper(place);
  await waitFor(() => demotionOf(place)?.isKeeperPaused !== false, ANSWER_MS, CHECK_MS);
  const answer = demotionOf(place);
  return answer?.pid === process.pid && answer.isKeeperPaused;
}
