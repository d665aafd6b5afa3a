/**
 * The gate decides when a new holder may start the service (R9). A lease only keeps two sites from holding the ticket; the
 * service of the last holder may run for longer.
 *
 * 1. Each site declares how long its service may still run if it hears nobody from now on (`declare`).
 * 2. Every message carries the declarations that its sender knows (`handoverOf`). The receiver keeps the newest one of each
 *    site, on disk before it answers (`hearHandover`). Any two quorums share a member, so a new holder learns of every
 *    declaration behind an earlier lease.
 * 3. The new holder starts when every other site has said that it has stopped, or its time has run out (`passGate`).
 */
import type { MemberId } from '../../base/address.ts';
import { type Instant, after, earlier, later, msBetween } from '../../base/instant.ts';
import type { RingMember } from '../config/model.ts';
import { type Handover, type ServiceState, type Statement, isStopping } from '../wire/handover.ts';
import { STATEMENTS_SENT_MAX } from '../wire/byte-layout.ts';
import { isLeaseless, leaselessFields } from '../wire/leaseless.ts';
import { MAX_DRIFT } from './clock-drift.ts';
import { type Declaration, type Gate, declarationOf } from './declarations.ts';
import type { PeerMessage } from './input.ts';
import { type TicketState, lastServedEpochMs, mayBeGranted } from './state.ts';
import { overrunMs, stopsAt } from './stop-in-time.ts';
import {
  MAX_TERM_JUMP,
  type TicketContext,
  type Turn,
  change,
  compose,
  isSite,
  isSiteId,
  peersOf,
  persist,
  send,
} from './turn.ts';

type Scene = Pick<TicketContext, 'config' | 'members' | 'now'> & {
  readonly self: Pick<RingMember, 'id'>;
};

/** The stop time that this site has to declare; Infinity: it cannot stop. Until its cluster is read, the last one counts. */
export function neededStopMs({ lease }: TicketState, { stops }: TicketContext): number {
  if (stops === null) return lease?.stopMs ?? 0;
  return stops.cannotStop === undefined ? stops.longestMs : Infinity;
}

/** Updates the declaration of this site at the end of each step, and repeats it while a service runs without the ticket. */
export function declare(turn: Turn): void {
  const { state, context } = turn;
  const { config, now, self } = context;
  if (!isSite(context) || config.mode === 'manual') return;
  const known = declarationOf(state.gate, self.id);
  const next = ownStatement(turn, known);
  const isNew = !isSameContent(known, next);
  if (!isNew && (declareAgainAt(state, context) ?? Infinity) > now) return;
  const serial = next.serial + (isNew ? 1 : 0);
  keep(turn, [{ ...next, serial, until: after(now, config.timeoutMs), spanMs: 0 }]);
  if (isNew && context.isJournalUsable) persist(turn);
  // A holder's heartbeats carry its declaration.
  if (next.state === 'held') return;
  const peers = peersOf(context).flatMap(({ id }) => (context.markedPeers.has(id) ? id : []));
  send(turn, peers, compose(turn, { command: 'my-index', leader: null }));
}

/** When this site repeats that it may still run the service, which keeps every gate shut; null: it has no reason to. */
export function declareAgainAt({ gate }: TicketState, { config, self }: Scene): Instant | null {
  const own = config.mode === 'manual' ? undefined : declarationOf(gate, self.id);
  return own === undefined || own.state === 'held' || own.state === 'stopped' ? null : own.until;
}

function ownStatement(turn: Turn, known: Declaration | undefined): Statement {
  const { state: ticket, context } = turn;
  if (ticket.sole !== undefined) {
    // A higher term would make a holder on the other side give the ticket up, but that choice is the operator's.
    const term = Math.max(known?.term ?? 0, ticket.gate.clearedTerm);
    return {
      site: context.self.id,
      term,
      serial: known?.serial ?? 0,
      ...leaselessFields(ticket.sole.isRevoked ? 'revoked' : 'serving'),
    };
  }
  return statementWithLease(
    turn,
    known !== undefined && isLeaseless(known) ? { ...known, token: 0, overrunMs: 0 } : known,
  );
}

