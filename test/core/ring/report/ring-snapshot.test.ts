import { expect, test } from 'vitest';
import { ringDocument } from '../../../../core/ring/report/ring-snapshot.ts';
import { openDesk } from '../member/desk.ts';

test('a ticket that was handed over names its successor, and a revoked one does not', () => {
  const { member, moment, id, config } = openDesk();
  const [slot] = member.tickets.values();
  const shown = (holder: object) => {
    slot.state = { ...slot.state, holder };
    const { state, successor } = ringDocument(member, moment()).tickets[0];
    return { state, successor };
  };
  expect(
    shown({ kind: 'member', id: id('A'), term: 2, isReleased: true, successor: id('B') }),
  ).toEqual({ state: 'nobody', successor: config.members[1].address.text });
  expect(shown({ kind: 'nobody', term: 2 })).toEqual({ state: 'nobody' });
});
