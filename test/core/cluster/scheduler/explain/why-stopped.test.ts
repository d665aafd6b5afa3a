/** Why a resource is stopped, as `geo status` shows it. */
import { expect, test } from 'vitest';
import { whyStopped } from '../../../../../core/cluster/scheduler/explain/why-stopped.ts';
import { cibOf, type Site } from '../site.ts';

const held = { tickets: ['T g'], states: ['T granted'] };
const finalFailure = 'fail-count-a#start_0=INFINITY last-failure-a#start_0=1000';

const cases: readonly (readonly [string, Site, Readonly<Record<string, string>>])[] = [
  [
    'a ticket that is not here',
    { resources: ['g: a b'], tickets: ['T g'], history: { a: 'probe=7', b: 'probe=7' } },
    {
      a: 'ticket T is not granted here (constraint t0)',
      b: 'ticket T is not granted here (constraint t0)',
    },
  ],
  [
    'a failure that is final, and what comes after it in the group',
    {
      ...held,
      resources: ['g: a b'],
      history: { a: 'start=1 stop', b: 'probe=7' },
      transient: finalFailure,
    },
    {
      a: 'its start on alpha failed (code 1, error); once that is fixed, "geo resource cleanup a" on alpha lets it run there again',
      b: 'a, which comes before it in group g, is not running',
    },
  ],
  [
    'its target-role',
    { resources: ['a'], history: { a: 'probe=7' }, meta: { a: 'target-role=Stopped' } },
    { a: 'it is disabled (target-role=Stopped)' },
  ],
  [
    'nothing: one that runs, one that is about to',
    { resources: ['a', 'b'], history: { a: 'start monitor', b: 'probe=7' } },
    {},
  ],
];

test.each(cases)('%s', (_, site, reasons) => {
  const found = whyStopped(cibOf(site), { nowEpochS: 1001 });
  expect(Object.fromEntries(found)).toEqual(reasons);
});
