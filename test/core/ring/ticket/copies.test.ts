import { describe, expect, test } from 'vitest';
import { readRecord, ticketEntry } from '../../../../core/ring/member/journal-entry.ts';
import { initialDurable } from '../../../../core/ring/ticket/state.ts';
import {
  MAX_REQUEST_BYTES,
  STATEMENTS_SENT_MAX,
  TICKET_MESSAGE_BYTES,
  TRAILER_BYTES,
} from '../../../../core/ring/wire/byte-layout.ts';
import { BEHIND_MAX, type Copies } from '../../../../core/ring/wire/copies.ts';
import { FLOOR_VALUE_BYTES, NO_FLOOR } from '../../../../core/ring/wire/floor.ts';
import { handoverBytes, readHandover, writeHandover } from '../../../../core/ring/wire/handover.ts';
import {
  A,
  B,
  C,
  D_MS,
  answers,
  bench,
  following,
  forced,
  granted,
  heartbeat,
  noHandover,
  sent,
  startFresh,
  voteFor,
  voteRequest,
  type Bench,
} from './bench.ts';

const ask = (on: Bench, kind: 'behind' | 'current', part = {}) =>
  answers(
    on.give({
      kind: 'copy',
      request: 5,
      wanted: { kind, site: B.id },
      token: null,
      isUnderstood: true,
      ...part,
    }),
  );
const ack = (on: Bench, handover = { ...noHandover, copies: null } as typeof noHandover) => {
  const { round, term } = on.state();
  return answers(
    on.hear(C, {
      command: 'ack',
      request: 'heartbeat',
      options: round?.nonce ?? 0,
      leader: A.id,
      term,
      handover,
    }),
  );
};
const record = (term: number, ...behind: Copies['behind']): Copies => ({
  term,
  serial: 0,
  behind,
  generation: 7,
});
const withRecord = (copies: Copies) => ({ handover: { ...noHandover, copies } });

describe('R20: the holder', () => {
  test('sends a mark only when a quorum answers, and confirms it when a quorum has stored it', () => {
    const on = granted();
    expect(ask(on, 'behind')).toEqual([]);
    expect(on.state().copies).toBeUndefined();
    expect(ack(on)).toEqual([]);
    expect(on.state().copies?.behind).toEqual([B.id]);
    expect(ack(on)).toEqual(['success']);
  });

  test('fails a mark that a later clear has overtaken', () => {
    const on = granted();
    ask(on, 'behind');
    expect(ask(on, 'current', { request: 6 })).toEqual(['failed']);
    expect(ack(on)).toEqual(['success']);
    expect(on.state().copies?.behind).toEqual([]);
  });

  test('fails a mark when its lease ends', () => {
    const on = granted();
    ask(on, 'behind');
    expect(answers(on.wait(D_MS))).toEqual(['failed']);
  });

  test('does not count the ack of a member that keeps no record', () => {
    const on = granted();
    ask(on, 'behind');
    expect(ack(on, noHandover)).toEqual(['prerequisite-failed']);
  });

  test.each([
    [{ token: 99 }, 'term-outdated'],
    [{ isUnderstood: false }, 'prerequisite-failed'],
    [{ wanted: { kind: 'behind', site: A.id } }, 'invalid-argument'],
    [{ wanted: { kind: 'behind', site: C.id } }, 'invalid-argument'],
  ])('refuses %j', (part, result) => {
    expect(ask(granted(), 'behind', part)).toEqual([result]);
  });

  test('is the only one that changes the record', () => {
    expect(ask(following(), 'behind')).toEqual(['redirect']);
  });
});

describe('R20: a site that is behind', () => {
  test('does not stand for election until it hears that it is current', () => {
    const on = bench();
    startFresh(on);
    on.hear(B, { ...heartbeat(B, 3), ...withRecord(record(3, A.id)) });
    expect(sent(on.wait(3 * D_MS), 'req-vote')).toEqual([]);
    on.hear(C, { command: 'my-index', term: 3, ...withRecord({ ...record(3), serial: 1 }) });
    expect(sent(on.wait(D_MS), 'req-vote')).not.toEqual([]);
  });

  test('takes the ticket by force, and stores the record under its own term', () => {
    const on = bench();
    startFresh(on, { term: 3, copies: record(3, A.id) });
    on.give(forced);
    voteFor(on, C);
    expect(on.state().copies).toEqual(record(4));
  });

  test('gets no vote if it runs a release that would not notice', () => {
    const on = bench({ self: C });
    startFresh(on, { term: 3, copies: record(3, B.id) });
    expect(sent(on.hear(B, voteRequest(B, 4))).map(({ command }) => command)).toEqual(['rejected']);
  });
});

describe('R23: the floor', () => {
  const value = '01'.repeat(FLOOR_VALUE_BYTES);
  const floorOfTerm = (term: number) => ({ term, serial: 0, waivedFor: null, value });

  test('is confirmed only when a quorum has it, unless the keeper does not wait for that', () => {
    const on = granted();
    const { round } = on.state();
    expect(ask(on, 'behind', { wanted: { kind: 'next-floor', value } })).toEqual(['success']);
    expect(on.state()).toMatchObject({ round, floor: { value } });
    expect(ask(on, 'behind', { wanted: { kind: 'floor', value: NO_FLOOR } })).toEqual([]);
    expect(ack(on)).toEqual(['success']);
    expect(on.state().floor).toMatchObject({ serial: 1, value: NO_FLOOR });
  });

  test('is sent and stored at once, without renewing a promise', () => {
    const holder = granted();
    const wanted = { kind: 'next-floor', value } as const;
    const effects = holder.give({
      kind: 'copy',
      request: 1,
      wanted,
      token: null,
      isUnderstood: true,
    });
    expect(sent(effects)).toMatchObject([{ command: 'ack', request: null }]);
    const on = following();
    const { promise } = on.state();
    const floor = floorOfTerm(2);
    const heard = on.hear(C, { command: 'ack', request: null, handover: { ...noHandover, floor } });
    expect(heard).toMatchObject([{ kind: 'persist', record: { floor, promise } }]);
  });

  test.each([{}, { floor: null }, { floor: floorOfTerm(1) }])(
    'is not erased by a newer record with %j',
    (part) => {
      const on = following();
      on.hear(C, { command: 'status', handover: { ...noHandover, floor: floorOfTerm(2) } });
      on.hear(C, { command: 'status', handover: { ...noHandover, copies: record(9), ...part } });
      expect(on.state()).toMatchObject({ floor: floorOfTerm(2), copies: record(9) });
    },
  );

  test('survives the journal, and fits into the largest datagram', () => {
    const floor = { ...floorOfTerm(2), waivedFor: B.id };
    expect(readRecord(ticketEntry('t', { ...initialDurable, floor }))?.floor).toEqual(floor);
    const statement = {
      site: A.id,
      term: 1,
      serial: 1,
      state: 'held',
      token: 1,
      overrunMs: 0,
      leftMs: 0,
    } as const;
    const handover = {
      ...noHandover,
      floor,
      servedEpochS: 1,
      copies: record(1, ...Array.from({ length: BEHIND_MAX }, () => B.id)),
      statements: Array.from({ length: STATEMENTS_SENT_MAX }, () => statement),
    };
    const bytes = new Uint8Array(TICKET_MESSAGE_BYTES + handoverBytes(handover));
    writeHandover(bytes, handover);
    expect(readHandover(bytes)).toEqual(handover);
    expect(readHandover(bytes.subarray(0, -1))).toBeNull();
    expect(bytes.length + TRAILER_BYTES).toBeLessThanOrEqual(MAX_REQUEST_BYTES);
  });
});
