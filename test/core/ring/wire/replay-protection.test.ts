import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../../core/base/random.ts';
import {
  emptyFreshness,
  judgeFreshness,
  type FreshnessMemory,
} from '../../../../core/ring/wire/replay-protection.ts';
import type { SentAt } from '../../../../core/ring/wire/message.ts';

const nowSecs = 1_795_179_550;
const nowMs = nowSecs * 1000;
const at = (offsetSecs: number, usecs = 0): SentAt => ({ secs: nowSecs + offsetSecs, usecs });

/** Judges one message after another at one moment; the memory, and what was said of each. */
function judgeAll(
  messages: readonly { readonly sentAt: SentAt; readonly mac: string }[],
  memory: FreshnessMemory = emptyFreshness(),
) {
  const verdicts = messages.map((message) => judgeFreshness(memory, message, nowMs, 600));
  return { verdicts, memory };
}

test.each([
  ['now', at(0), null],
  ['590 s ago', at(-590), null],
  ['a microsecond less than the skew ago', at(-600, 1), null],
  ['exactly the skew ago', at(-600), 'too-old'],
  ['610 s ago', at(-610), 'too-old'],
  ['11 days ago', at(-11 * 86_400), 'too-old'],
  ['never (0, 0)', { secs: 0, usecs: 0 }, 'too-old'],
  ['exactly the skew ahead', at(600), null],
  ['a microsecond more than the skew ahead', at(600, 1), 'from-the-future'],
  ['a day ahead', at(86_400), 'from-the-future'],
  ['three years ahead', at(3 * 365 * 86_400), 'from-the-future'],
  ['at the end of time', { secs: 0xffffffff, usecs: 0xffffffff }, 'from-the-future'],
  ['too long ago, with microseconds that make up for it', at(-602, 0xffffffff), 'too-old'],
])('the first message of a peer, sent %s', (_title, sentAt, verdict) => {
  const { verdicts, memory } = judgeAll([{ sentAt, mac: 'a' }]);
  expect(verdicts).toEqual([verdict]);
  expect(memory.sentUs).toHaveLength(verdict === null ? 1 : 0);
});

test('the skew is the one configured', () => {
  const message = { sentAt: at(-30), mac: 'a' };
  expect(judgeFreshness(emptyFreshness(), message, nowMs, 31)).toBeNull();
  expect(judgeFreshness(emptyFreshness(), message, nowMs, 30)).toBe('too-old');
  expect(judgeFreshness(emptyFreshness(), message, nowMs, 0)).toBe('too-old');
});

describe('after other messages', () => {
  const seen = [
    { sentAt: at(0, 900_000), mac: 'a' },
    { sentAt: at(0, 5), mac: 'b' },
    { sentAt: at(-100), mac: 'c' },
  ];

  test('steps back are accepted', () => {
    expect(judgeAll(seen).verdicts).toEqual([null, null, null]);
  });

  test.each(seen)('an exact repeat is refused ($mac)', (message) => {
    const { memory } = judgeAll(seen);
    expect(judgeFreshness(memory, message, nowMs, 600)).toBe('replayed');
    expect(memory).toEqual(judgeAll(seen).memory);
  });

  test('another message of the same microsecond is accepted', () => {
    const { memory } = judgeAll(seen);
    const twin = { sentAt: at(0, 900_000), mac: 'd' };
    expect(judgeFreshness(memory, twin, nowMs, 600)).toBeNull();
  });

  test("booth's weakness, last moving back, lets no replay in: newer, older, in between", () => {
    const newer = { sentAt: at(10), mac: '1' };
    const older = { sentAt: at(-50), mac: '2' };
    const between = { sentAt: at(-49), mac: '3' };
    const { verdicts } = judgeAll([newer, older, between, newer, older, between]);
    expect(verdicts).toEqual([null, null, null, 'replayed', 'replayed', 'replayed']);
  });

  test('a repeat after the skew is refused for its age, and again when our own clock is set back', () => {
    const { memory } = judgeAll(seen);
    const laterMs = nowMs + 700_000;
    for (const message of seen) {
      expect(judgeFreshness(memory, message, laterMs, 600)).toBe('too-old');
    }
    expect(judgeFreshness(memory, { sentAt: at(700), mac: 'f' }, laterMs, 600)).toBeNull();
    for (const message of seen) {
      expect(judgeFreshness(memory, message, nowMs, 600)).toBe('replayed');
    }
  });

  test('our own clock, hours ahead for a moment, keeps nobody out once it is right again', () => {
    const { memory } = judgeAll([...seen, { sentAt: at(250), mac: 'd' }]);
    const bothAhead = { sentAt: at(7200), mac: 'f' };
    expect(judgeFreshness(memory, bothAhead, nowMs + 7_200_000, 600)).toBeNull();
    const honest = { sentAt: at(3), mac: 'e' };
    expect(judgeFreshness(memory, honest, nowMs + 3000, 600)).toBeNull();
  });
});

