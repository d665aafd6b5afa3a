import { expect, test } from 'vitest';
import { changeEvent, runBook, type ChangeRun } from '../../../../core/ring/history/change-run.ts';
import {
  chainLine,
  chainStart,
  headLine,
  readHistoryFile,
} from '../../../../core/ring/history/hash-chain.ts';
import { recordText } from '../../../../core/ring/history/record-text.ts';
import { chooseRecords, memberDrafts } from '../../../../core/ring/history/record.ts';

const run: ChangeRun = {
  operation: 'apply',
  state: 'done',
  user: 'alice',
  host: 'paris',
  credential: 'token 7 of 192.0.2.11',
  file: { name: 'ring.yaml', digest: `sha256:${'ab'.repeat(32)}` },
  changes: ['lyon: changed resource vip'],
  tickets: ['web'],
};
const lineOf = (more: Partial<ChangeRun> = {}) =>
  chainLine(memberDrafts(changeEvent({ ...run, ...more }), 5), chainStart).text;
const stored = (more: Partial<ChangeRun> = {}) =>
  readHistoryFile(Buffer.from(headLine(chainStart, 1) + lineOf(more))).records;

test('a run is read back whole, and names user, file and changes', () => {
  expect(stored()).toMatchObject([{ event: 'change', by: 'alice', outcome: 'done', change: run }]);
  expect(recordText(stored()[0])).toBe(
    'geo apply ring.yaml (abababababab) by alice on paris is complete: lyon: changed resource vip',
  );
});

test('a run is written as an event that release 0.6.0 shows as plain text', () => {
  expect(JSON.parse(lineOf().slice(65))).toMatchObject([{ event: 'gap', about: 'reloaded' }]);
});

test.each([
  ['begun', 'done'],
  ['failed', 'failed'],
  ['interrupted', 'failed'],
] as const)('a run in the state %s has the outcome %s', (state, outcome) => {
  expect(stored({ state })).toMatchObject([{ outcome }]);
});

test('a run belongs to the tickets that it changes', () => {
  const of = (ticket: string) =>
    chooseRecords(stored(), { ticket, site: null, sinceEpochMs: null, limit: 9 }).length;
  expect([of('web'), of('db')]).toEqual([1, 0]);
});

test('a long list is shortened, and no text can begin a new line', () => {
  const [record] = stored({ user: 'a\nb', changes: Array(5000).fill(`\n${'x'.repeat(900)}`) });
  expect(record?.change?.changes.at(-1)).toBe('and 4950 more');
  expect(JSON.stringify(record).length).toBeLessThan(25_000);
  expect(record?.why).not.toContain('\n');
});

test('a run explains stops of its tickets until just after its end, or for half an hour', () => {
  const book = runBook();
  const isChanging = (nowMs: number, ticket = 'web') => book.changeOf(ticket, nowMs) !== null;
  book.note({ ...run, state: 'begun' }, 0);
  expect([isChanging(600_000), isChanging(1, 'db'), isChanging(1_800_000)]).toEqual([
    true,
    false,
    false,
  ]);
  book.note(run, 1000);
  expect([isChanging(2000), isChanging(12_000)]).toEqual([true, false]);
});
