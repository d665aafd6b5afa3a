/** R18: whom a member counts on while its list of members changes. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { memberIdOfAddress, parseAddress } from '../../../../core/base/address.ts';
import { assert } from '../../../../core/base/assert.ts';
import type { RingMember } from '../../../../core/ring/config/model.ts';
import { parseConfig } from '../../../../core/ring/config/parse.ts';
import {
  countedFrom,
  isChangeOver,
  knowsLists,
  listProblem,
  listsAfter,
  mayLagBehind,
  showLists,
  type MemberLists,
} from '../../../../core/ring/member/member-list.ts';
import { readLists, writeLists } from '../../../../core/ring/member/member-list-entry.ts';
import { quorumOf } from '../../../../core/ring/ticket/quorum.ts';

/** One member for each letter. */
const ring = (names: string): RingMember[] =>
  [...names].map((name) => {
    const address = parseAddress(`192.0.2.${String(name.charCodeAt(0))}`);
    assert(address !== null, 'a documentation address');
    return { id: memberIdOfAddress(address), role: 'site', address, port: 9929 };
  });
const ids = (names: string) => ring(names).map(({ id }) => id);
/** `ABC`, or `ABC→ABD` while that change is under way. */
function lists(text: string): MemberLists {
  const [first = '', ...more] = text.split('→');
  return more.reduce((known, now) => listsAfter(known, ring(now)), listsAfter(null, ring(first)));
}
const ended = (text: string): MemberLists => ({ ...lists(text), isChanging: false });

describe('which list may come next', () => {
  test.each([
    ['ABC', 'BCA', null],
    ['ABC', 'ABD', null],
    ['ABC', 'ABCDE', null],
    ['ABCDE', 'ABC', null],
    ['AB', 'A', null],
    ['A', 'AB', null],
    ['A', 'ABC', 'members-too-different'],
    ['ABC', 'ADE', 'members-too-different'],
    ['ABC', 'A', 'members-too-different'],
    ['ABC→ABD', 'ABC', null],
    ['ABC→ABD', 'ABD', null],
    ['ABC→ABD', 'ABE', 'members-still-changing'],
  ])('%s, then %s: %s', (before, next, code) => {
    expect(listProblem(lists(before), ring(next))?.code ?? null).toBe(code);
  });

  test('after the end of a change another one may begin', () => {
    expect(listProblem(ended('ABC→ABD'), ring('ABE'))).toBeNull();
  });
});

test.each([
  // Two of three have followed: A and C alone are no quorum of ABC, but C and one more would be.
  ['ABC→ABD', 'A', false],
  ['ABC→ABD', 'AB', true],
  ['ABCDE→ABCDF', 'AB', false],
  ['ABCDE→ABCDF', 'ABC', true],
  ['ABC→ABCD', 'AC', true],
  ['ABCD→ABC', 'AB', true],
  ['AB→A', 'A', true],
  ['A→AB', '', false],
  ['A→AB', 'A', true],
  ['ABCDE→ABCDF→ABCDE', 'ABC', false],
  ['ABCDE→ABCDF→ABCDE', 'ABCD', true],
])('the change %s is over when %s follow: %s', (change, follow, isOver) => {
  expect(isChangeOver(lists(change), new Set(ids(follow)))).toBe(isOver);
});

test('who is gone or cannot show its list follows when an operator says so', () => {
  const change = { ...lists('ABC→ABD'), confirmed: ids('B') };
  expect(isChangeOver(change, new Set(ids('A')))).toBe(true);
});

