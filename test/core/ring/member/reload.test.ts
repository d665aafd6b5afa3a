/** What a running member takes over from another configuration, and what it refuses, with which words. */
import { describe, expect, test } from 'vitest';
import { after } from '../../../../core/base/instant.ts';
import type { RingConfig } from '../../../../core/ring/config/model.ts';
import type { MemberEffect } from '../../../../core/ring/member/effect.ts';
import {
  beginningTickets,
  reloadMember,
  reloadObstacles,
  type NewConfiguration,
} from '../../../../core/ring/member/reload.ts';
import { withRenewal } from '../../../../core/ring/member/headroom.ts';
import { keyToAsk, keysTo } from '../../../../core/ring/member/key-rotation.ts';
import { durableOf, initialState, type TicketState } from '../../../../core/ring/ticket/state.ts';
import { configOfRoles } from '../../../../site/simulation/ring-config.ts';
import { keyOf } from '../wire/keys.ts';
import { key, leading, openDesk, sentOf, type Desk } from './desk.ts';

const roles = ['site', 'site', 'arbitrator'] as const;
const ticket = (name: string, ...lines: readonly string[]): string[] => [
  `ticket = "${name}"`,
  ...['expire = 100', 'timeout = 1', 'retries = 3'],
  ...lines,
];
const ring = (...lines: readonly (readonly string[])[]): RingConfig =>
  configOfRoles(roles, lines.flat());
const before = ring(ticket('db'), ticket('web'));

function deskWith(part: (desk: Desk) => Partial<TicketState>): Desk {
  const desk = openDesk({ config: before });
  const slot = desk.member.tickets.get('db');
  if (slot !== undefined) slot.state = { ...slot.state, ...part(desk) };
  return desk;
}

const obstacles = ({ member, moment }: Desk, next: Partial<NewConfiguration>): readonly string[] =>
  reloadObstacles(member, moment().now, { config: before, key, ...next }).map(
    ({ code, message }) => `${code}: ${message}`,
  );

/** What a member knows of a ticket held by that one, with that much of a lease or promise left. */
const heldBy = (host: string, leftMs: number) => (desk: Desk) => {
  const until = after(desk.moment().now, leftMs);
  const id = desk.id(host);
  return {
    ...leading(id, until),
    ...(host === 'A' ? {} : ({ role: 'follower', lease: null } as const)),
  };
};
const revoked = (): Partial<TicketState> => ({
  term: 3,
  holder: { kind: 'nobody', term: 3 },
  commit: { ...initialState.commit, stored: 'revoked' },
});

const withoutDb = ring(ticket('web'));
const manual = ring(ticket('db', 'mode = manual'), ticket('web'));
const short = ring(ticket('db', 'expire = 20'), ticket('web'));

describe('a member refuses', () => {
  const cases: readonly (readonly [
    name: string,
    state: (desk: Desk) => Partial<TicketState>,
    config: RingConfig,
    says: readonly string[],
  ])[] = [
    ['nothing, where nothing has changed', heldBy('A', 50_000), before, []],
    ['no ticket more', heldBy('A', 50_000), ring(ticket('db'), ticket('web'), ticket('new')), []],
    ['no other values of a ticket that is held', heldBy('A', 50_000), short, []],
    [
      'to drop what it holds',
      heldBy('A', 50_000),
      withoutDb,
      ['this site holds it; revoke it first'],
    ],
    ['to drop what another holds', heldBy('B', 50_000), withoutDb, ['192.0.2.12 holds it; revoke']],
    ['another mode of what is held', heldBy('A', 50_000), manual, ['cannot change its mode']],
    ['nothing, when the ticket is revoked', revoked, withoutDb, []],
    ['nothing, when its lost holder’s time is over', heldBy('B', -1), withoutDb, []],
    [
      'to drop what its cluster may still run',
      () => ({ commit: { ...initialState.commit, stored: 'unknown' } }),
      withoutDb,
      ['has not stored yet that it is revoked'],
    ],
    [
      'to drop what somebody is just asking for',
      () => ({ ...revoked(), revokeRequest: { id: 1, tellMoreAt: null, electedTerm: null } }),
      withoutDb,
      ['a grant or a revoke is in progress'],
    ],
    [
      'another ring, with every reason at once',
      heldBy('A', 50_000),
      {
        ...withoutDb,
        name: 'other',
        authFile: '/etc/booth/booth.key',
        members: withoutDb.members.slice(0, 2).map((member, index) => ({
          ...member,
          port: member.port + index,
        })),
      },
      [
        'the configuration name changed from',
        'the port of site 192.0.2.12 changed from 9929 to 9930',
        'authentication was switched on',
        'ticket db cannot be removed',
      ],
    ],
  ];
  test.each(cases)('%s', (_, state, config, says) => {
    const found = obstacles(deskWith(state), { config });
    expect(found).toHaveLength(says.length);
    for (const [index, text] of says.entries()) expect(found[index]).toContain(text);
  });

  test('a lease that is too short for a cluster known to be slow', () => {
    const desk = deskWith(heldBy('A', 50_000));
    desk.member.commitMarginMs = 6000;
    const [found, ...more] = obstacles(desk, { config: short });
    expect(found).toContain('reload-expire-too-short');
    expect(more).toEqual([]);
    desk.member.commitMarginMs = 5000;
    expect(obstacles(desk, { config: short })).toEqual([]);
  });
});

