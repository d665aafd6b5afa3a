/** How many tickets a site can hold: measured by the loop, and held against the grants of operators. */
import { expect, test } from 'vitest';
import { problem } from '../../../core/base/problem.ts';
import {
  capacityOf,
  capacityWarning,
  marginOf,
  noteRevokes,
} from '../../../core/ring/member/capacity.ts';
import type { ClientOptions } from '../../../core/ring/wire/message.ts';
import { configOfRoles } from '../../../site/simulation/ring-config.ts';
import { openRig, type Rig } from './manual-ports.ts';

const names = Array.from({ length: 50 }, (_, index) => `t${String(index)}`);
const config = configOfRoles(
  ['site', 'site', 'arbitrator'],
  [
    ...['ticket = "__defaults__"', 'expire = 10', 'timeout = 1', 'retries = 3'],
    ...names.map((name) => `ticket = "${name}"`),
  ],
);

/** A first start, whose cluster stores the revokes in two parts; the second one after `tookMs`. */
function started(tookMs: number, isRefused = false): Rig {
  const rig = openRig(config, null, false);
  const [{ changes, done } = { changes: [], done: () => undefined }] = rig.commits.splice(0);
  expect(changes.map(({ granted }) => granted)).toEqual(names.map(() => false));
  const failure = isRefused ? problem('crm-ticket', 'no quorum') : null;
  done(changes.slice(1).map(({ ticket }) => ({ ticket, failure: null })));
  expect(capacityOf(rig.running.member)).toBeNull();
  rig.pass(tookMs, true);
  done(changes.slice(0, 1).map(({ ticket }) => ({ ticket, failure })));
  rig.flush();
  return rig;
}

const told = ({ events }: Rig, name: string) => events.filter(({ event }) => event === name);

test.each([
  [100, 5000, 'info', 'this site can hold about 5000 tickets'],
  [8000, 63, 'warning', 'holds 50, its last revoke may come 4 s after another site has taken over'],
  [20_000, 25, 'warning', "about 25 tickets of the ring's 50: its cluster cannot revoke more"],
  [60_000, 20, 'warning', 'about 20 tickets'],
])('50 revokes in %i ms of a lease of 10 s: %i tickets', (tookMs, capacity, level, says) => {
  expect(told(started(tookMs), 'cluster-capacity')).toMatchObject([
    { level, message: expect.stringContaining(says), fields: { capacity } },
  ]);
});

test('the warning of late revokes ends with the acquire-after that it names', () => {
  expect(capacityWarning(config.tickets, 160)).toContain('may come 4 s after another site');
  const waiting = config.tickets.map((ticket) => ({ ...ticket, acquireAfterMs: 4000 }));
  expect(capacityWarning(waiting, 160)).toBeNull();
});

test('leases are given up as much earlier as all revokes take, however quick single commits are', () => {
  const { member } = started(2000).running;
  member.commitMarginMs = 100;
  expect(marginOf(member)).toBe(2000);
});

test('a cluster that has refused a revoke is not measured', () => {
  expect(capacityOf(started(20_000, true).running.member)).toBeNull();
});

test('a grant beyond that number is refused, unless it is forced or belongs to a move', () => {
  const rig = started(20_000);
  const from = rig.running.member.setup.self.id;
  const answerTo = (index: number, more: Partial<ClientOptions> = {}) => {
    const options = { isImmediate: false, isWaiting: true, isWaitingForCommit: true, ...more };
    rig.ask(index, { command: 'grant', from, ticket: `t${String(index)}`, options });
    rig.flush();
    return rig.answers.findLast(({ connection }) => connection === index);
  };
  for (let index = 0; index < 25; index += 1) expect(answerTo(index)?.result).toBe('more');
  expect(answerTo(25)).toMatchObject({ result: 'failed', reason: 'admin', isFinal: true });
  expect(told(rig, 'grant-refused')).toMatchObject([
    {
      message: expect.stringContaining('this site holds 25 tickets'),
    },
  ]);
  expect(answerTo(26, { isImmediate: true })?.result).toBe('more');
  expect(answerTo(27, { isHandedOver: true })?.result).toBe('more');
});

const steadily = (count: number, eachMs: number, fromMs = 0) =>
  Array.from({ length: count }, (_, index) => fromMs + (index + 1) * eachMs);

test.each([
  ['one after the other', steadily(1000, 10), 10],
  ['in one answer', Array.from({ length: 1000 }, () => 2000), 2],
  ['slowly at first', [...steadily(700, 60), ...steadily(300, 10, 42_000)], 10],
  ['with a stall', [...steadily(500, 10), ...steadily(500, 10, 30_000)], 10],
  ['in two large answers', [...Array(900).fill(9000), ...Array(100).fill(9001)], 9.001],
])('1,000 revokes that are stored %s', (_, doneMs, costMs) => {
  expect(noteRevokes(openRig(config, null, false).running.member, doneMs)).toBeCloseTo(costMs);
});
