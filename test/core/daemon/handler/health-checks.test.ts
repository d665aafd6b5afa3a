/** Health checks with real programs: when a site is unfit to take tickets, and why. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { unfitBecause, watchHealth } from '../../../../core/daemon/handler/health-checks.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const failing = (score: number) => ({ check: { score }, fault: 'it failed' });
const passing = (score: number) => ({ check: { score }, fault: null });

test.each([
  ['there are no checks', [], true],
  ['the only one passes', [passing(1)], true],
  ['the only one fails', [failing(1)], false],
  ['half of the points pass', [passing(1), failing(1)], true],
  ['less than half of the points pass', [passing(1), passing(1), failing(3)], false],
])('%s', (_, checks, isFit) => {
  expect(unfitBecause(checks) === null).toBe(isFit);
});

test('a site is unfit until its checks have passed, and again when they fail', async () => {
  const folder = await folderForThisTest('health');
  const flag = join(folder.path, 'gateway-is-there');
  writeFileSync(flag, '');
  const check = { score: 1, everyMs: 100, program: '/usr/bin/test', args: ['-e', flag] };
  const watch = watchHealth([check], '');
  const told: (string | null)[] = [];
  watch.onFitness((unfit) => void told.push(unfit));
  expect(told).toEqual(['health checks pass 0 of 1 points: /usr/bin/test has not run yet']);
  await waitUntil('the check to pass', () => told.at(-1) === null);
  rmSync(flag);
  await waitUntil('the check to fail', () => told.at(-1) !== null);
  expect(told.at(-1)).toBe('health checks pass 0 of 1 points: /usr/bin/test failed (exit code 1)');
  await watch.close();
});

test('the end of the daemon ends a check that still runs', async () => {
  const folder = await folderForThisTest('health');
  const pidFile = join(folder.path, 'pid');
  const script = `echo $$ > ${pidFile}; exec sleep 60`;
  const check = { score: 1, everyMs: 60_000, program: '/bin/sh', args: ['-c', script] };
  const watch = watchHealth([check], '/usr/bin:/bin');
  watch.onFitness(() => undefined);
  const pid = await waitUntil(
    'the check to run',
    () => Number(readFileSync(pidFile, 'utf8')) || null,
  );
  await watch.close();
  await waitUntil('the check to end', () => !existsSync(`/proc/${String(pid)}`));
});
