/** What the first line about a ticket is made from. */
import type { FailoverOutlook, LocationOutlook } from '../readiness/outlook-document.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import type { Standing } from '../report/named-state.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import type { Origin } from './explanation.ts';
import type { RingState } from './ring-findings.ts';

export interface VerdictFacts {
  readonly ticket: TicketDocument;
  readonly standing: Standing;
  readonly ring: RingState;
  /** null: no holder is known. */
  readonly holder: SeenMember | null;
  /** Sites that are ready to take the ticket, in the order of booth.conf. */
  readonly standby: readonly string[];
  readonly failover: FailoverOutlook;
  readonly locationFailover?: LocationOutlook | undefined;
  /** The member from whose report the holder is known; null: this member knows it itself. */
  readonly reporter: string | null;
  /** The reports prove that no site holds the ticket. */
  readonly isUnheld: boolean;
  /** The event that led to this state; null: unknown. */
  readonly origin: Origin | null;
  readonly takenEpochMs: number;
}
