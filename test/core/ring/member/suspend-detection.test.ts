/** A host that stood still notices it by the clocks of the others, and one that set its clock is not believed. */
import { describe, expect, test } from 'vitest';
import { assert } from '../../../../core/base/assert.ts';
import { instantOf } from '../../../../core/base/instant.ts';
import type { MemberEffect } from '../../../../core/ring/member/effect.ts';
import { type PeerClock, readPeerClock } from '../../../../core/ring/member/peer-clock.ts';
import { type Desk, leading, openDesk, sentOf } from './desk.ts';

describe('the clock of one member', () => {
  const clock: PeerClock = {
    aheadMs: 1000,
    at: instantOf(10_000),
    leaptAt: null,
    setBack: null,
  };
  const read = (aheadMs: number, nowMs = 20_000, before = clock, isFresh = true) =>
    readPeerClock(before, { sentMs: nowMs + aheadMs, isFresh }, instantOf(nowMs));

  test.each([
    ['as before', 1000, 1000],
    ['a little later, the message having been under way for longer', -700, -550],
    ['further by what clocks differ', 2500, 2500],
  ])('%s', (_what, aheadMs, expectedMs) => {
    expect(read(aheadMs)).toEqual({
      aheadMs: expectedMs,
      at: 20_000,
      leaptAt: null,
      setBack: null,
    });
  });

  test('set back: believed when every message has said so for a minute, not of delayed ones', () => {
    const low = read(-9000);
    expect(low).toEqual({ ...clock, setBack: { at: 20_000, aheadMs: -9000 } });
    assert(low !== null, 'it is known');
    const still = read(-7000, 79_000, low);
    expect(still).toEqual({ ...clock, setBack: { at: 20_000, aheadMs: -7000 } });
    assert(still !== null, 'it is known');
    expect(read(-8000, 80_000, still)).toMatchObject({ aheadMs: -7000, setBack: null });
    expect(read(900, 80_000, still)).toMatchObject({ leaptAt: null, setBack: null });
  });

  test('further than it can be by itself: it has leapt, until it is taken for set', () => {
    const leapt = read(3100);
    expect(leapt).toEqual({ ...clock, leaptAt: 20_000 });
    assert(leapt !== null, 'it is known');
    expect(read(99_000, 79_999, leapt)).toEqual(leapt);
    expect(read(99_000, 80_000, leapt)).toMatchObject({
      aheadMs: 99_000,
      at: 80_000,
      leaptAt: null,
    });
    expect(read(1000, 30_000, leapt)?.leaptAt).toBeNull();
  });

  test('of an old message only what leaps counts: it may be a copy', () => {
    expect(read(-9000, 20_000, clock, false)).toEqual(clock);
    const first = { sentMs: 5, isFresh: false };
    expect(readPeerClock(null, first, instantOf(10))).toBeNull();
  });
});

describe('a holder', () => {
  const LEASE_MS = 9000;
  /** In term 3, with every clock read. */
  const holder = (): Desk => {
    const desk = openDesk();
    for (const from of ['B', 'C']) desk.hear(desk.bytes(from, { command: 'status' }));
    const slot = desk.member.tickets.get('db');
    assert(slot !== undefined, 'there is a ticket');
    const until = instantOf(desk.moment().now + LEASE_MS);
    slot.state = { ...slot.state, ...leading(desk.id('A'), until) };
    return desk;
  };
  const leftMs = (desk: Desk): number =>
    (desk.member.tickets.get('db')?.state.lease?.until ?? 0) - desk.moment().now;
  const commands = (effects: readonly MemberEffect[]) =>
    sentOf(effects).map(({ command }) => command);
  /** Sent so much later, by the clock of its sender, than the clocks here say. */
  const hear = (desk: Desk, from: string, aheadMs: number, part = {}) =>
    desk.hear(desk.bytes(from, { command: 'status', term: 3, ...part }, -aheadMs));

  test('asks the others when one clock has leapt, and proves itself when a second has', () => {
    const desk = holder();
    expect(commands(hear(desk, 'B', 7000))).toContain('status');
    expect(leftMs(desk)).toBe(LEASE_MS);
    const effects = hear(desk, 'C', 7000);
    expect(commands(effects)).toContain('heartbeat');
    expect(leftMs(desk)).toBe(1200);
    // They are read anew, so that the same leap does not count twice.
    expect(commands(hear(desk, 'B', 7000))).not.toContain('heartbeat');
  });

  test('does nothing more for one clock that was set', () => {
    const desk = holder();
    hear(desk, 'B', 7000);
    hear(desk, 'C', 0);
    expect(commands(hear(desk, 'B', 7100))).toEqual(['my-index']);
    expect(leftMs(desk)).toBe(LEASE_MS);
  });

  // docs/known-faults.md lists this fault.
  test.fails('keeps its lease when it has only read the messages late', () => {
    const desk = holder();
    desk.wait(6000);
    for (const from of ['B', 'C']) hear(desk, from, -900);
    const beforeMs = leftMs(desk);
    for (const from of ['B', 'C']) hear(desk, from, 0);
    expect(leftMs(desk)).toBe(beforeMs);
  });

  test('revokes for a newer holder whose heartbeat comes from the future, not for a copy of an old one', () => {
    const claim = { command: 'heartbeat', term: 4, validFor: 10 };
    const heard = (from: string, aheadMs: number, part = {}): number => {
      const desk = holder();
      hear(desk, from, aheadMs, { ...claim, leader: desk.id(from), ...part });
      return Math.max(0, leftMs(desk));
    };
    expect(heard('B', 700_000)).toBe(0);
    expect(heard('B', -700_000)).toBe(1200);
    expect(heard('B', 700_000, { term: 3 })).toBe(LEASE_MS);
    expect(heard('C', 700_000)).toBe(LEASE_MS);
  });
});
