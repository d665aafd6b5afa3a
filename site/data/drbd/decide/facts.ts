/** What a keeper observes in each round, and what it remembers between rounds. */
import type { RingRecord } from './ring-record.ts';
import type { DrbdState } from './state.ts';

/** What the keeper knows of its disk beyond what DRBD says. It outlives the keeper. */
export interface DiskHistory {
  /**
   * Since the two disks were last in sync, this site has written only what the ring's record covers. A forced grant ends that. It is
   * kept on disk, and is false at first.
   */
  readonly isProven: boolean;
  /** The keeper itself has detached the disk while it was up to date, so it has not failed unnoticed. A boot forgets this. */
  readonly isIntact: boolean;
  /** The disk is known to be up to date, and has stayed attached since then. A boot forgets this. */
  readonly isConfirmed: boolean;
}

export interface KeeperFacts extends DiskHistory {
  /** Since the boot. */
  readonly nowMs: number;
  readonly epochMs: number;
  readonly ticket: string;
  /** The names of the resource in the cluster, and in DRBD. */
  readonly id: string;
  readonly resource: string;
  readonly version: string;
  /** What the cluster wants. */
  readonly phase: 'standby' | 'promote' | 'promoted';
  /** null: the resource is down. */
  readonly drbd: DrbdState | null;
  /** The disk has recorded that it went on without the other one, and no resync since. It is read only for a disk that is not confirmed. */
  readonly isAhead: boolean;
  /** null: the daemon does not answer. */
  readonly ring: RingRecord | null;
  /** A fence-peer handler has begun to wait before `drbd` was observed. */
  readonly isFenceAsked: boolean;
  /** Why DRBD could acknowledge writes that the peer lacks, without asking first; null: its settings are safe. */
  readonly misconfiguration: string | null;
  /** The same for a setting that matters only if a disk and the link fail together. It does not prevent a failover. */
  readonly weakSetting: string | null;
  /** Why DRBD could not run the handler, such as a file that `drbdadm` cannot read. */
  readonly unreadable: string | null;
  /** `geo drbd release` has begun, so the agent no longer promotes DRBD. */
  readonly isReleased: boolean;
  /** An operator has asked to replace the data of this site. */
  readonly isReplacing: boolean;
  /** A repair is still running. */
  readonly isRepairing: boolean;
  /** Why the last attempt to attach the disk has failed. */
  readonly attachFailure: string | null;
  /** What else has failed in the last round. */
  readonly failures: readonly string[];
}

export interface RepairMemory {
  /** When the link or the disk may be tried next; null: it needs no repair. */
  readonly connectAtMs: number | null;
  readonly attachAtMs: number | null;
  /** How often the keeper has let DRBD connect since it was last connected. */
  readonly connects: number;
  /** How often DRBD has given up after that. */
  readonly refusals: number;
  /** The keeper has seen a connection that DRBD still remembers. */
  readonly hasMet: boolean;
  readonly attaches: number;
  readonly attachedMs: number;
}

export interface Waiting {
  /** Since when the keeper has seen the writes wait, and DRBD's counter at that time. */
  readonly sinceMs: number;
  readonly counter: number | null;
  /** They have not waited before this time. */
  readonly afterEpochMs: number;
}

export interface KeeperMemory {
  /** The sites whose marks a quorum has confirmed under `token`, and that the keeper has not asked to clear since. */
  readonly marked: readonly string[];
  readonly token: number | null;
  /** When the resources begin to stop, as the daemon has last said; null: there is no such time. */
  readonly stopsAtMs: number | null;
  readonly waiting: Waiting | null;
  /** Until then, `Consistent` may be a passing state of a confirmed disk. Infinity: it is still connected; null: it may not. */
  readonly passingUntilMs: number | null;
  /** The time of the last round; null: there was none. */
  readonly roundEpochMs: number | null;
  readonly repair: RepairMemory;
}

/** `stopsAtMs`: what the last keeper has known. */
export const newMemory = (stopsAtMs: number | null): KeeperMemory => ({
  marked: [],
  token: null,
  stopsAtMs,
  waiting: null,
  passingUntilMs: null,
  roundEpochMs: null,
  repair: {
    connectAtMs: null,
    attachAtMs: null,
    connects: 0,
    refusals: 0,
    hasMet: false,
    attaches: 0,
    attachedMs: 0,
  },
});
