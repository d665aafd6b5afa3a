/** Which sites take a ticket after a failure, and in which order, as NAME.local.conf says. */
import { expect, test } from 'vitest';
import type { RingMember } from '../../../../core/ring/config/model.ts';
import { missingData } from '../../../../core/ring/ticket/election-times.ts';
import {
  A,
  B,
  C,
  D_MS,
  ackRound,
  answers,
  confirm,
  following,
  granted,
  noHandover,
  sent,
  voteFor,
  type Bench,
  type BenchOptions,
} from './bench.ts';

const D: RingMember = { ...B, id: (B.id + 100) as typeof B.id };
const members = [A, B, D, C];

/** How long after the last heartbeat of B this site, A, asks for votes; null: it does not within 10 leases. */
function standsAfterMs(options: BenchOptions, stops = {}): number | null {
  const on = following({ members, ...options });
  on.changeStops(stops);
  const sinceMs = on.nowMs();
  while (on.nowMs() - sinceMs < 10 * D_MS) {
    on.wait(100);
    if (sent(on.effects(), 'req-vote').length > 0) return on.nowMs() - sinceMs;
  }
  return null;
}
const among = (...sites: readonly RingMember[]): BenchOptions => ({
  config: { failoverSites: sites.map(({ id }) => id) },
});

const atOnceMs = standsAfterMs({}) ?? 0;
/** 15.5 % of the lease and 5 timeouts. */
const TURN_MS = 0.155 * D_MS + 5000;

test.each([
  ['the first choice stands at once', among(A, D), 0],
  ['the holder that was lost is not waited for', among(B, A, D), 0],
  ['a later choice leaves the others a turn each', among(D, A), 1],
  [
    'a site in standby comes a lease after all others',
    { ...among(A, D), isIdle: true },
    2 + D_MS / TURN_MS,
  ],
])('%s', (_, options, turns) => {
  const spanMs = standsAfterMs(options) ?? Infinity;
  // The jitter differs by 1 s at most, and the clock of the test goes by 100 ms.
  expect(Math.abs(spanMs - atOnceMs - turns * TURN_MS)).toBeLessThanOrEqual(1100);
});

test('a site that cannot stop its running service waits for no other site, because none can win', () => {
  const unmanaged = { isIdle: true, cannotStop: 'the cluster is in maintenance mode' };
  const running = { ...unmanaged, stopping: { until: 0, failure: 'it is not managed' } };
  expect(standsAfterMs({}, running)).toBeLessThanOrEqual(atOnceMs + 1100);
  expect(standsAfterMs({}, unmanaged)).toBeGreaterThan(atOnceMs + D_MS);
});

test('a site that is left out, or whose health checks fail, does not stand by itself', () => {
  expect(standsAfterMs(among(B, D))).toBeNull();
  expect(standsAfterMs({ unfit: 'the gateway does not answer' })).toBeNull();
});

test('nor does it take back by itself what it has lost', () => {
  const on = granted({ members, unfit: 'the gateway does not answer' });
  on.wait(3 * D_MS);
  expect(on.state().lease).toBeNull();
  on.wait(3 * D_MS);
  expect(sent(on.effects(), 'req-vote')).toHaveLength(0);
});

test('an operator may grant the ticket there all the same', () => {
  const on = following({ members, ...among(D) });
  on.wait(2 * D_MS);
  on.give({ kind: 'grant', request: 1, isForced: true, isWaitingForCommit: false });
  expect(sent(on.effects(), 'req-vote')).toHaveLength(1);
});

test('data that is not replicated is only at the last holder, so no other site stands', () => {
  const unreplicated = 'its agent works only within one cluster';
  expect(standsAfterMs({ unreplicated })).toBeNull();

  const holder = granted({ members, unreplicated });
  holder.wait(3 * D_MS);
  expect(holder.state().lease).toBeNull();
  expect(sent(holder.effects(), 'req-vote')).not.toHaveLength(0);

  const chosen = following({ members, unreplicated });
  chosen.wait(2 * D_MS);
  chosen.give({ kind: 'grant', request: 1, isForced: true, isWaitingForCommit: false });
  expect(sent(chosen.effects(), 'req-vote')).toHaveLength(1);
});

/** The answers to a grant for which all members vote. */
function answersToGrant(on: Bench, part = {}): readonly string[] {
  on.give({ kind: 'grant', request: 9, isForced: false, isWaitingForCommit: false, ...part });
  const votes = [B, C].flatMap((peer) => voteFor(on, peer));
  return answers([...votes, ...ackRound(on, [B, C]), ...confirm(on)]);
}

test('after a revoke, the last holder still has the data that is not replicated', () => {
  const on = granted({ unreplicated: 'its agent works only within one cluster' });
  on.give({ kind: 'revoke', request: 2 });
  confirm(on);
  ackRound(on, [B, C]);
  on.wait(2 * D_MS);
  expect(on.state().holder.kind).toBe('nobody');
  expect(missingData(on.state(), on.context())).toBeNull();
  expect(answersToGrant(on)).not.toContain('failed');
  expect(on.state().role).toBe('leader');
});

test.each([
  ['a plain grant is refused', {}, false],
  ['a forced grant succeeds', { isForced: true }, true],
  ['the grant of a move succeeds', { isHandedOver: true }, true],
])('at a site that lacks the data after a revoke, %s', (_, part, isGranted) => {
  const on = following({ unreplicated: 'its agent works only within one cluster' }, 3);
  on.hear(B, { command: 'revoke', term: 3, handover: { ...noHandover, clearedTerm: 3 } });
  on.wait(2 * D_MS);
  expect(on.state().holder.kind).toBe('nobody');
  expect(answersToGrant(on, part).includes('failed')).toBe(!isGranted);
  expect(on.state().role === 'leader').toBe(isGranted);
});

test.each([
  ['a neighbour of the holder', [A, B], {}, 0],
  ['a neighbour that is last in failover-sites', [A, B], among(D, A), 0],
  ['a distant site', [B, D], {}, 500],
  ['a distant site that is last in failover-sites', [B, D], among(D, A), 500],
  ['a distant site, if the holder has no neighbour,', [B], {}, 0],
])('%s waits for its head start only', (_, near, options, waitMs) => {
  const located = members.map((one) => (near.includes(one) ? { ...one, location: 'a' } : one));
  const lateMs = (standsAfterMs({ members: located, ...options }) ?? Infinity) - D_MS - waitMs;
  expect(lateMs).toBeGreaterThanOrEqual(0);
  expect(lateMs).toBeLessThanOrEqual(200);
});
