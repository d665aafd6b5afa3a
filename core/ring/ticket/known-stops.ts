/** What members tell each other of resources that still stop after a ticket was lost (`wait-for-stops.ts`). */
import type { Instant } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';

export interface KnownStops {
  /** What this member has told the leader of its own stops, as the reason of an ack. */
  readonly told: 'none' | 'step-down' | 'local-fail';
  /** Sites that have told this leader that they still stop resources. */
  readonly others: readonly SiteStops[];
  /** The ticket was revoked at a site that cannot tell when it has stopped everything: it has by then. */
  readonly mutedUntil: Instant | null;
}

export interface SiteStops {
  readonly site: MemberId;
  readonly until: Instant;
  /** A resource does not stop there. */
  readonly hasFailed: boolean;
}

export const noKnownStops: KnownStops = { told: 'none', others: [], mutedUntil: null };
