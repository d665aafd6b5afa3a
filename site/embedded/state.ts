/** The complete state of the embedded cluster, as one immutable value. */
import type { Instant } from '../../core/base/instant.ts';
import type { Problem } from '../../core/base/problem.ts';
import type { FencingReport, TicketDrain } from '../../core/cluster/cib/cluster-report.ts';
import type { Cib } from '../../core/cluster/cib/model.ts';
import type { TicketChange } from '../../core/cluster/cib/patch-ticket.ts';
import type { NodeReference } from '../../core/cluster/cib/patch-node.ts';
import {
  type Dependent,
  ticketDependents,
} from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { whyCannotStop } from '../../core/cluster/scheduler/ticket-loss/cannot-stop.ts';
import { isKillable } from '../../core/cluster/scheduler/ticket-loss/killable.ts';
import {
  gracefulStopMs,
  longestStopMs,
} from '../../core/cluster/scheduler/ticket-loss/longest-stop.ts';
import { hostCib } from '../../core/cluster/scheduler/host-cib.ts';
import type { TicketDoubt } from '../../core/cluster/scheduler/ticket-doubt.ts';
import { type Member, membersOf } from '../../core/cluster/scheduler/host-primitives.ts';
import type { Action } from '../../core/cluster/scheduler/host-plan.ts';
import type { InFlight } from '../../core/cluster/scheduler/in-flight.ts';
import type { ScheduleContext } from '../../core/cluster/scheduler/host-state.ts';
import type { Recurring } from '../../core/cluster/transition/recurring.ts';
import type { Walk } from '../../core/cluster/transition/walk-plan.ts';
import type { XmlElement } from '../../core/cluster/xml/element.ts';
import type { CommitOutcome, TicketCommit, TicketStops } from '../../core/ring/member/ports.ts';

export interface EmbeddedState {
  readonly node: NodeReference;
  /** Identifies this run of the daemon in transition keys. */
  readonly run: string;
  readonly document: XmlElement;
  /** The model of `document`; while a change waits, with the configuration that is still in force. */
  readonly cib: Cib;
  /** Null: the configuration of `document` is in force. */
  readonly waitingChange: WaitingChange | null;
  /** Renewals that are not in `document` yet, by ticket. */
  readonly renewals: ReadonlyMap<string, TicketChange>;
  /** The newest renewal of each ticket. It can arrive before the grant that it renews. */
  readonly leases: ReadonlyMap<string, TicketCommit>;
  /** Every configured primitive with its group, by id, in the order of the configuration. */
  readonly members: ReadonlyMap<string, Member>;
  /** The tickets whose loss stops a resource. */
  readonly ticketsByResource: ReadonlyMap<string, readonly string[]>;
  /** The resources that the loss of a ticket stops, for every ticket with a constraint. */
  readonly dependents: ReadonlyMap<string, readonly (readonly Dependent[])[]>;
  /** What the configuration in force says about the stops of each ticket in `dependents`. */
  readonly stopLimits: ReadonlyMap<string, StopLimit>;
  /** The tickets that have resources which may be killed. */
  readonly killable: ReadonlyMap<
    string,
    { readonly resources: readonly string[]; readonly plannedMs: number }
  >;
  /** Counts the changes that require new lists of stops for the guard. */
  readonly basis: number;
  /** What the ring knows of the stops of each ticket. */
  readonly reportedStops: ReportedStops;
  readonly walk: Walk;
  readonly transition: number;
  readonly underWay: ReadonlyMap<number, Underway>;
  readonly lastCallId: number;
  readonly recurring: Recurring;
  /** The resources whose last start or promotion has failed, and is tried again. */
  readonly retries: ReadonlyMap<string, Retry>;
  /** The configuration of each active resource when it was started or found running. */
  readonly startedAs: ReadonlyMap<string, Member>;
  /** Grants and revokes since the start of this daemon, by ticket. */
  readonly grants: ReadonlyMap<string, Grant>;
  readonly unreliableGrants: ReadonlyMap<string, TicketDoubt>;
  readonly drains: ReadonlyMap<string, Draining>;
  /** True until the resources of lost tickets have stopped after the start (start-up.ts). */
  readonly isStartingUp: boolean;
  /** The last loss of each ticket: completed, or recorded by an earlier daemon. */
  readonly losses: ReadonlyMap<string, TicketDrain>;
  /** Null: this host is not to be fenced. */
  readonly fencing: Fencing | null;
  /** The guard could not stop what needs this ticket, and could not fence this host; null: nothing is known of that. */
  readonly guardFence: { readonly ticket: string; readonly report: FencingReport } | null;
  /** A self-fence command is configured. */
  readonly hasFenceCommand: boolean;
  /** The last report on `losses`, `drains` and `fencing`. */
  readonly lastReport: LastReport;
  readonly disk: Disk;
  readonly guard: GuardState;
  /** Set by `leave`, when the host shuts down. */
  readonly leaving: Leaving | null;
  /** Set by `stop`. */
  readonly shutdown: Shutdown | null;
}

