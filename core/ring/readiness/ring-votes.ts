/** Counts the members that can vote now. Predictions, elections and automatic moves are based on this count. */
import { quorumOf } from '../ticket/quorum.ts';
import { holderLinks } from './links.ts';
import { udpWorks } from './paths.ts';
import {
  isRefused,
  membersSeen,
  runsTwice,
  type RingKnowledge,
  type SeenMember,
} from './reachability.ts';

export interface RingVotes {
  readonly seen: readonly SeenMember[];
  readonly quorum: number;
  /** The members that run and would vote, whether or not UDP reaches them. */
  readonly able: readonly SeenMember[];
  /** The members that can vote. */
  readonly present: readonly SeenMember[];
  /** They answer over TCP, but take no part in renewals and cannot be probed, so an election would probably not reach them either. */
  readonly withoutDatagrams: readonly SeenMember[];
  /** How many more members may be lost; below 0: too many are lost already. */
  readonly spare: number;
}

export function ringVotes(knowledge: RingKnowledge): RingVotes {
  const seen = membersSeen(knowledge);
  const quorum = quorumOf(seen);
  const able = seen.filter(
    (one) =>
      one.isThere &&
      one.report?.isJournalUsable !== false &&
      !isRefused(one) &&
      !runsTwice(one, seen),
  );
  // A blocked path costs a vote only if no member reaches both of its ends.
  const [present = []] = able
    .map((hub) => able.filter((one) => udpWorks(hub, one) !== false))
    .toSorted((one, other) => other.length - one.length);
  const proven = present.filter(({ isAssumed }) => !isAssumed);
  // Booth daemons that are only assumed to be reachable neither raise an alarm nor count as spare members.
  const spare = Math.min(present.length - quorum, Math.max(0, proven.length - quorum));
  const withoutDatagrams = holderLinks(knowledge, seen).flatMap(({ holder, other, isBlocked }) =>
    isBlocked && udpWorks(holder, other) === null ? other : [],
  );
  return { seen, quorum, able, present, withoutDatagrams, spare };
}
