/** Kills resources whose stop has not ended at the deadline. The guard does the same, so either of the two processes may fail (R14). */
import { earliest, type Instant } from '../../core/base/instant.ts';
import { cleanUp } from './configuration.ts';
import type { EmbeddedInput } from './contract.ts';
import { guardedLists, guardStopsOf } from './guard-stops.ts';
import { isHeldNow, killAtOf, type Draining, type EmbeddedState } from './state.ts';
import { emit, log, type Turn } from './turn.ts';

/** null: the ticket has no deadline, or its kill has begun. */
function dueAt(state: EmbeddedState, ticket: string, { kill }: Draining): Instant | null {
  const killAt = killAtOf(state, ticket);
  return killAt === undefined || kill?.at === killAt || guardedLists(state, ticket).length === 0
    ? null
    : killAt;
}

export const nextKillAt = (state: EmbeddedState): Instant | null =>
  earliest([...state.drains].map(([ticket, draining]) => dueAt(state, ticket, draining)));

export function killAtDeadline(turn: Turn): void {
  for (const [ticket, draining] of turn.state.drains) {
    const killAt = dueAt(turn.state, ticket, draining);
    if (killAt === null || killAt > turn.moment.now) continue;
    setKill(turn, ticket, { ...draining, kill: { at: killAt, ended: [] } });
    emit(turn, {
      kind: 'kill',
      ticket,
      killAt,
      stops: guardStopsOf(turn.state, guardedLists(turn.state, ticket)).flat(),
    });
  }
}

/** A kill counts as a successful stop, also for a resource whose planned stop has failed. */
export function noteKilled(
  turn: Turn,
  { ticket, killAt, resources }: Extract<EmbeddedInput, { kind: 'killed' }>,
): void {
  if (resources.length === 0) return;
  log(turn, 'warning', 'resources-killed', {
    message: `killed ${resources.join(', ')}, because the lease of ticket ${ticket} has ended`,
    fields: { ticket, resources },
  });
  const draining = turn.state.drains.get(ticket);
  if (draining?.kill?.at === killAt)
    setKill(turn, ticket, { ...draining, kill: { at: killAt, ended: resources } });
  // If the ticket has returned meanwhile, the cluster would take them for running.
  for (const { resource, isBlocked } of turn.state.walk.transition.resources)
    if (resources.includes(resource) && (isBlocked || isHeldNow(turn.state, ticket)))
      cleanUp(turn, resource);
}

function setKill(turn: Turn, ticket: string, draining: Draining): void {
  turn.state = { ...turn.state, drains: new Map(turn.state.drains).set(ticket, draining) };
}