function statementWithLease(turn: Turn, known: Declaration | undefined): Statement {
  const { state: ticket, context } = turn;
  const state = ownState(turn, known);
  const isLeader = ticket.role === 'leader';
  // A service that is seen running counts for the next holder, even if another one has started meanwhile.
  const effectiveTerm = context.stops?.stopping === undefined ? 0 : ticket.gate.clearedTerm;
  const neededMs = overrunMs(context.config, neededStopMs(ticket, context));
  return {
    site: context.self.id,
    term: Math.max(known?.term ?? 0, isLeader ? ticket.term : 0, effectiveTerm),
    serial: known?.serial ?? 0,
    state,
    token: ticket.lease?.since ?? (isLeader ? ticket.term : (known?.token ?? 0)),
    overrunMs: context.stops === null ? Math.max(neededMs, known?.overrunMs ?? 0) : neededMs,
  };
}

function ownState({ state, context }: Turn, known: Declaration | undefined): ServiceState {
  if (state.role === 'leader' || state.lease !== null) return 'held';
  const stopping = context.stops?.stopping;
  if (stopping !== undefined)
    return stopping.failure === null && stopping.until > context.now ? 'stopping' : 'stuck';
  // This site has not led since it said so, unless its journal is an old one.
  if (known?.state === 'stopped' && state.abstainUntil === null) return 'stopped';
  if (context.stops === null) return 'unknown';
  return mayBeGranted(state) && !state.commit.hasStopped ? 'stopping' : 'stopped';
}

const isSameContent = (a: Statement | undefined, b: Statement): boolean =>
  a?.term === b.term && a.state === b.state && a.token === b.token && a.overrunMs === b.overrunMs;

/** What this member tells others with each message. */
export function handoverOf(state: TicketState, context: TicketContext): Handover {
  const { declarations, clearedTerm, unnamedUntil } = state.gate;
  const { now, self } = context;
  return {
    statements: declarations.map((one) => {
      const { site, term, serial, token } = one;
      const leftMs = site === self.id ? ownLeftMs(state, context, one) : msBetween(now, one.until);
      return { site, term, serial, state: one.state, token, overrunMs: one.overrunMs, leftMs };
    }),
    clearedTerm,
    unnamedLeftMs: unnamedUntil === null ? null : msBetween(now, unnamedUntil),
    isSure: !state.isUnconfirmed,
    copies: state.copies ?? null,
    floor: state.floor ?? null,
    ...(declarations.some(isLeaseless)
      ? { servedEpochS: Math.floor((lastServedEpochMs(state, context) ?? 0) / 1000) }
      : {}),
  };
}

/** A site counts from this message, as if that were a heartbeat, because only a silent site may be assumed to have stopped. */
function ownLeftMs(
  { lease, promise, role }: TicketState,
  { config, now, stops }: TicketContext,
  own: Declaration,
): number {
  const beyondMs = own.overrunMs === Infinity ? 0 : own.overrunMs;
  if (own.state !== 'held' || promise === null) return config.expireMs + beyondMs;
  // A holder that has restarted may have a shorter promise than `acquire-after` was chosen for.
  const heardMs = config.isAcquireAfterSet && role !== 'leader' ? config.expireMs : promise.spanMs;
  const renewedMs = Math.max(heardMs, msBetween(now, promise.until)) + beyondMs;
  if (lease === null) return renewedMs;
  // The running lease may be based on a longer `expire`, or on shorter stops.
  const [endsAt, afterMs] = config.isAcquireAfterSet
    ? [lease.until, beyondMs]
    : [after(stopsAt(lease), stops?.longestMs ?? 0), 0];
  return Math.max(renewedMs, msBetween(now, endsAt) / (1 - MAX_DRIFT) + afterMs);
}

/** Keeps what a message says about the service at each site. */
export function hearHandover(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const { from, command, handover } = message;
  const { gate } = state;
  const isPlausible = (term: number): boolean => term - state.term <= MAX_TERM_JUMP;
  const mayDeclare = isSiteId(context, from) || declarationOf(gate, from) !== undefined;
  const heard = handover.statements
    .filter(({ site, term }) => isPlausible(term) && (site !== from || mayDeclare))
    .flatMap((received) => replacement(turn, message, received) ?? []);
  keep(turn, heard);
  if (handover.clearedTerm > gate.clearedTerm && isPlausible(handover.clearedTerm))
    change(turn, { gate: { ...turn.state.gate, clearedTerm: handover.clearedTerm } });
  if (handover.unnamedLeftMs !== null && (command === 'vote-for' || command === 'ack'))
    assumeLease(turn, after(context.now, handover.unnamedLeftMs));
  // A renewal is written with its promise. A failed stop has no other bound than its last repetition.
  const isNews = (one: Declaration): boolean =>
    newerBy(one, declarationOf(gate, one.site)) > 0 ||
    (one.state === 'stuck' && heard.includes(one));
  if (turn.state.gate.declarations.some(isNews) && context.isJournalUsable) persist(turn);
}

