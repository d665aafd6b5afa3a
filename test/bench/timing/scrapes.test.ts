/** Measures how late the renewals are while Prometheus scrapes the holder. */
import { expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { scrapeDuring, startHeldRing } from './renewals-watch.ts';

describeWith(['linux', 'geobooth-build'], 'metrics of 100 tickets', () => {
  test('one scrape per second does not delay renewals', async () => {
    const others = Array.from({ length: 99 }, (_, index) => `ticket = "t${String(index)}"`);
    const { ring, renewals } = await startHeldRing(others);
    const statuses = await scrapeDuring(ring, 1, renewals.untilRenewed(5));
    expect(statuses.length).toBeGreaterThan(5);
    expect(new Set(statuses)).toEqual(new Set([200]));
    expect(renewals.worstOwnLateMs()).toBeLessThan(300);
  });
});
