/** What a move is told of who has the ticket, by a member whose disk fills while it runs. */
import { expect, test } from 'vitest';
import { holderOf } from '../../../../core/ring/move/known-holder.ts';
import { openDesk } from '../member/desk.ts';

test('whoever is only heard of has the ticket, in the term it was heard in, until it is revoked there', () => {
  const desk = openDesk();
  const b = desk.id('B');
  const holder = () => holderOf(desk.member, 'db', desk.moment());
  const hear = (part: Parameters<typeof desk.bytes>[1]) => {
    desk.wait(10);
    desk.hear(desk.bytes('B', part));
  };
  const leads = { command: 'heartbeat', leader: b, term: 7, validFor: 10 } as const;
  hear({ command: 'revoke', term: 3 });
  expect(holder()).toEqual({ kind: 'nobody', term: 3 });

  desk.member.journalFailure = 'no space left on device';
  hear(leads);
  const address = desk.config.members[1]?.address.text;
  expect(holder()).toEqual({ kind: 'site', address, term: 7 });
  desk.wait(20_000);
  expect(holder()).toEqual({ kind: 'unknown' });
  hear(leads);
  hear({ command: 'revoke', term: 7 });
  expect(holder()).toEqual({ kind: 'nobody', term: 7 });
});
