/** Defines the data that `geo status` shows. */
import type { Explanation, Level, Readiness, Verdict } from '../../../ring/view/explanation.ts';
import type { ListedPeer } from '../../../client/peer-list.ts';
import type { TicketListing } from '../../../client/ticket-list.ts';
import type { Problem } from '../../../base/problem.ts';
import type { FencingReport, TicketDrain } from '../../../cluster/cib/cluster-report.ts';
import type { ExpiryDelay } from '../../../cluster/scheduler/ticket-loss/expiry-delay.ts';
import type { SeenNode } from '../../../cluster/scheduler/seen-nodes.ts';
import type { ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import type { GuardFacts } from '../../../client/here/guard-facts.ts';

/** The ring as the member that was asked sees it. */
export interface ShownRing {
  readonly name: string;
  readonly server: string;
  readonly tickets: TicketListing['tickets'];
  readonly warnings: TicketListing['warnings'];
  readonly peers: readonly ListedPeer[];
  /** True if the daemon of this host holds the default lock file. */
  readonly holdsUsualLock: boolean;
}

export interface ClusterState {
  readonly kind: 'embedded' | 'pacemaker';
  /** Path of the CIB, or its name in messages. */
  readonly path: string;
  /** Nodes of a Pacemaker cluster; empty for an embedded one. */
  readonly nodes: readonly SeenNode[];
  /** A cluster without quorum stops its resources. */
  readonly hasQuorum: boolean;
  /** The node that decides for a Pacemaker cluster; null: none at the moment; absent: an embedded cluster. */
  readonly dc?: string | null;
  /** Daemons of Pacemaker and Corosync that do not run on this host; absent: an embedded cluster. */
  readonly missingDaemons?: readonly string[];
  readonly resources: readonly ShownResource[];
  /** The reason why the guard does not work, as last reported by the daemon; null: none known. */
  readonly guardTrouble: string | null;
  /** What the guard did and will do without the daemon; absent: the daemon answers, or there is no guard. */
  readonly guard?: GuardFacts;
  /** No daemon has run since this host booted, so nothing that one has stored about the resources is shown. */
  readonly isFromEarlierBoot?: true;
  /** For each lost ticket, whether its resources have stopped. */
  readonly drains: readonly TicketDrain[];
  /** null: this host is not being fenced. */
  readonly fencing: FencingReport | null;
  /** For each ticket with resources: how long these may need at most to stop. */
  readonly longestStops: Readonly<Record<string, number>>;
  /** How late Pacemaker may act on the end of a lease; absent: an embedded cluster, which has a guard for that. */
  readonly expiryDelay?: ExpiryDelay;
  /** Reasons why this state may be outdated, and ticket constraints that do not protect their resources. */
  readonly doubts?: readonly Problem[] | undefined;
}

export interface TicketVerdict extends Verdict {
  readonly ticket: string;
  readonly next: Explanation['next'];
  /** Absent: only the reports of the members can tell it. */
  readonly level?: Level;
}

export interface ShownStatus {
  /** How each ticket stands; the first thing that is shown. */
  readonly verdicts: readonly TicketVerdict[];
  /** null: no member answered; the reasons are reported as errors. */
  readonly ring: ShownRing | null;
  /** null: this host has no cluster, or its state is unreadable. */
  readonly cluster: ClusterState | null;
  /** null: the daemon did not answer over HTTP, or is release 0.1.0-first. */
  readonly readiness: Readiness | null;
  /** Present: this host is not a member, as these members have said over HTTPS. */
  readonly unlistedBy?: readonly string[];
}

/** Why the state of a resource is unknown although the stored CIB does not show it as started. */
export const PERHAPS_STARTED = 'the daemon may have started it just before it exited';