/** What a booth daemon sends: seconds of one clock, microseconds of another (docs/protocol.md#replay-protection). */
const boothPair = (epochMs: number, phaseMs: number): SentAt => ({
  secs: Math.floor(epochMs / 1000),
  usecs: Math.floor(((epochMs + phaseMs) % 1000) * 1000),
});

test.each([0, 1, 345, 999])(
  "a burst of 4000 messages a second with booth's back-steps and reordering is accepted whole (clock phase %d ms)",
  (phaseMs) => {
    const random = seededRandom(phaseMs);
    const messages = Array.from({ length: 20_000 }, (_, index) => ({
      sentAt: boothPair(nowMs + index * 0.25, phaseMs),
      mac: index.toString(16),
      arrivesAt: index * 0.25 + random.next() * 20,
    })).sort((a, b) => a.arrivesAt - b.arrivesAt);
    const memory = emptyFreshness();
    const isAccepted = (message: (typeof messages)[number], afterMs: number): boolean =>
      judgeFreshness(memory, message, nowMs + afterMs, 600) === null;
    expect(messages.filter((message) => !isAccepted(message, message.arrivesAt))).toEqual([]);
    expect(memory.sentUs).toHaveLength(8192);
    expect(messages.filter((message) => isAccepted(message, 5000))).toEqual([]);
  },
);

test('a sender whose clock was ahead and is set right is heard again at once', () => {
  const memory = emptyFreshness(100);
  for (let index = 0; index < 100; index += 1) {
    const ahead = { sentAt: at(500, index), mac: `a${index}` };
    judgeFreshness(memory, ahead, nowMs, 600);
  }
  for (let index = 0; index < 300; index += 1) {
    const right = { sentAt: at(1, index), mac: `b${index}` };
    expect(judgeFreshness(memory, right, nowMs, 600)).toBeNull();
  }
  expect(memory.sentUs).toHaveLength(100);
});

const message = fc.record({
  sentAt: fc.record({
    secs: fc.integer({ min: nowSecs - 3, max: nowSecs + 3 }),
    usecs: fc.constantFrom(0, 1, 2, 999_999),
  }),
  mac: fc.constantFrom('a', 'b', 'c', 'd'),
});

test('below its capacity it judges as a set of everything seen would', () => {
  fc.assert(
    fc.property(fc.array(message, { maxLength: 400 }), (messages) => {
      const seen = new Set<string>();
      const expected = messages.map(({ sentAt, mac }) => {
        const name = `${sentAt.secs} ${sentAt.usecs} ${mac}`;
        const isNew = !seen.has(name);
        seen.add(name);
        return isNew ? null : 'replayed';
      });
      expect(judgeAll(messages).verdicts).toEqual(expected);
    }),
  );
});

test('whatever its capacity nothing is accepted twice, and it stays bounded and sorted', () => {
  const anyMessage = fc.record({
    sentAt: fc.record({
      secs: fc.integer({ min: nowSecs - 700, max: nowSecs + 700 }),
      usecs: fc.nat({ max: 999_999 }),
    }),
    mac: fc.nat({ max: 255 }).map((value) => value.toString(16)),
  });
  fc.assert(
    fc.property(
      fc.array(fc.oneof(message, anyMessage), { maxLength: 600 }),
      fc.integer({ min: 1, max: 200 }),
      (messages, capacity) => {
        const { verdicts, memory } = judgeAll([...messages, ...messages], emptyFreshness(capacity));
        const accepted = [...messages, ...messages]
          .filter((_, index) => verdicts[index] === null)
          .map(({ sentAt, mac }) => `${sentAt.secs} ${sentAt.usecs} ${mac}`);
        expect(new Set(accepted).size).toBe(accepted.length);
        const { sentUs, macs } = memory;
        expect(sentUs.length).toBeLessThanOrEqual(capacity);
        expect(macs).toHaveLength(sentUs.length);
        expect(sentUs).toEqual(sentUs.toSorted((a, b) => a - b));
      },
    ),
  );
});
