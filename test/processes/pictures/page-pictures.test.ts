/**
 * Takes screenshots of the web page for manual review: six states of the demo ring, in light and dark mode, at
 * phone and desktop size. Run `GEOBOOTH_PICTURES=FOLDER npx vitest run --project pictures`.
 */
import { mkdirSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, test } from 'vitest';
import { openMembers, type Members } from '../../demo/members.ts';
import { ticket, type DemoRing, type MemberKey } from '../../demo/plan.ts';
import { prepareRing } from '../../demo/ring.ts';
import { processesOf } from '../../demo/own-processes.ts';
import { signalProcess } from '../../support/process-tree.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { linkOf, openBrowser, openPage } from '../browser.ts';

const folder = process.env['GEOBOOTH_PICTURES'] ?? 'dist-pictures';
const LONG = { timeout: 90_000 };

let browser: Browser;
let ring: DemoRing;
let members: Members;

beforeAll(async () => {
  mkdirSync(folder, { recursive: true });
  [browser, ring] = await Promise.all([openBrowser(), prepareRing()]);
  members = openMembers(ring);
  const all: readonly MemberKey[] = ['site-1', 'site-2', 'arbitrator'];
  await Promise.all(all.map((key) => members.start(key)));
});
afterAll(async () => {
  await browser.close();
  await members.end();
  await rm(ring.folder, { recursive: true });
});

const pageAt = async (key: MemberKey): Promise<Page> => {
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  return openPage(context, await linkOf(ring.ring, ring.members[key].number));
};

/** Four pictures of one moment: the page gets no more news. */
async function take(page: Page, name: string): Promise<void> {
  await page.context().setOffline(true);
  for (const colorScheme of ['light', 'dark'] as const)
    for (const width of [360, 1440]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: width === 360 ? 740 : 900 });
      const path = join(folder, `${name}-${colorScheme}-${String(width)}.png`);
      await page.screenshot({ path, fullPage: true });
    }
  await page.context().setOffline(false);
}

/** Waits for the port, which the killed server may still have. */
const listenAt = (port: number, address: string): Promise<Server> =>
  waitUntil(
    'the port',
    () =>
      new Promise<Server>((resolve, reject) => {
        const server = createServer();
        server.once('error', reject).listen(port, address, () => resolve(server));
      }),
    { everyMs: 10 },
  );

test('takes screenshots of the web page in six states', async () => {
  const first = await pageAt('site-1');
  const state = (page: Page, word: string) =>
    page.locator('.ticket .state', { hasText: word }).waitFor(LONG);
  await first.getByText('geo grant').waitFor(LONG);
  await take(first, '1-first-start');

  await ring.ring.say(1, 'booth ticket grant', ticket, 'site-1');
  await first.getByText('up at').waitFor(LONG);
  await take(first, '2-calm');

  // Its web server dies, and something else takes its port.
  const served = processesOf(ring.members['site-1'].folder);
  for (const { pid, commandLine } of served)
    if (commandLine.includes('http-page')) signalProcess(pid, 'SIGKILL');
  const thief = await listenAt(ring.pagePort, ring.members['site-1'].address);
  await state(first, 'down');
  await take(first, '3-failed-resource');
  thief.close();

  await first.getByRole('button', { name: 'Move' }).click();
  await first.getByText('Downtime').waitFor(LONG);
  await take(first, '4a-before-a-move');
  await first.getByRole('button', { name: 'Move now' }).click(LONG);
  // A quick move has already ended at the next update of the page, which then folds its steps away.
  await first
    .locator('.move li')
    .nth(2)
    .waitFor({ ...LONG, state: 'attached' });
  await first.locator('.move').evaluate((steps) => steps.setAttribute('open', ''));
  await take(first, '4b-move');
  await state(first, 'up');
  await ring.ring.say(1, 'resource cleanup apachepage');
  await first.getByText('next: ').waitFor(LONG);

  await members.cutPower('site-2');
  await first.locator('.ticket.error').waitFor(LONG);
  await take(first, '5a-failover');
  await state(first, 'up');
  await take(first, '5b-after-failover');
  await first.getByRole('button', { name: 'Zoom to the last change' }).click();
  await take(first, '5c-zoomed');

  await members.cutPower('arbitrator');
  await first.locator('.ticket.error').waitFor(LONG);
  await take(first, '6-no-quorum');
});
