import { expect, test } from 'vitest';
import { instancesIn, instancesText } from '../../../../core/cluster/scheduler/instances.ts';
import { withoutNumber } from '../../../../core/cluster/scheduler/cluster/model.ts';
import { statesIn } from '../../../../core/cluster/scheduler/resource-state.ts';
import { seenIn } from '../../../../core/cluster/scheduler/host-state.ts';
import { cibOfCluster, type Cluster } from './cluster.ts';

const running = 'start monitor';

/** What its instances do, and the state of the resource as a whole. */
const rows: readonly (readonly [string, Cluster, string, string])[] = [
  [
    'one instance of a promotable clone is promoted',
    {
      resources: ['db-clone = db'],
      meta: { 'db-clone': 'promotable=true' },
      nodes: { a: { db: 'start promote' }, b: { db: 'start' } },
    },
    'promoted on a; unpromoted on b',
    'promoted',
  ],
  [
    'a globally unique clone runs twice on one node',
    {
      resources: ['db-clone = db'],
      meta: { 'db-clone': 'globally-unique=true clone-max=2 clone-node-max=2' },
      nodes: { a: { 'db:0': running, 'db:1': running }, b: {} },
    },
    'started on a (2 times)',
    'started',
  ],
  [
    'the cluster is in maintenance',
    { resources: ['db'], options: 'maintenance-mode=true', nodes: { a: { db: running }, b: {} } },
    'started on a (maintenance)',
    'started',
  ],
  [
    'the resource is unmanaged',
    { resources: ['db'], meta: { db: 'is-managed=false' }, nodes: { a: { db: running }, b: {} } },
    'started on a (unmanaged)',
    'started',
  ],
  [
    'the resource was deleted, and still runs',
    { resources: ['web'], nodes: { a: { db: running }, b: {} } },
    'started on a (orphaned)',
    'started',
  ],
  [
    'its stop has failed',
    { resources: ['db'], nodes: { a: { db: 'start stop=1' }, b: {} } },
    'failed on a (blocked)',
    'started failed blocked',
  ],
  [
    'one instance of a clone has failed, and the service runs on another node',
    { resources: ['db-clone = db'], nodes: { a: { db: 'start stop=1' }, b: { db: running } } },
    'failed on a (blocked); started on b',
    'started',
  ],
  [
    'one is being promoted',
    {
      resources: ['db-clone = db'],
      meta: { 'db-clone': 'promotable=true' },
      nodes: { a: { db: 'start promote=pending' }, b: { db: 'start' } },
    },
    'promoting on a; unpromoted on b',
    'promoting',
  ],
  [
    'it is being stopped',
    { resources: ['db'], nodes: { a: { db: 'start stop=pending' }, b: { db: 'probe=7' } } },
    'stopping on a',
    'stopping',
  ],
  [
    'it has stopped',
    { resources: ['db'], nodes: { a: { db: 'start stop' }, b: { db: 'probe=7' } } },
    'stopped',
    'stopped',
  ],
  [
    'it has stopped on one node, and another has not looked yet',
    { resources: ['db'], nodes: { a: { db: 'start stop' }, b: {} } },
    'stopped',
    'unknown',
  ],
  [
    'a cluster of one host',
    { resources: ['db'], nodes: { a: { db: running } } },
    'started on a',
    'started',
  ],
];

test.each(rows)('%s', (_, cluster, text, whole) => {
  const run = seenIn(cibOfCluster(cluster), 1001);
  expect(instancesText(instancesIn(run).get('db') ?? [])).toBe(text);
  const { role, isFailed, isBlocked } =
    statesIn(run, ({ id }) => withoutNumber(id)).get('db') ?? {};
  const words = [role, isFailed === true && 'failed', isBlocked === true && 'blocked'];
  expect(words.filter(Boolean).join(' ')).toBe(whole);
});
