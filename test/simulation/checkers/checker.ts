/**
 * What judges a run. A checker sees observations and the sites' clusters in true time, and knows
 * nothing of how a member decides.
 */
import { assert } from '../../../core/base/assert.ts';
import { instantOf } from '../../../core/base/instant.ts';
import { readJournal } from '../../../core/daemon/journal/journal-format.ts';
import { remember } from '../../../core/ring/member/journal-entry.ts';
import type { DurableTicket } from '../../../core/ring/ticket/state.ts';
import { readMemory } from '../../../core/ring/witness/memory.ts';
import { LOCATION } from '../../../site/simulation/engine/store.ts';
import { journalPath } from '../../../core/daemon/journal/journal.ts';
import { STATE_DIR } from '../../../site/simulation/engine/daemon.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { ResourceState } from '../../../site/simulation/engine/resources.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import type { TicketConfig } from '../../../core/ring/config/model.ts';
import type { ExceptionName } from '../exceptions.ts';
import { PACEMAKER_LATE_MS, type Plan, type TicketPlan } from '../../../site/simulation/plan.ts';

export interface Violation {
  readonly atMs: number;
  /** The checker that says so. */
  readonly checker: string;
  readonly text: string;
}

/** A violation as a line of the trace. */
export const violationLine = ({ atMs, checker, text }: Violation): string =>
  `${(atMs / 1000).toFixed(3).padStart(8)} VIOLATION (${checker}): ${text}`;

export interface Checker {
  /** Told of everything, in the order in which it happens. */
  readonly observe: (seen: Observation) => void;
  /** True: waiting longer would show nothing new, so the faults end now, or the run if they have ended. */
  readonly isSettled?: () => boolean;
}

/** A checker before its run; `name` goes into its violations. */
export interface CheckerKind {
  readonly name: string;
  readonly create: (scene: CheckScene) => Checker;
}

export interface CheckScene {
  readonly plan: Plan;
  readonly nowMs: () => number;
  /** Looks again when that much true time has passed. */
  readonly after: (spanMs: number, call: () => void) => void;
  readonly report: (text: string) => void;
  /** Adds to the counts of the run. */
  readonly measure: (what: string, amount: number) => void;
  /** Counts an overlap that an exception of the guarantee has covered for that long. */
  readonly excuse: (exception: ExceptionName, forMs: number) => void;
  /** In the order of booth.conf. */
  readonly hosts: readonly ObservedHost[];
  /** The ticket's values in the booth.conf that the host's daemon runs with, or starts with next. */
  readonly valuesOf: (
    host: string,
    ticket: string,
  ) => Pick<TicketConfig, 'expireMs' | 'shortLeaseMs' | 'acquireAfterMs' | 'timeoutMs'>;
}

/** What can be seen of a host from outside. */
export interface ObservedHost {
  readonly name: string;
  readonly memberId: number;
  readonly address: string;
  /** The ids in the booth.conf that its daemon has read last. */
  readonly memberIds: () => readonly number[];
  /** A move has put the ticket into standby in its cluster. */
  readonly isInStandby: (ticket: string) => boolean;
  readonly isSite: boolean;
  readonly isPacemaker: boolean;
  readonly isWitness: boolean;
  /** What the configuration of its cluster allows the demotes and stops under a ticket now. */
  readonly stopTimeoutMs: () => number;
  /** Its cluster may begin a stop this late. */
  readonly stopDelayMs: number;
  readonly stopEndsAtMs: (ticket: string) => number | null;
  readonly hasStopFailed: (ticket: string) => boolean;
  /** Also in the instant in which it ends, because other events of that instant may be observed before the stops begin. */
  readonly isInMaintenance: () => boolean;
  /** Its cluster stores a revoke late or not at all. */
  readonly isRefusingWrites: () => boolean;
  /** The daemon serves and is not stopped. */
  readonly isServing: () => boolean;
  /** Its booth.conf has no other member, so it needs nobody to renew a lease. */
  readonly isAlone: () => boolean;
  /** Some fault of the host itself, its disk or its cluster is in force; of that ticket, if given. */
  readonly isAiling: (ticket?: string) => boolean;
  readonly isGranted: (ticket: string) => boolean;
  readonly resource: (ticket: string) => ResourceState;
  readonly guardedUntilMs: (ticket: string) => number | null;
  /** When the resources are stopped unless the lease is renewed, before its end if the stops take long (R19). */
  readonly stopsAtMs: (ticket: string) => number | null;
  /** A Pacemaker cluster that has rejected the lease rules: if its daemon dies, nothing stops what runs there. */
  readonly isUnguarded: (ticket: string) => boolean;
  /** The journal as it would be found if the power failed now. */
  readonly durableJournal: () => Uint8Array | null;
  /** What that journal, or the object of a witness, has of the ticket, and how long it is. */
  readonly durableRecord: (ticket: string) => {
    readonly bytes: number;
    readonly read: () => DurableTicket | undefined;
  };
  /** True time at which its cluster has written all that it was told of the ticket so far. */
  readonly busyUntilMs: (ticket: string) => number;
}

