import { setImmediate as settled } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { savedList } from '../../../../core/daemon/move/saved-under-way.ts';

function listOnDisk(text: string) {
  const disk = { text, isFull: false };
  const events: string[] = [];
  const timers: (() => void)[] = [];
  const write = (next: string) => {
    if (disk.isFull) return Promise.reject(new Error('no space'));
    disk.text = next;
    return Promise.resolve();
  };
  const list = savedList(
    {
      file: { what: 'drills', path: 'drills.json', read: () => Promise.resolve(disk.text), write },
      log: { write: ({ event }) => void events.push(event) },
      defer: (_afterMs, call) => void timers.push(call),
    },
    (value) => (typeof value === 'string' ? value : null),
  );
  const runTimers = async () => {
    for (const call of timers.splice(0)) call();
    await settled();
  };
  return { disk, events, timers, list, runTimers };
}

test('what has ended while the disk was full leaves the file once there is space', async () => {
  const { disk, events, timers, list, runTimers } = listOnDisk('["one","two"]');
  let open = ['two'];
  disk.isFull = true;
  await list.keep(() => open);
  open = [];
  await list.keep(() => open);
  await runTimers();
  expect(await list.read()).toEqual(['one', 'two']);
  expect(timers).toHaveLength(1);
  disk.isFull = false;
  await runTimers();
  expect(await list.read()).toEqual([]);
  expect(timers).toEqual([]);
  expect(events).toEqual(['move-not-recorded', 'move-not-recorded']);
});

test('a file with an invalid entry is reported, and nothing is continued', async () => {
  const { events, list } = listOnDisk('["one",2]');
  expect(await list.read()).toEqual([]);
  expect(events).toEqual(['move-file-unusable']);
});
