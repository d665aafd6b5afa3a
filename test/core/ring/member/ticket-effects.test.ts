/** What a before-acquire-handler and the cluster are told of a ticket. */
import { expect, test } from 'vitest';
import { after } from '../../../../core/base/instant.ts';
import { stepTicket } from '../../../../core/ring/member/run-ticket.ts';
import { handlerRun, translate } from '../../../../core/ring/member/ticket-effects.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { leading, openDesk } from './desk.ts';

test('a handler gets the term when the site renews the ticket, not before the site has it', () => {
  const lines = ['expire = 100', 'timeout = 1', 'before-acquire-handler = /bin/true'];
  const { member, moment, id } = openDesk({ config: ringConfig(2, 1, lines) });
  const slot = member.tickets.get('db');
  if (slot === undefined) throw new Error('the ring has a ticket');
  const environment = () =>
    handlerRun({ member, moment: moment(), slot }, slot.state.lease?.until ?? null)?.environment;
  expect(environment()).toMatchObject({
    BOOTH_TICKET: 'db',
    BOOTH_TICKET_EXPIRES: expect.any(String),
  });
  expect(environment()).not.toHaveProperty('BOOTH_TICKET_TERM');
  slot.state = { ...slot.state, ...leading(id('A'), after(moment().now, 50_000)), term: 9 };
  expect(environment()).toMatchObject({ BOOTH_TICKET_TERM: '3' });
});

test('a revoked ticket has expired in the cluster, although its lease had not', () => {
  const { member, moment, id } = openDesk({ config: ringConfig(2, 1, ['expire = 200']) });
  const slot = member.tickets.get('db');
  if (slot === undefined) throw new Error('the ring has a ticket');
  slot.state = { ...slot.state, ...leading(id('A'), after(moment().now, 50_000)) };
  const effects = stepTicket(member, moment(), 'db', { kind: 'revoke', request: 1 });
  expect(effects.filter(({ kind }) => kind === 'commit')).toMatchObject([
    { change: { granted: false, expiresEpochSecs: Math.round(moment().epochMs / 1000) } },
  ]);
});

test.each([
  ['every member would pause a failover', false, Infinity],
  ['a member would take the ticket over', true, undefined],
])('whether a cluster that cannot stop may rely on a pause: %s', (_title, ignores, declared) => {
  const { member, moment, id } = openDesk();
  const slot = member.tickets.get('db');
  const peer = member.peers.get(id('B'));
  if (slot === undefined || peer === undefined) throw new Error('the ring has a ticket and a peer');
  peer.ignoresDeclarations = ignores;
  const { now } = moment();
  const lease = { leaseUntil: now, stopAt: now, stopMs: Infinity };
  const commit = { kind: 'commit', sequence: 1, granted: true, owner: id('A'), term: 3 } as const;
  const [effect] = translate({ member, moment: moment(), slot }, { ...commit, ...lease });
  expect(effect?.kind === 'commit' && effect.change.declaredStopMs).toBe(declared);
});
