/** Decides which end of a lease counts. Renewals do not take the same way as commits, so either can arrive first. */
import type { Instant } from './instant.ts';

interface Issued {
  /** See `TicketCommit.issuedAt`. Absent: there is no lease, so nothing can be renewed. */
  readonly issuedAt?: Instant | undefined;
}

/** A renewal follows its grant, even at the same instant. It may end earlier than the lease before it. */
export const isRenewalOf = (lease: Issued | undefined, renewal: Issued): boolean =>
  (renewal.issuedAt ?? -Infinity) >= (lease?.issuedAt ?? Infinity);
