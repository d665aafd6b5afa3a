/** Everything that a keeper observes before it decides. The ring's record and the outcomes are older than all the rest. */
import type {
  Configuration,
  KeeperOrder,
  SharedSettings,
  SlotRecord,
  Wal,
} from '../documents/notes.ts';
import type { PoolerRecord } from '../documents/poolers.ts';
import type { Following, Outcome, Waiting } from './actions.ts';
import type { RingRecord } from './ring-record.ts';
import type { TimelineEntry } from './wal.ts';
import type { HostFacts } from './host-differences.ts';

export interface KeeperFacts {
  readonly nowMs: number;
  /** The wall clock, only for reports. */
  readonly epochMs?: number;
  readonly setup: KeeperSetup;
  /** What the cluster wants. `promote` lasts as long as that action of the agent. With `stopped`, the keeper leaves the server alone. */
  readonly intent: 'stopped' | 'standby' | 'promote' | 'primary';
  /** null: the daemon does not answer. */
  readonly ring: RingRecord | null;
  readonly outcomes: readonly Outcome[];
  readonly order: KeeperOrder | null;
  /** Absent: there are none. */
  readonly poolers?: PoolerRecord;
  readonly data: Data | DataFault;
  readonly server: RunningServer | null;
  /** The WAL needs higher limits than the server was started with. */
  readonly needsHigherLimits: boolean;
  /** For how long a test write to the server's disks has not succeeded. */
  readonly diskSilentMs: number;
  readonly isDiskFull: boolean;
  readonly volumeFaults?: readonly VolumeFault[];
  /** How the last transactions that wrote have ended, while a volume has a fault; null: there were none. */
  readonly writes?: { readonly committed: number; readonly aborted: number } | null;
  /** Of a new copy that is being made. */
  readonly copiedPercent?: number | null;
  /** null: there has been none since the server started or changed its role. */
  readonly inspection: Inspection | null;
  /** Why the last inspection has failed. */
  readonly inspectionFailure?: string | null;
  /** Absent: there is no data directory. */
  readonly host?: HostFacts | undefined;
}

/** Of a volume other than those of the data directory and the WAL. */
export interface VolumeFault {
  readonly path: string;
  readonly holds: 'tablespace' | 'temporary' | 'log';
  readonly kind: 'full' | 'unwritable' | 'missing' | 'replaced' | 'stalled';
  /** For how long no test write has succeeded. */
  readonly forMs: number;
}

export interface KeeperSetup {
  readonly run: string;
  readonly resource: string;
  readonly ticket: string;
  /** null: replication is synchronous. */
  readonly maxLagBytes: number | null;
  /** That lag is allowed only to standbys in other locations. */
  readonly isNearby?: boolean;
  readonly keepWalBytes: number;
}

export interface DataFault {
  readonly fault: 'missing' | 'restored' | 'half-rewound' | 'damaged';
  readonly detail: string;
  /** That of half-rewound or damaged data, if it can still be read. */
  readonly system?: string;
}

export interface Data {
  /** It ends with a complete record, unless the server is a primary, or streams and the last step did not ask for that. */
  readonly wal: Wal;
  /** Later timelines that a standby may be heading for, although it has none of their WAL. */
  readonly targetTimelines: readonly TimelineEntry[];
  /** The highest number in the name of any WAL file. */
  readonly newestTimeline: number;
  /** The last timeline on which this copy was the primary; 0: none. */
  readonly ownTimeline: number;
  /** The last timelines that this site has begun with every acknowledged commit. */
  readonly losslessTimelines?: readonly number[];
  /** As the primary, it may have acknowledged commits before this position without waiting for any standby. */
  readonly unsyncedLsn?: number;
  /** A recent promotion here has gone ahead without sites that may have had later commits. */
  readonly loss?: { readonly epochMs: number; readonly message: string } | undefined;
  /** It was shut down cleanly as a primary, and has not been a standby since. */
  readonly isCleanPrimary: boolean;
  /** In postgresql.auto.conf. */
  readonly written: Waiting;
  /** How many sites must have a commit before it is acknowledged; absent: 1. */
  readonly minCopies?: number;
  /** The changes that this site has applied, and those of them that are still in force. */
  readonly settings?: Readonly<Record<'known' | 'offered', SharedSettings>>;
  readonly slotRecord?: SlotRecord | undefined;
}

