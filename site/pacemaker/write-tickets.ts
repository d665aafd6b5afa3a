/**
 * Writes tickets with `cibadmin`, many at once. Changes that arrive during a write are combined in the next one. After a
 * write the cluster is queried: its answer is the outcome. A slow write delays only its own tickets (R13). A revoke
 * waits for nothing: it cancels a write that grants its ticket, and the other tickets of that write are written again
 * (R6). If `cibadmin` rejects a write, `crm_ticket` writes each ticket separately.
 */
import { type Instant, after, later } from '../../core/base/instant.ts';
import { unreachable } from '../../core/base/assert.ts';
import type { Problem, Result } from '../../core/base/problem.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import {
  readArguments,
  readStored,
  removeArguments,
  writeArguments,
  writeText,
} from './cibadmin-tickets.ts';
import {
  commitArguments,
  failureOf,
  notAsTold,
  queryArguments,
  readQuery,
  type StoredTicket,
  type TicketsInCluster,
  type ToolExit,
} from './crm-ticket-arguments.ts';
import { isClusterUnavailable, isToolMissing, rulesRefused } from './lease-enforcement.ts';
import { leaseEndsFor, newlyLeased, rulesFor, rulesInForce } from './lease-ends.ts';
import { type ClusterNode, leasesArguments, readLeases } from './node-lease.ts';
import { runInTurn } from './queue.ts';
import {
  callOff,
  limitOf,
  noteWritten,
  replaced,
  settleWrite,
  writeLater,
} from './write-outcome.ts';
import {
  type Flight,
  type PacemakerState,
  type Write,
  flyingTickets,
  isGrantedThere,
  isUnderWay,
  ticketIn,
} from './state.ts';
import {
  type Turn,
  changeTicket,
  log,
  logNotEnforced,
  noteStored,
  noteTicket,
  run,
} from './turn.ts';

/** After this time the next write starts beside a running one. */
const SLOW_MS = 250;
/** Limit of writes that run at once; revokes do not count. */
const FLIGHTS_MAX = 8;
/** Up to this number, grants and revokes are written with crm_ticket if cibadmin would cause an election. */
const ONE_BY_ONE_MAX = 8;

/** Takes a grant, revoke or renewal. `startWrites` writes it, together with others. */
export function commitTicket(turn: Turn, change: TicketCommit, request: number | null): void {
  const { ticket, granted } = change;
  const { waiting, held: before, isGone, loggedChange } = ticketIn(turn.state, ticket);
  if (waiting !== null) settleWrite(turn, waiting, replaced(ticket));
  if (!granted) callOff(turn, ticket);
  // A renewal does not grant the ticket again: if an operator has revoked it in the cluster, it stays revoked.
  const held = granted ? before : null;
  const isDecided = held === null;
  const isNewGrant = granted && isDecided && !isGrantedThere(turn.state, ticket);
  changeTicket(turn, ticket, {
    held,
    newest: change,
    waiting: { change, isDecided, isNewGrant, request },
    isGone: isGone && !granted,
    // The ring has revoked it as well: nobody should be told any more to grant it there.
    loggedChange: !granted && loggedChange === 'revoked' ? '' : loggedChange,
  });
}

/** Writes a held ticket and its lease rules again; grants it only if the cluster `isForgotten` about it. */
export function storeAgain(turn: Turn, ticket: string, isForgotten: boolean): void {
  const { held, newest, waiting } = ticketIn(turn.state, ticket);
  if (held === null || waiting !== null) return;
  if (isForgotten) {
    logForgotten(turn, ticket);
    changeTicket(turn, ticket, { held: null });
  }
  commitTicket(turn, newest ?? held, null);
}

function logForgotten(turn: Turn, ticket: string): void {
  const message = `granting ${ticket} in the cluster again: this site holds it, but its cluster has forgotten it`;
  const fields = { ticket, state: 'forgotten' };
  log(turn, 'warning', 'ticket-changed-in-cluster', { message, fields });
}

/** The changes that nothing delays. While old rules are deleted no ticket is granted: its new rules would go too. */
function readyWrites(state: PacemakerState): readonly Write[] {
  const writes: Write[] = [];
  state.tickets.forEach(({ waiting }) => waiting !== null && writes.push(waiting));
  if (writes.length === 0) return writes;
  const flying = flyingTickets(state);
  const isRemoving = isUnderWay(state, 'remove');
  return writes.filter(
    ({ change: { ticket, granted }, isDecided }) =>
      !flying.has(ticket) && !(isRemoving && isDecided && granted),
  );
}

/** When `startWrites` has something to do; null: when a running write has ended. */
export function nextWriteAt(state: PacemakerState, now: Instant): Instant | null {
  const ready = readyWrites(state);
  if (ready.length === 0) return null;
  return ready.some(({ change }) => !change.granted) ? now : nextGrantAt(state, now);
}