describe('whom a member supports anew', () => {
  const cases: readonly (readonly [string, string, MemberLists, MemberLists, boolean])[] = [
    ['nobody has changed', 'the same', lists('ABC'), lists('ABC'), true],
    ['it missed a change', 'the change', lists('ABC'), lists('ABC→ABD'), true],
    ['it changes', 'only the former list', lists('ABC→ABD'), lists('ABC'), false],
    ['it changes', 'only the new list, as one that is new', lists('ABC→ABD'), lists('ABD'), false],
    ['it changes', 'the same change', lists('ABC→ABD'), lists('ABC→ABD'), true],
    ['it changes', 'the way back', lists('ABC→ABD'), lists('ABC→ABD→ABC'), false],
    [
      'it changes again',
      'the end of the way back',
      lists('ABC→ABD→ABC→ABD'),
      ended('ABC→ABD→ABC'),
      false,
    ],
    [
      'it goes back',
      'the end of an earlier way back',
      lists('ABC→ABD→ABC'),
      ended('ABC→ABD→ABC'),
      false,
    ],
    ['its change has ended', 'the next change', ended('ABC→ABD'), lists('ABD→ABE'), true],
    ['it changes', 'the end of that change', lists('ABC→ABD'), ended('ABC→ABD'), true],
    ['its change has ended', 'only the former list', ended('ABC→ABD'), lists('ABC'), false],
    ['its change has ended', 'only the new list', ended('ABC→ABD'), lists('ABD'), true],
  ];
  test.each(cases)('%s, the other shows %s', (...[, , own, other, isSupported]) => {
    for (const isBound of [true, false]) {
      const senderInfo = { ...showLists(other, isBound), start: 1, run: 1 };
      expect(knowsLists(countedFrom(own), senderInfo)).toBe(isSupported);
    }
  });

  test('a member that is bound on its way back does not look like one that has gone forward', () => {
    expect(showLists(lists('ABC→ABD→ABC'), true).list).not.toBe(
      showLists(lists('ABC→ABD'), false).list,
    );
  });

  test('a holder that has never left the list does not hold up the way back to it', () => {
    const shownBy = (text: string) => ({ ...showLists(lists(text), false), start: 1, run: 1 });
    const back = countedFrom(lists('ABC→ABD→ABC'));
    expect(mayLagBehind(back, shownBy('ABC'))).toBe(false);
    expect(mayLagBehind(back, shownBy('ABC→ABD'))).toBe(true);
  });

  test('those that show nothing, as booth and release 213be57', () => {
    expect(knowsLists(countedFrom(lists('ABC→ABD')), null)).toBe(true);
  });
});

test('a removed member counts for the former list, but never as a site', () => {
  const { members, lists: counted } = countedFrom(lists('ABC→ABD'));
  expect(members.map(({ role }) => role)).toEqual(['site', 'site', 'site', 'arbitrator']);
  expect(counted).toEqual([ids('ABD'), ids('ABC')]);
});

test('a quorum of one list alone can no longer be found when the change is over', () => {
  const some = fc.subarray([...'ABCDEFG'], { minLength: 1 }).map((names) => names.join(''));
  fc.assert(
    fc.property(some, some, some, some, (before, after, followers, quorum) => {
      const known = lists(before);
      fc.pre(listProblem(known, ring(after)) === null);
      const change = listsAfter(known, ring(after));
      // Only who has both lists can say that it follows.
      const both = [...followers].filter((one) => before.includes(one) && after.includes(one));
      fc.pre(change.isChanging && isChangeOver(change, new Set(ids(both.join('')))));
      const helpers = [...quorum].filter((one) => before.includes(one) && !both.includes(one));
      expect(helpers.length).toBeLessThan(quorumOf(known.present));
    }),
  );
});

test('the journal gives back what was written, and nothing where that is damaged', () => {
  for (const one of [
    lists('ABC'),
    lists('ABC→ABD'),
    lists('ABC→ABD→ABC'),
    { ...ended('A→AB'), confirmed: ids('A') },
  ])
    expect(readLists(writeLists(one))).toEqual(one);
  for (const damaged of [undefined, null, 7, [], {}, { present: [['site', 'x', 1]], former: null }])
    expect(readLists(damaged)).toBeNull();
});

test('R18 a host name that resolves to another address is a change of the members', () => {
  const text = new TextEncoder().encode('site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = judge\n');
  const membersWith = (address: string): readonly RingMember[] =>
    parseConfig(text, { path: 'ring.conf', resolve: () => parseAddress(address) }).config
      ?.members ?? [];
  const known = listsAfter(null, membersWith('192.0.2.3'));
  expect(listsAfter(known, membersWith('192.0.2.3')).isChanging).toBe(false);
  expect(countedFrom(listsAfter(known, membersWith('192.0.2.4'))).lists).toHaveLength(2);
});
