/**
 * Stores grants, revokes and renewals of tickets. A request is answered when the change is on disk; it never waits for
 * a resource (R13). A revoke takes effect at once, so that resources begin to stop; a grant only when it is on disk.
 */
import type { Instant } from '../../core/base/instant.ts';
import { isRenewalOf } from '../../core/base/newest-lease.ts';
import { type Problem, err, ok, problem, type Result } from '../../core/base/problem.ts';
import type { TicketChange } from '../../core/cluster/cib/patch-ticket.ts';
import {
  isForMove,
  MOVE_MARK,
  moveStandbyEvent,
  notGranted,
  operatorStandby,
} from '../../core/ring/member/geo-attributes.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import { moveStandby } from '../../core/ring/wire/extended-requests.ts';
import { alertTicket } from './alert.ts';
import { neededMs } from './declared-stops.ts';
import { awaitDisk } from './disk.ts';
import { refusalWhileLeaving } from './host-shutdown.ts';
import type { EmbeddedState, Grant } from './state.ts';
import { updateUnreliableGrants } from './unreliable-grants.ts';
import { keepRenewals, storeTickets } from './tickets-in-cib.ts';
import { type Turn, log } from './turn.ts';
import { refusalWithoutGuard } from './unguarded.ts';

/** Applies grants and revokes, and answers the request when they are on disk. */
export function commitTickets(turn: Turn, request: number, asked: readonly TicketCommit[]): void {
  const settled = asked.flatMap((change) => {
    const failure =
      refusalWhenLate(turn.state, change, turn.moment.now) ??
      refusalWithoutGuard(turn, change) ??
      refusalWhileLeaving(turn, change);
    return failure === null ? [] : [{ ticket: change.ticket, failure }];
  });
  const refused = new Set(settled.map(({ ticket }) => ticket));
  const changes = asked.flatMap((one) => (refused.has(one.ticket) ? [] : renewed(turn.state, one)));
  const flipped = new Set(changes.filter((one) => isGranted(turn, one.ticket) !== one.granted));
  const isRenewal = flipped.size === 0 && changes.every(({ granted }) => granted);
  const attributes = changes.map((change) => ticketChange(turn, change));
  const stored = isRenewal ? keepRenewals(turn, attributes) : storeTickets(turn, attributes);
  if (!stored.ok) {
    const failed = changes.map(({ ticket }) => ({ ticket, failure: stored.error }));
    awaitDisk(turn, { kind: 'commit', request, tickets: [], settled: [...settled, ...failed] });
    return;
  }
  noteGrants(turn, changes, flipped);
  for (const change of flipped) noteFlip(turn, change);
  updateUnreliableGrants(turn);
  awaitDisk(turn, {
    kind: 'commit',
    request,
    tickets: changes.map(({ ticket }) => ({
      ticket,
      revision: turn.state.grants.get(ticket)?.revision ?? 0,
    })),
    settled,
  });
}

/** Moves the ends of the leases under which tickets are granted. */
export function renewTickets(turn: Turn, renewals: readonly TicketCommit[]): void {
  const { grants } = turn.state;
  const newest = new Map(renewals.map((one) => [one.ticket, one]));
  turn.state = { ...turn.state, leases: new Map([...turn.state.leases, ...newest]) };
  const changes = [...newest.values()].filter((one) => isRenewalOf(grants.get(one.ticket), one));
  keepRenewals(
    turn,
    changes.map((change) => ticketChange(turn, change)),
  );
  noteGrants(turn, changes, new Set());
}

/** The change, or the renewal that has overtaken it. */
export function renewed({ leases }: EmbeddedState, change: TicketCommit): TicketCommit {
  const renewal = leases.get(change.ticket);
  return renewal !== undefined && isRenewalOf(change, renewal) ? renewal : change;
}

/** R6: a grant can wait in a paused daemon until its lease has ended, and another site holds the ticket. */
export function refusalWhenLate(
  state: EmbeddedState,
  change: TicketCommit,
  now: Instant,
): Problem | null {
  const { ticket, granted, stopAt, leaseUntil } = renewed(state, change);
  if (!granted || (stopAt ?? leaseUntil ?? Infinity) > now) return null;
  const message = `ticket ${ticket} is refused: its lease ended before the grant reached the cluster`;
  return problem('grant-too-late', message);
}

function noteGrants(
  turn: Turn,
  changes: readonly TicketCommit[],
  flipped: ReadonlySet<TicketCommit>,
): void {
  const grants = new Map(turn.state.grants);
  for (const change of changes) {
    const known = grants.get(change.ticket);
    grants.set(change.ticket, {
      granted: change.granted,
      stopAt: change.granted ? (change.stopAt ?? change.leaseUntil) : null,
      issuedAt: change.issuedAt,
      killAt: killAtAfter(change, known, flipped.has(change) ? turn.moment.now : undefined),
      isWithoutQuorum: change.isWithoutQuorum === true,
      term: change.term,
      declaredStopMs: change.granted ? declaredIn(turn, change) : (known?.declaredStopMs ?? null),
      revision: flipped.has(change) ? turn.state.disk.revision : (known?.revision ?? 0),
    });
  }
  turn.state = { ...turn.state, grants };
}

