/** Measures how late the renewals are while Prometheus scrapes the holder. */
import { expect, onTestFinished, test } from 'vitest';
import { assert } from '../../../core/base/assert.ts';
import { describeWith } from '../../support/requirements.ts';
import { askHttp, localPlace } from '../../processes/http-client.ts';
import { makeRing } from '../../processes/member-process.ts';
import { ask, finalResult, grantOf } from '../../processes/raw-client.ts';
import { watchRenewals } from '../../processes/renewals-watch.ts';

describeWith(['linux', 'geobooth-build'], 'metrics of 100 tickets', () => {
  test('one scrape per second does not delay renewals', async () => {
    const others = Array.from({ length: 99 }, (_, index) => `ticket = "t${String(index)}"`);
    const times = ['expire = 20', 'renewal-freq = 4', 'timeout = 900ms', 'retries = 3'];
    const ring = await makeRing({
      name: 'scrapes',
      network: '127.0.234',
      key: 'a shared secret',
      ticket: [...times, ...others],
    });
    onTestFinished(() => ring.close());
    const [holder] = await ring.startAll();
    assert(holder !== undefined, 'a ring has members');
    expect(finalResult(await ask(ring, 1, grantOf(ring, 1), 30_000))).toBe('success');
    const renewals = watchRenewals(holder, { expireMs: 20_000, renewalMs: 4000 });
    const scrapes: Promise<{ readonly status: number }>[] = [];
    const timer = setInterval(() => {
      scrapes.push(askHttp(localPlace(holder.stateDir), { path: '/metrics' }));
    }, 1000);
    await renewals.untilRenewed(5);
    clearInterval(timer);
    renewals.stop();
    const statuses = (await Promise.all(scrapes)).map(({ status }) => status);
    expect(statuses.length).toBeGreaterThan(5);
    expect(new Set(statuses)).toEqual(new Set([200]));
    expect(renewals.worstOwnLateMs()).toBeLessThan(300);
  }, 120_000);
});
