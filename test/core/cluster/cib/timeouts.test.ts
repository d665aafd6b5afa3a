import { expect, test } from 'vitest';
import { operationTimeoutMs, primitivesOf } from '../../../../core/cluster/cib/query.ts';
import { read } from './cib-text.ts';
import { defaultTimeout, timeoutCases } from './timeout-cases.ts';

test.each(timeoutCases)('the timeouts of probe and start: %s', (_, resources, probeS, startS) => {
  const { cib } = read({ resources, more: defaultTimeout });
  const seconds = primitivesOf(cib).flatMap(({ primitive }) =>
    ['monitor', 'start'].map(
      (name) => operationTimeoutMs(cib, primitive, { name, intervalMs: 0 }) / 1000,
    ),
  );
  expect(seconds).toEqual([probeS, startS]);
});
