/** A start with another `mode` is refused while the journal knows somebody who may hold the ticket. */
import { expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import { modeObstacles } from '../../../../core/ring/member/mode-change.ts';
import { type DurableTicket, initialDurable } from '../../../../core/ring/ticket/state.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';

const timing = ['expire = 100', 'timeout = 1', 'retries = 3'];
const config = {
  automatic: ringConfig(2, 1, timing),
  manual: ringConfig(2, 1, [...timing, 'mode = manual']),
};
const members = config.automatic.members;
const [a, b] = members;
if (a === undefined || b === undefined) throw new Error('the ring has two sites');

const now = instantOf(1_000_000);
const held = (id: number, leftMs: number): Partial<DurableTicket> => {
  const member = members.find((one) => one.id === id) ?? a;
  const until = instantOf(now + leftMs);
  return {
    holder: { kind: 'member', id: member.id, term: 3, isReleased: false },
    promise: { to: member.id, term: 3, until, spanMs: 100_000 },
  };
};
const manually = (id: number): Partial<DurableTicket> => ({
  ...held(id, 0),
  promise: null,
  isManual: true,
});

test.each<[string, Partial<DurableTicket> | null, 'automatic' | 'manual', string | null]>([
  ['nothing is remembered', null, 'manual', null],
  ['the mode is the same', held(b.id, 50_000), 'automatic', null],
  ['the mode is manual as before', manually(b.id), 'manual', null],
  ['another site holds it', held(b.id, 42_500), 'manual', '192.0.2.12 may hold it for up to 43 s;'],
  ['this site holds it', held(a.id, 9000), 'manual', 'this site may hold it for up to 9 s;'],
  ['the lease has expired', held(b.id, -1), 'manual', null],
  ['it is revoked', { holder: { kind: 'nobody', term: 3 } }, 'manual', null],
  [
    'a manual holder',
    manually(b.id),
    'automatic',
    '192.0.2.12 may hold it until an operator revokes it;',
  ],
  [
    'a manual ticket is revoked',
    { ...manually(b.id), holder: { kind: 'nobody', term: 3 } },
    'automatic',
    null,
  ],
])('%s', (_, record, mode, says) => {
  const tickets = new Map(record === null ? [] : [['db', { ...initialDurable, ...record }]]);
  const found = modeObstacles(
    { config: config[mode], self: a },
    { tickets, isSameBoot: true },
    now,
  );
  expect(found).toHaveLength(says === null ? 0 : 1);
  if (says === null) return;
  const before = mode === 'manual' ? 'automatic' : 'manual';
  expect(found[0]?.message).toContain(`ticket db cannot change its mode to ${mode} yet: ${says}`);
  expect(found[0]?.message).toContain(
    `set mode = ${before} again, start, revoke the ticket (geo revoke db)`,
  );
});

test.each([
  [99_000, 1],
  [100_000, 0],
])('%i ms after a reboot a promise of 100 s binds %i tickets', (sinceBootMs, count) => {
  const tickets = new Map([['db', { ...initialDurable, ...held(b.id, 50_000) }]]);
  const known = { tickets, isSameBoot: false };
  const found = modeObstacles({ config: config.manual, self: a }, known, instantOf(sinceBootMs));
  expect(found).toHaveLength(count);
});
