/**
 * The host shuts down. All resources stop in their order, while the site still holds its tickets. Each ticket goes to
 * another site once nothing runs under it here any more. If a resource does not stop, the site keeps the ticket, and its
 * lease protects the resource until the host is down.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import { problem, type Problem } from '../../core/base/problem.ts';
import { stillActive } from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { sceneOf } from '../../core/cluster/scheduler/host-state.ts';
import { isForMove } from '../../core/ring/member/geo-attributes.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import type { Moment } from './contract.ts';
import { type EmbeddedState, scheduleContextOf } from './state.ts';
import { type Turn, emit, log } from './turn.ts';
import { heldWithLease } from './unguarded.ts';

/** Begins to stop all resources. */
export function beginLeaving(turn: Turn): void {
  if (turn.state.leaving !== null || turn.state.shutdown !== null) return;
  turn.state = { ...turn.state, leaving: { givenAway: [], isDone: false } };
  turn.isPlanStale = true;
  const message =
    'this host is shutting down: stopping all resources, then giving the tickets to other sites';
  log(turn, 'warning', 'leaving', { message });
}

/** Gives away the tickets under which nothing runs any more, and reports when no stop is left to wait for. */
export function advanceLeaving(turn: Turn): void {
  const { leaving } = turn.state;
  if (leaving === null || leaving.isDone) return;
  const held = [...heldWithLease(turn.state), ...beingMoved(turn.state)].filter(
    (ticket) => !leaving.givenAway.includes(ticket),
  );
  const tickets = idleOf(turn, held);
  if (tickets.length > 0)
    emit(turn, { kind: 'give-up', tickets, reason: 'its host is shutting down' });
  const isDone = nextLeavingAt(turn.state, turn.moment) === null;
  turn.state = {
    ...turn.state,
    leaving: { givenAway: [...leaving.givenAway, ...tickets], isDone },
  };
  if (isDone) emit(turn, { kind: 'change', change: { kind: 'left' } });
}

/** Their move may not get as far as the revoke before this daemon ends, and the other sites would then wait for the lease. */
const beingMoved = ({ grants, cib }: EmbeddedState): readonly string[] =>
  [...grants].flatMap(([ticket, { granted, stopAt }]) => {
    const known = cib.tickets.get(ticket);
    const isMoved = known?.isStandby === true && isForMove(known.attributes);
    return granted && stopAt !== null && isMoved ? ticket : [];
  });

/** An agent that still runs so long after its timeout waits for a dead disk: not even KILL ends it. */
const HUNG_AFTER_MS = 15_000;

/** When the last operation has ended, or hangs; null: no other operation runs, or the host does not shut down. */
export function nextLeavingAt(
  { leaving, underWay }: EmbeddedState,
  { now, epochMs }: Moment,
): Instant | null {
  if (leaving === null || leaving.isDone) return null;
  const spans = [...underWay.values()].map(
    ({ begunEpochMs, timeoutMs }) => begunEpochMs + timeoutMs + HUNG_AFTER_MS - epochMs,
  );
  const leftMs = Math.max(0, ...spans);
  return leftMs > 0 ? after(now, leftMs) : null;
}

/** The tickets under which nothing runs here. */
function idleOf({ state, moment }: Turn, tickets: readonly string[]): readonly string[] {
  const busy = new Set([...state.underWay.values()].map(({ resource }) => resource));
  const chainsOf = (ticket: string) => state.dependents.get(ticket) ?? [];
  const quiet = tickets.filter(
    (ticket) => !chainsOf(ticket).some((chain) => chain.some((one) => busy.has(one.primitive.id))),
  );
  if (quiet.length === 0) return [];
  const scene = sceneOf(state.cib, scheduleContextOf(state, moment.epochMs));
  return quiet.filter((ticket) => stillActive(scene, chainsOf(ticket)).length === 0);
}

/** Why a grant is refused; null: it is accepted. Renewals are always accepted. */
export function refusalWhileLeaving({ state }: Turn, change: TicketCommit): Problem | null {
  const isNew = state.cib.tickets.get(change.ticket)?.isGranted !== true;
  if (state.leaving === null || !change.granted || !isNew) return null;
  return problem('host-stopping', `ticket ${change.ticket} is refused: this host is shutting down`);
}
