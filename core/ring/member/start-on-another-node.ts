/**
 * Works out what a member knows at its start on a Pacemaker site, where the daemon has run on another node before. Each
 * node has its own journal, so this one is out of date (R7, R8). There are three cases:
 *
 * * The last daemon was stopped, and has left its whole memory in the cluster. This one continues as after a restart.
 * * It has crashed while it held a ticket. The lease in the cluster proves that the site has promised nobody else.
 * * Otherwise the journal counts as lost.
 */
import { after, earlier, type Instant } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import { leaseSpanMs } from '../ticket/lease-times.ts';
import { countedAnew, initialDurable, type DurableTicket, type Lease } from '../ticket/state.ts';
import { stopBefore, stopsAt } from '../ticket/stop-in-time.ts';
import { isNewer } from '../wire/copies.ts';
import type { Remembered } from './journal-entry.ts';
import { listProblem, type MemberLists } from './member-list.ts';
import type { MemberSetup, Moment, Recollection } from './model.ts';
import type { ClusterTicket, TicketStops } from './ports.ts';

/** Allows for clocks that differ between the hosts of the site, and for a lease end in whole seconds. */
const CLOCKS_APART_MS = 2000;
/** The dates of the cluster are in whole seconds. */
const ROUNDING_MS = 999;
/** An older memory may come from a copy of the CIB, or booth may have run since without replacing the seat. */
const HANDED_OVER_MS_MAX = 60_000;

/** What the previous daemon of the site has stored in the cluster. */
export interface SiteMemory extends Pick<Remembered, 'tickets' | 'lists' | 'lastStart'> {
  readonly startedEpochMs: number;
  /** When it stopped, on its own clocks; null: it has crashed, and only the records of copies and the holdings without a quorum in `tickets` are up to date. */
  readonly stopped: Moment | null;
}

export interface Elsewhere extends Pick<MemberSetup, 'config' | 'self'> {
  /** null: the previous daemon has stored none. */
  readonly memory: SiteMemory | null;
  /** Of the tickets that are granted in the cluster; absent: unknown. */
  readonly stops: ReadonlyMap<string, TicketStops>;
}

/** For a daemon that was not the last one to run for this member. */
export function recollectElsewhere(
  journal: Recollection,
  site: Elsewhere,
  moment: Moment,
): Recollection {
  const { config, memory } = site;
  // The members may have changed more than once since the lists were stored: then the ring tells who they are.
  const usable = (lists: MemberLists | null): MemberLists | null =>
    lists === null || listProblem(lists, config.members) !== null ? null : lists;
  const lists = usable(memory?.lists ?? null);
  const common = {
    ...journal,
    isSameBoot: true,
    lastStart: Math.max(journal.lastStart, memory?.lastStart ?? 0),
    lists: lists ?? usable(journal.lists),
  };
  // R18: without the lists, a holder could renew with one of them alone.
  const trusted = lists === null ? null : memory;
  const handedOver = trusted === null ? null : handedOverTickets(trusted, journal, moment);
  if (handedOver !== null) return { ...common, tickets: handedOver, isMemoryComplete: true };
  const recovered = afterCrash(journal, { ...site, memory: trusted }, moment);
  return { ...common, ...recovered, isMemoryComplete: false };
}

function afterCrash(
  journal: Recollection,
  site: Elsewhere,
  moment: Moment,
): Pick<Recollection, 'tickets' | 'provenTickets'> {
  const { config, memory, stops } = site;
  const tickets = new Map<string, DurableTicket>();
  const provenTickets = new Set<string>();
  for (const ticket of config.tickets) {
    const { name } = ticket;
    const record = fromCluster(journal, ticket, site, moment);
    const isProven =
      record.lease !== null &&
      stops.has(name) &&
      memory !== null &&
      isRenewedSince(memory, journal.cluster?.get(name)?.expiresEpochSecs ?? 0, ticket);
    if (isProven) provenTickets.add(name);
    tickets.set(name, isProven ? { ...record, abstainUntil: null, isUnconfirmed: false } : record);
  }
  return { tickets, provenTickets };
}

/** null: the previous daemon has left no memory that is certainly its last. */
function handedOverTickets(
  { tickets, stopped }: SiteMemory,
  { cluster }: Recollection,
  moment: Moment,
): ReadonlyMap<string, DurableTicket> | null {
  if (stopped === null || cluster === null) return null;
  if (Math.abs(moment.epochMs - stopped.epochMs) > HANDED_OVER_MS_MAX) return null;
  // The cluster has a later term only if a daemon has run since.
  if ([...tickets].some(([name, { term }]) => (cluster.get(name)?.term ?? 0) > term)) return null;
  return new Map([...tickets].map(([name, one]) => [name, onThisClock(one, stopped, moment)]));
}

/**
 * Whatever binds this member counts as if no time had passed since the stop, so it does not depend on the wall clocks.
 * The lease does, as do the dates in the cluster.
 */
