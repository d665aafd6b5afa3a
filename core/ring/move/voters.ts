/**
 * Finds out whether the ring could grant a ticket to the target of a move right now. If it could not, the move waits
 * while the service still runs.
 */
import { ruleOf } from '../readiness/obstacles.ts';
import type { SiteObservation } from '../readiness/site-readiness.ts';
import type { MoveOrder, MoveFacts } from './model.ts';

type Seen = Pick<MoveFacts, 'from' | 'to' | 'others' | 'quorum'>;

/** The votes that the move has to wait for before it stops anything; empty: none. */
export function missingVotes(
  order: Pick<MoveOrder, 'from' | 'to'>,
  { from, to, others, quorum }: Seen,
): readonly string[] {
  // A site that does not answer is an obstacle, not a reason to wait.
  if (to.kind === 'silent' || from.kind === 'silent') return [];
  const members = [{ address: order.from, seen: from }, ...others];
  // Each end of a path probes it by itself, so one may know of a block seconds before the other.
  const missesProbes = ({ address, seen }: Seen['others'][number]): boolean =>
    seen.udpFailsTo?.includes(order.to) === true || to.udpFailsTo?.includes(address) === true;
  const whyNot = (one: Seen['others'][number]): string | null => {
    if (!canVote(one.seen)) return absenceOf(one.seen);
    if (one.seen.outsiders?.includes(order.to) === true)
      return 'a change of members has to end first';
    return missesProbes(one) ? `UDP probes between it and ${order.to} get no answer` : null;
  };
  const absent = members.flatMap((one) => {
    const why = whyNot(one);
    return why === null ? [] : `${one.address}: ${why}`;
  });
  const voters = 1 + members.length - absent.length;
  if (voters >= quorum) return [];
  const reasons = absent.join('; ');
  return [
    `only ${String(voters)} members can vote for ${order.to}, ${String(quorum)} are needed (${reasons})`,
  ];
}

/** Whether the votes of the two sites are too few, so that the other members have to be observed. */
export const needsOtherVoters = (
  order: Pick<MoveOrder, 'from' | 'to'>,
  seen: Omit<Seen, 'others'>,
): boolean =>
  [seen.from, seen.to].filter(canVote).length < seen.quorum ||
  missingVotes(order, { ...seen, others: [] }).length > 0;

/** A booth daemon that answers also votes. */
const canVote = (seen: SiteObservation): boolean =>
  seen.kind !== 'silent' && reasonsNotToVote(seen).length === 0;

const absenceOf = (seen: SiteObservation): string =>
  seen.kind === 'silent' ? seen.reason : reasonsNotToVote(seen).join(', ');

const reasonsNotToVote = (seen: SiteObservation): readonly string[] =>
  (seen.kind === 'report' ? seen.ticket.obstacles : []).flatMap((one) => {
    const { vote } = ruleOf(one);
    return vote === 'no' || vote === 'later' ? one.message : [];
  });