function reload(desk: Desk, next: Partial<NewConfiguration>): readonly MemberEffect[] {
  const whole = { config: before, key, ...next };
  expect(obstacles(desk, next)).toEqual([]);
  return reloadMember(desk.member, desk.moment(), whole, new Map());
}

test('a lease, its promise and its term outlive other values; a renewal follows at once', () => {
  const desk = deskWith((on) => ({
    ...heldBy('A', 50_000)(on),
    term: 3,
    nextRenewalAt: after(on.moment().now, 10_000),
  }));
  const { lease, term } = desk.member.tickets.get('db')?.state ?? initialState;
  const effects = reload(desk, { config: short });
  expect(desk.member.tickets.get('db')?.state.frozen).toBeNull();
  expect(desk.member.tickets.get('db')?.state).toMatchObject({ role: 'leader', lease, term });
  expect(sentOf(effects)).toMatchObject([{ command: 'heartbeat', ticket: 'db', validFor: 20 }]);
});

test('a ticket that is taken out and comes back is remembered, and the member abstains', () => {
  const desk = deskWith(revoked);
  const vote = { term: 3, candidate: desk.id('B') };
  const slot = desk.member.tickets.get('db');
  if (slot !== undefined) slot.state = { ...slot.state, vote };
  reload(desk, { config: withoutDb });
  expect([...desk.member.tickets.keys()]).toEqual(['web']);
  expect(desk.member.retired.get('db')).toMatchObject({ term: 3, vote });
  expect(beginningTickets(desk.member, { config: before, key })).toEqual(['db']);
  const effects = reload(desk, { config: before });
  const state = desk.member.tickets.get('db')?.state ?? initialState;
  expect(durableOf(state)).toMatchObject({ term: 3, vote, holder: { kind: 'nobody', term: 3 } });
  expect(state.abstainUntil).toBeGreaterThan(desk.moment().now);
  expect(effects.filter(({ kind }) => kind === 'persist').length).toBeGreaterThan(0);
  expect(desk.member.retired.size).toBe(0);
});

test('a ticket that nobody holds can become a manual one, and begins anew', () => {
  const desk = deskWith(revoked);
  expect(beginningTickets(desk.member, { config: manual, key })).toEqual(['db']);
  reload(desk, { config: manual });
  const { config, state } = desk.member.tickets.get('db') ?? {};
  expect(config?.mode).toBe('manual');
  expect(state).toMatchObject({ role: 'init', term: 3, holder: { kind: 'nobody' }, lease: null });
});

describe('a new key', () => {
  const next = keyOf('the next secret of the desk');
  const third = keyOf('the third secret of the desk');

  test('goes beside the old one to whoever has not shown it, and alone to who has', () => {
    const desk = openDesk({ config: before });
    const now = (): ReturnType<Desk['moment']>['now'] => desk.moment().now;
    const effects = reload(desk, { key: next });
    expect(sentOf(effects)).toMatchObject([{ command: 'status' }]);
    expect(keysTo(desk.member, desk.id('B'), now())).toEqual([key, next]);
    expect(keyToAsk(desk.member, desk.id('B'), now())).toBe(key);
    // Under the old key: taken all the same.
    desk.hear(desk.bytes('B', {}));
    expect(desk.member.peers.get(desk.id('B'))?.refused.size).toBe(0);
    expect(keysTo(desk.member, desk.id('B'), now())).toEqual([key, next]);

    const other = openDesk({ config: before, key: next });
    desk.wait(1);
    desk.hear(other.bytes('B', {}, -1));
    expect(keysTo(desk.member, desk.id('B'), now())).toEqual([next]);
    // Whoever is silent meanwhile may have the old key alone; that is no reason to ask others under it.
    expect(keyToAsk(desk.member, desk.id('B'), now())).toBe(next);
    expect(keyToAsk(desk.member, desk.id('C'), now())).toBe(key);
    expect(obstacles(desk, { key: third }).join()).toContain('before 192.0.2.13 used the last one');
    expect(obstacles(desk, { key })).toEqual([]);
    const told = desk.hear(other.bytes('C', {}, -1));
    expect(told).toMatchObject([{ event: { event: 'key-everywhere' } }, {}]);
    expect(keyToAsk(desk.member, desk.id('C'), now())).toBe(next);

    // What was under way has had its time: the old key is worth nothing.
    desk.wait(61_000);
    desk.hear(desk.bytes('B', {}));
    expect([...(desk.member.peers.get(desk.id('B'))?.refused.keys() ?? [])]).toEqual(['bad-mac']);
    expect(obstacles(desk, { key: third })).toEqual([]);
  });

  test('is given up waiting for after a day', () => {
    const desk = openDesk({ config: before });
    reload(desk, { key: next });
    desk.wait(25 * 3_600_000);
    expect(keysTo(desk.member, desk.id('B'), desk.moment().now)).toEqual([next]);
  });
});

test('late renewals are forgotten only for a ticket whose options change', () => {
  const desk = deskWith(heldBy('A', 50_000));
  const headroom = withRenewal(undefined, 100, desk.moment().now);
  for (const slot of desk.member.tickets.values()) slot.headroom = headroom;
  reload(desk, { config: short });
  expect([...desk.member.tickets.values()].map((slot) => slot.headroom)).toEqual([
    undefined,
    headroom,
  ]);
});
