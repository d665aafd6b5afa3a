/** Handles a vote that was refused because the voter remembers a later revoke (R15). */
import { countRefusal } from './election.ts';
import type { PeerMessage } from './input.ts';
import { type Turn, change } from './turn.ts';
import { rankOf } from './successor.ts';

/**
 * Counts the refusal, and notes the term of the revoke. The candidate believes it only if it loses the
 * election: one member that missed a later grant must not prevent a failover.
 */
export function onOutdated(turn: Turn, message: PeerMessage): void {
  const { holder, election, lease, grantRequest } = turn.state;
  if (election === null) return;
  const isStale = holder.kind !== 'unknown' && message.term < rankOf(holder);
  // A grant by an operator is newer than the revoke, and a running lease proves a later grant.
  const isBelieved =
    !isStale &&
    lease === null &&
    (election.reason !== 'admin' || grantRequest?.isUnlessRevoked === true);
  if (isBelieved) {
    const revokedTerm = Math.max(election.revokedTerm ?? 0, message.term);
    change(turn, { election: { ...election, revokedTerm } });
  }
  countRefusal(turn, message);
}
