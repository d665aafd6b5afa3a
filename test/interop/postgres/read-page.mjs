// Opens the link on standard input in Chromium, and prints the cells of the database's table. It runs in the network of a host.
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';

const browser = await chromium.launch({
  executablePath: '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu'],
});
try {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(readFileSync(0, 'utf8').trim());
  const table = page.getByRole('group', { name: 'Database of db' });
  await table.waitFor({ timeout: 120_000 });
  const rows = await table.getByRole('row').allInnerTexts();
  process.stdout.write(JSON.stringify(rows.slice(1).map((row) => row.split('\t'))));
} finally {
  await browser.close();
}
