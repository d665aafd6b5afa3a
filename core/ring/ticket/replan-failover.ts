/** Plans the election by which a ticket that lost its holder gets a new one. */
import { isSite, type Turn, change } from './turn.ts';
import { electionAfterSilence, promiseEnd } from './takeover-times.ts';

/**
 * Plans an election after all promises have expired, and a little later than sites that saw the loss
 * itself. A ticket that was revoked or never granted waits for an operator instead (R15).
 */
export function planFailover(turn: Turn): void {
  const { state, context } = turn;
  const { now, config, self } = context;
  if (state.holder.kind !== 'member' || !isSite(context) || config.mode === 'manual') return;
  const at = electionAfterSilence(promiseEnd(state, now), context, 2 * config.timeoutMs);
  const reason = state.holder.id === self.id ? 'reacquire' : 'ticket-lost';
  change(turn, {
    role: state.role === 'init' ? 'follower' : state.role,
    plannedElection: { at, reason },
  });
}
