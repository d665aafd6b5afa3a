/**
 * What a seed stands for, as plain data: the ring, its timings and clocks, and a list of everything
 * that will befall it. Each item carries its own end, so that leaving one out leaves the others as
 * they were; a plan can be printed, shortened and run again.
 */
import { KILL_MS } from '../../core/cluster/scheduler/ticket-loss/killable.ts';
import type { RingMessage } from '../../core/ring/wire/message.ts';
import type { ClusterTrouble } from './engine/ailments.ts';
import type { Leftovers } from './engine/resources.ts';

export interface Plan {
  readonly seed: number;
  /** The kinds of faults this seed has at all. */
  readonly faultKinds: readonly string[];
  /** The shapes in which several faults come together in this seed. */
  readonly recipes: readonly string[];
  /** Sites first, in the order of booth.conf. */
  readonly hosts: readonly HostPlan[];
  readonly tickets: readonly TicketPlan[];
  readonly hasKey: boolean;
  readonly latencyMs: number;
  readonly journalBytes: number;
  /** Faults strike until then. */
  readonly faultsUntilMs: number;
  /** By then everything must have come to rest. */
  readonly endsAtMs: number;
  /** It has only routine operations, which must cost no downtime. */
  readonly isRoutine?: boolean;
  /** Its ticket runs a database, whose checker replaces the others. */
  readonly hasDatabase?: boolean;
  /** That database has `replication: nearby` with this `max-lag`. */
  readonly nearbyLagBytes?: number;
  /** The `min-copies` of that database. */
  readonly minCopies?: number;
  /** That database is a service on DRBD. */
  readonly hasDrbd?: boolean;
  /** It is DRBD 9 instead of 8.4. */
  readonly isDrbd9?: boolean;
  /** The sites that have a connection pooler for that database. */
  readonly poolers?: readonly string[];
  /** The value of `failover-sites` at all members. A change of booth.conf drops it. */
  readonly failoverSites?: readonly string[];
  readonly items: readonly PlanItem[];
}

/** Tickets are written in other ways to the newer one. */
export type PacemakerVersion = '2.1.5' | '3.0.0';

export interface HostPlan {
  /** A, B, C… */
  readonly name: string;
  readonly role: 'site' | 'arbitrator';
  readonly location?: string;
  readonly clockRate: number;
  readonly wallOffsetMs: number;
  /** What its boot clock shows when the run begins. */
  readonly uptimeMs: number;
  /** How long resources take to stop there. */
  readonly stopMs: number;
  /** What the cluster's configuration allows them for that; absent: as long as they take. */
  readonly stopTimeoutMs?: number;
  /** The resources of an embedded site are promotable, with this loss policy; absent: they are plain ones. */
  readonly lossPolicy?: 'demote' | 'stop';
  /** The resources of an embedded site have `kill-at-deadline`; needs a `stopMs`. */
  readonly mayBeKilled?: boolean;
  /** The agents of an embedded site leave processes at a stop or a crash; needs a `stopMs`, and plain resources. */
  readonly leftovers?: Leftovers;
  /** How long the first look of a daemon at its Pacemaker cluster takes; absent: no longer than any other. */
  readonly firstLookMs?: number;
  /** All nodes of its cluster are in standby, as far as the ring is told; needs a `stopMs`. */
  readonly isIdle?: boolean;
  /** The site runs that version of Pacemaker; absent: the embedded cluster. */
  readonly pacemaker?: PacemakerVersion;
  /** Members in its booth.conf at first; absent: all. */
  readonly ring?: readonly string[];
  /** Set up only later: it comes with its first `members`. */
  readonly isAbsent?: boolean;
  /** An arbitrator that is an object in a store. It can have only the faults of `strike-witness.ts`. */
  readonly isWitness?: boolean;
  /** It takes a hand-over for a revoke, as release 0.6.0 does. Only in plans without a key. */
  readonly isOlder?: boolean;
}

export const storeTroubles = [
  'slow-answers',
  'late-writes',
  'unanswered-writes',
  'read-only',
  'missing',
  'garbled',
] as const;

export type StoreTrouble = (typeof storeTroubles)[number];

/** How long the site believes its resources to take at most when they stop. */
export const plannedStopMs = ({ stopMs, stopTimeoutMs }: HostPlan): number =>
  stopTimeoutMs ?? stopMs;

