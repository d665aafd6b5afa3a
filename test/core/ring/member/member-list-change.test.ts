/** R18: how one member carries a change of the members to its end. */
import { describe, expect, test } from 'vitest';
import { listDigest, listsAfter } from '../../../../core/ring/member/member-list.ts';
import { ringDocument } from '../../../../core/ring/report/ring-snapshot.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { openDesk, resultsOf, sentOf, type Desk } from './desk.ts';

const config = ringConfig(2, 2, ['expire = 10', 'timeout = 1', 'retries = 3']);
/** A and B are sites. C was their arbitrator at the last start, now it is D. */
const [a, b, c, d] = config.members;
const [before, now] = [
  [a, b, c].flatMap((one) => one ?? []),
  [a, b, d].flatMap((one) => one ?? []),
];
const oldList = listDigest(before);
const newList = listDigest(now);

function changing(): Desk {
  const desk = openDesk({
    config: { ...config, members: now },
    recollection: { lists: listsAfter(null, before) },
  });
  desk.member.areListsStored = true;
  return desk;
}
const change = (desk: Desk) => ringDocument(desk.member, desk.moment()).membersChange ?? null;
const questionsOf = (effects: ReturnType<Desk['wait']>) =>
  sentOf(effects).filter(({ command }) => command === 'status');

/** B answers the question of the member, with these lists. */
function answer(desk: Desk, options: number, list: number, otherList: number): void {
  const senderInfo = { list, otherList, start: 1, run: 1 };
  const reply = { command: 'my-index', request: 'status', options, senderInfo } as const;
  desk.hear(desk.bytes('B', reply));
}

test('it asks whether the others follow, and says for whom it waits', () => {
  const desk = changing();
  expect(change(desk)).toMatchObject({
    from: ['192.0.2.11', '192.0.2.12', '192.0.2.13'],
    to: ['192.0.2.11', '192.0.2.12', '192.0.2.14'],
    waitsFor: [{ address: '192.0.2.11' }, { address: '192.0.2.12', why: 'it does not answer' }],
  });
  const [question] = questionsOf(desk.wait(2000));
  expect(question).toMatchObject({ senderInfo: { list: newList, otherList: oldList } });
  answer(desk, question?.options ?? 0, newList, oldList);
  desk.wait(2000);
  expect(change(desk)).toBeNull();
  expect(desk.member.lists.isChanging).toBe(false);
  expect([...desk.member.peers.keys()], 'C is forgotten').toEqual([b?.id, d?.id]);
});

describe('the change goes on', () => {
  test.each([
    ['the other still has the former list', oldList, 0, null],
    ['a lease under the former list may still run with its help', ~oldList >>> 0, newList, null],
    ['the answer is to a question from before the change', newList, oldList, 7],
  ])('while %s', (_, list, otherList, stale) => {
    const desk = changing();
    const [question] = questionsOf(desk.wait(2000));
    answer(desk, stale ?? question?.options ?? 0, list, otherList);
    desk.wait(2000);
    expect(change(desk)?.waitsFor).toMatchObject([{ address: '192.0.2.12' }]);
  });

  test('while its lists are not on disk', () => {
    const desk = changing();
    desk.member.areListsStored = false;
    const [question] = questionsOf(desk.wait(2000));
    expect(question).toMatchObject({ senderInfo: { list: ~oldList >>> 0, otherList: newList } });
  });

  test('while a holder that knows only the former list renews with its help', () => {
    const desk = changing();
    const senderInfo = { list: oldList, otherList: 0, start: 1, run: 1 };
    const leader = desk.id('B');
    const renewal = { command: 'heartbeat', leader, term: 3, validFor: 10, senderInfo } as const;
    desk.hear(desk.bytes('B', renewal));
    const [question] = questionsOf(desk.wait(9000));
    expect(question).toMatchObject({ senderInfo: { list: ~oldList >>> 0, otherList: newList } });
    const [later] = questionsOf(desk.wait(2000));
    expect(later).toMatchObject({ senderInfo: { list: newList, otherList: oldList } });
  });
});

describe('an operator confirms', () => {
  const confirm = (desk: Desk, value: string) =>
    resultsOf(
      desk.ask(
        desk.requestBytes({
          command: 'attr-set',
          from: desk.id('A'),
          ticket: 'db',
          attribute: 'geobooth-confirm-member',
          value,
        }),
      ),
    );

  test('a member that is gone for good', () => {
    const desk = changing();
    expect(confirm(desk, '192.0.2.12 its host burnt down')).toEqual(['success']);
    desk.member.areListsStored = true;
    desk.wait(2000);
    expect(change(desk)).toBeNull();
  });

  test('nobody whom it does not wait for', () => {
    const desk = changing();
    for (const value of ['192.0.2.11 itself', '192.0.2.14 is new', '', 'x'])
      expect(confirm(desk, value)).toEqual(['no-attribute']);
    expect(change(desk)?.waitsFor).toHaveLength(2);
  });
});
