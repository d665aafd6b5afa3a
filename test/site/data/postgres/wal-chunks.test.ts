import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { appendChunk, readChunk } from '../../../../site/data/postgres/keeper/wal-chunks.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const segmentBytes = 1 << 20;
const segment = (timeline: number) => `0000000${String(timeline)}0000000000000000`;

async function siteWith(files: Record<string, Buffer | string>) {
  const directory = await folderForThisTest('wal');
  const folder = join(directory.path, 'pg_wal');
  mkdirSync(folder);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return { folder, server: { owner: userInfo(), bindir: '', pgdata: directory.path, config: '' } };
}

test('a standby gets the files of a timeline only when it has all WAL before the fork', async () => {
  const bytes = randomBytes(segmentBytes);
  const first = { timeline: 1, begin: 0 };
  const forks = [
    { timeline: 2, begin: 50_000 },
    { timeline: 3, begin: 50_200 },
  ];
  const theirs = { system: '7', branches: [first, ...forks], end: 90_000 };
  const own = { system: '7', branches: [first], end: 1000 };
  const source = await siteWith({
    [segment(3)]: bytes,
    '00000002.history': 'two',
    '00000003.history': 'three',
  });
  const target = await siteWith({ [segment(1)]: Buffer.from(bytes).fill(0, own.end) });
  for (let from = own.end; from < theirs.end;) {
    const request = { site: 'B', timeline: 1, from };
    const chunk = readChunk({ ...source, wal: theirs, segmentBytes }, request);
    appendChunk({ ...target, wal: own, segmentBytes }, theirs.branches, chunk);
    expect(chunk.until).toBeGreaterThan(from);
    from = chunk.until;
    const reached = forks.filter(({ begin }) => begin < from).map(({ timeline }) => timeline);
    expect(readdirSync(target.folder).toSorted()).toEqual([
      segment(1),
      ...reached.flatMap((one) => [`0000000${String(one)}.history`, segment(one)]),
    ]);
  }
  for (const [index, end] of [50_000, 50_200, theirs.end].entries()) {
    const stored = readFileSync(join(target.folder, segment(index + 1)));
    expect(stored.equals(Buffer.from(bytes).fill(0, end))).toBe(true);
  }
});
