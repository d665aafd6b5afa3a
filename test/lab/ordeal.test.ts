/** The checks of every ordeal can fail, and its order can be repeated. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { orderOf } from './ordeal.ts';
import {
  ledgerOf,
  longestClaimWithoutCommitMs,
  longestGapMs,
  twoWritersMs,
  writesInFile,
  type Write,
} from './writes.ts';

const commit = (timeline: number, startMs: number, endMs = startMs + 5): Write => ({
  kind: 'commit',
  address: '192.0.2.1',
  id: String(startMs),
  timeline,
  startMs,
  endMs,
});

test('a write counts as a second writer only if it began after the successor had written', () => {
  expect(twoWritersMs([commit(1, 0), commit(2, 100), commit(1, 90, 200)])).toBe(0);
  expect(twoWritersMs([commit(1, 0), commit(2, 100), commit(1, 110)])).toBe(10);
});

test('a commit that the server lacks is lost, and a probe is not', async () => {
  const writes: Write[] = [commit(1, 1), commit(1, 2), { ...commit(1, 3), kind: 'probe' }];
  expect(await ledgerOf(() => writes).lost(() => Promise.resolve('1'))).toEqual([writes[1]]);
});

test('gaps and claims are measured between commits', () => {
  const writes = [commit(1, 0), commit(1, 900), commit(1, 1000), commit(1, 1300)];
  expect([longestGapMs(writes, 0), longestGapMs(writes, 1000)]).toEqual([900, 300]);
  const claims = [100, 800].map((fromMs) => ({ answer: 'up', fromMs, untilMs: fromMs + 200 }));
  expect(longestClaimWithoutCommitMs(writes, claims)).toBe(305);
});

test('a line of the ledger counts once it is complete', async () => {
  const folder = await makeTemporaryDirectory('ledger');
  onTestFinished(folder.remove);
  const path = join(folder.path, 'writes');
  const writes = writesInFile(path);
  appendFileSync(path, 'commit 192.0.2.1 1 0000000A 1 6\ncommit 192.0.2.1 20 0000000A 20 2');
  expect(writes()).toEqual([commit(10, 1)]);
  appendFileSync(path, '5\n');
  expect(writes()).toEqual([commit(10, 1), commit(10, 20)]);
});

test('the order is fixed, drawn from the seed, or listed', () => {
  const order = (env: Record<string, string>) => orderOf(['a', 'b'], ['a', 'b', 'c'], env);
  expect(order({})).toEqual(['a', 'b']);
  const seeded = { GEOBOOTH_SEED: '7', GEOBOOTH_FAULTS: '20' };
  expect(order(seeded)).toEqual(order(seeded));
  expect(order(seeded)).not.toEqual(order({ ...seeded, GEOBOOTH_SEED: '8' }));
  expect(new Set(order(seeded))).toEqual(new Set(['a', 'b', 'c']));
  expect(order({ ...seeded, GEOBOOTH_FAULTS: 'c; a;c' })).toEqual(['c', 'a', 'c']);
  expect(() => order({ GEOBOOTH_FAULTS: 'a;d' })).toThrow('"d"');
});
