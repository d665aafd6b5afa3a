/** Reverts a configuration if nobody confirms in time that all members have it. */
import { REVERT_AFTER_MS } from '../../api/config-limits.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import type { Defer } from '../../ring/member/ports.ts';
import type { ReloadScene } from './active-config.ts';
import {
  removeUnconfirmed,
  unconfirmedPath,
  writeUnconfirmed,
  type Undo,
  type Unconfirmed,
} from './unconfirmed-file.ts';
import { loadBytes } from '../../host/owned-files.ts';

export interface ConfirmationTimer {
  /** The configuration that waits for its confirmation; null: none. */
  readonly pending: () => Unconfirmed | null;
  /** Call before anything changes; resolves with a function that restores the file as it was. */
  readonly save: (next: Unconfirmed) => Promise<Result<() => Promise<unknown>, Problem>>;
  /** Starts the timer for this configuration in place of any other; null: only stops it. */
  readonly start: (next: Unconfirmed | null) => void;
  /** Removes the file, so that a restarted daemon reverts nothing; after an error it may. */
  readonly forget: () => Promise<Result<null, Problem>>;
}

const inBackground: Defer = (afterMs, call) => void setTimeout(call, afterMs).unref();

/** `revert` is called when the time is over. */
export function confirmationTimer(
  stateDir: string,
  { clock, defer = inBackground }: Pick<ReloadScene, 'clock' | 'defer'>,
  revert: (undo: Undo) => Promise<void>,
): ConfirmationTimer {
  let pending: Unconfirmed | null = null;
  const path = unconfirmedPath(stateDir);
  const forget = (): Promise<Result<null, Problem>> => removeUnconfirmed(stateDir);
  return {
    pending: () => pending,
    save: async (next) => {
      const before = await loadBytes(path).catch(() => null);
      const written = await writeUnconfirmed(stateDir, next);
      if (!written.ok) return written;
      return ok(() =>
        before === null ? forget() : writeFileAtomic(path, before, 0o600).catch(() => undefined),
      );
    },
    start: (next) => {
      pending = next;
      if (next === null) return;
      // The limits protect against a wall clock that was set while the daemon was down.
      const leftMs = next.untilEpochMs - clock.epochMs();
      const { minimum, maximum } = REVERT_AFTER_MS;
      const spanMs = Math.min(maximum, Math.max(minimum, leftMs));
      defer(spanMs, () => {
        if (pending === next) void revert(next.undo);
      });
    },
    forget,
  };
}
