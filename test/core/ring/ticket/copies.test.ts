import { describe, expect, test } from 'vitest';
import type { Copies } from '../../../../core/ring/wire/copies.ts';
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
