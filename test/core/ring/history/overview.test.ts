import { expect, test } from 'vitest';
import { briefText, newestFirst } from '../../../../core/ring/history/overview.ts';
import type { HistoryRecord } from '../../../../core/ring/history/record.ts';

const history = (...lines: readonly string[]): HistoryRecord[] =>
  lines.map((line, index) => {
    const [time, ticket = null, event, site = null, outcome = 'done'] = line.split(' ');
    const rest = { term: null, by: 'ada over HTTP', isForced: false, why: '' };
    return {
      number: index + 1,
      timeEpochMs: Number(time),
      ticket,
      event,
      site,
      outcome,
      ...rest,
    } as HistoryRecord;
  });
const shown = (...lines: readonly string[]) =>
  newestFirst(history(...lines)).map((record) => briefText(record, (text) => text));

test('a move is one line, and an event that was learned late stands at its time', () => {
  expect(
    shown('2 db revoke a', '3 web grant a', '4 db grant b', '5 db move b', '1 db grant a'),
  ).toEqual(['db: moved to b by ada', 'web: granted to a, by ada', 'db: granted to a, by ada']);
});

test('a move that has failed keeps its steps', () => {
  expect(shown('1 db revoke a', '2 db grant a', '3 db move b failed')).toHaveLength(3);
});
