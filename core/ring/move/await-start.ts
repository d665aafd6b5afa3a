/** The last stage of a move, in which the target has the ticket and starts the resources. */
import type { SiteTicketReport } from '../report/member-report.ts';
import { isNeeded, isUp } from '../report/resource-report.ts';
import { awaitClients } from './await-clients.ts';
import type { KnownHolder, MoveFacts, MoveState, StartProgress } from './model.ts';
import { named } from './plan.ts';
import { end, setStepMessage, stay, type Decision } from './progress.ts';
import { byOthers } from './return-home.ts';
import { DOWN_MS_MAX } from './service-watch.ts';
import { isOverdue, tooLong, trouble, turnBack, watchTarget } from './turn-back.ts';

/** If no resource is expected to run, the cluster gets this much time to start some. */
const QUIET_MS = 5000;

/** Waits until all resources that the service needs run at the target. */
export function awaitStart(before: MoveState, facts: MoveFacts): Decision {
  const state = withFailCounts(withPlacedTerm(before, facts.holder), facts);
  const { to } = facts;
  const lost = lostAtTarget(state, facts);
  if (lost !== null) return lost;
  if (to.kind === 'mute')
    return end(setStepMessage(state, to.reason), facts, 'succeeded', to.reason);
  if (to.kind === 'silent') return watchTarget(state, facts);
  const { isHeldHere, resources } = to.ticket;
  // If only optional resources ran at home, they do not show what to expect.
  const expected = state.expected.filter((id) =>
    resources.every((one) => one.id !== id || isNeeded(one)),
  );
  const idle = resources.filter(
    (one) => isNeeded(one) && !isUp(one) && (expected.length === 0 || expected.includes(one.id)),
  );
  if (isHeldHere && idle.length === 0) return awaitClients(state, to.ticket, facts);
  // A cluster that tries again at once shows a start that has failed only in the fail count.
  const failed = idle.filter(
    ({ id, state: is, failures }) =>
      is === 'failed' || (failures?.count ?? 0) > (state.failCounts?.[id] ?? 0),
  );
  const final = idle.filter(({ isFinal }) => isFinal === true);
  const resourceText = (some: typeof idle): string =>
    some.map(({ id, state: is, reason }) => named(id, is === 'starting' ? '' : reason)).join(', ');
  if (isHeldHere && final.length > 0)
    return turnBack(state, facts, `${state.order.to} cannot run ${resourceText(final)}`);
  const isThrough = facts.nowMs >= state.stageSinceMs + QUIET_MS;
  const mayStayIdle = expected.length === 0 && idle.every(isLeftIdle);
  if (isHeldHere && mayStayIdle && isThrough) {
    return end(state, facts, 'succeeded', `not started there: ${resourceText(idle)}`);
  }
  const starting = startProgress(state, idle.length, facts);
  const updated = setStepMessage(
    { ...state, starting },
    `waiting for ${idle.length === 0 ? 'the cluster of that site' : resourceText(idle)}`,
  );
  if (isOverdue(updated, facts)) return tooLong(updated, facts);
  if (failed.length === 0) return watchCommits(updated, to.ticket, facts);
  // The failed attempt counts too. A second one may take as long, and the return would have to wait for it.
  const reason = `${state.order.to} cannot run ${resourceText(failed)}`;
  return trouble(updated, facts, reason, starting.sinceMs);
}

/** A holder passes on a database that cannot commit or must not run, but not during a move. The move therefore turns back after the same time. */
function watchCommits(state: MoveState, target: SiteTicketReport, facts: MoveFacts): Decision {
  const { obstacles, keeper, resources } = target;
  // The reason of a refusal is the first obstacle.
  const stall = obstacles.find(
    ({ code }) => code === 'database-stalled' || keeper?.declines === true,
  );
  const isAdvancing =
    keeper?.awaitsCatchUp === true || resources.some((one) => one.state === 'starting');
  if (stall === undefined || isAdvancing) return stay({ ...state, troubleSinceMs: null });
  const troubleSinceMs = state.troubleSinceMs ?? facts.nowMs;
  return facts.nowMs < troubleSinceMs + DOWN_MS_MAX
    ? stay({ ...state, troubleSinceMs })
    : turnBack(state, facts, `at ${state.order.to}, ${stall.message}`);
}

const startProgress = (
  { starting }: MoveState,
  count: number,
  { nowMs }: MoveFacts,
): StartProgress => (starting?.count === count ? starting : { count, sinceMs: nowMs });

/** The cluster has nothing more to do for it: it is stopped, or none of its instances is promoted. */
const isLeftIdle = ({ state, isUnpromoted }: SiteTicketReport['resources'][number]): boolean =>
  state === 'stopped' || isUnpromoted === true;

function withFailCounts(state: MoveState, { to }: MoveFacts): MoveState {
  if (state.failCounts !== undefined || !('ticket' in to)) return state;
  const counts = to.ticket.resources.map(({ id, failures }) => [id, failures?.count ?? 0] as const);
  return { ...state, failCounts: Object.fromEntries(counts) };
}

function withPlacedTerm(state: MoveState, holder: KnownHolder): MoveState {
  const isThere = holder.kind === 'site' && holder.address === state.order.to;
  return isThere && state.placedTerm === null ? { ...state, placedTerm: holder.term } : state;
}

/** Ends the move if the target held the ticket and has lost it; null: it has not. */
function lostAtTarget(state: MoveState, facts: MoveFacts): Decision | null {
  const { holder } = facts;
  const { order, placedTerm } = state;
  if (placedTerm === null || holder.kind === 'unknown' || holder.term < placedTerm) return null;
  if (holder.kind === 'nobody') return end(state, facts, 'nowhere', byOthers);
  if (holder.address === order.to) return null;
  return holder.address === order.from
    ? end(setStepMessage(state, '', true), facts, 'returned', `${order.to} has lost it`)
    : end(state, facts, 'elsewhere', holder.address);
}
