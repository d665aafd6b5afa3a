/** Finds the tickets that a site holds, or may hold. */
import { problem, type Problem } from '../../base/problem.ts';
import type { RingDocument } from '../report/ring-documents.ts';

export interface HeldTickets {
  readonly tickets: readonly string[];
  /** One problem for each ticket that the site may hold as well. */
  readonly doubts: readonly Problem[];
}

/**
 * The tickets of a site, as the member `server` knows them. A ticket in state `unknown` may be held by the
 * site, unless it was never granted or the site is `server` itself.
 */
export function heldIn({ server, tickets }: RingDocument, site: string): HeldTickets {
  const unknown = tickets.filter(
    ({ state, term, abstainsMs }) =>
      state === 'unknown' && (abstainsMs !== null || (term > 0 && site !== server)),
  );
  return {
    tickets: tickets.filter(({ leader }) => leader === site).map(({ ticket }) => ticket),
    doubts: unknown.map(({ ticket }) => {
      const message = `${server} does not know which site holds ${ticket}: try again in a few seconds, or ask another member with --node NODE`;
      return problem('move-not-held', message);
    }),
  };
}