function nextGrantAt({ underWay }: PacemakerState, now: Instant): Instant | null {
  const slowAt = [...underWay.values()].flatMap((task) =>
    task.kind === 'write' && task.ticket === null ? after(task.startedAt, SLOW_MS) : [],
  );
  return slowAt.length < FLIGHTS_MAX ? slowAt.reduce(later, now) : null;
}

/** Starts to write the changes that wait: revokes at once, grants and renewals when others are written or slow. */
export function startWrites(turn: Turn): void {
  const { state, moment } = turn;
  const ready = readyWrites(state);
  const isFree = nextGrantAt(state, moment.now) === moment.now;
  const grants = isFree ? ready.filter(({ change }) => change.granted) : [];
  // Renewals are written separately, so that they do not wait for the preparations of a grant.
  for (const writes of [
    ready.filter(({ change }) => !change.granted),
    grants.filter(({ isDecided }) => isDecided),
    grants.filter(({ isDecided }) => !isDecided),
  ]) {
    if (writes.length === 0) continue;
    for (const { change } of writes) changeTicket(turn, change.ticket, { waiting: null });
    prepare(turn, beginFlight(turn, writes, null));
  }
}

const beginFlight = (turn: Turn, writes: readonly Write[], ticket: string | null): Flight => ({
  kind: 'write',
  ticket,
  writes,
  startedAt: turn.moment.now,
  limitAt: limitOf(turn, writes),
  stage: 'store',
  refusal: null,
});

function prepare(turn: Turn, flight: Flight): void {
  if (turn.state.isCibadminMissing) writeOneByOne(turn, flight);
  else if (newlyLeased(turn, flight.writes).length === 0) store(turn, flight, []);
  else run(turn, { ...flight, stage: 'nodes' }, leasesArguments);
}

function store(turn: Turn, flight: Flight, nodes: readonly ClusterNode[]): void {
  const tickets = isOneByOne(turn, flight) ? [] : flight.writes;
  const ends = leaseEndsFor(turn, flight.writes, nodes);
  if (tickets.length + ends.rules.length === 0) return confirm(turn, flight);
  const input = writeText(tickets, ends, Math.floor(turn.moment.epochMs / 1000));
  run(turn, { ...flight, stage: 'store' }, writeArguments, { input });
}

/** Whether `crm_ticket` writes these tickets in any case, and `cibadmin` only their lease rules. */
const isOneByOne = ({ state }: Turn, { writes }: Flight): boolean =>
  state.isStatusGuarded && writes.filter(({ isDecided }) => isDecided).length <= ONE_BY_ONE_MAX;

/** A step of the write has ended. */
export function continueWrite(turn: Turn, flight: Flight, exit: ToolExit, callId: number): void {
  const { ticket, stage, writes } = flight;
  switch (stage) {
    case 'nodes': {
      const leases = readLeases(exit);
      if (leases.ok) return store(turn, flight, leases.value.nodes);
      return isToolMissing(exit) ? refuse(turn, flight, exit) : fail(turn, flight, exit);
    }
    case 'store':
      noteWritten(turn, writes);
      if (exit.code === 0) return confirm(turn, { ...flight, refusal: null });
      if (ticket !== null || isClusterUnavailable(exit)) return fail(turn, flight, exit);
      // Somebody may have deleted a resource, so it is tried once more with rules for the newest constraints.
      if (flight.refusal !== null || isToolMissing(exit) || ruledTickets(turn, flight).length === 0)
        return refuse(turn, flight, exit);
      return run(turn, { ...flight, stage: 'read-again', refusal: exit }, readArguments);
    case 'read-again': {
      const stored = readStored(exit);
      if (!stored.ok) return fail(turn, flight, exit);
      noteStored(turn, stored.value, callId);
      return prepare(turn, flight);
    }
    case 'remove-rules':
      return exit.code === 0 ? writeOneByOne(turn, flight) : fail(turn, flight, exit);
    case 'confirm': {
      noteEnds(turn, writes);
      if (ticket !== null) {
        const found = readQuery(ticket, exit);
        if (found.ok) noteTicket(turn, ticket, found.value);
        return concludeAll(turn, writes, found);
      }
      const stored = readStored(exit);
      if (stored.ok) noteStored(turn, stored.value, callId);
      return concludeAll(turn, writes, stored);
    }
    default:
      return unreachable(stage);
  }
}

function fail(turn: Turn, { ticket, stage, writes }: Flight, exit: ToolExit): void {
  for (const write of writes) {
    const alone = `crm_ticket -t ${ticket ?? ''} ${write.change.granted ? '-g' : '-r'}`;
    const command = ticket === null ? `cibadmin ${options[stage]}` : alone;
    settleWrite(turn, write, failureOf(command, exit));
  }
}

const options = {
  nodes: '--query',
  store: '--modify',
  'read-again': '--query',
  'remove-rules': '--delete-all',
  confirm: '--query',
};

const ruledTickets = (turn: Turn, { writes }: Flight): readonly string[] =>
  writes.flatMap(({ change }) => (rulesFor(turn, change).length > 0 ? change.ticket : []));

