import { expect, test } from 'vitest';
import { deadResource, watchService } from '../../../../core/ring/move/dead-service.ts';

const held = (part: object) => ({
  ticket: 'db',
  isHeldHere: true,
  waitingFor: [],
  obstacles: [],
  resources: [{ id: 'web', state: 'stopped' as const, reason: '', ...part }],
});
const up = held({ state: 'started' });
const failed = (count: number) => held({ failures: { count, lastEpochMs: 0 } });
const watch = watchService(undefined, up, 0);

test.each([
  ['a start that has failed', held({ isFinal: true }), 'web'],
  ['three failures without a start', failed(3), 'web'],
  ['a failure from which it is recovering', failed(1), null],
  ['a resource that an operator has stopped', held({}), null],
  ['a site without the ticket', { ...held({ isFinal: true }), isHeldHere: false }, null],
])('%s', (_, report, expected) => {
  expect(deadResource(watchService(watch, report, 1), report)).toBe(expected);
});

test.each([
  [599_000, null],
  [600_000, 'web'],
])('a site that has tried once, and then ran the service for %i ms', (upMs, expected) => {
  const started = watchService({ ...watch, hasTried: true }, up, 0);
  expect(deadResource(watchService(started, up, upMs), held({ isFinal: true }))).toBe(expected);
});
