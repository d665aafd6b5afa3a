/** Measures how quickly the web page reacts, and what it costs the member that serves it. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { linkOf, openBrowser, openPage } from '../../processes/browser.ts';
import { makeRing } from '../../processes/ring.ts';
import { startServiceRing } from '../../processes/service-ring.ts';
import { describeWith } from '../../support/requirements.ts';
import { scrapeDuring, watchRenewals } from './renewals-watch.ts';

const LONG = { timeout: 60_000 };
const EXPIRE_MS = 8000;

describeWith(['linux', 'geobooth-build', 'browser'], 'the web page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  test('a failover appears without polling, and eight tabs delay no renewal', async ({
    onTestFinished,
  }) => {
    const ring = await startServiceRing({ expireMs: EXPIRE_MS, acquireAfterMs: 500 });
    onTestFinished(() => ring.close());
    const successor = ring.member(2);
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    const page = await openPage(context, await linkOf(ring, 2));
    await ring.killDaemon(1);
    await page.locator('.ticket .holder', { hasText: successor.address }).waitFor(LONG);
    const shownMs = Date.now();
    const won = successor.log().find(({ event, state }) => event === 'state' && state === 'leader');
    // Without an event, the page polls after 5 s.
    expect(shownMs - Date.parse(String(won?.['time']))).toBeLessThan(3000);

    await Promise.all(Array.from({ length: 7 }, () => openPage(context, page.url())));
    const renewals = watchRenewals(successor, { expireMs: EXPIRE_MS, renewalMs: EXPIRE_MS / 2 });
    const statuses = await scrapeDuring(ring, 2, renewals.untilRenewed(2)).finally(renewals.stop);
    expect(new Set(statuses)).toEqual(new Set([200]));
    expect(renewals.worstOwnLateMs()).toBeLessThan(500);
    await context.close();
  });

  test('500 tickets scroll smoothly', async () => {
    const spare = Array.from({ length: 500 }, (_, index) => `ticket = "spare-${String(index)}"`);
    const large = await makeRing({ key: null, ticket: spare });
    try {
      await large.start(1);
      const other = await browser.newContext({ ignoreHTTPSErrors: true });
      const tab = await openPage(other, await linkOf(large, 1));
      await tab
        .getByText('spare-499')
        .first()
        .waitFor({ ...LONG, state: 'attached' });
      const client = await other.newCDPSession(tab);
      await client.send('Performance.enable', { timeDomain: 'threadTicks' });
      const workMs = async (): Promise<number> => {
        const { metrics } = await client.send('Performance.getMetrics');
        return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? NaN);
      };
      const beforeMs = await workMs();
      await tab.evaluate(`(async () => {
        for (let frame = 0; frame < 100; frame += 1) {
          scrollBy(0, 400);
          await new Promise(requestAnimationFrame);
        }
      })()`);
      // Processor time, which others that keep the machine busy do not change; a frame has 16.7 ms.
      expect((await workMs()) - beforeMs).toBeLessThan(100 * 16.7);
    } finally {
      await large.close();
    }
  });
});
