/** Decides which members can exchange messages with each other. */
import { isWitness } from '../config/witness-address.ts';
import { contactIn } from '../report/member-report.ts';
import { runsTwice, silenceMs, type RingKnowledge, type SeenMember } from './reachability.ts';
import { udpWorks } from './paths.ts';

/** Votes need only UDP, so probes decide. Without them, a link that one end cannot use is down. */
export function linkState(one: SeenMember, other: SeenMember): 'up' | 'down' | 'unknown' {
  const udp = udpWorks(one, other);
  if (udp !== null) return udp ? 'up' : 'down';
  const ends = [reaches(one, other), reaches(other, one)];
  if (ends.includes(false)) return 'down';
  return ends.includes(true) ? 'up' : 'unknown';
}

/** null: this is not known here, as `from` is silent, or runs booth or release 0.1.0-first. */
function reaches(from: SeenMember, to: SeenMember): boolean | null {
  if (from.isSelf) return to.isAssumed ? null : to.isThere;
  if (!from.isThere || from.latest?.problem !== null) return null;
  const heard = contactIn(from.report, to.address);
  return heard?.isAsking === true ? true : (heard?.isAnswering ?? null);
}

export interface Link {
  readonly holder: SeenMember;
  readonly other: SeenMember;
  /** Whether datagrams arrive from the holder, and at the holder; null: unknown. */
  readonly there: boolean | null;
  readonly back: boolean | null;
  /** The holder reaches the member over TCP, but gets no acknowledgement of its renewals. */
  readonly isBlocked: boolean;
}

/** The links of each holder. It sends to all members at every renewal, and they answer unless their journal is unusable. */
export function holderLinks(
  knowledge: RingKnowledge,
  seen: readonly SeenMember[],
): readonly Link[] {
  const limitMs = silenceMs(knowledge);
  // Where two hosts share an address, each gets a part of the packets.
  if (limitMs === null || seen.some((one) => runsTwice(one, seen))) return [];
  const holders = new Set(knowledge.ring.tickets.flatMap(({ leader }) => leader ?? []));
  const hears = (one: SeenMember, other: SeenMember): boolean | null => {
    const heard = contactIn(one.report, other.address);
    return heard === undefined ? null : heard.agoMs !== null && heard.agoMs <= limitMs;
  };
  const present = seen.filter(({ isThere, member }) => isThere && !isWitness(member));
  return present
    .filter(({ address }) => holders.has(address))
    .flatMap((holder) =>
      present
        .filter((other) => other !== holder)
        .map((other): Link => {
          const [there, back] = [hears(other, holder), hears(holder, other)];
          const { missesRenewals, isAnswering } = contactIn(holder.report, other.address) ?? {};
          const isBlocked = missesRenewals === true && back === false && isAnswering === true;
          return { holder, other, there, back, isBlocked };
        }),
    );
}