export interface RunningServer {
  readonly role: 'primary' | 'standby';
  /** It accepts connections in that role. */
  readonly isOpen: boolean;
  readonly isInCrashRecovery: boolean;
  /** It changes whenever the recovery or the checkpointer advances; absent: nothing waits for them. */
  readonly progress?: string;
  /** It was started with a replication slot, through which logical slots can follow. */
  readonly usesSlot: boolean;
  readonly following: Following | null;
  readonly isStreaming: boolean;
  /** null: the keeper has no connection, or no answer. */
  readonly session: SessionFacts | null;
  /** Without a session: the lowest position for which a commit waits, by the titles of the processes. */
  readonly waitingLsn?: number | undefined;
  /** Why the last attempts to log in have failed; null: the last one has not. A refusal concerns only the keeper. */
  readonly login: {
    readonly kind: 'refused' | 'silent';
    readonly forMs: number;
    readonly why: string;
  } | null;
}

export interface SessionFacts {
  /** `synchronous_standby_names` in force. */
  readonly names: string;
  /** The server's default makes a commit wait until a standby has it on disk. */
  readonly isCommitSafe: boolean;
  /** Backends wait for standbys only after the checkpointer has read the setting. It has no reload pending. */
  readonly isEnforced: boolean;
  /** A session waits for the disk of the WAL. */
  readonly waitsForDisk: boolean;
  /** The oldest transaction whose commit waits for a standby; null: none does. */
  readonly waitingTransaction: number | null;
  /** The end of the last record that was begun, or that a standby has replayed. */
  readonly recordLsn: number;
  /** The replay is paused, or waits for a query. */
  readonly isReplayHeld: boolean;
  readonly senders: readonly WalSender[];
}

export interface WalSender {
  readonly pid: number;
  readonly name: string;
  /** It has another role than that of geobooth. The server counts it as the standby nevertheless. */
  readonly isForeign?: boolean;
  readonly isStreaming: boolean;
  /** Its process has read a setting that names it. */
  readonly isAwaited: boolean;
  readonly hasSlot: boolean;
  readonly flushLsn: number;
  readonly replayLsn: number;
}

/** What changes slowly, and is therefore read only every few seconds. */
export interface Inspection {
  readonly version: string | null;
  /** Why the server would not start with its files; null: it would. */
  readonly configError: string | null;
  readonly ignoresReloads: boolean;
  readonly configuration: Configuration | null;
  readonly pendingRestart: readonly string[];
  readonly hasUnlogged: boolean;
  /** The roles and databases whose commits do not wait for a standby. */
  readonly unsynced: readonly string[];
  readonly checkpointTimeline: number;
  readonly slots: readonly Slot[];
  readonly syncsSlots: boolean;
  /** The size of a segment, and where the oldest one begins. Absent: the slots are unknown. */
  readonly segments?: { readonly bytes: number; readonly oldestLsn: number };
  /** null: the server does not archive. */
  readonly archive: ArchiveFacts | null;
}

export interface Slot {
  readonly name: string;
  readonly kind: 'logical' | 'physical';
  readonly isActive: boolean;
  /** From where it keeps the WAL; 0: it keeps none. */
  readonly lsn: number;
  readonly keptBytes: number;
  /** The feedback of a replica keeps dead rows through it. */
  readonly holdsRows: boolean;
  readonly isFailover: boolean;
  readonly isSynced: boolean;
  /** It is neither temporary nor invalidated. */
  readonly isUsable: boolean;
  /** For how long it is known to have had no client. */
  readonly idleMs: number;
}

export interface ArchiveFacts {
  readonly isReadable: boolean;
  readonly waitingFiles: number;
  /** Files that the keeper has set aside, to archive them itself. */
  readonly keptFiles: number;
  /** Where the first segment begins that this server has not archived, the present one, and the oldest one that it has. */
  readonly nextLsn: number;
  readonly presentLsn: number;
  readonly oldestLsn: number;
  /** Where the last base backup began; 0: unknown. */
  readonly backupLsn: number;
  /** The file that the archiver is failing to store. */
  readonly refused: { readonly name: string; readonly timeline: number } | null;
}
