/**
 * The web page in a real browser, on a real ring: what happens shows at once in every tab, and a ticket moves by the
 * buttons of the page. It asks nobody but its member, and axe finds nothing in either theme.
 */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import axe from 'axe-core';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { makePem } from '../../core/host/make-certificate.ts';
import { startProcess } from '../support/background-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { linkOf, openBrowser, openPage } from './browser.ts';
import { API_PORT } from './http-client.ts';
import { TICKET } from './member-process.ts';
import { makeRing } from './ring.ts';
import { startServiceRing, type ServiceRing } from './service-ring.ts';

const NETWORK = '127.0.235';
const PROXY_PORT = 19_443;
const LONG = { timeout: 60_000 };

describeWith(['linux', 'geobooth-build', 'browser'], 'the web page', () => {
  let ring: ServiceRing;
  let browser: Browser;
  let context: BrowserContext;
  let page: Page;
  let streams = 0;
  /** Requests to others, violations of the page's policy, and errors of its script. */
  const wrong: string[] = [];
  const address = (member: number): string => ring.addressOf(member);
  const heldBy = (tab: Page, site: number) =>
    tab.locator('.ticket .holder', { hasText: address(site) }).waitFor(LONG);

  beforeAll(async () => {
    const plan = { network: NETWORK, expireMs: 10_000, acquireAfterMs: 7000 };
    [ring, browser] = await Promise.all([
      startServiceRing({ ...plan, stops: [{ takesMs: 3000, timeoutMs: 20_000 }] }),
      openBrowser(),
    ]);
    context = await browser.newContext({ ignoreHTTPSErrors: true });
    context.on('request', (request) => {
      streams += request.url().endsWith('/events') ? 1 : 0;
      if (!request.url().startsWith(`https://${NETWORK}.`)) wrong.push(request.url());
    });
    context.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) wrong.push(message.text());
    });
    context.on('weberror', (error) => wrong.push(String(error.error())));
    page = await openPage(context, await linkOf(ring, 2));
  });
  afterEach(() => {
    expect(wrong).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await ring.close();
  });

  /** What axe finds in both themes. */
  async function faults(): Promise<readonly string[]> {
    const found: string[] = [];
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.evaluate(axe.source);
      const report = await page.evaluate<axe.AxeResults>('axe.run()');
      for (const { id, nodes } of report.violations)
        found.push(...nodes.map(({ html }) => `${colorScheme}: ${id}: ${html}`));
    }
    return found;
  }

  test('a failover shows by itself', async () => {
    await heldBy(page, 1);
    expect(page.url()).not.toContain('login');
    expect(await faults()).toEqual([]);
    await ring.killDaemon(1);
    await heldBy(page, 2);
    const failover = `failover from ${address(1)} to ${address(2)}; down for`;
    await page.locator('.events li', { hasText: failover }).waitFor(LONG);
    await page.locator('.resources li', { hasText: 'second started' }).waitFor(LONG);
    expect(await page.getByRole('radio', { name: '5 min' }).isChecked()).toBe(true);
  });

  test('a move tells first what it does, and shows in eight tabs over one stream', async () => {
    await ring.startDaemon(1);
    const url = `https://${address(2)}:${String(API_PORT)}/ui/`;
    const tabs = await Promise.all(Array.from({ length: 7 }, () => openPage(context, url)));

    const move = page.getByRole('button', { name: 'Move' });
    const clicked = await move.boundingBox();
    await move.click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('first, second').last().waitFor(LONG);
    await dialog.getByText(`geo move ${TICKET} ${address(1)}`).waitFor(LONG);
    expect(await faults()).toEqual([]);
    const confirm = dialog.getByRole('button', { name: 'Move now' });
    // A second click at the same place confirms nothing.
    const { x, y, width, height } = (await confirm.boundingBox()) ?? expect.unreachable();
    const at = { x: (clicked?.x ?? 0) + 20, y: (clicked?.y ?? 0) + 20 };
    expect(at.x > x && at.x < x + width && at.y > y && at.y < y + height).toBe(false);
    await confirm.click(LONG);
    await Promise.all([page, ...tabs].map((tab) => heldBy(tab, 1)));
    await page.getByText(`by alice: ${TICKET} is at ${address(1)}`).waitFor(LONG);
    expect(streams).toBe(1);
    await Promise.all(tabs.map((tab) => tab.close()));
  });

  test('without news the page turns grey, and a hidden tab asks for nothing', async () => {
    const own = await browser.newContext({ ignoreHTTPSErrors: true });
    const tab = await own.newPage();
    await tab.clock.install();
    const link = await linkOf(ring, 2);
    await tab.goto(link);
    await heldBy(tab, 1);
    await own.setOffline(true);
    await tab.clock.fastForward(31_000);
    await tab.getByText('No update for').waitFor(LONG);
    expect(await tab.evaluate('getComputedStyle(document.body).filter')).toContain('grayscale');
    await own.setOffline(false);
    await tab.getByText('live').waitFor(LONG);

    const readers = 'navigator.locks.query().then(({ held }) => held.length)';
    const show = (isHidden: boolean) =>
      tab.evaluate(`Object.defineProperty(document, 'hidden', { configurable: true, value: ${String(isHidden)} });
        document.dispatchEvent(new Event('visibilitychange'))`);
    await show(true);
    await waitUntil('the stream to end', async () => (await tab.evaluate(readers)) === 0);
    await show(false);
    await waitUntil('another one', async () => (await tab.evaluate(readers)) === 1);

    // As from a member that is just starting.
    const early = await own.newPage();
    await early.route('**/caller', (route) => route.abort(), { times: 1 });
    await early.goto(tab.url());
    await heldBy(early, 1);

    await tab.getByRole('button', { name: 'Log out' }).click();
    await tab.getByText('To see the ring').waitFor(LONG);
    await tab.goto('about:blank');
    await tab.goto(link);
    await tab.getByText('this link was used already').waitFor(LONG);
    await own.close();
  });

  test('a move that is called off goes back', async () => {
    const sinceMs = Date.now();
    await ring.untilRunning(1);
    await page.getByRole('button', { name: 'Move' }).click();
    await page.getByRole('button', { name: 'Move now' }).click(LONG);
    await page.getByRole('button', { name: `Cancel: back to ${address(1)}` }).click(LONG);
    await page
      .getByText(`is at ${address(1)} again: cancelled by alice`)
      .first()
      .waitFor(LONG);
    expect(ring.actions(2, sinceMs)).toEqual([]);
  });

  test('a revoke wants the name of the ticket', async () => {
    await page.getByRole('button', { name: 'Revoke' }).click();
    const confirm = page.getByRole('button', { name: 'Revoke now' });
    await page.getByText(`geo revoke ${TICKET} ${address(1)}`).waitFor(LONG);
    expect(await confirm.isEnabled()).toBe(false);
    await page.getByRole('textbox', { name: 'Type its name' }).fill(TICKET);
    await confirm.click(LONG);
    await page.getByRole('heading', { name: `${TICKET} is not held` }).waitFor(LONG);
    // What became of the move before is no news any more.
    await page.getByText(`by alice: ${TICKET} is at`).waitFor({ ...LONG, state: 'hidden' });
    await page.getByRole('searchbox', { name: 'Search the history' }).fill('revoke alice');
    await page
      .locator('.events li')
      .first()
      .getByText(`revoked at ${address(1)}`)
      .waitFor(LONG);
  });

  test('the members are grouped by location', async () => {
    const located = await makeRing({ sites: 3, arbitrators: 0 });
    const [one, two, three] = located.addresses;
    located.editConfig((text) => `${text}#geobooth: location = paris ${one} ${three}\n`);
    const own = await browser.newContext({ ignoreHTTPSErrors: true });
    try {
      await located.startAll();
      const tab = await openPage(own, await linkOf(located, 1));
      await expect
        .poll(() => tab.locator('.map h3, .map li').allTextContents())
        .toEqual(
          ['paris', one, three, 'elsewhere', two].map((text) => expect.stringContaining(text)),
        );
    } finally {
      await own.close();
      await located.close();
    }
  });

  test('behind nginx as in the manual, under a path of its own', async () => {
    const manual = readFileSync('docs/page.md', 'utf8');
    const [block = ''] = /location [^}]*\}/.exec(manual) ?? [];
    const location = block.replace('/ring/', '/a/b/').replace('192.168.11.100', address(2));
    const { folder } = ring;
    const [certificate, config] = ['proxy.pem', 'nginx.conf'].map((name) => join(folder, name));
    writeFileSync(certificate ?? '', makePem(`${NETWORK}.9`));
    writeFileSync(
      config ?? '',
      `pid ${folder}/nginx.pid; daemon off; master_process off; error_log stderr; events {}
http { access_log off; client_body_temp_path ${folder}/body; proxy_temp_path ${folder}/proxy;
  server { listen ${NETWORK}.9:${String(PROXY_PORT)} ssl;
    ssl_certificate ${certificate ?? ''}; ssl_certificate_key ${certificate ?? ''};
    ${location} } }`,
    );
    const nginx = await startProcess('nginx', ['-c', config ?? '', '-p', folder]);
    try {
      const [, secret = ''] = (await linkOf(ring, 2)).split('/ui/');
      const proxied = `https://${NETWORK}.9:${String(PROXY_PORT)}/a/b/ui/${secret}`;
      const tab = await openPage(context, proxied);
      await tab.getByText('nobody holds it').waitFor(LONG);
    } finally {
      await nginx.kill();
    }
  });
});

test('the page is small', () => {
  const folder = join(distDirectory, 'page');
  const sizes = readdirSync(folder).map((name) => statSync(join(folder, name)).size);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(62_000);
});
