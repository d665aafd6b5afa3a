/** Interfaces of everything that the HTTP routes use: the member, its files, its changes and moves. */
import type {
  ChangeRequest,
  ConfigReload,
  ConfigReloaded,
  ConfigRevert,
  OperationDocument,
  RunElsewhere,
} from '../../api/documents.ts';
import type { RunBook } from '../../ring/history/change-run.ts';
import type { MovePurpose } from '../../ring/move/model.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import type { DrillRequest, DrillsDocument } from '../../api/drill-documents.ts';
import type {
  ChangePlanDocument,
  MovePlanDocument,
  MoveRequest,
} from '../../api/move-documents.ts';
import type { Problem, Result } from '../../base/problem.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { Tally } from '../../ring/metrics/tally.ts';
import type { UpCheck } from './client-checks.ts';
import type { ConfigFiles } from './config-files.ts';
import type { EventFeed } from './event-feed.ts';
import type { HistoryReader } from '../history/read-history.ts';
import type { DaemonRole, OpenedCluster } from '../settings.ts';
import type { Identity } from './load-certificate.ts';
import type { TokenStore } from './token-store.ts';
import type { WantedCopy } from '../../ring/wire/extended-requests.ts';
import type { Removals } from './removed-members.ts';

export interface ApiWorld extends HostWorld {
  readonly member: Member;
  readonly moment: () => Moment;
  readonly stateDir: string;
  readonly upHere: UpCheck;
  readonly changes: Changes;
  readonly reports: () => Promise<ReportsDocument>;
  readonly moves: Moves;
  readonly drills: Drills & { readonly dates: () => DrillsDocument['dates'] };
  readonly reloading: ConfigReloading;
  readonly events: EventFeed;
  readonly history: HistoryReader;
  readonly runs: RunBook;
  /** When the daemon of this site ran on other nodes, which have the history of those times. */
  readonly runsElsewhere?: () => readonly RunElsewhere[];
  readonly tally: Tally;
  /** Where browsers find this member; null: HTTPS is off. */
  readonly place: { readonly address: string; readonly port: number } | null;
  /** The folder with the files of the web page. */
  readonly pageFolder: string;
  /** Reads and changes the cluster of an embedded site; undefined: the daemon runs none. */
  readonly cluster: OpenedCluster['answer'];
  readonly site: OwnSite;
  readonly loadOffers: DaemonRole['loadOffers'];
}

/** The part that also exists on a host without a daemon. */
export interface HostWorld {
  /** Address of the member, or name of the host. */
  readonly server: string;
  readonly tokens: TokenStore;
  readonly removals: Omit<Removals, 'tokens'>;
  readonly config: ConfigFiles;
  readonly log: Log;
  /** The certificate that new tokens name; null: this host has no HTTPS. */
  readonly certificate: () => Pick<Identity, 'fingerprint' | 'endsEpochMs'> | null;
  /** The certificate that browsers see. */
  readonly shownCertificate: HostWorld['certificate'];
  /** Reverse proxies that tell the address of their client. */
  readonly trustedProxies: readonly string[];
  /** The file of hosts that `geo` trusts here; members that join are added. */
  readonly knownHosts: string;
  /** The options with which `geo` finds this ring and member. */
  readonly geoOptions: readonly string[];
}

/** Changes the configuration of the running daemon, as a whole or not at all. */
export interface ConfigReloading {
  readonly reload: (wanted: ConfigReload) => Promise<Result<ConfigReloaded, readonly Problem[]>>;
  /** Restores the configuration before the last reload, if that reload put this one in force. */
  readonly revert: (last: ConfigRevert) => Promise<Result<ConfigReloaded, readonly Problem[]>>;
  /** Keeps this configuration for good, if it is still in force. */
  readonly confirm: (last: ConfigRevert) => Promise<Result<null, Problem>>;
}

export interface OwnSite {
  readonly isPacemaker: boolean;
  /** Returns what has failed. */
  readonly createKey: () => Promise<readonly Problem[]>;
  /** Stops accepting the previous key of the ring, unless a member still needs it. */
  readonly endFormerKey: () => Promise<void>;
  /** It is sent to the ring's port like that of a keeper, so that the record changes in one way only. */
  readonly changeCopy: (ticket: string, wanted: WantedCopy) => Promise<Result<null, Problem>>;
}

export interface WantedChange extends ChangeRequest {
  readonly change: 'grant' | 'revoke';
  readonly ticket: string;
  /** Named in log and history. */
  readonly user: string;
  /** Identifies a repeated request of this user; null: the request is new. */
  readonly idempotencyKey: string | null;
}

/** Grants and revokes, sent to the site as `booth grant` and `booth revoke` do. */
export interface Changes {
  /**
   * Starts a change, or finds the one with the same key. Refused: unknown ticket or site, a different
   * request with the same key, too many under way. It continues when the client disconnects (R17).
   */
  readonly begin: (wanted: WantedChange) => Promise<Result<Begun, Problem>>;
  /** null: there is none, or it ended too long ago. */
  readonly find: (id: string) => OperationDocument | null;
}

export interface Begun {
  readonly now: () => OperationDocument;
  /** Resolves when it has ended. */
  readonly ended: Promise<unknown>;
}

export interface WantedMove extends MoveRequest {
  readonly purpose?: MovePurpose;
  readonly ticket: string;
  /** Named in log and history. */
  readonly user: string;
}

export interface PlannedChange extends Pick<WantedChange, 'change' | 'ticket'> {
  readonly site: string;
}

/** Moves of tickets, which continue when the client disconnects. */
export interface Moves {
  /** Says what a move would do; changes nothing. */
  readonly plan: (wanted: Omit<WantedMove, 'user'>) => Promise<Result<MovePlanDocument, Problem>>;
  /**
   * Starts a move, or finds the one under way to the same site. Refused: unknown ticket or site, no site
   * holds the ticket, or it is being moved to another site.
   */
  readonly begin: (wanted: WantedMove) => Promise<Result<Begun, Problem>>;
  /** Says what a grant or a revoke would do; changes nothing. */
  readonly planChange: (wanted: PlannedChange) => Promise<Result<ChangePlanDocument, Problem>>;
  /** Moves that have not ended, or ended at that time or later; the newest first. */
  readonly since: (epochMs: number) => readonly OperationDocument[];
  /** Moves that have not ended. */
  readonly underWay: () => readonly OperationDocument[];
  /** null: there is none, or it ended too long ago. */
  readonly find: (id: string) => OperationDocument | null;
  /** Returns the ticket to its former site; an ended move stays as it is. null: unknown move. */
  readonly cancel: (id: string, reason: string) => OperationDocument | null;
}

export interface WantedDrill extends DrillRequest {
  readonly ticket: string;
  /** Named in log and history. */
  readonly user: string;
}

/** Rehearsed failovers, which continue when the client disconnects. */
export interface Drills {
  /** Refused: the ticket could not move, or another drill of it is planned or under way. */
  readonly begin: (wanted: WantedDrill) => Promise<Result<Begun, Problem>>;
  /** Planned, under way, and the last ended ones. */
  readonly all: () => readonly OperationDocument[];
  /** null: there is none, or it ended too long ago. */
  readonly find: (id: string) => OperationDocument | null;
  /**
   * The ticket returns at once; an ended drill stays as it is. null: unknown drill. Fails if a planned drill cannot be removed from the
   * disk, although this daemon no longer starts it.
   */
  readonly cancel: (id: string, user: string) => Promise<Result<OperationDocument | null, Problem>>;
}
