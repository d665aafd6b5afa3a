/** What a keeper remembers from one step to the next. A new keeper starts without any of it, and is safe nevertheless. */
import type { KeeperNote, KeeperOrder, WalChunk } from '../documents/notes.ts';
import type { KeeperAction, Lane } from './actions.ts';
import { type Waiting } from './actions.ts';
import type { KeeperFacts } from './facts.ts';
import type { WalHistory, WalSample } from './wal-history.ts';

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
  /** How often in a row it has held commits up, and when last. `isReplay`: only its replay did. */
  readonly slow: { readonly times: number; readonly atMs: number; readonly isReplay: boolean };
  /** When it last failed to keep up while it was marked. */
  readonly laggedMs: number;
  /** The remaining fields are for `nearby.ts`. This is the last timeline that it was seen to follow; 0: none. */
  readonly timeline: number;
  /** Commits do not wait for it, although it may be current. */
  readonly isExempt: boolean;
  /** Since when the setting names it, the position from which all commits have waited for it, and whether it has the earlier ones too. */
  readonly awaited: {
    readonly sinceMs: number;
    readonly fromLsn?: number;
    readonly isComplete?: boolean;
  } | null;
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
  slow: { times: 0, atMs: -Infinity, isReplay: false },
  laggedMs: -Infinity,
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

/** What a server remembers that is not the primary. */
interface Follower {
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
  /** What this site asks another one for, and the last part that it has stored. */
  walRequest: WalChunk['request'] | null;
  appended: { readonly chunk: WalChunk; readonly atMs: number } | null;
}

/** What holds only under one fencing token. It outlasts a promotion and a restart of the server. */
interface Holder {
  readonly token: number | null;
  standbys: Readonly<Record<string, StandbyMemory>>;
}

export interface StandbyState extends Follower {
  readonly role: 'standby';
}

/** The cluster wants the server to be the primary, and it is not yet. */
export interface CandidateState extends Follower, Holder {
  readonly role: 'candidate';
  promotion: Promotion;
}

export interface PrimaryState extends Holder {
  readonly role: 'primary';
  /** When this keeper first saw the primary open. */
  openedMs: number | null;
  /** It could commit when that was last known. null: this keeper has found it running, and does not know yet. */
  isServing: boolean | null;
  /** What the primary has last decided to wait for. */
  waiting: Waiting | null;
  /** The oldest commit that waits: the WAL when it began to. `waiter`: the same for a transaction that was seen waiting for a standby. */
  oldestCommit:
    (WalSample & { readonly waiter: (WalSample & { readonly transaction: number }) | null }) | null;
  /** When a commit last waited only for a replay. */
  replayAwaitedMs: number;
  /** The setting was empty, and the checkpointer may not have told the backends yet that it has changed. */
  mayBeUnenforced: boolean;
  /** The end of a record, for a floor when the standbys are in the middle of one. */
  recordLsn: number;
  raiseAtMs: number;
  /** The archive may lack WAL before this position; 0: it does not; null: that is not known yet. */
  gapUntil: number | null;
  /** What the archiver and the standbys have to reach before that move. */
  goal: { readonly move: string; readonly archivedLsn: number; readonly sentLsn: number } | null;
}

export type RoleState = StandbyState | CandidateState | PrimaryState;

/** Conditions whose duration matters, by the role in which they can hold. */
export interface Conditions {
  readonly any: 'stuck' | 'hung' | 'blocked' | 'leaving' | 'lagging' | 'ungranted';
  readonly primary: 'unapplied' | 'unarchived' | 'doubled' | 'full' | 'holding' | 'enforced';
  readonly follower: 'adrift' | 'opening' | 'stranded' | 'fetching' | 'outdated';
}

