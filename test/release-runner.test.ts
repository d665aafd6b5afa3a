/** The script behind `npm run test:release`. */
import { expect, test } from 'vitest';
import { formatResults, runParts } from '../.ci/release/run-parts.mjs';
import { runCommand } from './support/run-command.ts';

const part = (name: string, commands: string[][], preparation = [['true']]) => ({
  name,
  preparation,
  commands: () => commands,
});
const options = {
  limitMs: 60_000,
  interruption: new AbortController().signal,
  log: () => undefined,
};

test('continues after every kind of failure, and lists each part', async () => {
  const results = await runParts(
    [
      part('fails', [['false'], ['true']]),
      part('missing', [['/nonexistent/program']]),
      part('unprepared', [['true']], [['false']]),
      {
        ...part('passes-with-a-long-name', [['sh', '-c', 'test "$SETTING" = on']]),
        env: { SETTING: 'on' },
      },
    ],
    options,
  );
  const rows = formatResults(results)
    .split('\n')
    .map((row) => row.split(/ {2,}/).slice(0, 2));
  expect(rows.slice(1)).toEqual([
    ['fails', 'failed'],
    ['missing', 'failed'],
    ['unprepared', 'set-up failed'],
    ['passes-with-a-long-name', 'passed'],
  ]);
});

test('stops a part at its time limit', async () => {
  const results = await runParts([part('hangs', [['sleep', '100']])], { ...options, limitMs: 50 });
  expect(results).toMatchObject([{ result: 'timed out' }]);
});

test('an interruption stops the current part, and starts no other', async () => {
  const interruption = new AbortController();
  const log = (line: string) => {
    if (line.includes('sleep')) setImmediate(() => interruption.abort());
  };
  const parts = [part('first', [['sleep', '100']]), part('second', [['true']])];
  const results = await runParts(parts, { ...options, interruption: interruption.signal, log });
  expect(results).toMatchObject([{ result: 'interrupted' }, { result: 'not run' }]);
});

test('an unknown part is refused before any part runs', async () => {
  const outcome = await runCommand(process.execPath, ['.ci/release/main.mjs', 'fuzz', 'typo']);
  expect(outcome).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('"typo"') });
});
