/** The main thread of a site takes no step for several leases. */
import { expect, test } from 'vitest';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { cut, grant, planOf, ringOfThree } from '../../simulation/scenarios/plan-of.ts';
import { serviceChanges } from './service-changes.ts';

const [BUSY_MS, END_MS] = [40_000, 150_000];
const ticket = { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 };
const busy: PlanItem = { atMs: BUSY_MS, kind: 'busy-main-thread', host: 'A', forMs: 50_000 };
const restart: PlanItem = { atMs: BUSY_MS - 200, kind: 'kill', host: 'A', tornRate: 0, forMs: 195 };

const changesAfter = (items: readonly PlanItem[], more = {}) =>
  serviceChanges(
    planOf({ ticket, items: [grant('A'), ...items], faultsUntilMs: END_MS, ...more }),
    {
      fromMs: BUSY_MS - 1000,
      untilMs: END_MS - 1000,
    },
  );

test('the service keeps running', async () => {
  expect(await changesAfter([busy])).toEqual([]);
});

test('the service keeps running if the daemon has just restarted', async () => {
  const moments = Array.from({ length: 12 }, (_, ms) => ({ ...busy, atMs: BUSY_MS + 5 + ms }));
  for (const moment of moments) expect(await changesAfter([restart, moment])).toEqual([]);
});

test('the guard stops the service if the lease is lost meanwhile', async () => {
  const changes = await changesAfter([busy, cut('A', 'BC', BUSY_MS + 12_000, 60_000)]);
  expect(changes).toMatchObject([{ what: 'A stopped' }, { what: 'B running' }]);
  expect(changes[1]?.atMs).toBeLessThan(BUSY_MS + busy.forMs);
});

const busyTarget = (atMs: number): PlanItem => ({ ...busy, host: 'B', atMs, forMs: 59_000 });

test('a site whose main thread is busy leaves a lost ticket to the others', async () => {
  const changes = await changesAfter([busyTarget(BUSY_MS), cut('A', 'BC', BUSY_MS + 3000, 14_000)]);
  expect(changes).toMatchObject([{ what: 'A stopped' }, { what: 'A running' }]);
  expect(changes[1]?.atMs).toBeLessThan(BUSY_MS + 3 * ticket.expireMs);
});

const move: PlanItem = { atMs: BUSY_MS, kind: 'move', host: 'A', ticket: 'db', to: 'B' };
const slowToStop = ringOfThree.map((one) => (one.role === 'site' ? { ...one, stopMs: 1300 } : one));

const slowDisk: PlanItem = {
  atMs: BUSY_MS,
  kind: 'slow-disk',
  host: 'B',
  fsyncMs: 900,
  forMs: 100_000,
};

test.each([
  ['a busy main thread', busyTarget(BUSY_MS + 1000), 1000],
  ['a disk that delays its heartbeats beyond all retries', slowDisk, 150],
])('the service returns from the target of a move that has %s', async (_, fault, timeoutMs) => {
  const changes = await changesAfter([move, fault], {
    hosts: slowToStop,
    ticket: { ...ticket, timeoutMs },
  });
  expect(changes.slice(0, 2)).toMatchObject([{ what: 'A stopped' }, { what: 'A running' }]);
  expect(changes[1]?.atMs).toBeLessThan(BUSY_MS + 3 * ticket.expireMs);
});
