import { expect, test } from 'vitest';
import { forecast, quickTicket } from '../../../site/simulation/forecast.ts';
import { ringConfig } from '../../../site/simulation/ring-config.ts';

const lines = ['expire = 30', 'timeout = 2', 'retries = 3'];

const told = async (sites: number, arbitrators: number, more: readonly string[] = []) => {
  const config = ringConfig(sites, arbitrators, [...lines, ...more]);
  const [ticket] = config.tickets;
  if (ticket === undefined) throw new Error('the ring has a ticket');
  return forecast({ config, ticket, stopMs: 0, runs: 5 });
};

test('a ring of three fails over in about one lease, and tolerates the loss of any other member', async () => {
  const { failoverMs, bridgedMs, neededMembers } = await told(2, 1);
  expect(failoverMs?.medianMs).toBeGreaterThan(15_000);
  expect(failoverMs?.slowestMs).toBeLessThan(35_000);
  expect(bridgedMs).toBeGreaterThan(5000);
  expect(bridgedMs).toBeLessThan(30_000);
  expect(neededMembers).toEqual([]);
});

test('a ring of two needs both members, and a manual ticket does not fail over', async () => {
  expect(await told(2, 0)).toMatchObject({ failoverMs: null, neededMembers: ['192.0.2.12'] });
  expect(await told(2, 1, ['mode = manual'])).toMatchObject({ failoverMs: null });
});

test('the suggested faster settings leave enough time to stop the resources', () => {
  const [ticket] = ringConfig(2, 1, ['expire = 600']).tickets;
  expect(ticket && quickTicket(ticket, 0)).toMatchObject({ expireMs: 30_000, timeoutMs: 2000 });
  expect((ticket && quickTicket(ticket, 60_000))?.expireMs).toBeGreaterThan(120_000);
});
