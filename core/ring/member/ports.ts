/**
 * What a member needs of the world. Production gives sockets, files and a cluster; the simulator
 * gives virtual ones. Every call returns at once; outcomes come back through `done`, once, later
 * (never inside the call), and become inputs of the member.
 */
import type { Client } from './client.ts';
import type { Instant } from '../../base/instant.ts';
import type { JsonValue, LogEvent } from '../../base/log-event.ts';
import type { Problem, Result } from '../../base/problem.ts';
import type { Random } from '../../base/random.ts';
import type { RingMember, TicketHandler } from '../config/model.ts';
import type { TicketStops } from '../ticket/turn.ts';

export type { JsonValue, LogEvent, TicketStops };

export interface Clock {
  /** The boot clock: never steps, counts suspend. */
  now(): Instant;
  /** The wall clock, for people, packet timestamps and the `expires` attribute only. */
  epochMs(): number;
  /** Replaces the one alarm that is set; null clears it. `call` runs at or after `at`. */
  setAlarm(at: Instant | null, call: () => void): void;
}

/** Calls back after that time, unless the daemon has ended. */
export type Defer = (afterMs: number, call: () => void) => void;

/** Best effort: a datagram may be lost, doubled, delayed or reordered, and nobody says so. */
export interface Datagrams {
  send(to: RingMember, bytes: Uint8Array): void;
}

/** Answers to clients; a connection that is gone swallows them silently. */
export interface Clients {
  answer(connection: number, bytes: Uint8Array, isFinal: boolean): void;
}

/** Durable memory: `done(null)` means on disk, fsynced. Appends finish in order. */
export interface Journal {
  append(entries: readonly JournalEntry[], done: (failure: Problem | null) => void): void;
}

/** One line of the journal; opaque here, JSON on disk. */
export type JournalEntry = { readonly [key: string]: JsonValue };

/** A site's cluster, as the ring sees it; an arbitrator has none. */
export interface ClusterPort {
  /** Reads what the cluster knows of the tickets; a ticket it does not know is absent. */
  load(
    tickets: readonly string[],
    done: (loaded: Result<ReadonlyMap<string, ClusterTicket>, Problem>) => void,
  ): void;
  /**
   * Writes many tickets at once. Each outcome is that of a write confirmed durable or failed; it
   * may come in parts, so that a slow ticket delays no other (R13), each ticket once.
   */
  commit(
    changes: readonly TicketCommit[],
    done: (outcomes: readonly CommitOutcome[]) => void,
  ): void;
  /**
   * Takes the new end of a lease that a commit has granted, even before that commit is answered or has arrived. Only a
   * *guarded* cluster has this: a guard stops its resources at the end of the lease, and neither a renewal nor a revoke waits
   * for a disk. Absent: renewals are commits.
   */
  renew?(change: TicketCommit): void;
  /** Told of all tickets of the ring when that has another configuration. Absent: it makes no difference. */
  follow?(tickets: readonly string[]): void;
  /** Stores (or, with null, removes) a geo attribute with the ticket. */
  setAttribute(
    change: { readonly ticket: string; readonly name: string; readonly value: string | null },
    done: (failure: Problem | null) => void,
  ): void;
  /**
   * Calls the listener when the cluster can no longer answer for tickets it has granted, so that the
   * member gives them away. Absent: this cluster never says so.
   */
  onGivingUp?(listener: (tickets: readonly string[], reason: string) => void): void;
  /** Sets the held tickets for which another site is ready. Absent: it makes no difference. */
  noteSuccessors?(tickets: readonly string[]): void;
  /**
   * Calls the listener for every ticket that was loaded, even one without resources: once the cluster has been read, and
   * after each change. Until then the stops are unknown. A ticket that is revoked is reported as `stopping` before that
   * commit is answered. Absent: nothing runs under the tickets.
   */
  onStops?(listener: (ticket: string, stops: TicketStops) => void): void;
  /** Calls the listener when the cluster's report on a ticket may have changed. */
  onChange?(listener: () => void): void;
}

