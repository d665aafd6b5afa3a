/**
 * A round is a message to all members together with their acks. It is repeated to the members that have
 * not answered. The lease counts from its first send, however often it is repeated;
 * a new round starts without any acks (R1).
 */
import { after } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import {
  isWholeRingMarked,
  peersOf,
  type Turn,
  broadcast,
  change,
  compose,
  freshNonce,
  send,
} from './turn.ts';
import { neededStopMs } from './gate.ts';
import { PASSED_ON } from './successor.ts';
import { isQuorum } from './quorum.ts';
import type { PeerMessage } from './input.ts';
import type { OutgoingMessage } from './effect.ts';
import { leaseEnd, retrySpanMs, valuesOfRound } from './lease-times.ts';
import type { TicketConfig } from '../config/model.ts';
import type { Round } from './state.ts';

/** The `result` of a heartbeat that members may acknowledge from memory (R27). */
export const ONLY_RENEWS: OutgoingMessage['result'] = 'async';

/** No request waits until a quorum has stored what the heartbeats carry. */
export const isOnlyRenewing = ({ state: { lease, term, copyRequests }, context }: Turn): boolean =>
  context.config.shortLeaseMs !== undefined &&
  lease?.term === term &&
  copyRequests.length === 0 &&
  isWholeRingMarked(context);

export function startRound(
  turn: Turn,
  command: Round['command'],
  reason: OutgoingMessage['reason'] = 'none',
  successor?: MemberId,
): void {
  const { now, config, self } = turn.context;
  change(turn, {
    round: {
      command,
      term: turn.state.term,
      nonce: freshNonce(turn),
      sentAt: now,
      resendAt: after(now, config.timeoutMs),
      resendsLeft: Math.floor((config.retries * config.timeoutMs) / resendMs(command, config)),
      stopMs: neededStopMs(turn.state, turn.context),
      acked: [self.id],
      isCounted: false,
      ...(successor === undefined ? {} : { successor }),
    },
  });
  broadcast(turn, roundMessage(turn, command, reason));
}

const resendMs = (command: Round['command'], config: TicketConfig): number =>
  command === 'heartbeat' ? retrySpanMs(config) : config.timeoutMs;

/** Repeats the round to the members that have not answered; false when no repetition is left. */
export function resendRound(turn: Turn): boolean {
  const { round } = turn.state;
  if (round === null || round.resendsLeft <= 0) return false;
  if (isRevokeStale(turn, round)) {
    startRound(turn, 'revoke', 'admin');
    return true;
  }
  const { now, config } = turn.context;
  // A revoke is repeated until all members know it, because a member that missed it could undo it (R15).
  const resendsLeft = round.command === 'revoke' ? round.resendsLeft : round.resendsLeft - 1;
  const resendAt = after(now, resendMs(round.command, config));
  change(turn, { round: { ...round, resendsLeft, resendAt } });
  const isSelective = round.acked.length > 1;
  send(turn, missingFrom(turn, round), roundMessage(turn, round.command, 'none'), isSelective);
  return true;
}

/** The present round once more, to these members only. */
export function sendRound(turn: Turn, members: readonly MemberId[]): void {
  const { round } = turn.state;
  if (round !== null) send(turn, members, roundMessage(turn, round.command, 'none'), true);
}

/**
 * Counts an ack to the present round. A geobooth peer repeats the number of the round, which excludes
 * late acks to an older one; a booth daemon does not.
 */
export function recordAck(turn: Turn, message: PeerMessage): 'ignored' | 'counted' | 'quorum' {
  const { round } = turn.state;
  if (round === null || message.request !== round.command) return 'ignored';
  if (message.isMarked && message.options !== round.nonce) return 'ignored';
  if (round.acked.includes(message.from)) return 'ignored';
  if (isRevokeStale(turn, round)) return 'ignored';
  const acked = [...round.acked, message.from];
  const isEnough = isQuorum(turn.context, acked);
  change(turn, { round: { ...round, acked, isCounted: round.isCounted || isEnough } });
  return isEnough && !round.isCounted ? 'quorum' : 'counted';
}

/**
 * A quorum must remember a revoke at the same time. A member that acked more than a lease ago may have lost its journal
 * since, and be free again to help another site.
 */
const isRevokeStale = (
  { context }: Turn,
  { command, isCounted, sentAt, successor }: Round,
): boolean =>
  command === 'revoke' &&
  successor === undefined &&
  !isCounted &&
  leaseEnd(sentAt, context.config) <= context.now;

export const missingFrom = (turn: Turn, round: Round): readonly MemberId[] =>
  peersOf(turn.context)
    .map((peer) => peer.id)
    .filter((id) => !round.acked.includes(id));

export const isEveryoneIn = (turn: Turn, round: Round): boolean =>
  missingFrom(turn, round).length === 0;

/** Booth daemons need an UPDATE after each renewal: only then do their sites write their CIB. */
export const needsUpdates = (turn: Turn): boolean => !isWholeRingMarked(turn.context);

function roundMessage(
  turn: Turn,
  command: Round['command'],
  reason: OutgoingMessage['reason'],
): OutgoingMessage {
  const { round } = turn.state;
  const { self } = turn.context;
  const config = valuesOfRound(turn.state, turn.context);
  const options = round?.nonce ?? 0;
  switch (command) {
    case 'heartbeat':
    case 'update': {
      // R2: the whole lease, not the rest of the old one.
      const validForMs = config.mode === 'manual' ? 0 : config.expireMs;
      const result = isOnlyRenewing(turn) ? ONLY_RENEWS : 'success';
      return compose(turn, { command, reason, result, options, leader: self.id, validForMs });
    }
    case 'revoke': {
      if (round?.successor !== undefined)
        return compose(turn, {
          command,
          reason,
          result: turn.state.passOn?.isDone === true ? PASSED_ON : 'success',
          options,
          leader: round.successor,
          term: round.term,
        });
      // The term in which the ticket was held: a later holder must not be revoked.
      const { holder, term } = turn.state;
      const heldTerm = holder.kind === 'nobody' ? holder.term : term;
      return compose(turn, { command, reason, options, leader: null, term: heldTerm });
    }
    case 'vote-for':
      return compose(turn, { command, reason: 'local-fail', options, leader: null });
  }
}
