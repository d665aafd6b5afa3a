/** The messages between daemon and guard: one JSON value for each line, over the guard's socket. */
import type { GuardWord } from '../embedded/contract.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';
import type { GuardRenewal } from './step.ts';
import { statePath } from '../../core/host/state-files.ts';

/** Version of the protocol. The daemon replaces a guard with another version. */
export const GUARD_PROTOCOL = 8;

/** The process name of a guard. */
export const GUARD_TITLE = 'geobooth-guard';
/** The full process name: a host can have several guards. */
export const guardTitle = (stateDir: string): string => `${GUARD_TITLE} ${stateDir}`;

export type ToGuard =
  | {
      readonly kind: 'hello';
      readonly folders: AgentFolders;
      /** The self-fence command: program and arguments; null: none is configured. */
      readonly selfFence: readonly string[] | null;
      /** Path of the watchdog device; null: none is configured. */
      readonly watchdog: string | null;
    }
  | { readonly kind: 'words'; readonly words: readonly GuardWord[] }
  /** Comes from the lease thread, over a connection of its own. */
  | { readonly kind: 'renewals'; readonly renewals: readonly GuardRenewal[] }
  /** The guard must send `answer` at once: that shows that it does not hang. */
  | { readonly kind: 'ask' };

export type FromGuard =
  | {
      readonly kind: 'hello';
      readonly protocol: number;
      readonly pid: number;
      /** Tickets whose resources it may have to stop, told by an earlier daemon. */
      readonly owed: readonly string[];
      /** For `geo status`: when it stops the resources of a ticket, in ms since the epoch. */
      readonly stopsAt: Readonly<Record<string, number>>;
    }
  | { readonly kind: 'heard'; readonly word: number }
  | { readonly kind: 'acted'; readonly report: GuardReport }
  /** The self-fence command has failed, so the resources that did not stop may still run. */
  | { readonly kind: 'fence-failed'; readonly report: GuardReport }
  /** The reply to each `ask`, in order. */
  | { readonly kind: 'answer' }
  /** The watchdog cannot be used. The daemon treats the guard as missing until it sends `fit`. */
  | { readonly kind: 'unfit'; readonly message: string }
  | { readonly kind: 'fit'; readonly owed: readonly string[] };

/** What the guard did for one ticket. */
export interface GuardReport {
  readonly ticket: string;
  readonly atEpochMs: number;
  /** From the end of the lease to the last stop; null: it stopped the resources before the end. */
  readonly tookMs: number | null;
  readonly stopped: readonly string[];
  readonly failed: readonly string[];
  readonly isFenced: boolean;
  /** For each resource whose stop had left processes: which ones, and how they were ended. */
  readonly leftovers?: Readonly<Record<string, string>>;
  /** Why the self-fence command did not take the host down; absent: it did not fail, as far as is known. */
  readonly fenceFailure?: string;
}

/** The log of the guard. */
export const guardLogPath = (stateDir: string): string => statePath(stateDir, 'guard.log');

/** Describes a report in one line. */
export function reportText(report: GuardReport): string {
  const stopped = report.stopped.length === 0 ? 'nothing' : report.stopped.join(', ');
  const failed = report.failed.length === 0 ? '' : `, could not stop ${report.failed.join(', ')}`;
  const took = report.tookMs === null ? '' : `, ${report.tookMs} ms after the stops were due`;
  const fence = report.isFenced ? ', ran the self-fence command' : '';
  return `stopped ${stopped}${failed}${fence} at ${new Date(report.atEpochMs).toISOString()}${took}`;
}