export interface Retry {
  readonly operation: 'start' | 'promote';
  /** In a row. */
  readonly failures: number;
  /** The failures of all operations, and of starts, since the last cleanup. The CIB has only INFINITY during the pause. */
  readonly total: number;
  readonly starts: number;
  /** The end of the pause; null: it has ended. */
  readonly due: { readonly at: Instant; readonly epochMs: number } | null;
}

export interface Leaving {
  /** Tickets that the ring was asked to give to other sites. */
  readonly givenAway: readonly string[];
  readonly isDone: boolean;
}

/** An operation under way. */
export interface Underway extends InFlight {
  /** A monitor that expects the resource to be promoted. */
  readonly isPromoted: boolean;
  readonly callId: number;
  /** null: the next run of a recurring monitor. */
  readonly action: Action | null;
  readonly member: Member;
  readonly transition: number;
  readonly begunEpochMs: number;
  readonly timeoutMs: number;
}

export type StopLimit = Pick<TicketStops, 'longestMs' | 'cannotStop'>;

/** A configuration that is saved, but waits until a quorum has acknowledged its longer stops. */
export interface WaitingChange {
  /** The `configuration` element that stays in force. */
  readonly inForce: XmlElement;
  /** The limits of the saved configuration. */
  readonly stopLimits: ReadonlyMap<string, StopLimit>;
}

export interface ReportedStops {
  /** The tickets of the ring. */
  readonly watched: ReadonlySet<string>;
  readonly byTicket: ReadonlyMap<string, TicketStops>;
}

export interface Grant {
  readonly granted: boolean;
  /** The resources begin to stop then unless the ring renews the lease; null: no lease. */
  readonly stopAt: Instant | null;
  /** See `TicketCommit.issuedAt`. Absent: no lease. */
  readonly issuedAt?: Instant | undefined;
  readonly term: number;
  /** When resources that may be killed are killed: at `stopAt`, or as a revoke says. Absent: no other site relies on that. */
  readonly killAt?: Instant | undefined;
  readonly isWithoutQuorum?: boolean;
  /**
   * The time for the stops that a quorum has acknowledged, or the shortest one reported since. It outlasts a revoke, as the
   * resources stop after that. Null: no other site relies on the stops.
   */
  readonly declaredStopMs: number | null;
  /** Revision of the document in which `granted` last changed; 0: unchanged since the start. */
  readonly revision: number;
}

/** A lost ticket with resources that run, or may run. */
export interface Draining {
  /** When the loss was noticed. */
  readonly sinceAt: Instant;
  /** When the ticket was lost; earlier than `sinceAt` if the daemon was paused or did not run. */
  readonly lostAt: Instant;
  readonly lostEpochMs: number;
  readonly waitingFor: readonly string[];
  /** A resource was seen running, so the end is reported. */
  readonly wasActive: boolean;
  /** The kill for that deadline has begun, and has ended these resources. */
  readonly kill?: { readonly at: Instant; readonly ended: readonly string[] } | undefined;
}

/** This host is being fenced: resources are only stopped, never started. */
export interface Fencing {
  readonly reason: string;
  readonly sinceEpochMs: number;
  /** Fencing begins at this time, even if resources still run. */
  readonly limitAt: Instant;
  readonly phase: FencingReport['phase'];
  readonly detail: string;
  /** When a failed fencing is tried again; null: it has not failed. */
  readonly retryAt: Instant | null;
}

/** The last report, and the state it was made from. */
export interface LastReport {
  readonly losses: ReadonlyMap<string, TicketDrain>;
  readonly fencing: FencingReport | null;
  readonly text: string;
  /** Resources are being stopped, so the report may change even if `losses` and `fencing` do not. */
  readonly isOpen: boolean;
  /** Blocked resources that were logged, as `TICKET RESOURCE`. */
  readonly blocked: ReadonlySet<string>;
}

export interface Disk {
  /** Counts the changes of the document. */
  readonly revision: number;
  readonly writtenRevision: number;
  /** The newest revision for which a write was requested. */
  readonly askedRevision: number;
  /** When changes without a waiting request are written; null: there are none. */
  readonly lazyAt: Instant | null;
  /** Why the last write failed; null: it succeeded. */
  readonly failure: Problem | null;
  readonly waiting: readonly WaitingRequest[];
}

/** A request whose answer waits for the disk. */
export type WaitingRequest =
  | {
      readonly kind: 'commit';
      readonly request: number;
      readonly tickets: readonly { readonly ticket: string; readonly revision: number }[];
      /** Outcomes that are already known. */
      readonly settled: readonly CommitOutcome[];
    }
  | { readonly kind: 'attribute'; readonly request: number; readonly revision: number };

