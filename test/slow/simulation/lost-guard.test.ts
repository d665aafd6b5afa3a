/** The holder A loses its guard (R14). It ends the service only if B can take over, and the service never runs twice. */
import { expect, test } from 'vitest';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { grant, planOf } from '../../simulation/scenarios/plan-of.ts';
import { serviceChanges } from './service-changes.ts';

const [LOST_MS, RETURN_MS, END_MS] = [40_000, 80_000, 150_000];
const ticket = { expireMs: 10_000, renewalMs: 5000, timeoutMs: 1000 };

/** Members request reports only after this act. */
const reports: PlanItem = { atMs: 5000, kind: 'automate', host: 'A', ticket: 'db', stableMs: 1e9 };
const guardLostUntil = (untilMs: number): PlanItem => ({
  atMs: LOST_MS,
  kind: 'lost-guard',
  host: 'A',
  forMs: untilMs - LOST_MS,
});
const bIsOff: PlanItem = { atMs: 15_000, kind: 'reboot', host: 'B', forMs: RETURN_MS - 15_000 };

const changesAfter = (items: readonly PlanItem[]) =>
  serviceChanges(planOf({ ticket, items: [grant('A'), ...items], faultsUntilMs: END_MS }), {
    fromMs: LOST_MS,
    untilMs: END_MS - 1000,
  });

const handOver = [{ what: 'A stopped' }, { what: 'B running' }];

test('a site that is ready takes over within seconds', async () => {
  const changes = await changesAfter([reports, guardLostUntil(END_MS)]);
  expect(changes).toMatchObject(handOver);
  expect(changes[1]?.atMs).toBeLessThan(LOST_MS + 5000);
});

test('the service keeps running while the other site is off, and moves when that returns', async () => {
  const changes = await changesAfter([reports, bIsOff, guardLostUntil(END_MS)]);
  expect(changes).toMatchObject(handOver);
  expect(changes[0]?.atMs).toBeGreaterThan(RETURN_MS);
  expect((changes[1]?.atMs ?? NaN) - (changes[0]?.atMs ?? NaN)).toBeLessThan(2000);
});

test('the service keeps running if the other site has failed since its last report', async () => {
  const off = { ...bIsOff, atMs: LOST_MS - 1, forMs: END_MS - LOST_MS };
  expect(await changesAfter([reports, off, guardLostUntil(END_MS - 500)])).toEqual([]);
});

test('the service keeps running while no reports arrive', async () => {
  expect(await changesAfter([guardLostUntil(END_MS)])).toEqual([]);
});

test.each(['kill', 'pause'] as const)(
  'a site that returns after a %s of the daemon does not start the service a second time',
  async (kind) => {
    const failure = { atMs: 50_000, kind, host: 'A', tornRate: 0, forMs: END_MS - 50_000 };
    const items = [reports, bIsOff, guardLostUntil(END_MS - 500), failure];
    expect(await changesAfter(items)).toEqual([]);
  },
);

test('automatic failover works again when the guard is back', async () => {
  const death = { atMs: 110_000, kind: 'power-loss', host: 'A', draw: 0, forMs: 40_000 } as const;
  const changes = await changesAfter([reports, bIsOff, guardLostUntil(60_000), death]);
  expect(changes).toMatchObject(handOver);
  expect(changes[0]?.atMs).toBe(death.atMs);
});
