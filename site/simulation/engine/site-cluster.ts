/** What the simulator needs of a site's cluster, whether it is embedded or runs Pacemaker. */
import type { Instant } from '../../../core/base/instant.ts';
import type { Clock, ClusterPort, Log, TicketCommit } from '../../../core/ring/member/ports.ts';
import type { AilingHost } from './ailments.ts';
import type { Disk } from './disk.ts';
import type { TrueTime } from './events.ts';
import type { ClockedHost } from './host-clock.ts';
import type { Resources, TrueMoment, ServiceSettings } from './resources.ts';

/** How the cluster is at the moment. */
export interface ClusterHealth {
  readonly commitMs: number;
  /** `before`: nothing is written. `after`: written, and yet reported as failed. */
  readonly failure: 'none' | 'before' | 'after';
}

/** The part of its host that a cluster can see. */
export interface ClusterHost extends AilingHost, ClockedHost {
  readonly service: ServiceSettings;
  readonly disk: Disk;
  readonly time: TrueTime;
  readonly isSuspended: boolean;
  /** null: the daemon is not paused. */
  readonly paused: readonly unknown[] | null;
}

export interface SiteCluster {
  readonly stored: ReadonlyMap<string, { readonly granted: boolean }>;
  readonly resources: Omit<Resources, 'grant' | 'revoke'>;
  /** True time at which everything handed over for the ticket so far is written. */
  readonly freeAtMs: (ticket: string) => number;
  /** Somebody grants the ticket there, whom no member knows of: no lease ends it. */
  readonly grantByHand: (ticket: string) => void;
  /** The port of one run of the daemon. */
  readonly port: (daemon: ClusterDaemon) => ClusterPort;
}

export interface ClusterDaemon {
  /** When the host's boot clock, as it is now, will show that moment. */
  readonly momentOf: (at: Instant) => TrueMoment;
  /** Comes back to the daemon that asked, if it still lives. */
  readonly reply: (call: () => void) => void;
  /** With an alarm of its own. */
  readonly clock: Clock;
  readonly log: Log;
}

export interface ClusterScene {
  readonly time: TrueTime;
  readonly health: (ticket: string) => ClusterHealth;
  readonly resources: Resources;
  readonly isIdle: boolean;
  readonly onWrite: (change: TicketCommit, wasGranted: boolean) => void;
}
