/** The interface of the embedded cluster: what the ring needs (`ClusterPort`), and how the resources of tickets stop. */
import type { Instant } from '../../core/base/instant.ts';
import type { Role } from '../../core/cluster/scheduler/resource-state.ts';
import type { ClusterPort, TicketStops } from '../../core/ring/member/ports.ts';

export interface SiteCluster extends Omit<ClusterPort, 'renew'> {
  /** Whether all resources tied to the ticket have stopped; a ticket that is held is not drained. */
  drained(ticket: string): Drain;
  /** Calls the listener after each change, never from within a call of this interface; returns how to unsubscribe. */
  onChange(listener: (change: ClusterChange) => void): () => void;
  /**
   * Waits for running operations and ends the cluster. With `stopResources` it stops all resources first; without
   * it they keep running, and the next daemon takes them over.
   */
  stop(options: { readonly stopResources: boolean }): Promise<void>;
}

/** Whether all resources of a ticket have stopped, and which have not. */
export type Drain =
  | { readonly isDrained: true }
  | {
      readonly isDrained: false;
      /** Resources that are or may be active, in the order in which they will stop. */
      readonly waitingFor: readonly string[];
      /** When the loss of the ticket was noticed; null while it is held. */
      readonly sinceAt: Instant | null;
    };

/** Something that happened in the cluster. */
export type ClusterChange =
  | {
      readonly kind: 'resource';
      readonly resource: string;
      readonly from: Role;
      readonly to: Role;
      readonly reason: string;
    }
  | { readonly kind: 'failure'; readonly resource: string; readonly reason: string }
  /** The last resource of a lost ticket has stopped. */
  | { readonly kind: 'drained'; readonly ticket: string; readonly tookMs: number }
  /** The host shuts down, and nothing is left here to stop or to give away. */
  | { readonly kind: 'left' }
  /** The resources of the ticket stop in another way than before. */
  | { readonly kind: 'stops'; readonly ticket: string; readonly stops: TicketStops }
  /** The guard is missing, or is back. */
  | { readonly kind: 'guard' }
  | { readonly kind: 'configuration' };
