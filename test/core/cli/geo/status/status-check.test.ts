import { expect, test } from 'vitest';
import type { TicketVerdict } from '../../../../../core/cli/geo/ring-queries/shown-status.ts';
import { printCheck } from '../../../../../core/cli/geo/status/status-check.ts';
import { recordingTerminal } from '../../terminal/recording-terminal.ts';

/** Each ticket is `LEVEL WEIGHT`. */
function check(...tickets: readonly string[]) {
  const verdicts = tickets.map((words, index) => {
    const [level, weight] = words.split(' ');
    return {
      ticket: `t${String(index)}`,
      text: `a|b ${words}`,
      state: 'up',
      next: null,
      level,
      weight,
    };
  }) as TicketVerdict[];
  const { terminal, printed } = recordingTerminal();
  const code = printCheck({ verdicts, readiness: null }, { problems: [], isJson: false }, terminal);
  return { code, text: printed.text };
}

test.each([
  [['protected good'], 0],
  [['protected warning'], 1],
  [['protected good', 'unprotected notice'], 1],
  [['unprotected error'], 2],
  [['unknown error', 'down notice'], 2],
  [['unprotected warning', 'unknown error'], 3],
  [[], 3],
])('%j exits with %i', (tickets, code) => {
  expect(check(...tickets).code).toBe(code);
});

test('the first line has the worst ticket, and only the performance data follows a bar', () => {
  expect(check('protected good', 'down error').text).toBe(
    'CRITICAL: t1 a/b down error | protected=1 unprotected=0 down=1 unknown=0\nt0 a/b protected good\n',
  );
});
