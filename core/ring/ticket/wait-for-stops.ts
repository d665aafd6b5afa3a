/**
 * A grant waits until the other sites have stopped what ran there under the ticket (R9). A site that still stops resources
 * says so with its acks, and once more when that has changed. The new leader renews its lease every `timeout` meanwhile,
 * so it soon learns of a message that was lost. Failovers do not wait: there the lease has left time for the stops (R19).
 */
import { type Instant, after, later } from '../../base/instant.ts';
import type { OutgoingMessage } from './effect.ts';
import type { PeerMessage } from './input.ts';
import { isAbstaining, leftMs } from './lease-times.ts';
import type { KnownStops, SiteStops } from './known-stops.ts';
import type { TicketState } from './state.ts';
import { type TicketContext, type Turn, answerWith, change, compose, send } from './turn.ts';
import { MAX_DRIFT } from './clock-drift.ts';

/** In place of a reason, which acks do not need otherwise. Only geobooth leaders read it. */
const wordFor = ({ stopping, now }: TicketContext): KnownStops['told'] => {
  if (stopping === null) return 'none';
  return stopping.failure === null && stopping.until > now ? 'step-down' : 'local-fail';
};

/** The part of an ack that tells a leader of stops at this site, and for how long they may go on. */
export function tellStops(turn: Turn): Partial<OutgoingMessage> {
  const { stopping, now } = turn.context;
  const reason = wordFor(turn.context);
  change(turn, { stops: { ...turn.state.stops, told: reason } });
  if (stopping === null) return {};
  // The wire carries whole seconds.
  const validForMs = Math.ceil(leftMs(stopping.until, now) / 1000) * 1000;
  return { reason, validForMs };
}

/** When the leader has to hear that the stops here have ended, or hang; null: it knows. */
export function tellStopsAt(
  { role, promise, stops, term }: TicketState,
  context: TicketContext,
): Instant | null {
  if (role !== 'follower' || promise === null || promise.to === context.self.id) return null;
  // The ack to the first heartbeat of a newer term tells it.
  if (stops.told === 'none' || term > promise.term) return null;
  if (stops.told !== wordFor(context)) return context.now;
  return stops.told === 'step-down' ? (context.stopping?.until ?? null) : null;
}

/** Repeats the ack to the last heartbeat, which still binds this member. */
export function tellStopsAgain(turn: Turn): void {
  const { promise, followedRound } = turn.state;
  const stops = tellStops(turn);
  if (promise === null || isAbstaining(turn.state, turn.context.now)) return;
  const { to, term, spanMs } = promise;
  const ack = { command: 'ack', request: 'heartbeat', leader: to, term } as const;
  const options = followedRound ?? 0;
  send(turn, [to], compose(turn, { ...ack, options, validForMs: spanMs, ...stops }));
}

/** Notes what a follower says of its stops; true: that has changed. */
export function noteOtherStops(
  turn: Turn,
  { from, isMarked, reason, validForMs }: PeerMessage,
): boolean {
  const { stops } = turn.state;
  const { now, config } = turn.context;
  const rest = stops.others.filter(({ site }) => site !== from);
  const isStopping = isMarked && (reason === 'step-down' || reason === 'local-fail');
  if (!isStopping && rest.length === stops.others.length) return false;
  // At least until its next answer.
  const until = after(now, Math.max(Math.ceil(validForMs / (1 - MAX_DRIFT)), 2 * config.timeoutMs));
  const told: SiteStops = { site: from, until, hasFailed: reason === 'local-fail' };
  change(turn, { stops: { ...stops, others: isStopping ? [...rest, told] : rest } });
  return true;
}

/** Tells the client of a grant for how long it waits at most. */
export function tellWaitForStops(turn: Turn): void {
  const { grantRequest, commit, stops } = turn.state;
  if (grantRequest === null || commit.wanted === 'granted' || stops.others.length === 0) return;
  answerWith(turn, grantRequest.id, { result: 'more', isFinal: false, reason: 'step-down' });
}

/** Until then resources may still stop at another site; null: nowhere. */
export const otherStopsEnd = ({ stops }: TicketState): Instant | null =>
  stops.others.reduce<Instant | null>(
    (latest, { until }) => (latest === null ? until : later(latest, until)),
    stops.mutedUntil,
  );

/** When a leader whose grant waits for stops asks again; null: it does not wait for any. */
export const askStopsAt = (
  { role, round, commit, stops }: TicketState,
  { config }: TicketContext,
): Instant | null =>
  role === 'leader' &&
  stops.others.length > 0 &&
  commit.notBefore !== null &&
  commit.wanted !== 'granted' &&
  round?.isCounted === true
    ? after(round.sentAt, config.timeoutMs)
    : null;
