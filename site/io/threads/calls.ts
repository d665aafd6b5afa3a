/** The functions that the two threads of a site serve for each other about its cluster. */
import type { Problem, Result } from '../../../core/base/problem.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import type { OpenedCluster } from '../../../core/daemon/settings.ts';
import type {
  ClusterPort,
  ClusterTicket,
  CommitOutcome,
  TicketCommit,
  TicketStops,
} from '../../../core/ring/member/ports.ts';

/** The embedded cluster runs in the main thread. See `ClusterPort`. Renewals go to the mailbox of the line instead. */
export interface EmbeddedCalls {
  readonly load: (
    tickets: readonly string[],
  ) => Promise<Result<ReadonlyMap<string, ClusterTicket>, Problem>>;
  readonly commit: (changes: readonly TicketCommit[]) => Promise<readonly CommitOutcome[]>;
  readonly follow: (tickets: readonly string[]) => void;
  readonly setAttribute: (
    change: Parameters<ClusterPort['setAttribute']>[0],
  ) => Promise<Problem | null>;
  readonly takeSuccessors: (tickets: readonly string[]) => void;
  /** The member runs, and wants `EmbeddedNews` from now on. */
  readonly sendNews: () => void;
}

/** What the lease thread hears from the embedded cluster. */
export interface EmbeddedNews {
  readonly noteStops: (ticket: string, stops: TicketStops) => void;
  readonly giveUp: (tickets: readonly string[], reason: string) => void;
  /** Puts all renewals so far into the mailbox. */
  readonly flushRenewals: () => void;
  /** Another guard is connected, which may not be the process that gets the renewals. */
  readonly noteGuard: () => void;
}

/** The lease thread writes to Pacemaker. The main thread reads what is large. */
export interface PacemakerReads {
  readonly readXml: (text: string) => Result<XmlElement, Problem>;
  readonly readReports: OpenedCluster['report'];
}

/** What the main thread asks the Pacemaker site in the lease thread. */
export type PacemakerCalls = Required<Pick<OpenedCluster, 'shortcomings' | 'changedThere'>>;