function onThisClock(record: DurableTicket, stopped: Moment, moment: Moment): DurableTicket {
  const { promise, lease, gate, abstainUntil } = record;
  const shift = (at: Instant): Instant => after(at, moment.now - stopped.now);
  const passedMs = Math.max(0, moment.epochMs - stopped.epochMs);
  const shortened = (one: Lease): Lease => {
    const until = after(shift(one.until), -passedMs - CLOCKS_APART_MS);
    return { ...one, until, stopAt: earlier(until, after(shift(stopsAt(one)), -passedMs)) };
  };
  return {
    ...record,
    promise: promise === null ? null : { ...promise, until: shift(promise.until) },
    lease: lease === null ? null : shortened(lease),
    abstainUntil: abstainUntil === null ? null : shift(abstainUntil),
    gate: {
      ...gate,
      declarations: gate.declarations.map((one) => ({ ...one, until: shift(one.until) })),
      unnamedUntil: gate.unnamedUntil === null ? null : shift(gate.unnamedUntil),
    },
  };
}

/** A lease that the previous daemon has only found in the cluster proves nothing: that daemon may have been abstaining. */
const isRenewedSince = (
  { startedEpochMs }: SiteMemory,
  expiresEpochSecs: number,
  ticket: TicketConfig,
): boolean => expiresEpochSecs * 1000 + ROUNDING_MS - leaseSpanMs(ticket) >= startedEpochMs;

/** In a ring of one, no other member could say who has held the ticket last, and none could have revoked it. */
const hasHeldAlone = (
  { config, memory }: Elsewhere,
  ticket: TicketConfig,
  { expiresEpochSecs }: ClusterTicket,
): boolean =>
  config.members.length === 1 &&
  memory?.lists?.isChanging === false &&
  isRenewedSince(memory, expiresEpochSecs ?? 0, ticket);

/** The votes and promises in the journal of this node still bind, but only the cluster knows whether the site holds the ticket. */
function fromCluster(
  journal: Recollection,
  ticket: TicketConfig,
  site: Elsewhere,
  moment: Moment,
): DurableTicket {
  const { self, stops, memory } = site;
  const remembered = journal.tickets.get(ticket.name) ?? initialDurable;
  const known = journal.isSameBoot ? remembered : countedAnew(remembered, moment.now);
  // Another node has run the ticket since: neither an old "stopped" nor an old freeze is true any more.
  const declarations = known.gate.declarations.filter(({ site }) => site !== self.id);
  const forgotten: DurableTicket = {
    ...known,
    copies: newerCopies(memory, ticket, known),
    sole: memory?.tickets.get(ticket.name)?.sole,
    holder: { kind: 'unknown' },
    lease: null,
    gate: { ...known.gate, declarations },
    frozen: null,
  };
  const stored = journal.cluster?.get(ticket.name);
  if (stored?.granted !== true || stored.owner !== self.id) return forgotten;
  const term = Math.max(stored.term ?? 0, known.term);
  const holder = { kind: 'member', id: self.id, term, isReleased: false } as const;
  if (ticket.mode === 'manual')
    return stored.stopAtEpochMs === undefined
      ? { ...forgotten, term, holder, isManual: true }
      : forgotten;
  const times = storedLease(stored, ticket, stops.get(ticket.name) ?? null, moment);
  if (times === null)
    return hasHeldAlone(site, ticket, stored) ? { ...forgotten, term, holder } : forgotten;
  const since = stored.term ?? term;
  return {
    ...forgotten,
    term,
    holder,
    lease: { term, since, ...times },
    promise: { to: self.id, term, until: times.until, spanMs: times.until - moment.now },
    gate: { ...forgotten.gate, clearedTerm: Math.max(known.gate.clearedTerm, since) },
  };
}

function newerCopies(
  memory: SiteMemory | null,
  { name }: TicketConfig,
  known: DurableTicket,
): DurableTicket['copies'] {
  const copies = memory?.tickets.get(name)?.copies;
  return copies !== undefined && isNewer(copies, known.copies) ? copies : known.copies;
}

/** null: the cluster has no lease, or it has expired. */
function storedLease(
  { expiresEpochSecs, stopAtEpochMs }: ClusterTicket,
  ticket: TicketConfig,
  stops: TicketStops | null,
  { now, epochMs }: Moment,
): Pick<Lease, 'until' | 'stopAt' | 'stopMs'> | null {
  if (expiresEpochSecs === null) return null;
  const leftMs = Math.min(expiresEpochSecs * 1000 - epochMs, ticket.expireMs) - CLOCKS_APART_MS;
  if (leftMs <= 0) return null;
  const until = after(now, leftMs);
  const stopMs = stops === null || stops.cannotStop !== undefined ? Infinity : stops.longestMs;
  const sentAt = after(until, CLOCKS_APART_MS - leaseSpanMs(ticket));
  // R19: other sites count on the date in the cluster, so it must not move later.
  const stopAt =
    stopAtEpochMs === undefined
      ? stopBefore({ sentAt, until }, ticket, stops?.longestMs ?? Infinity)
      : earlier(until, after(now, stopAtEpochMs - ROUNDING_MS - epochMs));
  return { until, stopAt, stopMs };
}
