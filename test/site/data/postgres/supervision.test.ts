import { expect, test } from 'vitest';
import {
  newSupervisorMemory,
  stepSupervisor,
  type SupervisedKeeper,
} from '../../../../site/data/postgres/decide/supervision.ts';

type Behaviour = (second: number, restarts: number) => Partial<SupervisedKeeper> | null;

/** The restarts, as `SECOND REASON`. Unless `behave` says otherwise, a keeper renews its state every 5 s. */
function restartsOf(seconds: number, behave: Behaviour, clock = (second: number) => second) {
  let memory = newSupervisorMemory;
  const restarts: string[] = [];
  for (let second = 0; second < seconds; second += 1) {
    const keeper = behave(second, restarts.length);
    const step = stepSupervisor(
      memory,
      keeper && {
        pid: 100 + restarts.length,
        heartbeat: String(Math.floor(second / 5)),
        movedBytes: second * 5000,
        waitsForDisk: false,
        ...keeper,
      },
      clock(second) * 1000,
    );
    ({ memory } = step);
    if (step.restart !== null) restarts.push(`${second} ${step.restart}`);
  }
  return restarts;
}

test('a keeper that works is left alone', () => {
  expect(restartsOf(600, () => ({}))).toEqual([]);
});

test('a keeper that has ended is started at once, each time that it has worked for a minute', () => {
  expect(restartsOf(300, (second) => (second % 100 === 50 ? null : {}))).toEqual([
    '50 ended',
    '150 ended',
    '250 ended',
  ]);
});

test('a keeper that cannot start is tried with growing pauses of at most 30 s', () => {
  expect(restartsOf(100, () => null).map((one) => Number.parseInt(one, 10))).toEqual([
    0, 1, 3, 7, 15, 31, 61, 91,
  ]);
});

test('a hung keeper is replaced after 20 s, although it still talks to the daemon', () => {
  expect(restartsOf(100, (_, restarts) => (restarts === 0 ? { heartbeat: 'old' } : {}))).toEqual([
    '20 hung',
  ]);
});

test('a silent keeper stays for as long as its programs move data', () => {
  const copying: Behaviour = (second) => ({
    heartbeat: 'old',
    movedBytes: Math.min(second, 3600) * 2 ** 20,
  });
  expect(restartsOf(3630, copying)).toEqual(['3620 hung']);
});

test('a keeper is not replaced while it waits for a disk', () => {
  expect(
    restartsOf(330, (second) => ({ heartbeat: 'old', movedBytes: 0, waitsForDisk: second <= 300 })),
  ).toEqual(['320 hung']);
});

test('a pause of the whole host does not count', () => {
  expect(
    restartsOf(
      60,
      () => ({}),
      (second) => (second < 13 ? second : second + 600),
    ),
  ).toEqual([]);
});

test('a first step that is always slow gets more time', () => {
  expect(restartsOf(150, () => ({ heartbeat: null, movedBytes: 0 }))).toEqual([
    '20 hung',
    '61 hung',
    '142 hung',
  ]);
});
