import { expect, test } from 'vitest';
import { renderProblem, problem } from '../../../../core/base/problem.ts';
import { historyCsv } from '../../../../core/cli/geo/history/history-text.ts';
import { pairText } from '../../../../core/cli/geo/output/indented.ts';
import { onTerminal } from '../../../../core/cli/terminal/terminal.ts';
import type { HistoryRecord } from '../../../../core/ring/history/record.ts';
import { attributeListText } from '../../../../core/ring/member/geo-attributes.ts';

test('a text cannot move the cursor or hide itself, but the colours of geo stay', () => {
  expect(onTerminal('\u001b[31mbad\u001b[0m\n')).toBe('\u001b[31mbad\u001b[0m\n');
  expect(onTerminal('a\u001b[2A\u001b[8mb\r\u009bK\t')).toBe('a\\x1b[2A\\x1b[8mb\\x0d\\x9bK\t');
});

test('a line end in a value does not begin a line', () => {
  expect(renderProblem(problem('usage', 'a\nerror: b'))).toBe('error: a\\nerror: b [usage]');
  expect(pairText(['note', 'a\nb=c'])).toBe('note="a\\nb=c"');
  const attributes = new Map([['note', { value: 'a 2026-01-01 00:00:00\nb c', setEpochMs: null }]]);
  expect(attributeListText(attributes, String)).toBe('note a 2026-01-01 00:00:00\\nb c \n');
});

test.each(['=1+1', '+1', '-1', '@SUM(A1)'])('the cell %s is no formula', (why) => {
  const record: HistoryRecord = {
    number: 1,
    timeEpochMs: 0,
    ticket: 'T',
    event: 'grant',
    site: null,
    term: null,
    by: 'admin',
    isForced: false,
    outcome: 'done',
    why,
  };
  expect(historyCsv([record]).split('\r\n')[1]).toMatch(/,'[=+@-][^,]*$/);
});