/**
 * The cluster rejects the change even with the newest rules. The old rules must be deleted, or they would stop the
 * resources while the ticket is held.
 */
function refuse(turn: Turn, flight: Flight, refusal: ToolExit): void {
  turn.state.isCibadminMissing = isToolMissing(refusal);
  const ruled = isToolMissing(refusal) ? [] : ruledTickets(turn, flight);
  const args = removeArguments([{ rules: ruled.flatMap((ticket) => rulesInForce(turn, ticket)) }]);
  const refused = { ...flight, refusal };
  if (args === null) writeOneByOne(turn, refused);
  else run(turn, { ...refused, stage: 'remove-rules' }, args);
}

/** Has `crm_ticket` write each ticket that the cluster does not store like this already. */
function writeOneByOne(turn: Turn, flight: Flight): void {
  const { writes, refusal } = flight;
  const ruled = refusal === null || isToolMissing(refusal) ? [] : ruledTickets(turn, flight);
  if (refusal !== null && ruled.length > 0) {
    const lack = rulesRefused(failureOf('cibadmin --modify', refusal));
    const isKnown = [...turn.state.tickets.values()].some((ticket) => ticket.lack !== null);
    if (!isKnown) logNotEnforced(turn, lack);
    for (const ticket of ruled) changeTicket(turn, ticket, { lack });
  }
  for (const write of writes) {
    const { ticket } = write.change;
    if (isStored(turn, write, refusal !== null)) {
      const isUnwritten = turn.state.isCibadminMissing;
      conclude(turn, { ...write, isUnwritten }, ticketThere(turn, ticket));
      continue;
    }
    const args = commitArguments(write.change, !write.isDecided);
    runInTurn(turn, beginFlight(turn, [write], ticket), args);
  }
}

const ticketThere = ({ state }: Turn, ticket: string): StoredTicket | null =>
  state.stored?.tickets.get(ticket) ?? null;

/**
 * Whether a renewal leaves nothing to write or to ask after its dates are stored. Without `cibadmin` there are none: one
 * `crm_ticket` for each ticket and renewal would keep the host too busy to renew many.
 */
function isStored(turn: Turn, { change, isDecided }: Write, isRefused: boolean): boolean {
  const { isCibadminMissing, isStatusGuarded } = turn.state;
  const found = ticketThere(turn, change.ticket);
  const isDated =
    !isRefused &&
    ticketIn(turn.state, change.ticket).lack === null &&
    (!isStatusGuarded || rulesFor(turn, change).length > 0);
  return (
    !isDecided &&
    (isDated || isCibadminMissing) &&
    found?.isGrantKnown === true &&
    found.owner === change.owner &&
    found.term === change.term
  );
}

/** Asks the cluster for the outcome, unless `cibadmin` has stored only dates. */
function confirm(turn: Turn, flight: Flight): void {
  const confirming = { ...flight, stage: 'confirm' } as const;
  if (flight.ticket !== null)
    return run(turn, confirming, queryArguments(flight.ticket), { tool: 'crm_ticket' });
  const isRenewed = flight.writes.every((write) => isStored(turn, write, false));
  if (!isRenewed && !isOneByOne(turn, flight)) return run(turn, confirming, readArguments);
  noteEnds(turn, flight.writes);
  writeOneByOne(turn, flight);
}

/** The new lease ends are in the cluster, even if the rest of the write fails, so older ones must not be restored. */
function noteEnds(turn: Turn, writes: readonly Write[]): void {
  for (const { change } of writes) {
    const isHeld = ticketIn(turn.state, change.ticket).held !== null;
    if (change.granted && isHeld) changeTicket(turn, change.ticket, { held: change });
  }
}

/** Decides the outcomes by the cluster's answer: the exit code of a tool does not prove that a change is stored. */
function concludeAll(
  turn: Turn,
  writes: readonly Write[],
  found: Result<TicketsInCluster, Problem>,
): void {
  for (const write of writes) {
    if (!found.ok) settleWrite(turn, write, found.error);
    else conclude(turn, write, found.value.tickets.get(write.change.ticket) ?? null);
  }
}

function conclude(turn: Turn, write: Write, stored: StoredTicket | null): void {
  const { change, isDecided } = write;
  if (change.granted && !isDecided && stored?.isGrantKnown !== true) {
    // The whole cluster was restarted after the grant, and has forgotten it.
    logForgotten(turn, change.ticket);
    return writeLater(turn, { ...write, isDecided: true, isNewGrant: true });
  }
  const failure = isDecided ? notAsTold(change, stored) : null;
  // The ring may have granted the ticket again while its revoke was written.
  const isGone = ticketIn(turn.state, change.ticket).waiting?.change.granted !== true;
  if (failure === null)
    changeTicket(turn, change.ticket, change.granted ? { held: change } : { isGone });
  settleWrite(turn, write, failure);
}