/** Pacemaker begins to stop them so late at most. */
export const PACEMAKER_LATE_MS = 2000;

/** How long the site tells the ring that its stops may take. */
export function declaredStopMsOf(plan: HostPlan): number {
  if (plan.mayBeKilled === true) return KILL_MS;
  const plannedMs = plannedStopMs(plan);
  return plannedMs === 0 || plan.pacemaker === undefined
    ? plannedMs
    : plannedMs + PACEMAKER_LATE_MS;
}

/** The longest time that any site's stops take or declare in the course of the plan. */
export const longestStopMsOf = ({ hosts, items }: Pick<Plan, 'hosts' | 'items'>): number =>
  Math.max(
    ...hosts.map((host) => Math.max(host.stopMs, declaredStopMsOf(host))),
    ...items.map((item) =>
      item.kind === 'stop-timeout' ? item.stopTimeoutMs + PACEMAKER_LATE_MS : 0,
    ),
  );

/** What booth.conf says of a ticket's timing. */
export interface TicketValues {
  readonly expireMs: number;
  readonly shortLeaseMs?: number | undefined;
  readonly shortRenewalMs?: number | undefined;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly renewalMs: number;
  readonly acquireAfterMs: number;
}

export interface TicketPlan extends TicketValues {
  readonly name: string;
  readonly mode: 'automatic' | 'manual';
  readonly hasHandler: boolean;
  /** `attr-prereq` on the attribute `ready`, or none. */
  readonly prerequisite: 'auto' | 'manual' | null;
}

/** In a fault: the site that has the first ticket granted when it strikes, else the first site. */
export const HOLDER = 'holder';
/** In a cut: everybody but the holder. */
export const OTHERS = 'others';

/** Something that happens at `atMs`; a fault is over `forMs` later. */
export type PlanItem = { readonly atMs: number } & (Fault | OperatorAct);