export interface GuardState {
  /** False: run without a guard. */
  readonly isWanted: boolean;
  readonly isThere: boolean;
  /** The guard is lost: tickets are given away at this time unless it is back; null: connected, or never was. */
  readonly giveUpAt: Instant | null;
  /** The held tickets for which another site has been found ready since the guard was lost. */
  readonly withSuccessor: readonly string[];
  /** The tickets that this site keeps without a guard, because no other site is ready. */
  readonly kept: readonly string[];
  readonly lastWord: number;
  readonly heardWord: number;
  readonly pendingStops: ReadonlyMap<string, PendingStops>;
}

/** The stops for one ticket that the guard will run at `actAt`, unless the daemon sends another time. */
export interface PendingStops {
  readonly actAt: Instant;
  readonly isDraining: boolean;
  readonly killAt?: Instant | undefined;
  readonly issuedAt?: Instant | undefined;
  /** The word with the newest lists of stops. No resource of the ticket starts before the guard has confirmed it. */
  readonly listWord: number;
  /** `EmbeddedState.basis` when the lists were made; null: an earlier daemon has sent them. */
  readonly basis: number | null;
  /** The ids of the resources in those lists. */
  readonly listed: string;
  /** While the daemon stops the resources: it does not move `actAt` beyond this time. */
  readonly limitAt: Instant | null;
}

export interface Shutdown {
  readonly stopResources: boolean;
  /** How long the shutdown waits for a guard, if resources are to keep running. */
  readonly guardBy: Instant;
  /** The last write; null while operations are under way. */
  readonly revision: number | null;
  readonly isDone: boolean;
}

export type Index = Pick<
  EmbeddedState,
  'members' | 'dependents' | 'ticketsByResource' | 'stopLimits' | 'killable'
>;

/** Lookup tables, made once for each configuration; `removed`: further dependents, which it no longer has. */
export function indexOf(
  cib: Cib,
  node: NodeReference,
  removed: Index['dependents'] = new Map(),
): Index {
  const dependents = new Map<string, readonly (readonly Dependent[])[]>();
  const ticketsByResource = new Map<string, readonly string[]>();
  for (const ticket of new Set([...cib.constraints.map((one) => one.ticket), ...removed.keys()])) {
    const chains = [...ticketDependents(cib, ticket), ...(removed.get(ticket) ?? [])];
    if (chains.length > 0) dependents.set(ticket, chains);
    for (const { primitive } of chains.flat()) {
      const known = ticketsByResource.get(primitive.id) ?? [];
      ticketsByResource.set(primitive.id, [...known, ticket]);
    }
  }
  const members = membersOf(cib).map((member) => [member.primitive.id, member] as const);
  const here = hostCib(cib, { node: node.name, inFlight: [] });
  const stopLimits = new Map(
    [...dependents].map(([ticket, lists]) => [ticket, limitOf(here, lists)]),
  );
  const killable = new Map(
    [...dependents].flatMap(([ticket, lists]) => {
      const resources = lists
        .flat()
        .flatMap((one) => (isKillable(here, one) ? one.primitive.id : []));
      return resources.length === 0
        ? []
        : [[ticket, { resources, plannedMs: gracefulStopMs(here, lists) }] as const];
    }),
  );
  return { members: new Map(members), dependents, ticketsByResource, stopLimits, killable };
}

function limitOf(cib: Cib, lists: readonly (readonly Dependent[])[]): StopLimit {
  const longestMs = longestStopMs(cib, lists);
  const cannotStop = whyCannotStop(cib, lists.flat());
  return cannotStop === null ? { longestMs } : { longestMs, cannotStop };
}

/** The context for the scheduler at this time. */
export const scheduleContextOf = (state: EmbeddedState, epochMs: number): ScheduleContext => ({
  nowEpochS: epochMs / 1000,
  node: state.node.name,
  inFlight: [...state.underWay.values()],
  doubts: state.unreliableGrants,
});

/** True if the ticket is granted, not in standby, and its lease has not expired. */
export function isHeldNow(state: EmbeddedState, ticket: string): boolean {
  const known = state.cib.tickets.get(ticket);
  return (
    known !== undefined &&
    known.isGranted &&
    !known.isStandby &&
    state.unreliableGrants.get(ticket) !== 'lapsed'
  );
}

/** When the ticket's resources are killed; undefined: none may be, or this daemon knows no deadline. */
export const killAtOf = (
  { killable, grants }: EmbeddedState,
  ticket: string,
): Instant | undefined => (killable.has(ticket) ? grants.get(ticket)?.killAt : undefined);
