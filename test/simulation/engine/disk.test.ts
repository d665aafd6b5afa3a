import { expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { createDisk } from '../../../site/simulation/engine/disk.ts';
import { createTrueTime } from '../../../site/simulation/engine/events.ts';

test('an fsync that the power cut off brings back nothing of before', async () => {
  const time = createTrueTime();
  const runUntil = (atMs: number): void => {
    while (time.doNext(atMs));
  };
  const health = { fsyncMs: 10, isFull: false, isFailing: false };
  const disk = createDisk({ time, health: () => health, onSettled: () => undefined });
  const files = disk.open((call) => call());
  await files.create('/old');
  void files.syncDirectory('/');
  disk.losePower(seededRandom(1));
  disk.wipe();
  await files.create('/new');
  health.fsyncMs = 1;
  const synced = files.syncDirectory('/');
  runUntil(5);
  await synced;
  expect(disk.durableContent('/new')).not.toBeNull();
  runUntil(100);
  expect(disk.durableContent('/new')).not.toBeNull();
  expect(disk.durableContent('/old')).toBeNull();
});
