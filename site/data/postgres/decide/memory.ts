/** What a keeper remembers from one step to the next. A new keeper starts without any of it, and is safe nevertheless. */
import type { KeeperNote, KeeperOrder, WalChunk } from '../documents/notes.ts';
import type { KeeperAction, Lane } from './actions.ts';
import { type Waiting } from './actions.ts';

/** What the primary knows about one other site. */
export interface StandbyMemory {
  /** A quorum has confirmed to this keeper that the site is behind. Until then, commits wait for it. */
  readonly isMarked: boolean;
  /** Commits may have succeeded without it, so it must be marked. */
  readonly isTainted: boolean;
  /** This keeper has asked for the mark, and commits have waited for the site all the time, before and since. */
  readonly isMarkUnused: boolean;
  /** Commits wait for it again, so that its mark can be cleared. */
  readonly isJoining: boolean;
  /** Since when every step has seen that they do; and the position after which all of them have. */
  readonly enforcedSinceMs: number | null;
  readonly joinLsn: number | null;
  /** The highest position that it has confirmed. */
  readonly lsn: number | null;
  /** The remaining fields are for `nearby.ts`. This is the last timeline that it was seen to follow; 0: none. */
  readonly timeline: number;
  /** Commits do not wait for it, although it may be current. */
  readonly isExempt: boolean;
  /** Since when the setting names it, and the position from which all commits have waited for it. */
  readonly awaited: { readonly sinceMs: number; readonly fromLsn?: number } | null;
  /** A quorum has confirmed to this keeper that the site is current. */
  readonly isConfirmed: boolean;
}

export const unmarked: StandbyMemory = {
  isMarked: false,
  isTainted: false,
  isMarkUnused: false,
  isJoining: false,
  enforcedSinceMs: null,
  joinLsn: null,
  lsn: null,
  timeline: 0,
  isExempt: false,
  awaited: null,
  isConfirmed: false,
};

/** An attempt to become the primary. */
export interface Promotion {
  readonly question: string;
  readonly sinceMs: number;
  /** The last timeline that was reserved before this attempt. */
  readonly generation: number;
  /** When the server was last seen in its crash recovery. */
  readonly recoveredMs?: number;
  /** The last timeline in the archive, and the one that this site takes. */
  readonly archivedTimeline?: number;
  readonly timeline?: number;
  readonly isReserved?: boolean;
  /** This attempt has asked to continue the timeline at this position. */
  readonly resumedLsn?: number;
  readonly isFloorStored?: boolean;
}

export interface Repair {
  /** Why only a new copy helps, and how often in a row that was found. */
  readonly need: { readonly why: string; readonly count: number } | null;
  /** Why the keeper does not make that copy. */
  readonly doubt: string | null;
  /** Of the last rewind or copy, and how many have failed in a row. */
  readonly failure: string | null;
  readonly failures: number;
}

/** Conditions whose duration matters. */
export type Condition =
  | 'primary'
  | 'blocked'
  | 'catching-up'
  | 'closed'
  | 'blind'
  | 'unapplied'
  | 'ungranted'
  | 'adrift'
  | 'leaving'
  | 'unarchived'
  | 'doubled'
  | 'opening'
  | 'stuck'
  | 'outdated'
  | 'stranded'
  | 'fetching'
  | 'unanswered'
  | 'quiet'
  | 'watching'
  | 'full';

export interface KeeperMemory {
  running: Partial<Record<Lane, KeeperAction | undefined>>;
  notBeforeMs: Partial<Record<KeeperAction['kind'], number>>;
  failures: Partial<
    Record<
      KeeperAction['kind'],
      { readonly why: string; readonly firstMs: number; readonly lastMs: number } | undefined
    >
  >;
  sinceMs: Partial<Record<Condition, number>>;
  /** Why the cluster has to restart the resource; null: it need not. */
  failure: string | null;
  expectsServer: boolean;
  /** The data may come from a snapshot: this keeper has not seen it as the primary, nor catch up with one. */
  isUnproven: boolean;
  /** The token under which `promotion` and `standbys` are valid. */
  token: number | null;
  promotion: Promotion | null;
  standbys: Readonly<Record<string, StandbyMemory>>;
  /** What the primary has last decided to wait for. */
  waiting: Waiting | null;
  /** The position up to which commits have succeeded. */
  confirmedLsn: number;
  /** The end of a record, for a floor when the standbys are in the middle of one. */
  recordLsn: number;
  raiseAtMs: number;
  /** The archive may lack WAL before this position; 0: it does not; null: that is not known yet. */
  gapUntil: number | null;
  /** The end of the WAL in the last step. */
  lastLsn: number;
  /** How far a start or a promotion had come in the last step. */
  progress: string;
  /** What this site asks another one for, the last part that it has stored, and the last one that it has read for another site. */
  walRequest: WalChunk['request'] | null;
  appended: { readonly chunk: WalChunk; readonly atMs: number } | null;
  served: WalChunk | null;
  /** Its WAL ends with the clean shutdown of a primary. */
  hasStoppedCleanly: boolean;
  /** The site whose primary the standby has compared its WAL with, and where that primary was then. */
  leader: { readonly site: string; readonly timeline: number; readonly lsn: number } | null;
  /** Why the standby does not follow the holder. */
  followProblem: { readonly kind: 'diverged' | 'unusable' | 'ahead'; readonly why: string } | null;
  /** A standby that cannot follow as it is. */
  repair: Repair | null;
  /** The WAL that this site archives for the primary. */
  unarchivedWal: {
    readonly from: number;
    readonly until: number;
    readonly isWhole: boolean;
  } | null;
  replay: { readonly lsn: number; readonly atMs: number; readonly bytesPerMs: number };
  /** The purposes of the last checkpoints. */
  checkpoints: readonly string[];
  /** What the archiver has to reach before that move. */
  archiveGoal: { readonly move: string; readonly lsn: number } | null;
  /** The settings that the running server has got late, from another site. */
  takenSettings: readonly string[];
  order: (KeeperOrder & { readonly hasStopped?: boolean }) | null;
  reply: (NonNullable<KeeperNote['reply']> & { readonly atMs: number }) | null;
}

/** Until a backlog shows the real speed. */
const REPLAYED_BYTES_PER_MS = 16 << 10;

export const newKeeperMemory: Readonly<KeeperMemory> = {
  running: {},
  notBeforeMs: {},
  failures: {},
  sinceMs: {},
  failure: null,
  expectsServer: false,
  isUnproven: true,
  token: null,
  promotion: null,
  standbys: {},
  waiting: null,
  confirmedLsn: 0,
  recordLsn: 0,
  raiseAtMs: 0,
  gapUntil: null,
  lastLsn: 0,
  progress: '',
  walRequest: null,
  appended: null,
  served: null,
  hasStoppedCleanly: false,
  leader: null,
  followProblem: null,
  repair: null,
  unarchivedWal: null,
  replay: { lsn: 0, atMs: 0, bytesPerMs: REPLAYED_BYTES_PER_MS },
  checkpoints: [],
  archiveGoal: null,
  takenSettings: [],
  order: null,
  reply: null,
};
