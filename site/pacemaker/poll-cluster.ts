/**
 * Reads the state of the cluster regularly, as somebody may have changed it: reports tickets that others have granted or
 * revoked there, and repairs the lease rules.
 */
import { after, earlier } from '../../core/base/instant.ts';
import { ok, type Problem, type Result } from '../../core/base/problem.ts';
import { hasLeaseRules, leaseAttributeOf } from '../../core/cluster/cib/edit/lease-end.ts';
import { element } from '../../core/cluster/xml/element.ts';
import {
  readStored,
  removeArguments,
  writeArguments,
  writeText,
  type Removal,
  type StoredTickets,
} from './cibadmin-tickets.ts';
import {
  queryArguments,
  readQuery,
  type TicketsInCluster,
  type ToolExit,
} from './crm-ticket-arguments.ts';
import { changedThere, changeText, type ExternalChange } from './external-change.ts';
import { isToolMissing, whyNotEnforced } from './lease-enforcement.ts';
import { areRulesInForce, leaseEndOf, needsRules, outdatedRules } from './lease-ends.ts';
import { datedRules, leftRules } from './lease-rule.ts';
import {
  isDatedSo,
  leaseEndsPath,
  leasesArguments,
  missingReferences,
  readLeases,
  type NodeLeases,
  dateText,
} from './node-lease.ts';
import {
  type Load,
  type PacemakerState,
  type Parsed,
  isUnderWay,
  settledSince,
  ticketIn,
} from './state.ts';
import { type Turn, changeTicket, log, logNotEnforced, run } from './turn.ts';
import { isSeatLost, lookArguments } from './seat.ts';
import { storeAgain } from './write-tickets.ts';

/** The ring has these tickets, and asks what the cluster knows of them. */
export function loadTickets(turn: Turn, load: Load): void {
  for (const ticket of load.tickets) changeTicket(turn, ticket, { isInRing: true });
  look(turn, load);
}

/** Changes of tickets that were removed from the ring are not reported. */
export function followTickets(turn: Turn, tickets: readonly string[]): void {
  for (const ticket of turn.state.tickets.keys()) {
    if (tickets.includes(ticket)) continue;
    changeTicket(turn, ticket, { isInRing: false, isGone: false, loggedChange: '', lack: null });
  }
}

/** Looks if it is time, and no look is under way. */
export function lookIfDue(turn: Turn): void {
  const { state, moment } = turn;
  if (state.lookAt !== null && state.lookAt <= moment.now && !isLooking(state)) look(turn, null);
}

/** While a look is under way, the next one waits for its end. */
export const isLooking = (state: PacemakerState): boolean =>
  isUnderWay(state, 'look', 'query', 'leases');

function look(turn: Turn, load: Load | null): void {
  turn.state.lookAt = after(turn.moment.now, turn.state.lookEveryMs);
  run(
    turn,
    { kind: 'look', load },
    lookArguments(turn.state, load === null ? [] : [leaseEndsPath]),
  );
}

/** Not a whole number of seconds, which the interval of the renewals may be. */
const REPEAT_MS = 700;

/**
 * A poll says nothing about a ticket that is written meanwhile. Renewals are regular too, so they could coincide with every
 * poll. One repetition in each interval moves the polls away from them.
 */
function repeatIfOutdated({ state, moment: { now } }: Turn, callId: number): void {
  const { lookAt, lookEveryMs, repeatedAt, tickets } = state;
  if (lookAt === null || (repeatedAt !== null && now < after(repeatedAt, lookEveryMs))) return;
  const isSettled = settledSince(state, callId);
  if ([...tickets].every(([name, { held }]) => held === null || isSettled(name))) return;
  state.lookAt = earlier(lookAt, after(now, REPEAT_MS));
  state.repeatedAt = now;
}

const parsedBefore = <Found>(
  last: Parsed<Found> | null,
  exit: ToolExit,
): Result<Found, never> | null =>
  exit.code === 0 && exit.stdout === last?.text ? ok(last.found) : null;

