/** R27: renewals of a short lease wait for no disk. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readRecord, ticketEntry } from '../../../../core/ring/member/journal-entry.ts';
import type { TicketEffect } from '../../../../core/ring/ticket/effect.ts';
import { ONLY_RENEWS } from '../../../../core/ring/ticket/round.ts';
import {
  afterWrite,
  planWrite,
  withoutLead,
  type StoredAhead,
} from '../../../../core/ring/ticket/store-ahead.ts';
import {
  A,
  B,
  C,
  ackRound,
  bench,
  confirm,
  granted,
  heartbeat,
  noHandover,
  sent,
  startFresh,
  type Bench,
} from './bench.ts';

const [SHORT_MS, LONG_MS] = [4000, 20_000];
const config = {
  expireMs: LONG_MS,
  shortLeaseMs: SHORT_MS,
  renewalMs: 650,
  shortRenewalMs: 200,
  timeoutMs: 150,
  isAcquireAfterSet: false,
};
const floorNumber = (serial: number) => ({
  term: 3,
  serial,
  waivedFor: null,
  value: String(serial).padStart(96, '0'),
});

/** Writes in the background finish only with `flush`. */
function diskOf(on: Bench) {
  let stored: StoredAhead = [];
  return {
    records: () => stored,
    flush: () => void (stored = afterWrite(stored, stored.at(-1))),
    take: (effects: readonly TicketEffect[]) =>
      effects.flatMap((effect) => {
        if (effect.kind !== 'persist') return [];
        const { write, ...next } = planWrite(stored, effect, on.context().now);
        ({ stored } = next);
        return write === null ? [] : write.isAwaited ? 'awaited' : 'background';
      }),
  };
}

function follower() {
  const on = bench({ config, self: C });
  startFresh(on);
  const disk = diskOf(on);
  let round = 0;
  const renew = ({
    afterMs = 200,
    spanMs = SHORT_MS,
    message = {},
    handover = {},
    statement = {},
  } = {}) => {
    on.pause(afterMs);
    const held = {
      site: B.id,
      term: 3,
      serial: 1,
      state: 'held',
      token: 3,
      overrunMs: 1000,
      leftMs: spanMs + 1000,
      ...statement,
    } as const;
    return disk.take(
      on.hear(B, {
        ...heartbeat(B, 3, spanMs),
        options: (round += 1),
        result: ONLY_RENEWS,
        handover: { ...noHandover, statements: [held], floor: floorNumber(1), ...handover },
        ...message,
      }),
    );
  };
  renew();
  return { on, disk, renew };
}

test('R27: a follower writes once in a quarter of expire, and never waits', () => {
  const { disk, renew } = follower();
  const writes = Array.from({ length: 100 }).flatMap(() => (disk.flush(), renew()));
  expect(writes).toEqual(Array(4).fill('background'));
});

test('R27: with a stalled disk, it answers from memory until the stored promise is used up', () => {
  const { renew } = follower();
  const first = Array.from({ length: 200 }).findIndex(() => renew().includes('awaited'));
  expect(200 * first).toBe(LONG_MS);
});

test.each([
  ['a longer lease', { spanMs: LONG_MS }, 'awaited'],
  ['a new term', { message: { term: 4 } }, 'awaited'],
  [
    'a mark',
    { handover: { copies: { term: 3, serial: 0, generation: 1, behind: [A.id] } } },
    'awaited',
  ],
  ['a longer stop', { statement: { serial: 2, overrunMs: 9000 } }, 'awaited'],
  ['a longer wait at the gate', { statement: { leftMs: 9000 } }, 'awaited'],
  ['a request or an earlier release behind it', { message: { result: 'success' } }, 'awaited'],
  ['a raised floor', { handover: { floor: floorNumber(2) } }, 'background'],
])('R27: the write for a heartbeat with %s', (_, news, write) => {
  expect(follower().renew(news).at(-1)).toBe(write);
});

test('R27: every record that a restart may find keeps what was promised, and no more than a new promise would', () => {
  const steps = fc.record({
    afterMs: fc.nat(6000),
    spanMs: fc.constantFrom(SHORT_MS, SHORT_MS, 9000, LONG_MS),
    isFlushed: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.array(steps, { maxLength: 40, size: 'max' }), (all) => {
      const { on, disk, renew } = follower();
      for (const { isFlushed, ...step } of all) {
        if (isFlushed) disk.flush();
        renew(step);
        for (const record of disk.records()) {
          const { promise, gate } = withoutLead(
            readRecord(ticketEntry('db', record)),
            on.context().now,
          );
          expect(promise?.until).toBeGreaterThanOrEqual(on.state().promise.until);
          expect(promise?.until).toBeLessThanOrEqual(on.nowMs() + promise.spanMs);
          expect(gate.declarations[0]?.until).toBeGreaterThanOrEqual(
            on.state().gate.declarations[0].until,
          );
        }
      }
    }),
    { numRuns: 40 },
  );
});

test('R27: a restart shortens the stored promise to one lease, and an earlier release keeps all of it', () => {
  const { on, disk } = follower();
  const { isAhead, ...entry } = ticketEntry('db', disk.records()[0]);
  const leftMs = [{ ...entry, isAhead }, entry].map((one) => {
    const restarted = bench({ config, self: C });
    restarted.pause(on.nowMs() - restarted.nowMs());
    startFresh(restarted, readRecord(one));
    return restarted.state().promise.until - on.nowMs();
  });
  expect(leftMs).toEqual([SHORT_MS, SHORT_MS + LONG_MS]);
});

test('R27: the holder stores each lease in the background, but a requested floor before it is sent', () => {
  const on = granted({ config });
  const disk = diskOf(on);
  const renew = () => disk.take([...on.wait(200), ...ackRound(on, [B, C]), ...confirm(on)]);
  renew();
  expect([renew(), renew()]).toEqual([['background'], ['background']]);
  const wanted = { kind: 'floor', value: floorNumber(1).value } as const;
  const effects = on.give({ kind: 'copy', request: 7, wanted, token: null, isUnderstood: true });
  expect(disk.take(effects)).toEqual(['awaited']);
  expect(sent(effects, 'heartbeat')).toMatchObject([{ result: 'success' }]);
});

test.each([
  ['without a short lease', {}],
  ['beside booth', { config, unmarked: [C] }],
])('R27: %s, each renewal waits for the disk', (_, options) => {
  const on = granted(options);
  const effects = on.wait(on.state().nextRenewalAt - on.nowMs());
  expect(sent(effects, 'heartbeat')).toMatchObject([{ result: 'success' }]);
  expect(effects.filter((one) => 'aheadMs' in one)).toEqual([]);
});

test('with short-renewal, a heartbeat is repeated more often after timeout, and a late ack still counts', () => {
  const on = granted({ config });
  const counts = [200, 149, 450].map((ms) => sent(on.wait(ms), 'heartbeat').length);
  expect(counts).toEqual([1, 0, 9]);
  ackRound(on, [B]);
  expect(on.state().lease?.until).toBe(on.nowMs() - 599 + 3380);
});