export type Fault = { readonly forMs: number } & (
  | {
      readonly kind: 'weather';
      readonly hosts: readonly string[];
      readonly latencyMs: number;
      readonly jitterMs: number;
      readonly lossRate: number;
      readonly doubleRate: number;
    }
  | {
      readonly kind: 'cut';
      readonly from: readonly string[];
      readonly to: readonly string[];
      readonly isOneWay: boolean;
    }
  | { readonly kind: 'pause'; readonly host: string }
  /** A virtual machine that is suspended: its clocks stand still with it. They are set right so long after that. */
  | { readonly kind: 'suspend'; readonly host: string; readonly behindMs: number }
  /** Down for as long as it lasts. `tornRate` of a write that was under way got through. */
  | { readonly kind: 'kill'; readonly host: string; readonly tornRate: number }
  /** The daemon exits as planned, and is down until this ends. */
  | { readonly kind: 'restart'; readonly host: string }
  | { readonly kind: 'reboot'; readonly host: string }
  /** It is shut down in order and then off until this ends. */
  | { readonly kind: 'shutdown'; readonly host: string }
  | { readonly kind: 'power-loss'; readonly host: string; readonly draw: number }
  /** Dead, and back without its state. */
  | { readonly kind: 'forget'; readonly host: string }
  /** Dead, and back with a byte of its journal changed. */
  | { readonly kind: 'damage'; readonly host: string; readonly draw: number }
  /**
   * A backup of its disk is made when this begins, and put back when it ends: the host is booted from it, or only the
   * daemon is started again.
   */
  | { readonly kind: 'restore'; readonly host: string; readonly isBooted: boolean }
  /** A copy of its machine runs as the same member, and is reached by `hearing` instead; only arbitrators have one. */
  | { readonly kind: 'copy'; readonly host: string; readonly hearing: readonly string[] }
  /** The store of a witness misbehaves, but keeps its object. Slow answers and late writes are delayed by `lateMs`. */
  | {
      readonly kind: 'store';
      readonly host: string;
      readonly trouble: StoreTrouble;
      readonly lateMs: number;
    }
  | { readonly kind: 'slow-disk'; readonly host: string; readonly fsyncMs: number }
  | { readonly kind: 'full-disk'; readonly host: string }
  | { readonly kind: 'failing-disk'; readonly host: string }
  | {
      readonly kind: 'slow-commits';
      readonly host: string;
      readonly commitMs: number;
      /** null: of every ticket. */
      readonly ticket: string | null;
    }
  | {
      readonly kind: 'failing-commits';
      readonly host: string;
      readonly failure: 'before' | 'after';
      readonly ticket: string | null;
    }
  | { readonly kind: 'cluster-trouble'; readonly host: string; readonly trouble: ClusterTrouble }
  /**
   * Somebody revokes the ticket in the Pacemaker cluster (`-r`), or makes it forget the ticket (`-C`), and does in the
   * end what the daemon says about it.
   */
  | {
      readonly kind: 'by-hand';
      readonly host: string;
      readonly ticket: string;
      readonly change: '-r' | '-C';
    }
  /** The daemon of a Pacemaker site crashes, or is stopped if `isPlanned`, and starts on the other node. */
  | { readonly kind: 'other-node'; readonly host: string; readonly isPlanned?: boolean }
  /** Every stop that ends at the site meanwhile fails, and the service runs on until an operator cleans up. */
  | { readonly kind: 'failing-stops'; readonly host: string }
  /** The services of an embedded site crash, and every start fails until an operator cleans up. */
  | { readonly kind: 'broken-service'; readonly host: string }
  /** The guard of an embedded site is dead, and no new one starts. Only directed plans have it. */
  | { readonly kind: 'lost-guard'; readonly host: string }
  /** The embedded cluster takes no step, while the lease thread keeps running. */
  | { readonly kind: 'busy-main-thread'; readonly host: string }
  /** A fault of the database at that site. The model of the database carries it out, and knows the troubles. */
  | { readonly kind: 'data'; readonly host: string; readonly trouble: string }
  /** The site's cluster is in maintenance mode: it starts and stops nothing. */
  | { readonly kind: 'maintenance'; readonly host: string }
  /** From then on the site's stops take that long, and its configuration allows them `stopTimeoutMs`. */
  | {
      readonly kind: 'stop-timeout';
      readonly host: string;
      readonly stopMs: number;
      readonly stopTimeoutMs: number;
    }
  | { readonly kind: 'handler-refuses'; readonly host: string }
  | { readonly kind: 'handler-hangs'; readonly host: string; readonly handlerMs: number }
  | { readonly kind: 'wall-step'; readonly host: string; readonly byMs: number }
  /** Its clocks are corrected without a step, and run at that rate meanwhile. */
  | { readonly kind: 'slew'; readonly host: string; readonly rate: number }
  /**
   * Other members in its booth.conf, which stay. The daemon reloads, or ends and starts again; a host that is none of
   * them is gone for good.
   */
  | {
      readonly kind: 'members';
      readonly host: string;
      readonly ring: readonly string[];
      readonly isReload: boolean;
    }
  /** The daemon ends, and starts again with other values in its booth.conf, which stay. */
  | {
      readonly kind: 'reconfigure';
      readonly host: string;
      readonly ticket: string;
      readonly values: TicketValues;
    }
  /** The same without an end of the daemon: it reloads. null: the ticket is in its booth.conf no more. */
  | {
      readonly kind: 'reload';
      readonly host: string;
      readonly ticket: string;
      readonly values: TicketValues | null;
    }
);

/** The host loses some of its memory: only a minority of the ring may (R7). */
export const isForgetting = ({ kind }: PlanItem): boolean =>
  kind === 'forget' || kind === 'damage' || kind === 'restore' || kind === 'other-node';

/** It changes what the site must declare about its stops. */
export const isStopChange = (
  item: PlanItem,
): item is Extract<PlanItem, { kind: 'maintenance' | 'stop-timeout' }> =>
  item.kind === 'maintenance' || item.kind === 'stop-timeout';

