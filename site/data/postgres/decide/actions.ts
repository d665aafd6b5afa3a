/** What a keeper can decide to do. */
import type {
  KeeperTask,
  SharedSettings,
  SlotRecord,
  Wal,
  WalChunk,
  WalRequest,
} from '../documents/notes.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';

/** `synchronous_standby_names` and `synchronized_standby_slots`. */
export interface Waiting {
  readonly names: string;
  readonly slots: string;
}

/** Where a standby connects, and under which name. */
export interface Following {
  readonly host: string;
  readonly name: string;
}

/** The primary at the holder, as a standby sees it. */
export interface Upstream {
  readonly host: string;
  readonly wal: Wal;
  /** Where its oldest segment begins. */
  readonly oldestLsn: number;
  /** It has finished a checkpoint on its timeline, from which pg_rewind reads that timeline. */
  readonly isCheckpointed: boolean;
}

/** A part of the history of `branches`. */
export interface WalRange {
  readonly branches: Wal['branches'];
  readonly from: number;
  readonly until: number;
}

export type KeeperAction =
  /** With `waiting`, it starts as the primary. */
  | { readonly kind: 'start'; readonly waiting: Waiting | null; readonly slot: string | null }
  | { readonly kind: 'stop' }
  | { readonly kind: 'follow'; readonly following: Following | null }
  | { readonly kind: 'rewind'; readonly upstream: Upstream; readonly from: number }
  /** Replaces the data, which is known to be dispensable, and leaves the server stopped. */
  | { readonly kind: 'copy'; readonly upstream: Upstream; readonly neighbour?: string | undefined }
  /** The archive has the history files up to `archivedTimeline`, and the WAL before `archivedLsn`. */
  | {
      readonly kind: 'promote';
      readonly timeline: number;
      readonly waiting: Waiting;
      readonly archivedTimeline: number;
      readonly archivedLsn: number;
      readonly isLossless?: boolean;
      /** What may be lost, for the operator. */
      readonly loss?: string | undefined;
    }
  | { readonly kind: 'wait-for'; readonly waiting: Waiting }
  | { readonly kind: 'take-settings'; readonly settings: SharedSettings }
  | { readonly kind: 'sync-slots'; readonly isOn: boolean }
  | { readonly kind: 'change-record'; readonly wanted: WantedCopy; readonly token: number }
  /** Finds the last of the timelines after this one that the archive has. */
  | { readonly kind: 'find-timeline'; readonly after: number }
  | { readonly kind: 'fetch-wal' | 'keep-unarchived'; readonly range: WalRange }
  /** These two pass WAL from one site to another without a primary. `branches` is the history of the site that sends. */
  | { readonly kind: 'read-wal'; readonly request: WalRequest }
  | { readonly kind: 'append-wal'; readonly branches: Wal['branches']; readonly chunk: WalChunk }
  /** Asks the first of these addresses that answers, and creates the slot there. */
  | {
      readonly kind: 'ask-primary';
      readonly site: string;
      readonly hosts: readonly string[];
      readonly slot: string | null;
    }
  | { kind: 'checkpoint'; readonly purpose: string; readonly switchesWal?: true }
  | { readonly kind: 'note-unsynced'; readonly lsn: number }
  | { readonly kind: 'hurry-replay' }
  | { readonly kind: 'create-slot' | 'drop-slot'; readonly name: string }
  /** Ends the connection of any client. */
  | { readonly kind: 'advance-slot'; readonly name: string; readonly lsn: number }
  | { readonly kind: 'note-slots'; readonly record: SlotRecord }
  | { readonly kind: 'set-aside'; readonly name: string }
  | { readonly kind: 'archive-kept' }
  | { readonly kind: 'obey'; readonly task: Exclude<KeeperTask, { kind: 'restart' }> };

export interface ActionResult {
  readonly failure?: string;
  readonly timeline?: number;
  /** Absent: that server is not a primary yet. */
  readonly upstream?: Upstream;
  /** The WAL for it is neither here nor in the archive. */
  readonly lacksWal?: boolean;
  /** Why else a rewind is impossible. The data is intact. */
  readonly needsCopy?: string;
  readonly chunk?: WalChunk;
  readonly files?: Record<string, string>;
  /** Of a new secret. */
  readonly serial?: number;
  /** For the operator who has given the order. */ readonly remark?: string;
  readonly written?: Readonly<Record<string, string | null>>;
  readonly seen?: Readonly<Record<string, string>>;
}

export interface Outcome extends ActionResult {
  readonly action: KeeperAction;
}

/**
 * For each action: its lane, what it does, and the pause after a failure. One action of each lane runs at a time, so that nothing
 * slow delays the commits that wait for a lost standby.
 */
export const actionTable = {
  start: ['main', 'start the server', 0],
  stop: ['main', 'stop the server', 1000],
  follow: ['main', 'change the primary of the standby', 1000],
  rewind: ['main', 'rewind the data', 0],
  copy: ['main', 'make a new copy of the data', 0],
  promote: ['main', 'promote the server', 0],
  'wait-for': ['main', 'change synchronous_standby_names', 1000],
  'take-settings': ['main', 'apply the settings that were changed at the other sites', 15_000],
  'sync-slots': ['main', 'synchronise the logical slots', 5000],
  'change-record': ['main', 'change the record of the ring', 250],
  'find-timeline': ['main', 'read the archive', 0],
  'fetch-wal': ['main', 'fetch WAL from the archive', 10_000],
  'keep-unarchived': ['main', 'keep the WAL that is not archived', 5000],
  'read-wal': ['wal', 'read WAL for another site', 2000],
  'append-wal': ['main', 'store the WAL of another site', 2000],
  'ask-primary': ['primary', 'reach the primary', 250],
  checkpoint: ['checkpoint', 'write a checkpoint', 2000],
  'note-unsynced': ['sql', 'record that its replication is asynchronous', 5000],
  'hurry-replay': ['sql', 'let the replay continue', 1000],
  'create-slot': ['sql', 'create a replication slot', 5000],
  'drop-slot': ['sql', 'drop a replication slot', 5000],
  'advance-slot': ['slots', 'advance a replication slot', 5000],
  'note-slots': ['slots', 'store the names of the replication slots', 5000],
  'set-aside': ['archive', 'set aside a file that the archive refuses', 10_000],
  'archive-kept': ['archive', 'archive WAL of a former primary', 10_000],
  obey: ['order', 'carry out a command', 0],
} as const satisfies Record<
  KeeperAction['kind'],
  readonly [lane: string, does: string, pauseMs: number]
>;

export type Lane = (typeof actionTable)[KeeperAction['kind']][0];
