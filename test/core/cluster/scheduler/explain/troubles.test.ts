/** What commands with `--wait` report when the cluster is idle, but resources are not in their configured state. */
import { expect, test } from 'vitest';
import { troublesIn } from '../../../../../core/cluster/scheduler/explain/troubles.ts';
import { cibOf, type Site } from '../site.ts';

const finalFailure = 'fail-count-a#start_0=INFINITY last-failure-a#start_0=1000';

const cases: readonly (readonly [string, Site, readonly string[]])[] = [
  ['nothing', { resources: ['a'], history: { a: 'start monitor' } }, []],
  [
    'a start that failed, and what stands on it',
    {
      resources: ['g: a b'],
      history: { a: 'start=1 stop', b: 'probe=7' },
      transient: finalFailure,
    },
    [
      'failed: a is not running: its start on alpha failed (code 1, error); once that is fixed, "geo resource cleanup a" on alpha lets it run there again',
      'held-back: b is not running: a, which comes before it in group g, is not running',
    ],
  ],
  [
    'a stop that failed',
    {
      resources: ['a'],
      history: { a: 'start stop=1' },
      meta: { a: 'target-role=Stopped' },
      operations: { a: 'stop on-fail=block' },
    },
    [
      'failed: a failed and may still be running: its stop on alpha failed (code 1, error); fix the cause, then run "geo resource cleanup a"',
    ],
  ],
  [
    'a ticket that is elsewhere',
    { resources: ['a'], tickets: ['T a'], history: { a: 'probe=7' } },
    ['ticket: a is not running: ticket T is not granted here (constraint t0)'],
  ],
  [
    'a resource that was found running without its ticket, and was stopped',
    { resources: ['a'], tickets: ['T a'], history: { a: 'probe=0 stop' } },
    ['ticket: a is not running: ticket T is not granted here (constraint t0)'],
  ],
  [
    'what is disabled and nobody may stop, but not what is disabled and does not run',
    {
      resources: ['a', 'b'],
      history: { a: 'start', b: 'probe=7' },
      meta: { a: 'target-role=Stopped is-managed=false', b: 'target-role=Stopped' },
    },
    ['failed: a is still running: it is unmanaged (is-managed=false)'],
  ],
];

test.each(cases)('%s', (_, site, expected) => {
  const found = troublesIn(cibOf(site), { nowEpochS: 1001 });
  expect(found.map(({ kind, text }) => `${kind}: ${text}`)).toEqual(expected);
});
