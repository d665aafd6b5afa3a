/** The decisions of the script behind `npm run test:release`. */
import { expect, onTestFinished, test } from 'vitest';
import { formatResults, resultsIn } from '../.ci/release/results.mjs';
import { schedule } from '../.ci/release/schedule.mjs';
import { runCommand } from './support/run-command.ts';
import { makeTemporaryDirectory } from './support/temporary-directory.ts';

test('parts run side by side as far as they fit, and those that need the machine alone come first', async () => {
  const cores = { a: 1.5, b: 1, c: 0.5, huge: 3, x: 'background', y: 'background', t: 'alone' };
  const parts = Object.entries(cores).map(([name, cores]) => ({ name, cores }));
  const running = new Map<string, () => void>();
  const run = ({ name }) => new Promise<void>((resolve) => running.set(name, resolve));
  const done = schedule(parts, { capacity: 2, run });
  const seen = [];
  for (const name of ['t', 'a', 'x', 'c', 'b', 'huge', 'y']) {
    await new Promise(setImmediate);
    seen.push([...running.keys()].toSorted().join(' '));
    running.get(name)();
    running.delete(name);
  }
  await done;
  expect(seen).toEqual(['t', 'a c x', 'b c x', 'b c y', 'b y', 'huge y', 'y']);
});

test('the first verdict of a part is stored, and an interruption is none', async () => {
  const folder = await makeTemporaryDirectory('results');
  onTestFinished(folder.remove);
  for (const result of ['interrupted', 'failed', 'passed'])
    resultsIn(folder.path).keep({ name: 'chaos', result });
  expect(resultsIn(folder.path).get('chaos')).toEqual({ name: 'chaos', result: 'failed' });
  expect(resultsIn(folder.path).get('soak')).toBeUndefined();
});

test('the total counts overlapping parts once, and not the pause between two runs', () => {
  const ran = (name: string, result: string, [began, ended, processor]: number[]) => ({
    name,
    result,
    beganAtMs: began * 60_000,
    endedAtMs: ended * 60_000,
    processorMs: processor * 60_000,
  });
  const table = formatResults([
    ran('a', 'passed', [1, 11, 4]),
    ran('b', 'failed', [5, 7, 1]),
    ran('c', 'passed', [100, 103, 6]),
    { name: 'd', result: 'not run' },
  ]);
  expect(table.split('\n').map((row) => row.split(/ {2,}/))).toEqual([
    ['Part', 'Result', 'Wall minutes', 'Processor minutes'],
    ['a', 'passed', '10.0', '4.0'],
    ['b', 'failed', '2.0', '1.0'],
    ['c', 'passed', '3.0', '6.0'],
    ['d', 'not run', '0.0', '0.0'],
    ['All', '2 of 4', '13.0', '11.0'],
  ]);
});

test('an unknown part is refused before any part runs', async () => {
  const outcome = await runCommand(process.execPath, ['.ci/release/main.mjs', 'soak', 'typo']);
  expect(outcome).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('"typo"') });
});