export interface ClusterTicket {
  readonly granted: boolean;
  readonly standby: boolean;
  /** As stored: a member id, 0 unknown, -1 nobody; null when absent or no number. */
  readonly owner: number | null;
  readonly expiresEpochSecs: number | null;
  /** When the cluster stops the resources by itself, on the wall clock; absent: it has no such date. */
  readonly stopAtEpochMs?: number;
  readonly term: number | null;
  /** Geo attributes: everything the cluster stores that is not a field above. */
  readonly attributes: ReadonlyMap<string, string>;
}

/** What a cluster shall store of a ticket. */
export interface TicketCommit {
  readonly ticket: string;
  readonly granted: boolean;
  /** Member id, 0 no leader known, -1 nobody. */
  readonly owner: number;
  readonly expiresEpochSecs: number;
  /** Of a grant: the fencing token, which stays the same for as long as the lease is renewed. */
  readonly term: number;
  readonly configName: string;
  /** End of the lease while granted. null: no lease to enforce (revoked, or a manual ticket). */
  readonly leaseUntil: Instant | null;
  /**
   * The moment by which everything under the ticket must have begun to stop even if this program no
   * longer runs (R14, R19); absent: the end of the lease.
   */
  readonly stopAt?: Instant;
  /** When the ring has set `stopAt`. Commits and renewals can overtake each other, and the newest one counts. */
  readonly issuedAt?: Instant;
  /**
   * Of a lease: the `longestMs` that a quorum has acknowledged with it; Infinity: it knows that the site cannot stop the
   * resources. Absent: no other site relies on the stops here.
   */
  readonly declaredStopMs?: number;
  /** Of a revoke: resources that may be killed have until then to stop; absent: they are killed at once. */
  readonly killAt?: Instant;
  /** Of a grant: it has no lease although the ticket is automatic, and its `term` is provisional (R22). */
  readonly isWithoutQuorum?: boolean;
}

export interface CommitOutcome {
  readonly ticket: string;
  /** null: stored and confirmed. */
  readonly failure: Problem | null;
  /** Of a revoke that could not be stored: it is obeyed, and nothing runs under the ticket any more. */
  readonly hasStopped?: boolean;
  /** Nothing had to be written, so this does not show how long the cluster takes to store a revoke (R6). */
  readonly isUnwritten?: boolean;
}

/** Runs before-acquire handlers, at most one per ticket. */
export interface Handlers {
  start(run: HandlerRun, done: (exit: HandlerExit) => void): void;
  /** Ends a running handler with TERM, later KILL; its `done` is still called. */
  stop(ticket: string): void;
}

export interface HandlerRun {
  readonly ticket: string;
  readonly handler: TicketHandler;
  /** BOOTH_TICKET and its siblings. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface HandlerExit {
  /** null: ended by a signal or not started. */
  readonly code: number | null;
  /** What a person needs to know: signal, start failure, last output; bounded. */
  readonly detail: string;
}

/** What this member says of itself to others, made when somebody asks. */
export interface OwnReport {
  /**
   * JSON of a `MemberReport`; null: it cannot be made. With `historyFrom` it has the records that say who
   * asked, from that number on.
   */
  ask(done: (text: string | null) => void, historyFrom: number | null): void;
  /** Answers the JSON of a `KeeperRequest` with that of a `KeeperView`; null: it cannot be served, or it `needsSiteKey`. */
  serveKeeper(
    request: string,
    client: Client,
    done: (text: string | null, needsSiteKey?: boolean) => void,
  ): void;
}

export interface Log {
  write(event: LogEvent): void;
}

export const BUSY_AFTER_MS = 2000;

export interface MemberPorts {
  readonly clock: Clock;
  readonly random: Random;
  readonly datagrams: Datagrams;
  readonly clients: Clients;
  readonly journal: Journal;
  /** null at an arbitrator, or at a site run with `--cluster none`. */
  readonly cluster: ClusterPort | null;
  readonly handlers: Handlers;
  /** Absent: it has none to give. */
  readonly report?: OwnReport;
  /** Calls the listener now and after each change with the reason why this site shall take no ticket; null: none. */
  readonly onFitness?: (listener: (unfit: string | null) => void) => void;
  /** The main thread has not responded for `BUSY_AFTER_MS`. Absent: the member has no thread of its own. */
  readonly isBusy?: () => boolean;
  /** Keeps `Member.revokeCostMs` for the next start. */
  readonly keepRevokeCost?: (costMs: number) => void;
  readonly log: Log;
}
