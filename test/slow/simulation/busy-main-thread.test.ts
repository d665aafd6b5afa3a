/** The main thread of the holder A takes no step for several leases. */
import { expect, test } from 'vitest';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { cut, grant, planOf } from '../../simulation/scenarios/plan-of.ts';
import { serviceChanges } from './service-changes.ts';

const [BUSY_MS, END_MS] = [40_000, 150_000];
const ticket = { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 };
const busy: PlanItem = { atMs: BUSY_MS, kind: 'busy-main-thread', host: 'A', forMs: 50_000 };
const restart: PlanItem = { atMs: BUSY_MS - 200, kind: 'kill', host: 'A', tornRate: 0, forMs: 195 };

const changesAfter = (items: readonly PlanItem[]) =>
  serviceChanges(planOf({ ticket, items: [grant('A'), ...items], faultsUntilMs: END_MS }), {
    fromMs: BUSY_MS - 1000,
    untilMs: END_MS - 1000,
  });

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
