import { describe, expect, test } from 'vitest';
import {
  beginCheck,
  leftoversAmong,
  pidsBefore,
  stepCheck,
} from '../../../../core/cluster/transition/leftovers.ts';
import { operationOf } from '../../../site/io/agents-on-disk.ts';

const worker = { pid: 20, parentPid: 1, name: 'worker' };
const said = (returnCode, status = 'done') => ({
  status,
  returnCode,
  exitReason: '',
  output: '',
  execMs: 0,
});

/** Plays a check in steps of 10 ms. `endsAfter` maps a signal to the time that the process then needs. */
function play({
  action = 'stop',
  code = 0,
  nowMs = 0,
  spentMs = 0,
  endsAtMs = Infinity,
  endsAfter = {},
  before = [],
}) {
  const operation = operationOf('any', action, { timeoutMs: 9000 });
  const earlierPids = pidsBefore(operation, () => before);
  let check = beginCheck(operation, said(code), { nowMs, spentMs, earlierPids });
  const signals = {};
  let terms = 0;
  for (let atMs = nowMs; atMs < 20_000; atMs += 10) {
    const step = stepCheck(check, atMs < endsAtMs ? [worker] : [], atMs);
    if (step.kind === 'done') return { ...step.outcome, atMs, signals, terms };
    if (step.signal !== null) {
      signals[step.signal] ??= atMs;
      terms += Number(step.signal === 'SIGTERM');
      endsAtMs = Math.min(endsAtMs, atMs + (endsAfter[step.signal] ?? Infinity));
    }
    check = step.check;
  }
  throw new Error('the check does not end');
}

test.each([
  ['stop', 0, said(0), true],
  ['stop', 0, said(1), false],
  ['stop', 0, said(0, 'timeout'), false],
  ['start', 0, said(7), false],
  ['monitor', 5000, said(7), true],
  ['monitor', 5000, said(0), false],
  ['monitor', 5000, said(5), false],
  ['monitor', 0, said(7), true],
  ['monitor', 0, said(6), true],
  ['monitor', 0, said(5, 'not-installed'), true],
  ['monitor', 0, said(7, 'cancelled'), false],
])(
  'a %s with the interval %i and the outcome %j is checked: %s',
  (action, intervalMs, outcome, isChecked) => {
    const check = beginCheck(operationOf('any', action, { intervalMs }), outcome, { nowMs: 0 });
    expect(check !== null).toBe(isChecked);
  },
);

describe('after a successful stop', () => {
  test('an empty group costs no time', () => {
    expect(play({ endsAtMs: 0 })).toMatchObject({ returnCode: 0, atMs: 0, terms: 0 });
  });

  test('a helper that ends at once gets no signal and no record', () => {
    const end = play({ endsAtMs: 50 });
    expect(end.signals).toEqual({});
    expect(end.leftovers).toBeUndefined();
  });

  test('a process gets one SIGTERM, and time to shut down', () => {
    const end = play({ endsAfter: { SIGTERM: 4000 } });
    expect(end).toMatchObject({ returnCode: 0, terms: 1 });
    expect(end.signals).toEqual({ SIGTERM: 1000 });
    expect(end.leftovers).toMatch(/worker \(20\).*SIGTERM/);
  });

  test.each([
    [{}, 6000],
    [{ nowMs: 6000 }, 8000],
    [{ spentMs: 6000 }, 2000],
    [{ spentMs: 60_000 }, 0],
  ])('with %j, a process that ignores SIGTERM is killed after %i ms', (times, killAtMs) => {
    const end = play({ ...times, endsAfter: { SIGKILL: 10 } });
    expect(end).toMatchObject({ returnCode: 0, signals: { SIGKILL: killAtMs } });
    expect(end.leftovers).toContain('SIGKILL');
  });

  test('a process that survives SIGKILL fails the stop at its timeout', () => {
    const end = play({});
    expect(end).toMatchObject({ returnCode: 1, atMs: 9000 });
    expect(end.exitReason).toContain('worker (20)');
  });

  test('an agent that has used its whole timeout does not fail for a process that dies quickly', () => {
    expect(play({ nowMs: 9000, endsAfter: { SIGKILL: 300 } }).returnCode).toBe(0);
  });
});

test('a monitor that misses a process fails, and kills nothing', () => {
  const end = play({ action: 'monitor', code: 7 });
  expect(end.returnCode).toBe(1);
  expect(end.signals).toEqual({});
});

test.each([
  [
    'a probe does not wait for a process that is older',
    'monitor',
    [worker],
    { returnCode: 1, atMs: 0 },
  ],
  [
    'a probe waits for its own helper',
    'monitor',
    [{ ...worker, pid: 19 }],
    { returnCode: 7, atMs: 50 },
  ],
  [
    'a stop waits for a process that is older',
    'stop',
    [worker],
    { returnCode: 7, atMs: 50, terms: 0 },
  ],
])('%s', (_, action, before, end) => {
  expect(play({ action, code: 7, before, endsAtMs: 50 })).toMatchObject(end);
});

test('shared daemons and their descendants are no leftovers', () => {
  const all = [
    { pid: 13, parentPid: 12, name: 'lvm' },
    { pid: 12, parentPid: 11, name: 'sh' },
    { pid: 11, parentPid: 20, name: 'dmeventd' },
    { pid: 14, parentPid: 1, name: 'rpcbind' },
    worker,
  ];
  expect(leftoversAmong(all)).toEqual([worker]);
});

test('the text for many processes with odd names is short and has one line', () => {
  const check = beginCheck(operationOf('any', 'monitor'), said(7), { nowMs: 0 });
  const many = Array.from({ length: 5000 }, (_, pid) => ({
    ...worker,
    pid,
    name: 'a\n\u001b[2Jb',
  }));
  expect(stepCheck(check, many, 1000).outcome.exitReason).toMatch(/^[ -~]{1,300}$/);
});
