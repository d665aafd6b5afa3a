/** Tells people how far a change of the members has got, as one member knows it (R18). */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { followersIn } from '../member/member-list-change.ts';
import { followersOf, listDigest } from '../member/member-list.ts';
import type { Member, Moment } from '../member/model.ts';
import type { Peer } from '../member/peer.ts';
import { leftMs } from '../ticket/lease-times.ts';

const addresses = Type.Array(Type.String({ maxLength: 1000 }), { maxItems: 16 });

export const MembersChange = Type.Object(
  {
    from: addresses,
    to: addresses,
    waitsFor: Type.Array(
      Type.Object({ address: Type.String({ maxLength: 1000 }), why: Type.String() }),
      { maxItems: 16 },
    ),
  },
  {
    description:
      'a membership change in progress: a holder needs a quorum of both lists until enough members follow',
  },
);
export type MembersChange = Static<typeof MembersChange>;

/** For documents that have it only while the members change. */
export function changeUnderWay(
  member: Member,
  moment: Moment,
): { readonly membersChange?: MembersChange } {
  const found = membersChange(member, moment);
  return found === null ? {} : { membersChange: found };
}

function membersChange(member: Member, { now }: Moment): MembersChange | null {
  const { lists, listProgress: progress, peers, setup } = member;
  if (!lists.isChanging || progress === null) return null;
  const left = Math.ceil(leftMs(progress.boundUntil, now) / 1000);
  const digest = listDigest(lists.present);
  const following = followersIn(member);
  return {
    from: (lists.former ?? []).map(({ address }) => address.text),
    to: lists.present.map(({ address }) => address.text),
    waitsFor: followersOf(lists)
      .filter((id) => !following.includes(id) && !lists.confirmed.includes(id))
      .map((id) => {
        const peer = peers.get(id);
        const { address } = peer?.member ?? setup.self;
        const why =
          peer === undefined
            ? boundText(left)
            : missingText(peer, digest, member.counted.formerDigest);
        return { address: address.text, why };
      }),
  };
}

const boundText = (seconds: number): string =>
  seconds === 0
    ? 'it is about to follow'
    : `it has supported a lease under the former list, for up to ${String(seconds)} s more`;

function missingText(
  { senderInfo, lastReceivedEpochMs }: Peer,
  digest: number,
  formerDigest: number | null,
): string {
  if (lastReceivedEpochMs === 0) return 'it does not answer';
  if (senderInfo === null) return 'it cannot show its list: it runs booth or geobooth 0.1.0';
  const isFollowing =
    senderInfo.list === digest ||
    (senderInfo.otherList === digest && senderInfo.list !== formerDigest);
  return isFollowing
    ? 'a lease under the former list may still run with its support'
    : 'it still has the former list';
}

export const changeText = ({ from, to, waitsFor }: MembersChange): string =>
  `the members are changing from ${from.join(', ')} to ${to.join(', ')}; until that has ended, tickets need a quorum of both; waiting for ${
    waitsFor.map(({ address, why }) => `${address} (${why})`).join(', ') || 'the next answers'
  }`;