const newerBy = (received: Statement, known: Statement | undefined): number =>
  known === undefined ? 1 : received.term - known.term || received.serial - known.serial;

/** What takes the place of the known declaration of that site; null: it stays. */
function replacement(
  { state, context }: Turn,
  message: PeerMessage,
  { leftMs, ...received }: Handover['statements'][number],
): Declaration | null {
  const known = declarationOf(state.gate, received.site);
  const order = newerBy(received, known);
  const heard = { until: after(context.now, leftMs), spanMs: Math.max(0, leftMs), ...received };
  if (received.site === context.self.id) {
    if (order < 0 || (order === 0 && isSameContent(known, received))) return null;
    // This site continues above the number that it has forgotten, with what it knows itself.
    const own = {
      serial: received.serial + 1,
      state: known?.state ?? 'unknown',
      until: context.now,
    };
    return { ...heard, ...own };
  }
  if (known === undefined || order > 0) return heard;
  if (order < 0) return prolonged(known, heard, message);
  const isRenewal = mayRenew(received, message) || state.isUnconfirmed;
  const isLonger = known.state === 'stopped' || heard.until > known.until;
  return isRenewal && received.state !== 'stopped' && isLonger ? heard : null;
}

/**
 * A renewal keeps the number. Times that a leader passes on are ignored, or each echo would add its delay. So is the end of a
 * lease in a refusal: the quorum knows it, and a member that has restarted may count the whole time again.
 */
const mayRenew = ({ site, state }: Statement, { from, request, command }: PeerMessage): boolean =>
  site === from || (request !== null && (command !== 'rejected' || state !== 'held'));

/** A site that has lost its journal uses old numbers until it hears an answer. Its reports of stops still prolong the wait. */
function prolonged(
  known: Declaration,
  older: Declaration,
  { from, handover }: PeerMessage,
): Declaration | null {
  const { site, until, spanMs } = older;
  const isStillStopping = site === from && !handover.isSure && isStopping(older);
  return isStillStopping && until > known.until ? { ...known, until, spanMs } : null;
}

/** Stores these declarations, and notes which times have run out: those must not start again after a reboot. */
function keep(turn: Turn, newer: readonly Declaration[]): void {
  if (newer.length === 0) return;
  const { state, context } = turn;
  const { gate } = state;
  const isOver = (one: Declaration): boolean => endOf(one, state, context) <= context.now;
  const others = gate.declarations
    .filter((one) => !newer.some(({ site }) => site === one.site))
    .map((one) => (one.spanMs > 0 && isOver(one) ? { ...one, spanMs: 0 } : one));
  const declarations = [...newer, ...others]
    .filter((one) => isSiteId(context, one.site) || !isOver(one))
    .slice(0, STATEMENTS_SENT_MAX);
  const isUnnamedOver = unnamedEnd(gate, context) <= context.now;
  const unnamedUntil = isUnnamedOver ? null : gate.unnamedUntil;
  change(turn, { gate: { ...gate, declarations, unnamedUntil } });
}

/** A site that does not answer may have a lease until then, which this member has forgotten or never heard of (R7, R10). */
export function assumeLease(turn: Turn, until: Instant): void {
  const { gate } = turn.state;
  change(turn, { gate: { ...gate, unnamedUntil: later(until, gate.unnamedUntil ?? until) } });
}

/** A site that declares nothing is assumed to need as long as the slowest site that does. */
export function assumedOverrunMs(gate: Gate, { config }: Pick<Scene, 'config'>): number {
  if (config.isAcquireAfterSet) return config.acquireAfterMs;
  return Math.max(0, ...gate.declarations.map((one) => one.overrunMs).filter(Number.isFinite));
}

