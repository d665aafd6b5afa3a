/** What a member reports about a peer after a change of members, from the list that the peer's last datagram has shown (R18). */
import { expect, test } from 'vitest';
import { countedFrom, listDigest, UNSURE_LIST } from '../../../../core/ring/member/member-list.ts';
import { memberReport } from '../../../../core/ring/report/own-report.ts';
import { openDesk } from './desk.ts';

test.each([
  ['the present list', 'present', undefined],
  ['the former list', 'former', true],
  ['no list, because it had just started', 'none', undefined],
] as const)('a peer that has shown %s', (_, shown, isOutsider) => {
  const { member, moment, id } = openDesk({ self: 'C' });
  const { present } = member.lists;
  const former = present.slice(1);
  member.counted = countedFrom({ ...member.lists, former });
  const list = { present: listDigest(present), former: listDigest(former), none: UNSURE_LIST };
  const peer = member.peers.get(id('B'));
  if (peer !== undefined) peer.senderInfo = { list: list[shown], otherList: 0, start: 1, run: 1 };
  const { heard } = memberReport(member, moment(), {
    version: '1.0.0',
    config: { running: 'a', file: 'a' },
    cluster: null,
    shortcomings: [],
    changedThere: new Map(),
    tickets: new Map(),
    refusals: new Map(),
    moves: [],
    unaskedHandlers: new Map(),
  });
  expect(heard.map((one) => one.isOutsider)).toEqual([undefined, isOutsider]);
});
