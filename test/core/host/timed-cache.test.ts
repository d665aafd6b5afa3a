import { expect, test } from 'vitest';
import { keptFor } from '../../../core/host/timed-cache.ts';

test('whoever asks while it is made waits for the same answer, however long that takes', async () => {
  const under: ((made: number) => void)[] = [];
  const ask = keptFor(0, () => new Promise<number>((resolve) => under.push(resolve)));
  const both = [ask(), ask()];
  expect(under).toHaveLength(1);
  under[0]?.(1);
  expect(await Promise.all(both)).toEqual([1, 1]);
  const later = ask();
  expect(under).toHaveLength(2);
  under[1]?.(2);
  expect(await later).toBe(2);
});