/** When the service has stopped at that site; -Infinity: there is nothing to wait for. */
function endOf(one: Declaration, { gate, grantRequest }: TicketState, scene: Scene): number {
  if (one.site === scene.self.id || one.state === 'stopped') return -Infinity;
  // A later start has waited for this declaration, or was forced past it. A site that still answers may have outlasted that.
  if (one.term < gate.clearedTerm) return mayStillServe(one) ? one.until : -Infinity;
  if (one.state !== 'assumed') return one.overrunMs === Infinity ? Infinity : one.until;
  // A move has watched the stops of a site that cannot report them itself.
  if (grantRequest?.isHandedOver === true) return -Infinity;
  return one.until + assumedOverrunMs(gate, scene);
}

/** The site is stopping the service, or has once run it and has not read its cluster yet. */
export const mayStillServe = (one: Statement): boolean =>
  isStopping(one) || (one.state === 'unknown' && one.term > 0);

const unnamedEnd = (gate: Gate, scene: Scene): number =>
  (gate.unnamedUntil ?? -Infinity) + assumedOverrunMs(gate, scene);

/** Why the gate is shut. */
export interface GateWait {
  /** Unless a site says otherwise, the gate opens then; null: only a force opens it. */
  readonly until: Instant | null;
  /** The site that takes longest; null: any site that does not answer. */
  readonly by: Declaration | null;
}

/** What this site would have to wait for before it starts the service; null: nothing. */
export function waitAtGate(state: TicketState, scene: Scene): GateWait | null {
  const { gate, round, grantRequest } = state;
  const hasAnswered = ({ role, id }: RingMember): boolean =>
    role !== 'site' || round?.acked.includes(id) === true;
  const isKnown = grantRequest?.isHandedOver === true || scene.members.every(hasAnswered);
  let end = isKnown ? -Infinity : unnamedEnd(gate, scene);
  let by: Declaration | null = null;
  for (const one of gate.declarations)
    if (endOf(one, state, scene) >= end) [end, by] = [endOf(one, state, scene), one];
  if (end <= scene.now) return null;
  return { until: end === Infinity ? null : after(scene.now, end - scene.now), by };
}

/** Another site that will not stop the service without an operator. No site takes the ticket then, except by force. */
export const pausedBy = (state: TicketState, scene: Scene): Declaration | undefined =>
  state.gate.declarations.find((one) => {
    const end = endOf(one, state, scene);
    return end === Infinity || (one.state === 'stuck' && end > scene.now);
  });

/** This site holds the ticket and wants to start the service, but has not passed the gate with this lease. */
export function isAtGate(state: TicketState): boolean {
  const { role, lease, gate, commit, isSteppingDown, revokeRequest } = state;
  if (role !== 'leader' || isSteppingDown || revokeRequest !== null) return false;
  return lease !== null && gate.clearedTerm < lease.since && commit.wanted !== 'granted';
}

/** True: the holder may run the service. It passes the gate once for each unbroken lease, just after a quorum has answered. */
export function passGate(turn: Turn): boolean {
  const { state, context } = turn;
  const { lease, gate, round, grantRequest } = state;
  if (lease === null) return false;
  if (isAtGate(state)) {
    const isOpen = grantRequest?.isForced === true || waitAtGate(state, context) === null;
    if (!isOpen || round?.isCounted !== true) return false;
  }
  if (gate.clearedTerm < lease.since)
    change(turn, { gate: { ...gate, clearedTerm: lease.since, unnamedUntil: null } });
  // Nothing starts before a quorum knows how long it takes to stop.
  return context.stops !== null && lease.stopMs >= neededStopMs(state, context);
}

/** When a holder at the gate sends a heartbeat: at the end of the wait, and every `timeout` while a site may report news. */
export function askAtGateAt(state: TicketState, context: TicketContext): Instant | null {
  const { round } = state;
  if (!isAtGate(state) || round?.isCounted !== true || !context.isJournalUsable) return null;
  const wait = waitAtGate(state, context);
  if (wait === null) return context.now;
  const again = after(round.sentAt, context.config.timeoutMs);
  const isSilent = wait.by === null || wait.by.state === 'held' || wait.by.state === 'assumed';
  return isSilent ? wait.until : earlier(wait.until ?? again, again);
}

/** The last term in which a site other than `except` is known to have led. The terms of booth prove nothing. */
export const lastLedTerm = ({ declarations, clearedTerm }: Gate, except: MemberId | null): number =>
  declarations.reduce(
    (last, { site, state, term }) =>
      site === except || state === 'assumed' ? last : Math.max(last, term),
    clearedTerm,
  );