export const checkScene = (
  ring: Ring,
  plan: Plan,
  { report, measure, excuse }: Pick<CheckScene, 'report' | 'measure' | 'excuse'>,
): CheckScene => ({
  plan,
  nowMs: ring.time.nowMs,
  after: (spanMs, call) => void ring.time.after(spanMs, call),
  report,
  measure,
  excuse,
  hosts: [...ring.hosts.values()].map(observed),
  valuesOf: (host, ticket) => {
    const at = ring.hosts.get(host);
    const inForce = at?.running === null ? at.config : at?.configInForce;
    const named = ({ name }: TicketConfig): boolean => name === ticket;
    const found = inForce?.tickets.find(named) ?? ring.options.config.tickets.find(named);
    assert(found !== undefined, `${host} has a ticket ${ticket}`);
    return found;
  },
});

const observed = (host: Host): ObservedHost => ({
  name: host.name,
  memberId: host.member.id,
  address: host.member.address.text,
  memberIds: () => host.configInForce.members.map(({ id }) => id),
  isInStandby: (ticket) =>
    host.pacemaker?.stored.get(ticket)?.standby ??
    host.embedded?.state()?.cib.tickets.get(ticket)?.isStandby ??
    false,
  isSite: host.cluster !== null,
  isPacemaker: host.pacemaker !== null,
  stopTimeoutMs: () => host.service.stopTimeoutMs,
  stopDelayMs: host.pacemaker === null ? 0 : PACEMAKER_LATE_MS,
  stopEndsAtMs: (ticket) => host.cluster?.resources.stopEndsAtMs(ticket) ?? null,
  hasStopFailed: (ticket) => host.cluster?.resources.hasFailed(ticket) ?? false,
  isInMaintenance: () =>
    host.service.maintenances > 0 || host.service.maintenanceEndedAtMs === host.time.nowMs(),
  isRefusingWrites: () =>
    [...host.ailments].some(
      ({ commitMs, commitFailure, trouble }) =>
        commitMs !== undefined || commitFailure !== undefined || trouble === 'no-controller',
    ),
  isWitness: host.store !== null,
  isServing: () =>
    host.store === null ? host.running !== null && host.paused === null : host.downs === 0,
  isAlone: () => host.configInForce.members.length === 1,
  isAiling: (ticket) =>
    [...host.ailments].some(
      // A tool of Pacemaker writes many tickets at once.
      (one) => host.pacemaker !== null || ticket === undefined || (one.ticket ?? ticket) === ticket,
    ),
  isGranted: (ticket) => host.cluster?.stored.get(ticket)?.granted === true,
  // On a machine that stands still nothing runs.
  resource: (ticket) =>
    host.isSuspended ? 'stopped' : (host.cluster?.resources.state(ticket) ?? 'stopped'),
  guardedUntilMs: (ticket) => host.cluster?.resources.guardedUntilMs(ticket) ?? null,
  stopsAtMs: (ticket) => host.cluster?.resources.stopsAtMs(ticket) ?? null,
  isUnguarded: (ticket) => host.pacemaker?.isUnguarded(ticket) ?? false,
  durableJournal: () => host.disk.durableContent(journalPath(STATE_DIR)),
  durableRecord: (ticket) => durableRecord(host, ticket),
  busyUntilMs: (ticket) => host.cluster?.freeAtMs(ticket) ?? 0,
});

function durableRecord({ store, disk, member }: Host, ticket: string) {
  if (store === null) {
    const bytes = disk.durableContent(journalPath(STATE_DIR)) ?? new Uint8Array(0);
    const read = () => remember(readJournal(bytes).entries, null)?.tickets.get(ticket);
    return { bytes: bytes.length, read };
  }
  const text = store.text ?? '';
  const context = { witness: member.address.text, answeredAt: instantOf(0), known: null };
  const read = () => {
    const memory = readMemory({ text, location: LOCATION }, context);
    return memory.ok ? memory.value.tickets.get(ticket)?.value : undefined;
  };
  return { bytes: text.length, read };
}

/** The service runs there by the daemon's will, not because maintenance mode keeps the cluster from obeying a revoke. */
export const runsByGrant = (host: ObservedHost, ticket: string): boolean =>
  host.resource(ticket) === 'running' && !host.isInMaintenance();

export const automaticTickets = ({ tickets }: Plan): TicketPlan[] =>
  tickets.filter(({ mode }) => mode === 'automatic');

/** A move asks the holder to stop the service. */
export const isStandbyRequest = (seen: Observation): boolean =>
  seen.kind === 'logged' && seen.event.event === 'standby-asked';
