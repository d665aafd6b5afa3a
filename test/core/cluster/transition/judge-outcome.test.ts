import { describe, expect, it } from 'vitest';
import {
  type OperationRequest,
  expectedReturnCode,
  isCountedFailure,
  isExpected,
  statusOf,
} from '../../../../core/cluster/transition/judge-outcome.ts';
import type { OperationOutcome } from '../../../../core/cluster/transition/operation.ts';

const probe: OperationRequest = { operation: 'monitor', intervalMs: 0 };
const monitor: OperationRequest = { operation: 'monitor', intervalMs: 10_000 };
const promotedMonitor: OperationRequest = { ...monitor, isPromoted: true };
const of = (operation: OperationRequest['operation']): OperationRequest => ({
  operation,
  intervalMs: 0,
});
const ended = (
  returnCode: number,
  status: OperationOutcome['status'] = 'done',
): OperationOutcome => ({ status, returnCode, exitReason: '', output: '', execMs: 1 });

describe('what is expected', () => {
  it.each([
    ['a probe', probe, 7],
    ['a monitor', monitor, 0],
    ['a monitor of what is promoted', promotedMonitor, 8],
    ['a start', of('start'), 0],
    ['a promote', of('promote'), 0],
    ['a demote', of('demote'), 0],
  ])('of %s', (_, asked, code) => {
    expect(expectedReturnCode(asked)).toBe(code);
    expect(isExpected(asked, ended(code))).toBe(true);
    expect(isExpected(asked, ended(1))).toBe(false);
    expect(isExpected(asked, ended(code, 'timeout'))).toBe(false);
  });

  it('of a monitor is met by its degraded form, of nothing else is it', () => {
    expect(isExpected(monitor, ended(190))).toBe(true);
    expect(isExpected(promotedMonitor, ended(191))).toBe(true);
    expect(isExpected(monitor, ended(191))).toBe(false);
    expect(isExpected(promotedMonitor, ended(190))).toBe(false);
    expect(isExpected(of('start'), ended(190))).toBe(false);
    expect(isExpected(probe, ended(190))).toBe(false);
  });

  it('of a notification is nothing: its result is ignored', () => {
    expect(isExpected(of('notify'), ended(1))).toBe(true);
    expect(isExpected(of('notify'), ended(1, 'timeout'))).toBe(true);
    expect(isCountedFailure(of('notify'), ended(6))).toBe(false);
  });
});

it.each([
  ['not-installed', 7],
  ['error', 4],
] as const)('an outcome "%s" is stored as op-status %i', (status, stored) => {
  expect(statusOf(ended(1, status))).toBe(stored);
});

it('all but probes and what was cancelled is counted', () => {
  expect(isCountedFailure(monitor, ended(7))).toBe(true);
  expect(isCountedFailure(promotedMonitor, ended(0))).toBe(true);
  expect(isCountedFailure(of('stop'), ended(1, 'timeout'))).toBe(true);
  expect(isCountedFailure(probe, ended(1))).toBe(false);
  expect(isCountedFailure(monitor, ended(1, 'cancelled'))).toBe(false);
});
