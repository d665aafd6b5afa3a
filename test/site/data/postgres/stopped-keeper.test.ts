import { expect, test } from 'vitest';
import { END, keeperWith, walUntil } from './keeper-bench.ts';

const stopped = { facts: { intent: 'stopped', server: null } } as const;

test('the keeper of a stopped resource starts nothing, even with the ticket', () => {
  const { done, note, memory } = keeperWith('promote')(stopped, 120);
  expect([done, note.role, note.wal?.end, memory.failure]).toEqual([[], 'stopped', END, null]);
});

test('it serves its WAL to a site that needs it', () => {
  const walRequest = { site: 'A', timeline: 2, from: END - 8 };
  expect(keeperWith('standby')({ ...stopped, note: { walRequest } }).done).toEqual(['read-wal']);
});

test('it leaves a server that someone else has started alone, and does not offer it', () => {
  const { done, note } = keeperWith('primary')({ facts: { intent: 'stopped' } }, 120);
  expect([done, note.role, note.wal]).toEqual([[], 'stopped', undefined]);
});

test('it refuses a restart', () => {
  const order = { id: '1', after: 'a', task: { kind: 'restart' } } as const;
  const { done, note } = keeperWith('standby')({ facts: { ...stopped.facts, order } });
  expect([done, note.reply?.failure]).toEqual([[], expect.stringContaining('stopped')]);
});

const fromHere = { move: { id: 'm', from: 'A', to: 'B' } };

test.each([
  ['has not noticed the stop', { isStreaming: true }, 'busy'],
  ['lacks a little WAL', { isStreaming: false, wal: walUntil(END - 8) }, 'done'],
  ['lacks much WAL', { isStreaming: false, wal: walUntil(END - (17 << 20)) }, 'failed'],
])('it prepares a move according to a target that %s', (_, note, state) => {
  const { report } = keeperWith('promote')({ ...stopped, ring: fromHere, note });
  expect(report.summary.preparation?.state).toBe(state);
});