/** If shorter stops were reported after the ring began this renewal, its next renewal declares those. */
function declaredIn({ state }: Turn, { ticket, declaredStopMs }: TicketCommit): number | null {
  if (declaredStopMs === undefined) return null;
  const told = state.reportedStops.byTicket.get(ticket);
  return Math.min(declaredStopMs, told === undefined ? 0 : neededMs(told));
}

/** Stores a geo attribute, or begins or ends standby for a move; answers the request when that is on disk. */
export function storeAttribute(
  turn: Turn,
  request: number,
  change: { readonly ticket: string; readonly name: string; readonly value: string | null },
): void {
  const { ticket, name, value } = change;
  const stored =
    name === 'standby'
      ? standByForMove(turn, ticket, value === moveStandby.begin)
      : storeTickets(turn, [{ ticket, attributes: { [name]: value } }]);
  if (!stored.ok) {
    turn.effects.push({ kind: 'settle-attribute', request, failure: stored.error });
    return;
  }
  awaitDisk(turn, { kind: 'attribute', request, revision: turn.state.disk.revision });
}

/** Changes nothing if an operator has put the ticket into standby: that serves the move too. */
function standByForMove(turn: Turn, ticket: string, isOn: boolean): Result<null, Problem> {
  const stored = turn.state.cib.tickets.get(ticket);
  if (isOn && stored?.isGranted !== true) return err(notGranted(ticket));
  const isNeeded = isOn ? stored?.isStandby !== true : isForMove(stored?.attributes ?? new Map());
  if (!isNeeded) return ok(null);
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  const { level, event, ...more } = moveStandbyEvent(ticket, isOn);
  log(turn, level, event, more);
  const attributes = isOn ? { standby: 'true', [MOVE_MARK]: 'true' } : operatorStandby(false);
  return storeTickets(turn, [{ ticket, attributes }]);
}

/** Takes back grants that could not be written. Nothing was started under them yet. */
export function withdrawUnwrittenGrants(turn: Turn, failedRevision: number): void {
  const { grants, disk } = turn.state;
  const unwritten = [...grants].filter(
    ([, { granted, revision }]) =>
      granted && revision > disk.writtenRevision && revision <= failedRevision,
  );
  if (unwritten.length === 0) return;
  const changes = unwritten.map(([ticket]) => ({ ticket, attributes: { granted: 'false' } }));
  const stored = storeTickets(turn, changes);
  if (!stored.ok) return;
  const { revision } = turn.state.disk;
  const next = new Map(grants);
  for (const [ticket, grant] of unwritten)
    next.set(ticket, { ...grant, granted: false, stopAt: null, issuedAt: undefined, revision });
  turn.state = { ...turn.state, grants: next };
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
}

const isGranted = (turn: Turn, ticket: string): boolean =>
  turn.state.cib.tickets.get(ticket)?.isGranted === true;

/** The attributes that booth stores. A revoke or a new grant also ends the standby of a move. */
const ticketChange = (turn: Turn, change: TicketCommit): TicketChange => ({
  ticket: change.ticket,
  attributes: {
    ...(isMoveOver(turn, change) ? operatorStandby(false) : {}),
    granted: String(change.granted),
    owner: String(change.owner),
    expires: String(change.expiresEpochSecs),
    term: String(change.term),
    'booth-cfg-name': change.configName,
  },
});

function isMoveOver({ state }: Turn, { ticket, granted }: TicketCommit): boolean {
  const stored = state.cib.tickets.get(ticket);
  return stored !== undefined && isForMove(stored.attributes) && !(granted && stored.isGranted);
}

/** Reports a revoke at once; a grant is reported when it is on disk. */
function noteFlip(turn: Turn, { ticket, granted, term }: TicketCommit): void {
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  if (!granted) tellFlip(turn, { ticket, granted, term });
}

/** Reports the grants that were written to disk after revision `before`. */
export function tellWrittenGrants(turn: Turn, before: number): void {
  const { grants, disk } = turn.state;
  for (const [ticket, { granted, term, revision }] of grants)
    if (granted && revision > before && revision <= disk.writtenRevision)
      tellFlip(turn, { ticket, granted, term });
}

function tellFlip(
  turn: Turn,
  flip: { readonly ticket: string; readonly granted: boolean; readonly term: number },
): void {
  const { ticket, granted, term } = flip;
  const message = `ticket ${ticket} is ${granted ? 'granted' : 'revoked'} in the cluster`;
  log(turn, 'info', granted ? 'ticket-granted' : 'ticket-revoked', {
    message,
    fields: { ticket, term },
  });
  alertTicket(turn, flip);
}

/** `revokedAt`: the present time, if this commit changes the ticket. A grant without a lease has no deadline, nor has its revoke. */
function killAtAfter(
  change: TicketCommit,
  known: Grant | undefined,
  revokedAt: Instant | undefined,
): Instant | undefined {
  if (change.granted) return change.stopAt ?? change.leaseUntil ?? undefined;
  const hadLease = known?.stopAt !== null;
  return revokedAt !== undefined && hadLease ? (change.killAt ?? revokedAt) : known?.killAt;
}