export type OperatorAct =
  | {
      readonly kind: 'grant';
      readonly host: string;
      readonly ticket: string;
      readonly isForced: boolean;
      readonly isWaitingForCommit: boolean;
      readonly isWithoutQuorum?: boolean;
      /** The client gives up when it was told to wait for the third time, as without `-w`. */
      readonly isImpatient?: boolean;
      /** The client closes its connection so long after it asked, unless it has its answer. */
      readonly hangsUpAfterMs?: number;
    }
  | {
      readonly kind: 'revoke';
      readonly host: string;
      readonly ticket: string;
      readonly hangsUpAfterMs?: number;
    }
  /** A revoke asked for at one site, and on success a grant at the other. */
  | {
      readonly kind: 'revoke-and-grant';
      readonly host: string;
      readonly ticket: string;
      readonly to: string;
    }
  | MoveAct
  /** A message in the name of `host` that it never sent; only directed plans have it. */
  | {
      readonly kind: 'forge';
      readonly host: string;
      readonly ticket: string;
      readonly to: readonly string[];
      readonly message: ForgedMessage;
      /** What stands where the message should be signed; `right`: what its member would put there. */
      readonly trailer: 'right' | 'none' | 'wrong-key' | 'unknown-hash';
    }
  /** The site's cluster has it granted from then on, by hand or by whatever came before the ring. */
  | { readonly kind: 'grant-by-hand'; readonly host: string; readonly ticket: string }
  /** The state of the ticket at that member becomes one that cannot be, as by a fault of the program. */
  | { readonly kind: 'break-ticket'; readonly host: string; readonly ticket: string }
  | { readonly kind: 'unfreeze'; readonly host: string; readonly ticket: string }
  | {
      readonly kind: 'set-ready';
      readonly host: string;
      readonly ticket: string;
      readonly value: string;
    };

/** Carried out by the shipped code of the daemon at `host`. */
export type MoveAct = { readonly host: string; readonly ticket: string } & (
  | { readonly kind: 'move'; readonly to: string; readonly cancelAfterMs?: number }
  | {
      readonly kind: 'drill';
      readonly to: string;
      readonly stayMs: number;
      readonly cancelAfterMs?: number;
    }
  /** Until all faults end, `move-on-failure` is on, and the ticket prefers `host`. */
  | { readonly kind: 'automate'; readonly stableMs: number }
);

export const isMoveAct = <T extends Pick<PlanItem, 'kind'>>(item: T): item is T & MoveAct =>
  item.kind === 'move' || item.kind === 'drill' || item.kind === 'automate';

export interface ForgedMessage {
  readonly command: RingMessage['command'];
  readonly request?: RingMessage['command'];
  readonly reason?: RingMessage['reason'];
  readonly result?: RingMessage['result'];
  readonly term: number;
  /** A host; null: nobody. */
  readonly leader: string | null;
  readonly validForMs?: number;
}

export const isFault = (item: PlanItem): item is { readonly atMs: number } & Fault =>
  'forMs' in item;

/** All values that a ticket has anywhere in the ring in the course of the plan. */
export const valuesIn = ({ tickets, items }: Plan, ticket: string): readonly TicketValues[] => [
  ...tickets.filter(({ name }) => name === ticket),
  ...items.flatMap((item) =>
    (item.kind === 'reconfigure' || item.kind === 'reload') && item.ticket === ticket
      ? (item.values ?? [])
      : [],
  ),
];

/** More than half of the shortest list of members that any host has in the course of the plan. */
export function leastQuorum({ hosts, items }: Plan): number {
  const rings = items.flatMap((item) => (item.kind === 'members' ? [item.ring] : []));
  const lists = [...rings, ...hosts.map(({ ring }) => ring ?? hosts)];
  return Math.floor(Math.min(...lists.map(({ length }) => length || Infinity)) / 2) + 1;
}

/** The host leaves the ring in the course of the plan, or dies, and does not come back. */
export const isLeaving = ({ items }: Plan, name: string): boolean =>
  items.some((item) => item.kind === 'members' && item.host === name && !item.ring.includes(name));

/** The host belongs to every list of members that any host has in the course of the plan. */
export const isAlwaysMember = ({ hosts, items }: Plan, name: string): boolean =>
  hosts.every(({ ring }) => ring?.includes(name) !== false) &&
  items.every(
    (item) => item.kind !== 'members' || item.ring.length === 0 || item.ring.includes(name),
  );

/** The item in a few words, for a person. */
export function describeItem(item: PlanItem): string {
  const { atMs, kind, ...rest } = item;
  const words = Object.entries(rest).map(([name, value]) => `${name}=${shown(value)}`);
  return `${(atMs / 1000).toFixed(3)} ${kind} ${words.join(' ')}`.trimEnd();
}

function shown(value: unknown): string {
  if (Array.isArray(value)) return value.join('+');
  if (typeof value === 'object' && value !== null) return JSON.stringify(value);
  return typeof value === 'number' ? String(Math.round(value * 1000) / 1000) : String(value);
}