export function endLook(turn: Turn, load: Load | null, exit: ToolExit, callId: number): void {
  const { state } = turn;
  const stored = parsedBefore(state.looked, exit) ?? readStored(exit);
  state.isCibadminMissing = isToolMissing(exit);
  // If the cluster does not answer at the moment, it still has the known rules: nothing is missing.
  if (stored.ok || isToolMissing(exit) || state.stored === null) {
    const lack = whyNotEnforced(state.isLeaseEnforced, exit, stored);
    if (lack !== null && lack.message !== state.notEnforced?.message) logNotEnforced(turn, lack);
    state.notEnforced = lack;
  }
  if (!stored.ok) {
    if (load !== null || state.isCibadminMissing)
      run(turn, { kind: 'query', load }, queryArguments(null), { tool: 'crm_ticket' });
    return;
  }
  if (isSeatLost(turn, stored.value.seat)) return;
  state.looked = { text: exit.stdout, found: stored.value };
  state.stored = stored.value;
  repeatIfOutdated(turn, callId);
  compare(turn, callId);
  const { constraints } = stored.value;
  if (load !== null) settleLoad(turn, load, ok({ tickets: withDates(stored.value, exit) }));
  if (!hasLeaseRules(constraints) && ruledTickets(turn, callId).length === 0) return;
  if (state.isStatusGuarded) repairLeases(turn, datedRules(constraints), callId);
  else run(turn, { kind: 'leases', since: callId }, leasesArguments);
}

/** The answer of `crm_ticket`. The constraints stay as they were seen last. */
export function endQuery(turn: Turn, load: Load | null, exit: ToolExit, callId: number): void {
  const found = parsedBefore(turn.state.queried, exit) ?? readQuery(null, exit);
  if (found.ok) {
    turn.state.queried = { text: exit.stdout, found: found.value };
    const none = { constraints: element('constraints'), byLease: new Map(), seat: null };
    const before = turn.state.stored ?? none;
    turn.state.stored = { ...before, ...found.value };
    compare(turn, callId);
  }
  settleLoad(turn, load, found);
}

/**
 * Adds the dates at which the cluster stops the resources. Where rules contain the date, a renewal writes nothing else, so
 * they also know the newest end of a lease.
 */
function withDates(
  { tickets, constraints, byLease }: StoredTickets,
  exit: ToolExit,
): TicketsInCluster['tickets'] {
  const inRules = datedRules(constraints).ends;
  const inStatus = readLeases(exit);
  return new Map(
    [...tickets].map(([name, ticket]) => {
      const id = leaseAttributeOf(name);
      const ruleEndMs = inRules.get(id) ?? 0;
      // A date may be left over after its rules were deleted.
      const isRuled = hasLeaseRules(byLease.get(id) ?? element('constraints'));
      const statusEndMs = isRuled && inStatus.ok ? (inStatus.value.ends.get(id) ?? 0) : 0;
      const stopAtEpochMs = Math.max(ruleEndMs, statusEndMs);
      const expiresEpochSecs = Math.max(ticket.expiresEpochSecs ?? 0, ruleEndMs / 1000);
      const renewed = ruleEndMs > 0 ? { ...ticket, expiresEpochSecs } : ticket;
      return [name, stopAtEpochMs > 0 ? { ...renewed, stopAtEpochMs } : renewed];
    }),
  );
}

function settleLoad(
  { state }: Turn,
  load: Load | null,
  found: Result<TicketsInCluster, Problem>,
): void {
  if (load === null) return;
  const known = (tickets: TicketsInCluster['tickets']): TicketsInCluster['tickets'] =>
    new Map([...tickets].filter(([ticket]) => state.tickets.has(ticket)));
  const loaded = found.ok ? ok(known(found.value.tickets)) : found;
  const answer = { kind: 'settle-load', request: load.request, loaded } as const;
  state.answers = [...state.answers, answer];
}

/**
 * Compares the answer to the call `callId` with the ring, logs differences, and deletes outdated lease rules. Tickets that
 * were written since are left to the next look.
 */
export function compare(turn: Turn, callId: number): void {
  const { state } = turn;
  const isSettled = settledSince(state, callId);
  const removals: Removal[] = [];
  for (const [name, { isInRing }] of state.tickets) {
    if (!isSettled(name)) continue;
    if (isInRing && !compareTicket(turn, name)) continue;
    removals.push(...outdatedRules(turn, name));
  }
  remove(turn, removals);
}

