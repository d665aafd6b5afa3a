/** Finds members that run, but whose datagrams from or to a holder are lost. */
import { isWitness } from '../config/witness-address.ts';
import { finding, type Finding } from './explanation.ts';
import { contactIn } from './member-report.ts';
import { runsTwice, silenceMs, type RingSight, type SeenMember } from './reachability.ts';

export interface BlockedDatagrams {
  /** Those that a holder reaches over TCP, but that do not acknowledge its renewals. */
  readonly members: readonly SeenMember[];
  readonly findings: readonly Finding[];
}

/** A holder sends to all members at every renewal, and they answer unless their journal is unusable. */
export function blockedDatagrams(sight: RingSight, seen: readonly SeenMember[]): BlockedDatagrams {
  const limitMs = silenceMs(sight);
  // Where two hosts share an address, each gets a part of the packets.
  if (limitMs === null || seen.some((one) => runsTwice(one, seen)))
    return { members: [], findings: [] };
  const holders = new Set(sight.ring.tickets.flatMap(({ leader }) => leader ?? []));
  const hears = (one: SeenMember, other: SeenMember): boolean | null => {
    const heard = contactIn(one.report, other.address);
    return heard === undefined ? null : heard.agoMs !== null && heard.agoMs <= limitMs;
  };
  const present = seen.filter(({ isThere, member }) => isThere && !isWitness(member));
  const links = present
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
  return {
    members: links.flatMap(({ other, isBlocked }) => (isBlocked ? other : [])),
    findings: links.flatMap(linkFindings),
  };
}

interface Link {
  readonly holder: SeenMember;
  readonly other: SeenMember;
  /** Whether datagrams arrive from the holder, and at the holder; null: unknown. */
  readonly there: boolean | null;
  readonly back: boolean | null;
  readonly isBlocked: boolean;
}

function linkFindings({ holder, other, there, back, isBlocked }: Link): readonly Finding[] {
  if (there === null || back === null || (there === back && !isBlocked)) return [];
  const [from, to] = there ? [other, holder] : [holder, other];
  if (from.report?.isJournalUsable === false) return [];
  const message = `packets from ${from.address} do not reach ${to.address}: open UDP port ${String(to.member.port)} on ${to.address}`;
  return [finding('one-way', to.address, message)];
}
