import { expect, test } from 'vitest';
import { folded } from '../../../../core/cli/terminal/wrap-lines.ts';

const words = (count: number) => Array<string>(count).fill('word').join(' ');

test.each([
  ['between words', words(18), [words(16), `  ${words(2)}`]],
  [
    'before a quoted command',
    `${words(14)} "geo resource cleanup" again`,
    [words(14), '  "geo resource cleanup" again'],
  ],
  [
    'after a quoted command',
    `"geo status" ${words(15)}`,
    [`"geo status" ${words(13)}`, `  ${words(2)}`],
  ],
  [
    'inside a quotation that fits no line',
    `see "${words(17)}"`,
    ['see', `  "${words(15)}`, `  ${words(2)}"`],
  ],
])('a long line is folded %s', (_, text, lines) => {
  expect(folded(text, 2).split('\n')).toEqual(lines);
});
