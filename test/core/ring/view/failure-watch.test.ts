import { expect, test } from 'vitest';
import { newFailureWatch, watchFailures } from '../../../../core/ring/view/failure-watch.ts';
import { knowledgeOf } from './knowledge.ts';

/** Each step: the second at which a report is made, its count, and the second of its last failure. Returns the logged counts. */
function logged(steps: readonly (readonly [number, number, number])[]): readonly unknown[] {
  let watch = newFailureWatch(100_000);
  return steps.flatMap(([nowS, count, lastS]) => {
    const failures = { count, lastEpochMs: lastS * 1000 };
    const resources = [{ id: 'web', state: 'started' as const, reason: '', failures }];
    const { members } = knowledgeOf({ members: { 1: { ticket: { resources } } } }).reports;
    const found = watchFailures(
      watch,
      members.flatMap(({ report }) => report ?? []),
      nowS * 1000,
    );
    ({ watch } = found);
    return found.events.map(({ fields }) => fields['count']);
  });
}

test('failures from before the start, and repeated reports, are no events', () => {
  expect(
    logged([
      [101, 4, 50],
      [110, 5, 109],
      [120, 5, 109],
    ]),
  ).toEqual([5]);
});

test('a resource that keeps failing makes ever fewer events, but its last failure is not lost', () => {
  const steps = Array.from({ length: 30 }, (_, at) => [110 + at, at + 1, 110 + at] as const);
  expect(logged([...steps, [800, 30, 139]])).toEqual([1, 2, 3, 6, 12, 24, 30]);
});

test('the first failure after a cleanup is an event', () => {
  expect(
    logged([
      [110, 9, 110],
      [120, 1, 120],
    ]),
  ).toEqual([9, 1]);
});

test('a possible loss of commits at any site is one event', () => {
  const ticket = {
    keeper: { lossEpochMs: 5000 },
    warnings: [{ code: 'commits-lost', message: 'lost' }],
  };
  const reports = knowledgeOf({ members: { 2: { ticket } } }).reports.members.map(
    ({ report }) => report,
  );
  const { watch, events } = watchFailures(newFailureWatch(1000), reports, 6000);
  expect(events).toMatchObject([{ event: 'commits-lost', fields: { site: '192.0.2.12' } }]);
  expect(watchFailures(watch, reports, 7000).events).toEqual([]);
  expect(watchFailures(newFailureWatch(8000), reports, 9000).events).toEqual([]);
});
