// Every state between two steps of geo apply keeps the four rules of a change. test/seeds/apply-steps.test.ts plays more of them.
import { describe, expect, test } from 'vitest';
import { setMeta } from '../../../core/cluster/cib/edit/meta.ts';
import { setProperties } from '../../../core/cluster/cib/edit/property.ts';
import {
  boundaries,
  directedTrials,
  enumerate,
  playTrial,
  trialOf,
} from '../../simulation/changes/apply-pairs.ts';
import { editedFile, firstFile } from '../../simulation/changes/ring-files.ts';
import { SimulatedRing } from '../../simulation/changes/simulated-ring.ts';

const SERVICES = ['db', 'vip', 'data'];
const expectedStops = {
  'rename:data': SERVICES,
  'rename without was:data': SERVICES,
  'remove:vip': ['vip'],
  'remove:data': SERVICES,
  'change an option:data': SERVICES,
  'change the service:vip': ['db', 'vip'],
  'move under a new name:vip': ['vip'],
  'replace the ticket:db': SERVICES,
  'reorder:data': [],
  'move to another ticket:vip': [],
  'rename the ticket:db': [],
};

test.each(directedTrials)('%s at %s sites stops what the plan says, once', async (edit, kind) => {
  const { first, stops, violations } = await playTrial(trialOf(edit, kind));
  const announced = [...first.interruptions].flatMap(
    (what) => /^(?:stop|restart) ([a-z]+)/.exec(what)?.[1] ?? [],
  );
  expect([first.state, violations]).toEqual(['done', []]);
  expect(stops.toSorted()).toEqual(announced.toSorted());
  expect(stops).toEqual(expectedStops[edit] ?? stops);
});

test('a rename is safe with each fault at each boundary', async () => {
  const { calm, found } = await enumerate(trialOf('rename:data'), boundaries);
  expect(boundaries(calm.points).length).toBeGreaterThan(4);
  expect(found).toEqual([]);
});

describe.each(['embedded', 'pacemaker'])('at %s sites', (kind) => {
  async function startedRing() {
    const ring = new SimulatedRing([kind, kind], () => 0);
    await ring.apply(firstFile());
    return ring;
  }
  const renamed = editedFile(['rename:data'], () => 0);

  test('a site that has missed a run can take over, and then catches up', async () => {
    const ring = await startedRing();
    const [paris, lyon] = ring.sites;
    ring.powerOff(lyon);
    expect((await ring.apply(renamed)).state).toBe('refused');
    expect((await ring.apply(renamed, { skipsOffline: true })).state).toBe('done');
    ring.boot(lyon);
    ring.powerOff(paris);
    ring.settle();
    expect(lyon.running.size).toBe(5);
    ring.boot(paris);
    expect((await ring.apply(renamed)).state).toBe('done');
    expect(JSON.stringify(paris.cluster.root())).not.toContain('skipped');
    expect((await ring.apply(renamed)).steps).toEqual([]);
  });

  test.each(['rename:data', 'change an option:data'])(
    'a cluster in maintenance mode refuses %s before any site changes',
    async (edit) => {
      const ring = await startedRing();
      const { cluster } = ring.sites[0];
      cluster.write(
        setProperties(cluster.root(), new Map([['maintenance-mode', 'true']]), false).value.root,
      );
      expect(await ring.apply(editedFile([edit], () => 0))).toMatchObject({
        state: 'refused',
        problems: [{ code: 'apply-conflict' }],
      });
    },
  );

  test('a site refuses a step that was planned for other resources', async () => {
    const ring = await startedRing();
    const { cluster } = ring.sites[1];
    ring.strike = () => {
      cluster.write(setMeta(cluster.root(), 'db', new Map([['priority', '5']])).value.root);
      return null;
    };
    expect(await ring.apply(renamed)).toMatchObject({
      state: 'failed',
      problems: [{ code: 'apply-conflict' }],
    });
  });
});
