import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  chainLine,
  chainStart,
  headLine,
  readHistoryFile,
  type ChainEnd,
} from '../../../../core/ring/history/hash-chain.ts';
import type { HistoryDraft, HistoryRecord } from '../../../../core/ring/history/record.ts';
import { joinHistory } from '../../../../core/ring/history/verify-files.ts';

const draft = (why: string): HistoryDraft => ({
  timeEpochMs: 1_700_000_000_000,
  event: 'grant',
  ticket: 't',
  site: '192.0.2.1',
  term: 3,
  by: 'operator at 192.0.2.9',
  isForced: false,
  outcome: 'done',
  why,
});

interface Written {
  readonly bytes: Uint8Array;
  readonly records: readonly HistoryRecord[];
  /** Where each line ends, the head's first. */
  readonly ends: readonly number[];
  readonly end: ChainEnd;
}

function fileOf(reasons: readonly string[], from = chainStart, keptFrom = 1): Written {
  let text = headLine(from, keptFrom);
  let end = from;
  const records: HistoryRecord[] = [];
  const ends = [Buffer.byteLength(text)];
  for (const why of reasons) {
    const line = chainLine([draft(why)], end);
    text += line.text;
    end = line.end;
    records.push(...line.records);
    ends.push(Buffer.byteLength(text));
  }
  return { bytes: new TextEncoder().encode(text), records, ends, end };
}

const four = fileOf(['one', 'zwei – \u{1f511} "quoted"\n', 'three', 'four']);

/** Lone surrogates and control characters among them. */
const anyText = fc.uint16Array({ maxLength: 30 }).map((codes) => String.fromCharCode(...codes));

describe('a file of the history', () => {
  it('gives back every record, whatever its words are', () => {
    fc.assert(
      fc.property(fc.array(anyText, { maxLength: 4 }), (reasons) => {
        const { bytes, end } = fileOf(reasons);
        const read = readHistoryFile(bytes);
        expect(read).toMatchObject({ breaks: [], tornBytes: 0, end });
        expect(read.records.map(({ why }) => why)).toEqual(reasons);
      }),
    );
  });

  it('cut anywhere, has the records of the whole lines in front, and says what is torn', () => {
    const [headEnd = 0] = four.ends;
    for (let size = headEnd; size <= four.bytes.length; size += 1) {
      const read = readHistoryFile(four.bytes.subarray(0, size));
      const whole = four.ends.filter((end) => end <= size);
      expect(read.breaks).toEqual([]);
      expect(read.records).toEqual(four.records.slice(0, whole.length - 1));
      expect(read.tornBytes).toBe(size - (whole.at(-1) ?? 0));
    }
  });

  it('with any bit flipped never gives a record that was not written, and tells of it', () => {
    for (let at = 0; at < four.bytes.length; at += 1) {
      const bytes = Uint8Array.from(four.bytes);
      bytes[at] = (bytes[at] ?? 0) ^ (1 << (at % 8));
      const read = readHistoryFile(bytes);
      expect(four.records, String(at)).toEqual(expect.arrayContaining([...read.records]));
      expect(read.breaks.length + read.tornBytes, String(at)).toBeGreaterThan(0);
    }
  });

  const lines = four.ends.map((end, index) => four.bytes.subarray(four.ends[index - 1] ?? 0, end));
  const without = (index: number) => Buffer.concat(lines.filter((_, at) => at !== index));
  it.each([
    ['the first record', 1, [3, 4], { fromLine: 2, toLine: 2, afterNumber: null }],
    ['one in the middle', 2, [1, 4], { fromLine: 3, toLine: 3, afterNumber: 1 }],
  ] as const)(
    'with %s taken out is broken there, and proven behind it',
    (_, index, left, found) => {
      const read = readHistoryFile(without(index));
      expect(read.records.map(({ number }) => number)).toEqual(left);
      expect(read.breaks).toEqual([found]);
    },
  );

  it('has events about members in words that release 213be57 does not take for damage', () => {
    const lost: HistoryDraft = { ...draft('it is lost'), event: 'member-lost', ticket: null };
    const { text, records } = chainLine([lost], chainStart);
    expect(text).toMatch(/"event":"gap",.*"about":"member-lost"/);
    const read = readHistoryFile(Buffer.from(headLine(chainStart, 1) + text));
    expect(read).toMatchObject({ records, breaks: [] });
    expect(records).toMatchObject([{ event: 'member-lost' }]);
  });

  it('of any bytes gives an answer', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        expect(readHistoryFile(bytes).records).toEqual([]);
      }),
    );
  });
});

describe('files of a history together', () => {
  const second = fileOf(['five', 'six'], four.end);
  const third = fileOf(['seven'], second.end);
  const named = (...written: readonly Written[]) =>
    written.map(({ bytes }, index) => ({
      path: `file${String(index)}`,
      file: readHistoryFile(bytes),
    }));

  it('are one chain', () => {
    const whole = joinHistory(named(four, second, third));
    expect(whole.faults).toEqual([]);
    expect(whole.records.map(({ number }) => number)).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  it('without one in the middle are broken, and what is missing is named', () => {
    const { faults } = joinHistory(named(four, third));
    expect(faults.map(({ message }) => message)).toEqual([
      'events 5 to 6 are missing between file0 and file1',
    ]);
  });

  it('without the oldest are broken, unless it went by rotation', () => {
    const [fault] = joinHistory(named(second, third)).faults;
    expect(fault?.message).toContain('events 1 to 4 are missing');
    const rotated = fileOf(['seven'], second.end, 5);
    expect(joinHistory(named(second, rotated)).faults).toEqual([]);
  });

  it('of which one has lost whole lines at its end are broken there', () => {
    const short = { ...four, bytes: four.bytes.subarray(0, four.ends[3]) };
    const { faults } = joinHistory(named(short, second));
    expect(faults.map(({ message }) => message)).toEqual([
      'events 4 to 4 are missing between file0 and file1',
    ]);
  });
});
