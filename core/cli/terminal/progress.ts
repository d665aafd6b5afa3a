/** Tells a waiting operator, on a terminal every 10 seconds, what the command waits for and how long at most. */
import type { Comment } from '../../client/change-request.ts';
import { tell, type Terminal } from './terminal.ts';
import { spanText } from '../../base/span.ts';

const EVERY_MS = 10_000;

export interface Expected {
  readonly what: string;
  /** The longest wait; null: unknown. */
  readonly leftMs: number | null;
}

export interface Waiting {
  /** From now on it waits for that. */
  readonly expect: (next: Expected) => void;
  readonly show: () => void;
}

/** Runs `work`, which may say what else it waits for. Nothing is shown where nobody watches. */
export async function whileWaiting<T>(
  terminal: Terminal,
  first: Expected,
  work: (waiting: Waiting) => Promise<T>,
): Promise<T> {
  const startedMs = performance.now();
  let [now, sinceMs] = [first, startedMs];
  const show = (): void => {
    if (!terminal.isWatched) return;
    const nowMs = performance.now();
    const leftMs = now.leftMs === null ? null : Math.max(0, sinceMs + now.leftMs - nowMs);
    const end = leftMs === null ? '' : `, at most ${spanText(leftMs)} more`;
    const since = Math.round((nowMs - startedMs) / 1000);
    tell(terminal, 'info', `still waiting for ${now.what} (${String(since)} s${end})`);
  };
  const expect = (next: Expected): void => {
    [now, sinceMs] = [next, performance.now()];
  };
  const timer = setInterval(show, EVERY_MS);
  try {
    return await work({ expect, show });
  } finally {
    clearInterval(timer);
  }
}

/** Runs `work`, which requests a change, and prints its comments. */
export const withProgress = <T>(
  terminal: Terminal,
  change: 'grant' | 'revoke',
  work: (comment: Comment) => Promise<T>,
): Promise<T> => {
  const what = `the ${change}`;
  return whileWaiting(terminal, { what, leftMs: null }, ({ expect, show }) =>
    work((text, leftMs) => {
      expect({ what, leftMs });
      if (text !== null) tell(terminal, 'info', text);
      else if (leftMs !== null) show();
    }),
  );
};
