/** The decisions of the script behind `npm run search`. */
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { reduce } from '../.ci/search/reduce.mjs';
import { formatRecords, search } from '../.ci/search/search.mjs';
import { computed } from '../.ci/search/trials.mjs';
import { FREE_THEMES } from './simulation/themed-seed.ts';
import { runCommand } from './support/run-command.ts';
import { makeTemporaryDirectory } from './support/temporary-directory.ts';

test('it tries every theme', () => {
  const words = computed().flatMap(({ command }) => command(1));
  expect(words).toEqual(expect.arrayContaining([...FREE_THEMES]));
});

test.each([
  ['e', 'e'],
  ['de', 'de'],
  ['ce', 'bcde'],
  ['ae', 'abcde'],
])('a failure that needs the faults %s is reduced to %s', async (needed, left) => {
  const fails = (faults: string[]) => [...needed].every((one) => faults.includes(one));
  expect((await reduce([...'abcde'], fails)).join('')).toBe(left);
});

test('it goes on after a failure, keeps only its log, and counts what has passed', async () => {
  const folder = await makeTemporaryDirectory('search');
  onTestFinished(folder.remove);
  let seed = 0;
  const trial = {
    name: 'lab',
    unit: 'tests',
    command: (one) => [`seed=${one}`],
    passedIn: () => 3,
  };
  const records = await search([trial], {
    folder: folder.path,
    nextSeed: () => (seed += 1),
    isOver: () => seed === 3,
    isInterrupted: () => false,
    say: () => undefined,
    run: (command: string[], log: string) => {
      appendFileSync(log, 'To repeat it: GEOBOOTH_FAULTS="a move;a power cut"\n');
      return !command.includes('seed=2');
    },
  });
  const log = `${folder.path}/lab-2.log`;
  expect(readdirSync(folder.path)).toEqual(['lab-2.log']);
  expect(readFileSync(log, 'utf8')).toMatch(/^.*: env 'GEOBOOTH_FAULTS=a power cut' seed=2\n/);
  expect(formatRecords(records).split('\n')[1].split(/ {2,}/)).toEqual(['lab', '9 tests', log]);
});

test.each([[[]], [['--minutes', '0']], [['--minutes', '1', '--only', 'typo']], [['--hours', '1']]])(
  'it refuses the arguments %j before it runs anything',
  async (args) => {
    const outcome = await runCommand(process.execPath, ['.ci/search/main.mjs', ...args]);
    expect(outcome).toMatchObject({ code: 2, stdout: '' });
  },
);
