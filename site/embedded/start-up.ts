/**
 * Stops the resources of lost tickets first when the daemon starts. They may still run here while another site starts
 * them too. So they are probed before all others, and nothing is started until they have stopped or cannot be stopped.
 */
import type { Action, Transition } from '../../core/cluster/scheduler/host-plan.ts';
import {
  type Walk,
  actionsLeft,
  isDown,
  nextSteps,
} from '../../core/cluster/transition/walk-plan.ts';
import { undrained } from './drain-reason.ts';
import { type EmbeddedState, isHeldNow } from './state.ts';
import type { Turn } from './turn.ts';

/** Moves the probes of resources that must stop to the front of the plan. */
export function withUrgentProbesFirst(state: EmbeddedState, transition: Transition): Transition {
  if (!state.isStartingUp) return transition;
  const { actions } = transition;
  const isUrgent = (action: Action): boolean => isUrgentProbe(state, action);
  const rest = actions.filter((action) => !isUrgent(action));
  return { ...transition, actions: [...actions.filter(isUrgent), ...rest] };
}

/** The limit of running operations; urgent probes do not count. */
export const parallelLimit = (state: EmbeddedState, limit: number): number =>
  state.isStartingUp
    ? limit + state.walk.transition.actions.filter((one) => isUrgentProbe(state, one)).length
    : limit;

/** During the start-up: the plan without its starts and promotions. */
export function withoutStarts({ isStartingUp, walk }: EmbeddedState): Walk {
  if (!isStartingUp) return walk;
  const actions = walk.transition.actions.filter(
    ({ operation }) => operation !== 'start' && operation !== 'promote',
  );
  return { ...walk, transition: { ...walk.transition, actions } };
}

/**
 * Ends the start-up once all resources of lost tickets have stopped, or nothing can stop them. If the site holds another ticket,
 * it is enough that the stops have begun, because a slow one must not keep the service of that ticket down.
 */
export function updateStartUp(turn: Turn): void {
  const { state } = turn;
  if (!state.isStartingUp) return;
  const mayOverlap =
    [...state.cib.tickets.keys()].some((ticket) => isHeldNow(state, ticket)) &&
    !actionsLeft(state.walk).some((action) => isUrgentProbe(state, action));
  const isOver = [...state.drains.values()].every(
    ({ waitingFor }) =>
      (mayOverlap && waitingFor.some((resource) => isStopping(state, resource))) ||
      undrained(state, waitingFor).every(({ isBlocked }) => isBlocked),
  );
  if (isOver || isIdle(state)) turn.state = { ...state, isStartingUp: false };
}

const isStopping = ({ underWay }: EmbeddedState, resource: string): boolean =>
  [...underWay.values()].some(
    (one) => one.resource === resource && one.action !== null && isDown(one.action),
  );

/** No operation runs, and none can be started: resources that still run will not stop. */
const isIdle = (state: EmbeddedState): boolean =>
  state.underWay.size === 0 &&
  nextSteps(withoutStarts(state), [], Number.MAX_SAFE_INTEGER).run.length === 0;

const isUrgentProbe = (
  state: EmbeddedState,
  { operation, intervalMs, resource }: Action,
): boolean =>
  operation === 'monitor' &&
  intervalMs === 0 &&
  (state.ticketsByResource.get(resource) ?? []).some((ticket) => !isHeldNow(state, ticket));
