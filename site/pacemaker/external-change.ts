/**
 * Finds tickets that somebody else has granted, revoked or put into standby in the Pacemaker cluster. Such changes
 * are reported, but not undone: an operator may have made them on purpose.
 */
import { isForMove } from '../../core/ring/member/geo-attributes.ts';
import type { ClusterTicket } from '../../core/ring/member/ports.ts';

/** Empty: cluster and ring agree. */
export type ExternalChange = 'revoked' | 'granted' | 'standby' | '';

/** A finding for the reports of this member. */
export interface Contradiction {
  readonly code: 'revoked-in-cluster' | 'granted-in-cluster';
  readonly message: string;
  /** The command that makes the cluster agree with the ring. */
  readonly next: string;
}

/** `isGone`: the ticket was seen revoked in the cluster, and the ring has not granted it here since. */
export function changedThere(
  { isHeld, isGone }: { readonly isHeld: boolean; readonly isGone: boolean },
  found: Pick<ClusterTicket, 'granted' | 'standby' | 'attributes'> | null,
): ExternalChange {
  if (isHeld && found?.granted === false) return 'revoked';
  if (isGone && found?.granted === true) return 'granted';
  // A move puts the ticket into standby on behalf of the ring.
  return found?.standby === true && !isForMove(found.attributes) ? 'standby' : '';
}

const runsNowhere = (ticket: string): Contradiction => ({
  code: 'revoked-in-cluster',
  message: `no site runs the resources of ${ticket}: this site holds the ticket, but somebody revoked it in the Pacemaker cluster here; to free it for a grant to another site, run at the holder: geo revoke ${ticket}`,
  next: `crm_ticket --ticket ${ticket} --grant --force`,
});

const runsBeside = (ticket: string): Contradiction => ({
  code: 'granted-in-cluster',
  message: `${ticket} may run at two sites: this site does not hold it, but it was granted in the Pacemaker cluster here by somebody else; its resources run here until it is revoked there`,
  next: `crm_ticket --ticket ${ticket} --revoke --force`,
});

/** Null for a standby, which does not contradict the ring. */
export function contradiction(ticket: string, state: ExternalChange): Contradiction | null {
  if (state === 'revoked') return runsNowhere(ticket);
  return state === 'granted' ? runsBeside(ticket) : null;
}

/** The log line for a change. */
export function changeText(ticket: string, state: ExternalChange): string {
  const [nowhere, beside] = [runsNowhere(ticket), runsBeside(ticket)];
  switch (state) {
    case 'revoked':
      return `${nowhere.message}; to run it here again: ${nowhere.next}`;
    case 'granted':
      return `${beside.message}: ${beside.next}`;
    case 'standby':
      return `the resources of ${ticket} do not run here: the ticket is in standby in this site's cluster; to end the standby: geo booth ticket unstandby ${ticket}`;
    case '':
      return `the cluster of this site agrees with the ring about ${ticket} again`;
  }
}
