import { describe, expect, it } from 'vitest';
import type { Problem } from '../../../../core/base/problem.ts';
import { seededRandom } from '../../../../core/base/random.ts';
import type { HistoryDraft, HistoryRecord } from '../../../../core/ring/history/record.ts';
import { keepHistory, WAITING_MAX } from '../../../../core/daemon/history/background-writer.ts';
import { HISTORY_FILES_MAX, readHistory } from '../../../../core/daemon/history/read-history.ts';
import { failure } from '../../../../site/simulation/engine/crash-model.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { memoryFiles, type MemoryFiles } from '../../host/memory-files.ts';

const DIR = '/state';

const draft = (why: string): HistoryDraft => ({
  timeEpochMs: 1_700_000_000_000,
  event: 'loss',
  ticket: 't',
  site: '192.0.2.1',
  term: 3,
  by: 'expiry',
  isForced: false,
  outcome: 'done',
  why,
});

function openKeeper(files: MemoryFiles, fileBytes = 1 << 20) {
  const kept: HistoryRecord[] = [];
  const findings: string[] = [];
  let opened: readonly HistoryRecord[] | null = null;
  const keeper = keepHistory({
    files,
    dir: DIR,
    fileBytes,
    firstPauseMs: 1,
    epochMs: () => 1_700_000_001_000,
    onOpened: (records) => (opened = records),
    onKept: (records) => kept.push(...records),
    onFinding: ({ code }: Problem) => findings.push(code),
  });
  const add = async (...reasons: readonly string[]): Promise<void> => {
    keeper.add(reasons.map(draft));
    const areKept = () => reasons.every((reason) => kept.some(({ why }) => why === reason));
    await waitUntil(`${reasons.join(', ')} to be kept`, areKept, { everyMs: 1 });
  };
  return { keeper, kept, findings, add, opened: () => opened };
}

async function read(files: MemoryFiles) {
  const whole = await readHistory(files, DIR);
  if (!whole.ok) throw new Error(whole.error.message);
  const { records, faults } = whole.value;
  return { faults, whys: records.map(({ why }) => why), numbers: records.map((one) => one.number) };
}

const counting = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