/** False: the cluster has forgotten the ticket, which is granted again. */
function compareTicket(turn: Turn, name: string): boolean {
  const { held, isGone: wasGone, lack } = ticketIn(turn.state, name);
  const isHeld = held !== null;
  const found = turn.state.stored?.tickets.get(name) ?? null;
  if (isHeld && found?.isGrantKnown !== true) {
    storeAgain(turn, name, true);
    return false;
  }
  const isGone = wasGone || (!isHeld && found?.granted !== true);
  logChange(turn, name, changedThere({ isHeld, isGone }, found));
  const isRepaired = lack !== null && areRulesInForce(turn, name);
  changeTicket(turn, name, { isGone, ...(isRepaired ? { lack: null } : {}) });
  return true;
}

/** Logs each change once. */
function logChange(turn: Turn, ticket: string, state: ExternalChange): void {
  if (ticketIn(turn.state, ticket).loggedChange === state) return;
  changeTicket(turn, ticket, { loggedChange: state });
  const line = { message: changeText(ticket, state), fields: { ticket, state } };
  log(turn, state === '' ? 'info' : 'warning', 'ticket-changed-in-cluster', line);
}

/** Deletes lease rules, unless others are being deleted: then the next look does it. */
function remove(turn: Turn, removals: readonly Removal[]): void {
  const args = removeArguments(removals);
  if (args !== null && !isUnderWay(turn.state, 'remove')) run(turn, { kind: 'remove' }, args);
}

/** Held tickets that need lease rules, and were not written since the call. */
function ruledTickets(turn: Turn, since: number): readonly string[] {
  const isSettled = settledSince(turn.state, since);
  return [...turn.state.tickets].flatMap(([ticket, { lack }]) =>
    isSettled(ticket) && lack === null && needsRules(turn, ticket) ? ticket : [],
  );
}

/**
 * Repairs the lease rules: for resources that were tied to a held ticket since its last renewal, after somebody has
 * restored older rules, and for nodes that have joined since. It also deletes rules of tickets that have left the ring.
 */
export function repairLeases(turn: Turn, leases: NodeLeases, since: number): void {
  const { state, moment } = turn;
  if (state.stored === null) return;
  repeatIfOutdated(turn, since);
  const ruled = ruledTickets(turn, since);
  for (const ticket of ruled) {
    const { held } = ticketIn(state, ticket);
    const isDated = held === null || isDatedSo(leases, ticket, leaseEndOf(turn, held));
    if (!isDated && state.isStatusGuarded) logIfExpired(turn, ticket, leases);
    if (!isDated || !areRulesInForce(turn, ticket)) storeAgain(turn, ticket, false);
  }
  const references = missingReferences(leases.nodes, ruled);
  if (references.length > 0) {
    const input = writeText([], { rules: [], status: references }, 0);
    run(turn, { kind: 'repair' }, writeArguments, { input });
  }
  const { constraints, tickets } = state.stored;
  const granted = [...tickets].flatMap(([name, one]) => (one.granted ? [name] : []));
  const known = { ring: state.tickets.keys(), granted };
  remove(turn, [{ rules: leftRules(constraints, known, leases, moment.epochMs) }]);
}

/** Where the date is part of the configuration, whoever restores an older configuration restores an older date. */
function logIfExpired(turn: Turn, ticket: string, { ends }: NodeLeases): void {
  const { held } = ticketIn(turn.state, ticket);
  const storedMs = ends.get(leaseAttributeOf(ticket)) ?? Infinity;
  const { epochMs } = turn.moment;
  if (held === null || storedMs > epochMs || leaseEndOf(turn, held) <= epochMs) return;
  const message = `the cluster has an expired end of the lease of ${ticket} (${dateText(storedMs)}), probably because an older configuration was pushed or restored, so it may have stopped the resources; the date is corrected now, and they start again. "geo cluster cib-push FILE" keeps the date`;
  log(turn, 'warning', 'lease-end-outdated', { message, fields: { ticket } });
}
