/** R19: how much time resources have to stop, and which settings would give them enough. */
import { describe, expect, test } from 'vitest';
import { after, instantOf } from '../../../../core/base/instant.ts';
import { leaseEnd } from '../../../../core/ring/ticket/lease-times.ts';
import { beginStopAt, overrunMs, type Timing } from '../../../../core/ring/ticket/stop-in-time.ts';
import { missingTime } from '../../../../core/ring/report/missing-time.ts';

const timing = (expireS: number, acquireAfterS = 0, renewalS = expireS / 2): Timing => ({
  expireMs: expireS * 1000,
  renewalMs: renewalS * 1000,
  timeoutMs: 2000,
  retries: 3,
  acquireAfterMs: acquireAfterS * 1000,
  isAcquireAfterSet: true,
});

describe('stops that do not fit', () => {
  test.each([
    ['nothing to stop', timing(60), 0, null],
    // Renewed after 30 s, given up after 38 s, ended after 50.7 s.
    ['just in time', timing(60), 12, null],
    ['too long', timing(60), 60, { missingMs: 47_300, acquireAfterMs: 56_000, expireMs: 198_000 }],
    ['covered by acquire-after', timing(60, 56), 60, null],
    ['partly covered', timing(60, 20), 60, { acquireAfterMs: 56_000, expireMs: 149_000 }],
    ['the retries last as long as the lease', timing(8), 5, { missingMs: 5000 }],
    ['a fixed renewal-freq', timing(60, 0, 20), 60, { missingMs: 37_300, expireMs: 105_000 }],
    ['longer than any lease', timing(60), 90_000, { expireMs: null }],
  ])('%s', (_title, config, stopS, expected) => {
    const missing = missingTime(config, stopS * 1000);
    if (expected === null) expect(missing).toBeNull();
    else expect(missing).toMatchObject(expected);
  });

  test('either value that is named does, and no shorter one', () => {
    const config = timing(60);
    const { acquireAfterMs = 0, expireMs } = missingTime(config, 60_000) ?? {};
    const withExpire = (ms: number): Timing => ({ ...config, expireMs: ms, renewalMs: ms / 2 });
    expect(missingTime({ ...config, acquireAfterMs }, 60_000)).toBeNull();
    expect(
      missingTime({ ...config, acquireAfterMs: acquireAfterMs - 1000 }, 60_000),
    ).not.toBeNull();
    expect(missingTime(withExpire(expireMs ?? 0), 60_000)).toBeNull();
    expect(missingTime(withExpire((expireMs ?? 0) - 1000), 60_000)).not.toBeNull();
  });
});

test.each([
  ['stops that fit need no wait', timing(60), 12, 0],
  ['a wait for what they need beyond the lease', timing(60), 40, 33],
  ['however long that is', timing(60), 600, 696],
])('without acquire-after: %s', (_title, config, stopS, waitS) => {
  expect(overrunMs({ ...config, isAcquireAfterSet: false }, stopS * 1000)).toBe(waitS * 1000);
  expect(overrunMs(config, stopS * 1000)).toBe(0);
});

test.each([
  ['so much earlier as it has become slower', 45_000, 43_000],
  ['but not before the next renewal has failed', 38_500, 38_000],
])('a slow cluster is told to stop %s', (_title, stopMs, beginMs) => {
  const sentAt = instantOf(0);
  const lease = {
    term: 1,
    since: 1,
    stopMs: 0,
    until: leaseEnd(sentAt, timing(60)),
    stopAt: after(sentAt, stopMs),
  };
  expect(beginStopAt(lease, timing(60), 2000)).toBe(beginMs);
});
