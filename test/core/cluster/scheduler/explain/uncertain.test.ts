/** The rare combinations of which a simulation warns, and their ordinary neighbours. */
import { expect, test } from 'vitest';
import { uncertainIn } from '../../../../../core/cluster/scheduler/explain/uncertain.ts';
import { type Cluster, cibOfCluster, simulated } from '../cluster.ts';

const both = { a: 'start', b: 'probe=7' };
const base = { resources: ['all = a', 'b'], nodes: { n1: both, n2: both } } satisfies Cluster;
const circle = (there: string, back: string): Partial<Cluster> => ({
  constraints: `<rsc_colocation id="k" rsc="all" with-rsc="b" score="${there}"/><rsc_colocation id="l" rsc="b" with-rsc="all" score="${back}"/>`,
});
const order = (action: string): Partial<Cluster> => ({
  constraints: `<rsc_order id="o" first="b" then="all" then-action="${action}"/>`,
});
const ofCircle = 'how Pacemaker resolves the cycle of colocations "k" and "l"';

test.each<readonly [string, Partial<Cluster>, readonly string[]]>([
  ['no fence device', { isFencing: true }, []],
  [
    'no fence device and too many instances',
    { isFencing: true, meta: { all: 'clone-max=1' } },
    ['which instances of clone "all" Pacemaker stops without a fence device'],
  ],
  ['a start after a start', order('start'), []],
  [
    'the stop of a clone after a start',
    order('stop'),
    ['how Pacemaker stops a clone or a set after a start, as order "o" asks'],
  ],
  ['resources that avoid each other', circle('-INFINITY', '-INFINITY'), []],
  ['a resource that follows one that avoids it', circle('100', '-INFINITY'), [ofCircle]],
  ['a clone in a mandatory circle', circle('INFINITY', 'INFINITY'), [ofCircle]],
])('%s', (_, more, expected) => {
  const cluster = { ...base, ...more };
  const { actions } = simulated(cluster);
  expect(uncertainIn(cibOfCluster(cluster), { nowEpochS: 1001 }, actions)).toEqual(expected);
});
