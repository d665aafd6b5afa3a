/** What the history remembers of a ticket between two log events. */
import type { HistoryDraft } from './record.ts';
import type { Standing } from './standing.ts';

/** What is known of a ticket from earlier events, and needed to understand the next one. */
export interface TicketView {
  readonly standing: Standing;
  readonly ask: Ask | null;
  /** Another member has announced whose request it sends next; null: none has. */
  readonly announced: Announced | null;
  /** Who is behind the last move that was announced to this site; null: none was. */
  readonly mover: Announced | null;
  /** The last election that this member voted in. */
  readonly election: Election;
  /** Why this site is about to lose the ticket; null: it is not. */
  readonly ending: Ending | null;
  /** The last failed request. Its repetition with the same result is not recorded again. */
  readonly lastFailure: string | null;
  /** A record says already that this manual ticket is held twice. */
  readonly isHeldTwice: boolean;
}

export interface Election {
  /** By its name on the wire. */
  readonly reason: string;
  /** The site that stood for it; null: unknown. Only if it won, the reason says why it holds the ticket. */
  readonly candidate: string | null;
}

export type Ending = Pick<HistoryDraft, 'by' | 'why'> & { readonly event: 'release' | 'loss' };

/** A request of an operator that is not finished. */
export interface Ask {
  readonly change: string;
  /** The site that is to get or lose the ticket; null: unknown. */
  readonly site: string | null;
  readonly by: string;
  /** Where the request came from; absent: unknown. */
  readonly address?: string;
  readonly isForced: boolean;
  /** This member has accepted the request. Until then, another member may still refuse it. */
  readonly isBegun: boolean;
}

export interface Announced {
  readonly by: string;
  /** The request comes from the same address. */
  readonly client: string | null;
}

export const newTicketView: TicketView = {
  standing: { kind: 'unknown' },
  ask: null,
  announced: null,
  mover: null,
  election: { reason: 'none', candidate: null },
  ending: null,
  lastFailure: null,
  isHeldTwice: false,
};
