import { expect, test } from 'vitest';
import { readOptions } from './options.ts';

const read = (...argv: string[]) => readOptions(argv);

test('one plan is a seed or a directed plan, whole or some of its items', () => {
  const whole = { mode: 'one', isTraced: false, only: null, keepIn: null, outputFormat: 'text' };
  expect(read('--seed', '17')).toEqual({
    ...whole,
    what: { seed: 17, theme: null },
  });
  expect(read('--seed', '3', '--theme', 'flip')).toEqual({
    ...whole,
    what: { seed: 3, theme: 'flip' },
  });
  expect(read('--plan', 'late-acks', '--trace')).toEqual({
    ...whole,
    what: 'late-acks',
    isTraced: true,
  });
  expect(read('--seed', '17', '--only', '0,3')).toMatchObject({ only: [0, 3] });
  expect(read('--seed', '17', '--only', '')).toMatchObject({ only: [] });
});

test('many seeds begin at seed 0, and are kept only on request', () => {
  expect(read('--seeds', '20')).toMatchObject({ mode: 'seeds', from: 0, count: 20, keepIn: null });
  expect(read('--seeds', '9', '--from', '7', '--keep', 'a')).toMatchObject({
    from: 7,
    keepIn: 'a',
  });
});

test.for([
  [[], 'say what to run: --seeds COUNT, --seed SEED or --plan NAME'],
  [['--plan', 'no-such'], /^--plan must be one of late-acks, .*, got "no-such"$/],
  [['--plan', 'no-such.json'], '--plan: there is no file no-such.json'],
  [['--seed', '1', '--theme', 'x'], /^--theme must be one of late-acks, .*, got "x"$/],
  [['--theme', 'flip'], '--theme goes with --seed or --seeds'],
  [['--seed', '1', '--only', '1,x'], '--only must be a whole number from 0 on, got "x"'],
  [['--seeds', '0'], '--seeds must be a whole number from 1 on, got "0"'],
] as const)('%j is wrong, and says how', ([argv, wrong]) => {
  expect(read(...argv)).toEqual({
    wrong: typeof wrong === 'string' ? wrong : expect.stringMatching(wrong),
  });
});
