/** Debian's Chromium, and pages of members as an operator opens them. */
import { chromium, type Browser, type BrowserContext, type Page } from 'playwright-core';
import type { Ring } from './ring.ts';

export const openBrowser = (): Promise<Browser> =>
  chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'],
  });

/** The link that `geo ui` prints. */
export const linkOf = async (ring: Pick<Ring, 'say'>, member: number): Promise<string> =>
  (await ring.say(member, 'ui --right operate --user alice')).trim();

/** Resolves when the page shows the ring. */
export async function openPage(context: BrowserContext, link: string): Promise<Page> {
  const page = await context.newPage();
  await page.goto(link);
  const tickets = page.getByRole('heading', { name: 'Tickets', exact: true });
  await tickets.waitFor({ timeout: 60_000 }).catch(async () => {
    throw new Error(`the page shows no tickets, but: ${await page.locator('body').innerText()}`);
  });
  return page;
}