export interface KeeperMemory {
  state: RoleState;
  history: WalHistory;
  /** Since when each condition holds, and how much was left to do then. */
  since: Partial<
    Record<Conditions[keyof Conditions], { readonly atMs: number; readonly leftBytes: number }>
  >;
  running: Partial<Record<Lane, KeeperAction | undefined>>;
  notBeforeMs: Partial<Record<KeeperAction['kind'], number>>;
  failures: Partial<
    Record<
      KeeperAction['kind'],
      { readonly why: string; readonly firstMs: number; readonly lastMs: number } | undefined
    >
  >;
  /** The purposes of the last checkpoints. */
  checkpoints: readonly string[];
  /** Why the cluster has to restart the resource; null: it need not. */
  failure: string | null;
  expectsServer: boolean;
  /** How far a start or a promotion had come in the last step. */
  progress: string;
  /** The data may come from a snapshot: this keeper has not seen it as the primary, nor catch up with one. */
  isUnproven: boolean;
  /** Its WAL ends with the clean shutdown of a primary. */
  hasStoppedCleanly: boolean;
  /** The last part of its WAL that it has read for another site. */
  served: WalChunk | null;
  /** The settings that the running server has got late, from another site. */
  takenSettings: readonly string[];
  order: (KeeperOrder & { readonly hasStopped?: boolean }) | null;
  reply: (NonNullable<KeeperNote['reply']> & { readonly atMs: number }) | null;
}

/** Until a backlog shows the real speed. */
const REPLAYED_BYTES_PER_MS = 16 << 10;

const newStandby: StandbyState = {
  role: 'standby',
  leader: null,
  followProblem: null,
  repair: null,
  unarchivedWal: null,
  replay: { lsn: 0, atMs: 0, bytesPerMs: REPLAYED_BYTES_PER_MS },
  walRequest: null,
  appended: null,
};

export const newKeeperMemory: Readonly<KeeperMemory> = {
  state: newStandby,
  history: [],
  since: {},
  running: {},
  notBeforeMs: {},
  failures: {},
  checkpoints: [],
  failure: null,
  expectsServer: false,
  progress: '',
  isUnproven: true,
  hasStoppedCleanly: false,
  served: null,
  takenSettings: [],
  order: null,
  reply: null,
};

/** The state for this step, which may change it. */
export function nextState({ state, order }: KeeperMemory, facts: KeeperFacts): RoleState {
  const { ring, server, intent, nowMs, setup } = facts;
  const held: Holder = state.role === 'standby' ? { token: null, standbys: {} } : state;
  const token = ring?.token ?? held.token;
  const holder = { token, standbys: token === held.token ? held.standbys : {} };
  if (server?.role === 'primary')
    return state.role === 'primary' ? { ...state, ...holder } : newPrimary(holder, state);
  const standby = state.role === 'primary' ? { ...newStandby } : standbyPartOf(state);
  if (!isPromoting(intent, order)) return standby;
  const promotion =
    state.role === 'candidate' && token === held.token
      ? state.promotion
      : {
          question: `${setup.run} ${String(nowMs)}`,
          sinceMs: nowMs,
          generation: ring?.generation ?? 0,
        };
  return { ...standby, ...holder, role: 'candidate', promotion };
}

/** A primary that is restarted by an order passes through the checks of a promotion. */
export const isPromoting = (intent: KeeperFacts['intent'], order: KeeperMemory['order']): boolean =>
  intent === 'promote' || (intent === 'primary' && order?.hasStopped === true);

const newPrimary = (holder: Holder, before: RoleState): PrimaryState => ({
  role: 'primary',
  ...holder,
  openedMs: null,
  isServing: before.role === 'candidate' ? false : null,
  waiting: null,
  oldestCommit: null,
  replayAwaitedMs: -Infinity,
  mayBeUnenforced: false,
  recordLsn: 0,
  raiseAtMs: 0,
  gapUntil: null,
  goal: null,
});

function standbyPartOf(state: Follower): StandbyState {
  const { leader, followProblem, repair, unarchivedWal, replay, appended } = state;
  return { ...newStandby, leader, followProblem, repair, unarchivedWal, replay, appended };
}
