/** The web page in Chromium, on a real ring. test/processes/page.test.ts tests the rest of it. */
import { expect, onTestFinished } from 'vitest';
import { linkOf, openBrowser, openPage } from '../processes/browser.ts';
import { startServiceRing } from '../processes/service-ring.ts';
import { testWith } from '../support/requirements.ts';

const lease = { expireMs: 20_000, timeoutMs: 2000, acquireAfterMs: 1000 };

testWith(
  ['linux', 'geobooth-build', 'browser'],
  'the web page moves a service, and shows a failover without a reload',
  async () => {
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const ring = await startServiceRing(lease);
    onTestFinished(() => ring.close());
    const context = await browser.newContext({ ignoreHTTPSErrors: true });
    context.setDefaultTimeout(120_000);
    const errors: Error[] = [];
    context.on('weberror', (error) => errors.push(error.error()));

    await ring.judge(async () => {
      const page = await openPage(context, await linkOf(ring, 3));
      const untilServedAt = async (site: 1 | 2) => {
        await page.locator('.ticket .holder', { hasText: ring.addressOf(site) }).waitFor();
        await ring.untilRunning(site);
      };
      await untilServedAt(1);
      await page.getByRole('button', { name: 'Move' }).click();
      await page.getByRole('button', { name: 'Move now' }).click();
      await untilServedAt(2);
      await page.getByText(`by alice: t is at ${ring.addressOf(2)}`).waitFor();

      await ring.killDaemon(2);
      await untilServedAt(1);
      expect(errors).toEqual([]);
    });
  },
);
