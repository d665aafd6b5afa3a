/** Sends the vote requests of a candidate, with what a voter needs to judge them. */
import type { MemberId } from '../../base/address.ts';
import type { Reason } from '../wire/message.ts';
import type { OutgoingMessage } from './effect.ts';
import { BEING_ADDED_MS, isBeingAdded } from './former-members.ts';
import { rankOf, UNLESS_REVOKED } from './successor.ts';
import { compose, peersOf, send, type Turn } from './turn.ts';

export function requestVotes(turn: Turn, voters: readonly MemberId[], reason: Reason): void {
  const { context } = turn;
  const request = voteRequest(turn, reason);
  const isSelective = voters.length < peersOf(context).length;
  const isNew = (id: MemberId): boolean => isBeingAdded(context, id) && context.markedPeers.has(id);
  send(
    turn,
    voters.filter((id) => !isNew(id)),
    request,
    isSelective,
  );
  send(turn, voters.filter(isNew), { ...request, validForMs: BEING_ADDED_MS }, isSelective);
}

/**
 * `options` carries the term in which the ticket was last held, plus 1 (0: unknown). A voter that
 * remembers a later revoke refuses then (R15). Booth daemons ignore the field.
 */
function voteRequest(turn: Turn, reason: Reason): OutgoingMessage {
  const { holder, grantRequest } = turn.state;
  const options = holder.kind === 'member' ? rankOf(holder) + 1 : 0;
  const result = grantRequest?.isUnlessRevoked === true ? UNLESS_REVOKED : 'success';
  return compose(turn, {
    command: 'req-vote',
    reason,
    result,
    options,
    leader: turn.context.self.id,
  });
}
