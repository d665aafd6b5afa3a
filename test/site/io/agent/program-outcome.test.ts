import { expect, test } from 'vitest';
import { outcomeOf } from '../../../../site/io/agent/program-outcome.ts';

const noise = 'ls: cannot access x';

test.each([
  [`ocf-exit-reason:no answer\n${noise}`, true, 'no answer'],
  [`ERROR: no answer\n${noise}`, true, 'ERROR: no answer'],
  [noise, true, `code 1 without a reason; last output: ${noise}`],
  ['/agent: line 3: httpd: not found', false, 'httpd: not found'],
])('the reason of a failure with the output %j', (stderr, isRecurring, reason) => {
  const end = {
    kind: 'ended',
    cause: 'exit',
    code: 1,
    signal: null,
    stdout: '',
    stderr,
    execMs: 1,
  };
  expect(outcomeOf(end, { file: 'agent', timeoutMs: 1, isRecurring }).exitReason).toBe(reason);
});