describe('the history on disk', () => {
  it('goes on over restarts, with numbers that are never given twice', async () => {
    const files = memoryFiles();
    for (const start of ['a', 'b', 'c']) {
      const { add, keeper, opened } = openKeeper(files);
      await add(`${start}1`, `${start}2`);
      await keeper.close();
      expect(opened()).toHaveLength({ a: 0, b: 2, c: 4 }[start] ?? -1);
    }
    expect(await read(files)).toEqual({
      faults: [],
      numbers: counting(6),
      whys: ['a1', 'a2', 'b1', 'b2', 'c1', 'c2'],
    });
  });

  it('is bounded: the oldest file goes, and what is left is still one chain', async () => {
    const files = memoryFiles();
    const { add, keeper } = openKeeper(files, 1000);
    for (const number of counting(80)) await add(`event ${String(number)}`);
    await keeper.close();
    const { faults, numbers } = await read(files);
    expect(faults).toEqual([]);
    // One more says where they end.
    expect(files.names()).toHaveLength(HISTORY_FILES_MAX + 1);
    expect(numbers.at(-1)).toBe(80);
    expect(numbers[0]).toBeGreaterThan(1);
    // Without its oldest file it is told that something is missing.
    await files.remove(`${DIR}/history.${String(HISTORY_FILES_MAX - 1)}`);
    expect((await read(files)).faults).toHaveLength(1);
  });

  it('loses nothing that was kept when the power fails at any operation', async () => {
    const random = seededRandom(4);
    for (let stopAt = 1; stopAt <= 60; stopAt += 1) {
      const files = memoryFiles();
      files.stopAt = stopAt;
      const before = openKeeper(files, 700);
      for (const number of counting(9)) before.keeper.add([draft(`event ${String(number)}`)]);
      await waitUntil(
        'the disk to stop',
        () => files.operations() >= stopAt || before.kept.length === 9,
        { everyMs: 1 },
      );
      const next = files.losePower(random);
      const after = openKeeper(next, 700);
      await after.add('after');
      await after.keeper.close();
      const { faults, whys, numbers } = await read(next);
      expect(faults, String(stopAt)).toEqual([]);
      expect(whys, String(stopAt)).toEqual(
        expect.arrayContaining(before.kept.map(({ why }) => why)),
      );
      expect(numbers, String(stopAt)).toEqual(counting(numbers.length));
    }
  });

  it('says at the next start that a process which was killed on a full disk had more to write', async () => {
    const files = memoryFiles();
    const { add, keeper, findings } = openKeeper(files);
    await add('before');
    files.capacityBytes = 0;
    keeper.add([draft('never written')]);
    await waitUntil('the full disk to be told', () => findings.includes('history-not-written'));
    const left = files.loseProcess();
    left.capacityBytes = Infinity;
    for (const why of ['first', 'second']) {
      const next = openKeeper(left);
      await next.add(why);
      await next.keeper.close();
    }
    expect(await read(left)).toEqual({
      faults: [],
      numbers: counting(4),
      whys: ['before', expect.stringContaining('could not be written'), 'first', 'second'],
    });
  });

  it.each(['nothing was ever written', 'that could not be noted at once'])(
    'says so at the next start also where %s',
    async (trouble) => {
      const files = memoryFiles();
      const { add, keeper } = openKeeper(files);
      const isFirst = trouble === 'nothing was ever written';
      if (!isFirst) await add('before');
      files.capacityBytes = 0;
      let failures = isFirst ? 0 : 1;
      files.onOperation = (operation) => {
        if (operation !== 'rename' || failures === 0) return;
        failures -= 1;
        throw failure('EIO');
      };
      keeper.add([draft('never written')]);
      const isNoted = () => files.names().includes(`${DIR}/history.behind`);
      await waitUntil('the missing events to be noted', isNoted, { everyMs: 1 });
      const left = files.loseProcess();
      const next = openKeeper(left);
      await next.add('after');
      await next.keeper.close();
      const { faults, whys } = await read(left);
      expect(faults).toEqual([]);
      expect(whys.slice(-2)).toEqual([expect.stringContaining('could not be written'), 'after']);
      expect(left.names()).not.toContain(`${DIR}/history.behind`);
    },
  );

  it('waits for room on a full disk, and records how many events it could not keep', async () => {
    const files = memoryFiles();
    const { add, keeper, findings, kept } = openKeeper(files);
    await add('before');
    files.capacityBytes = 0;
    keeper.add([draft('first while full')]);
    await waitUntil('the full disk to be told', () => findings.includes('history-not-written'));
    keeper.add(counting(WAITING_MAX + 4).map((number) => draft(`full ${String(number)}`)));
    files.capacityBytes = Infinity;
    await add('after');
    await keeper.close();
    expect(findings).toEqual(['history-not-written', 'history-back']);
    const { faults, whys, numbers } = await read(files);
    expect(faults).toEqual([]);
    expect(whys[1]).toMatch(/^[56] events since 2023-11-14T22:13:20.000Z are missing/);
    expect(whys.at(-1)).toBe('after');
    expect(numbers).toEqual(counting(kept.length));
  });

  it('writes no event twice when an fsync fails after the write', async () => {
    const files = memoryFiles();
    const { add, keeper } = openKeeper(files);
    await add('before');
    let failures = 2;
    files.onOperation = (operation) => {
      if (operation !== 'sync' || failures === 0) return;
      failures -= 1;
      throw failure('EIO');
    };
    await add('meanwhile', 'after');
    await keeper.close();
    expect(await read(files)).toMatchObject({
      faults: [],
      whys: ['before', 'meanwhile', 'after'],
    });
  });

  it('misses whole lines that were cut off at the end, then and later', async () => {
    const files = memoryFiles();
    const first = openKeeper(files);
    for (const why of ['one', 'two', 'three']) await first.add(why);
    await first.keeper.close();
    files.damage(`${DIR}/history`, (bytes) => {
      const lines = new TextDecoder().decode(bytes).split('\n');
      return new TextEncoder().encode(lines.slice(0, -3).join('\n') + '\n');
    });
    const missing = 'events 2 to 3 are missing';
    expect((await read(files)).faults).toMatchObject([
      { message: `${missing}: the end of ${DIR}/history was cut off` },
    ]);
    const second = openKeeper(files);
    await second.add('four');
    await second.keeper.close();
    expect(second.findings).toEqual(['history-broken']);
    const { faults, whys, numbers } = await read(files);
    expect(faults).toMatchObject([{ message: expect.stringContaining(missing) }]);
    expect(whys).toEqual(['one', expect.stringContaining(missing), 'four']);
    expect(numbers).toEqual([1, 4, 5]);
  });

  it('leaves a changed file as it is, begins another one, and records that', async () => {
    const files = memoryFiles();
    const first = openKeeper(files);
    for (const why of ['one', 'two', 'three']) await first.add(why);
    await first.keeper.close();
    files.damage(`${DIR}/history`, (bytes) =>
      new TextEncoder().encode(new TextDecoder().decode(bytes).replace('two', 'TWO')),
    );
    const second = openKeeper(files);
    await second.add('four');
    await second.keeper.close();
    expect(second.findings).toEqual(['history-broken']);
    const { faults, whys, numbers } = await read(files);
    expect(faults).toMatchObject([{ where: { file: `${DIR}/history.1`, line: 3 } }]);
    expect(whys).toEqual([
      'one',
      'three',
      expect.stringContaining('damaged after event 1'),
      'four',
    ]);
    expect(numbers).toEqual([1, 3, 4, 5]);
  });
});
