import { expect, test } from 'vitest';
import type { VolumeFault } from '../../../../site/data/postgres/decide/facts.ts';
import { type KeeperScene, keeperWith } from './keeper-bench.ts';

const [COMMITS, ABORTS] = [
  { committed: 9, aborted: 0 },
  { committed: 0, aborted: 9 },
];
const faulty = (
  holds: VolumeFault['holds'],
  kind: VolumeFault['kind'],
  writes: typeof COMMITS | null = null,
): KeeperScene => ({
  facts: { volumeFaults: [{ path: '/volume', holds, kind, forMs: 20_000 }], writes },
});
const note = { hasFullVolume: true };

test.each<[string, KeeperScene]>([
  ['writes fail on a full tablespace', faulty('tablespace', 'full', ABORTS)],
  [
    'writes fail although the standby is full too',
    { ...faulty('tablespace', 'full', ABORTS), note },
  ],
  ['a tablespace is read-only', faulty('tablespace', 'unwritable')],
  ['a tablespace is missing', faulty('tablespace', 'missing')],
  ['a tablespace is stalled', faulty('tablespace', 'stalled')],
  ['its log is stalled', faulty('log', 'stalled')],
  ['its temporary files are stalled', faulty('temporary', 'stalled')],
])('a primary is down after 10 s if %s', (_, scene) => {
  const see = keeperWith('primary');
  see({}, 11);
  expect(see(scene, 5).report.outage).toBeUndefined();
  expect(see(scene, 6).report.outage).toContain('/volume');
});

test('a new keeper reports at once that writes fail on a full volume, until they succeed', () => {
  const see = keeperWith('primary');
  expect(see(faulty('tablespace', 'full'), 4).report.outage).toBeUndefined();
  for (let second = 0; second < 12; second += 1)
    expect(see(faulty('tablespace', 'full', ABORTS), 1).report.outage).toContain('/volume');
  expect(see(faulty('tablespace', 'full', COMMITS)).report.outage).toBeUndefined();
});

test.each<[string, KeeperScene]>([
  ['clients commit beside a full tablespace', faulty('tablespace', 'full', COMMITS)],
  ['the volume of an idle tablespace was mounted again', faulty('tablespace', 'replaced')],
  ['nobody writes to a full tablespace', faulty('tablespace', 'full')],
  ['clients commit beside a stalled tablespace', faulty('tablespace', 'stalled', COMMITS)],
  ['clients commit on a full disk', { facts: { isDiskFull: true, writes: COMMITS } }],
  [
    'the disk of an idle database is full at the standby too',
    { facts: { isDiskFull: true }, note },
  ],
  [
    'some clients commit, and the standby is full too',
    { ...faulty('tablespace', 'full', { committed: 1, aborted: 9 }), note },
  ],
  ['its log is full', faulty('log', 'full', ABORTS)],
  ['the folder of its temporary files is missing', faulty('temporary', 'missing')],
])('a primary stays up with a warning if %s', (_, scene) => {
  const { report, warnings } = keeperWith('primary')(scene, 12);
  expect([report.outage, warnings]).toEqual([undefined, ['volume-failing']]);
});

test.each<[VolumeFault['holds'], VolumeFault['kind'], boolean]>([
  ['tablespace', 'full', false],
  ['tablespace', 'missing', false],
  ['tablespace', 'replaced', false],
  ['tablespace', 'unwritable', false],
  ['log', 'stalled', false],
  ['log', 'full', true],
  ['temporary', 'unwritable', true],
])('a standby whose volume for %s is %s is ready: %s', (holds, kind, isReady) => {
  expect(keeperWith('standby')(faulty(holds, kind))).toMatchObject({
    obstacles: isReady ? [] : ['database-stalled'],
    warnings: isReady ? ['volume-failing'] : [],
    note: { hasFullVolume: holds === 'tablespace' && kind === 'full' },
  });
});
