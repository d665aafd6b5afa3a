/** The complete state of a Pacemaker site, as one immutable value. */
import type { Instant } from '../../core/base/instant.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import type { Obstacle } from '../../core/ring/report/member-report.ts';
import type { StoredTickets, TicketWrite } from './cibadmin-tickets.ts';
import type { PacemakerEffect, RunEffect, SeatClaim } from './contract.ts';
import type { TicketsInCluster, ToolExit } from './crm-ticket-arguments.ts';
import type { ExternalChange } from './external-change.ts';

export interface PacemakerState {
  /** False: the operator has set `dead-man = off`, so the cluster does not enforce leases. */
  readonly isLeaseEnforced: boolean;
  /** The cluster holds an election whenever `cibadmin` writes into its status section. */
  readonly isStatusGuarded: boolean;
  /** `cibadmin` cannot be run here, so `crm_ticket` does everything. */
  readonly isCibadminMissing: boolean;
  readonly lookEveryMs: number;
  /** Every ticket that this ring has, or had since the start of the daemon. */
  readonly tickets: ReadonlyMap<string, TicketState>;
  /** The running tools by `callId`, each with what it is for. */
  readonly underWay: ReadonlyMap<number, Task>;
  readonly lastCallId: number;
  /** Tools of `underWay` that have not begun, as an earlier one changes the same ticket (queue.ts). */
  readonly queue: readonly RunEffect[];
  /** The last answer of the cluster; null: none yet. */
  readonly stored: StoredTickets | null;
  /** The last answers of `cibadmin` and `crm_ticket` to a look, which are not parsed again while they stay the same. */
  readonly looked: Parsed<StoredTickets> | null;
  readonly queried: Parsed<TicketsInCluster> | null;
  /** When the tickets are read again; null: the ring has none. */
  readonly lookAt: Instant | null;
  /** When a poll was last brought forward, because a write had outdated the one before; null: never. */
  readonly repeatedAt: Instant | null;
  /** Why the cluster does not enforce leases at this time; null: it does. */
  readonly notEnforced: Obstacle | null;
  readonly seat: Seat | null;
  /**
   * Answers that wait until outdated lease rules are deleted: after a start with `dead-man = off` booth may take the
   * place of this daemon at any time.
   */
  readonly answers: readonly PacemakerEffect[];
}

export interface Parsed<Found> {
  readonly text: string;
  readonly found: Found;
}

export interface TicketState {
  /** False: removed from the ring, so only its lease rules are cleaned up. */
  readonly isInRing: boolean;
  /** The newest confirmed grant or renewal; null: this site does not hold the ticket. */
  readonly held: TicketCommit | null;
  /** The ring's last change. The cluster may have it although its write has failed, so `held` must not be restored over it. */
  readonly newest: TicketCommit | null;
  /** The newest change that is not being written yet. */
  readonly waiting: Write | null;
  /** The last call that had begun when the ticket was last written: answers to it and to older ones are outdated. */
  readonly writtenBy: number;
  /** It was seen revoked in the cluster since the ring last granted it here. */
  readonly isGone: boolean;
  readonly loggedChange: ExternalChange;
  /** The cluster has rejected the lease rules of this held ticket. */
  readonly lack: Obstacle | null;
}

/** A change to be written, with the request that waits for it; null: none. */
export interface Write extends TicketWrite {
  readonly request: number | null;
  /** The cluster stores all of it already. */
  readonly isUnwritten?: boolean;
}

export type Task =
  | { readonly kind: 'seat' }
  /** Stores the text for the next daemon. */
  | { readonly kind: 'memory'; readonly request: number }
  /** Reads the tickets and constraints; `load` is the request that waits for them. */
  | { readonly kind: 'look'; readonly load: Load | null }
  /** Reads the leases after a look, which was the call `since`. */
  | { readonly kind: 'leases'; readonly since: number }
  /** Gives leases to nodes that have joined, or stores the seat again. The next look checks the outcome. */
  | { readonly kind: 'repair' }
  /** Deletes lease rules. */
  | { readonly kind: 'remove' }
  /** Reads the tickets with `crm_ticket`, after `cibadmin` has failed. */
  | { readonly kind: 'query'; readonly load: Load | null }
  | Flight
  | AttributeChange;

export interface Load {
  readonly request: number;
  readonly tickets: readonly string[];
}

/** Changes that are written together, in several steps. */
export interface Flight {
  readonly kind: 'write';
  /** The only ticket, if `crm_ticket` writes it; null: `cibadmin` writes them all. */
  readonly ticket: string | null;
  readonly writes: readonly Write[];
  readonly startedAt: Instant;
  /** Without an answer by then the write has failed. */
  readonly limitAt: Instant;
  readonly stage: 'nodes' | 'store' | 'read-again' | 'remove-rules' | 'confirm';
  /** How `cibadmin` has rejected the change; null: it has not. */
  readonly refusal: ToolExit | null;
}

export interface AttributeChange {
  readonly kind: 'attribute';
  readonly ticket: string;
  readonly request: number;
  /** For messages: the tool and its most important arguments. */
  readonly command: string;
  /** Whether a standby for a move begins or ends; null: neither. */
  readonly isStandby: boolean | null;
  /** True: the tool only checks whether the standby is to be changed. */
  readonly isCheck?: boolean;
}

export interface Seat extends SeatClaim {
  readonly request: number;
  /** `lost`: another host of this site has started the daemon since. */
  readonly stage: 'version' | 'find' | 'store' | 'taken' | 'lost';
  readonly isOwn: boolean;
  /** The token that was in the cluster before; null: none. */
  readonly replaced: string | null;
  /** What the daemon with that token has stored for the next one, and once the seat is taken, what this one has; null: nothing. */
  readonly memory: string | null;
  /** The cluster must have accepted the token by then. */
  readonly limitAt: Instant;
  /** When the cluster is asked again; null: it is being asked. */
  readonly againAt: Instant | null;
}

const unknownTicket: TicketState = {
  isInRing: true,
  held: null,
  newest: null,
  waiting: null,
  writtenBy: 0,
  isGone: false,
  loggedChange: '',
  lack: null,
};

export const ticketIn = ({ tickets }: Pick<PacemakerState, 'tickets'>, name: string): TicketState =>
  tickets.get(name) ?? unknownTicket;

/** Whether the ticket was granted in the last answer of the cluster. */
export const isGrantedThere = ({ stored }: PacemakerState, ticket: string): boolean =>
  stored?.tickets.get(ticket)?.granted === true;

/** The tickets that are being written. */
export const flyingTickets = ({ underWay }: PacemakerState): ReadonlySet<string> =>
  new Set(
    [...underWay.values()].flatMap((task) =>
      task.kind === 'write' ? task.writes.map(({ change }) => change.ticket) : [],
    ),
  );

/** Tells for which tickets the answer to a call is up to date: those that were not written meanwhile. */
export function settledSince(state: PacemakerState, callId: number): (ticket: string) => boolean {
  const flying = flyingTickets(state);
  return (ticket) => {
    const { waiting, writtenBy } = ticketIn(state, ticket);
    return waiting === null && !flying.has(ticket) && writtenBy < callId;
  };
}

/** Whether a task of that kind runs. */
export const isUnderWay = (
  { underWay }: PacemakerState,
  ...kinds: readonly Task['kind'][]
): boolean => [...underWay.values()].some(({ kind }) => kinds.includes(kind));
