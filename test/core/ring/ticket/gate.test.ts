/** R9: a new holder starts the service only when it has stopped at every other site. */
import { describe, expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import type { RingMember } from '../../../../core/ring/config/model.ts';
import type { TicketEffect } from '../../../../core/ring/ticket/effect.ts';
import { handoverOf } from '../../../../core/ring/ticket/gate.ts';
import { durableOf } from '../../../../core/ring/ticket/state.ts';
import type { Handover } from '../../../../core/ring/wire/handover.ts';
import {
  A,
  ackRound,
  answers,
  B,
  bench,
  type Bench,
  type BenchOptions,
  C,
  commits,
  renewEffects,
  confirm,
  D_MS,
  forced,
  gateOpensAt,
  granted,
  heartbeat,
  memberAt,
  noHandover,
  sent,
  startFresh,
  voteFor,
} from './bench.ts';

type Told = Handover['statements'][number];

const unset = { isAcquireAfterSet: false } as const;
const grant = { ...forced, isForced: false };
const revoked = { granted: false, owner: null, term: null };

/** A handover block with one declaration of B, which has led in term 1. */
const ofB = (part: Partial<Told>, rest: Partial<Handover> = {}): Handover => ({
  ...noHandover,
  ...rest,
  statements: [
    {
      site: B.id,
      term: 1,
      serial: 1,
      state: 'held',
      token: 1,
      overrunMs: 0,
      leftMs: D_MS,
      ...part,
    },
  ],
});
const heldByB = (overrunMs: number, serial = 1) =>
  ofB({ overrunMs, serial, leftMs: D_MS + (overrunMs === Infinity ? 0 : overrunMs) });

const notice = (on: Bench, from: RingMember, handover: Handover) =>
  on.hear(from, { command: 'my-index', handover });
const grants = (effects: readonly TicketEffect[]) => commits(effects).filter((one) => one.granted);
const told = (on: Bench, site: RingMember) =>
  handoverOf(on.state(), on.context()).statements.find((one) => one.site === site.id);

/** B has held the ticket and is silent; this site stands for election. */
function afterLoss(handover: Handover, options: BenchOptions = {}): Bench {
  const on = bench({ config: unset, ...options });
  startFresh(on);
  on.hear(B, { ...heartbeat(B, 1), handover });
  confirm(on);
  for (let turns = 0; on.state().election === null && turns < 1000; turns += 1) on.wait(100);
  return on;
}

function ackWith(on: Bench, from: RingMember, handover: Handover) {
  const { round, term } = on.state();
  return on.hear(from, {
    command: 'ack',
    request: 'heartbeat',
    options: round?.nonce ?? 0,
    leader: A.id,
    term,
    handover,
  });
}

/** Lets time pass while C acknowledges every heartbeat; returns when the grant was committed. */
function startedAt(on: Bench, withinMs: number): number | null {
  for (const endMs = on.nowMs() + withinMs; on.nowMs() < endMs; on.wait(100)) {
    ackRound(on, [C]);
    if (on.state().commit.wanted === 'granted') return on.nowMs();
  }
  return null;
}

/** B has revoked the ticket and still stops its service; an operator has granted it here. */
function besideStops(input = grant, options: BenchOptions = {}): Bench {
  const on = bench({ config: unset, ...options });
  startFresh(on);
  on.hear(B, { command: 'revoke', term: 1, handover: ofB({ state: 'stopping' }) });
  confirm(on);
  on.give(input);
  voteFor(on, C);
  ackRound(on, [C, B]);
  return on;
}

describe('a holder declares its overrun', () => {
  test.each([
    ['nothing to stop', {}, { longestMs: 0 }, 0],
    ['its stops, by the slowest clock', {}, { longestMs: 8450 }, 10_000],
    [
      'acquire-after in their place',
      { acquireAfterMs: 2000, isAcquireAfterSet: true },
      { longestMs: 8450 },
      2000,
    ],
    [
      'no bound in maintenance mode',
      { acquireAfterMs: 2000, isAcquireAfterSet: true },
      { cannotStop: 'maintenance' },
      Infinity,
    ],
  ])('%s', (_title, config, stops, overrunMs) => {
    const on = granted({ config: { ...unset, ...config } });
    on.changeStops(stops);
    expect(told(on, A)).toMatchObject({ state: 'held', overrunMs });
  });

  test('its time counts from each message, also between two heartbeats', () => {
    const on = granted({ config: unset });
    expect(sent(on.wait(1000), 'heartbeat')).toEqual([]);
    expect(told(on, A)).toMatchObject({ state: 'held', leftMs: D_MS });
  });

  test('it renews at once when its stops grow, and tells its cluster when a quorum knows', () => {
    const on = granted({ config: unset });
    on.wait(100);
    expect(sent(on.changeStops({ longestMs: 20_000 }), 'heartbeat')).toHaveLength(1);
    expect(renewEffects(ackRound(on, [C]))).toMatchObject([{ granted: true, stopMs: 20_000 }]);
  });

  test('a heartbeat that has declared less does not count for more', () => {
    const on = granted({ config: unset });
    on.wait(5000);
    const before = on.state().round;
    on.changeStops({ longestMs: 20_000 });
    expect(on.state().round?.nonce).not.toBe(before?.nonce);
    expect(on.state().lease?.stopMs).toBe(0);
  });

  test('a renewal needs one heartbeat and two journal entries, as without a gate', () => {
    const on = granted({ config: unset, longestStopMs: 20_000 });
    const effects = [on.wait(5000), ackRound(on, [B, C])].flat();
    expect(sent(effects)).toHaveLength(1);
    expect(effects.filter(({ kind }) => kind === 'persist')).toHaveLength(2);
  });

  test('it starts nothing before it has read its cluster, and a quorum knows the result', () => {
    const on = bench({ config: unset, isUnread: true });
    startFresh(on);
    on.give(forced);
    voteFor(on, C);
    expect(grants(ackRound(on, [B, C]))).toEqual([]);
    expect(grants(on.changeStops({ longestMs: 20_000 }))).toEqual([]);
    expect(grants(ackRound(on, [C]))).toMatchObject([{ stopMs: 20_000 }]);
  });
});

describe('a member that acknowledges', () => {
  test('has the declaration on disk first, and tells other sites what is left of it', () => {
    const on = bench({ self: C });
    startFresh(on);
    const effects = on.hear(B, { ...heartbeat(B, 1), handover: heldByB(30_000) });
    const written = effects.findIndex(
      (one) => one.kind === 'persist' && one.record.gate.declarations.length > 0,
    );
    expect(written).toBeGreaterThanOrEqual(0);
    expect(written).toBeLessThan(effects.findIndex(({ kind }) => kind === 'send'));
    on.wait(D_MS + 1000);
    expect(told(on, B)).toMatchObject({ leftMs: 29_000 });
  });

  test('writes each repetition of a failed stop, and nothing about a removed site', () => {
    const on = bench({ self: C });
    startFresh(on);
    const isWritten = (handover: Handover) =>
      notice(on, B, handover).some(({ kind }) => kind === 'persist');
    isWritten(ofB({ state: 'stuck' }));
    on.wait(1000);
    expect(isWritten(ofB({ state: 'stuck' }))).toBe(true);
    expect(isWritten(ofB({ site: memberAt('site', 99).id, state: 'stopped' }))).toBe(false);
  });

  test('keeps the newest declaration, in whatever order they arrive', () => {
    const on = bench({ self: C });
    startFresh(on);
    notice(on, B, heldByB(30_000, 1));
    notice(on, B, heldByB(2000, 3));
    notice(on, B, heldByB(Infinity, 2));
    expect(told(on, B)).toMatchObject({ serial: 3, leftMs: D_MS + 2000 });
  });

  test.each([
    ['a time that was still running starts again', 0, D_MS + 30_000],
    ['a time that had run out does not', 60_000, 0],
  ])('after a reboot %s', (_title, waitMs, leftMs) => {
    const before = bench({ self: C });
    startFresh(before);
    notice(before, B, heldByB(30_000));
    before.wait(waitMs);
    notice(before, A, ofB({ site: A.id, state: 'stopped' }));
    const on = bench({ self: C });
    const durable = durableOf(before.state());
    on.give({ kind: 'start', durable, isSameBoot: false, isMemoryComplete: true, cluster: null });
    expect(told(on, B)).toMatchObject({ leftMs });
  });
});

describe('a failover', () => {
  test.each([0, 7000, 5 * D_MS])(
    'waits for an overrun of %d ms, whatever the stops take here',
    (overrunMs) => {
      const on = afterLoss(heldByB(overrunMs), { longestStopMs: 3000 });
      const electedAt = on.nowMs();
      const quietAt = 1_000_000 + D_MS + overrunMs;
      voteFor(on, C);
      const lateMs = (startedAt(on, 10 * D_MS) ?? Infinity) - Math.max(electedAt, quietAt);
      expect(lateMs).toBeGreaterThanOrEqual(0);
      expect(lateMs).toBeLessThan(100);
    },
  );

  test('waits for a renewal that only another member has acknowledged', () => {
    const on = afterLoss(heldByB(7000));
    voteFor(on, C);
    ackWith(on, C, ofB({ overrunMs: 7000, leftMs: 6900 + D_MS }));
    expect(gateOpensAt(on)).toBe(on.nowMs() + 6900 + D_MS);
  });

  test.each([
    ['held', false],
    ['stopping', true],
  ])('whether a refusal prolongs the wait for a site that is %s: %s', (state, isProlonged) => {
    const on = afterLoss(ofB({ state, overrunMs: 7000, leftMs: D_MS + 7000 }));
    const before = told(on, B).leftMs;
    const handover = ofB({ state, overrunMs: 7000, leftMs: D_MS + 7000 });
    on.hear(C, { command: 'rejected', request: 'req-vote', result: 'term-still-valid', handover });
    expect(before).toBeLessThan(D_MS + 7000);
    expect(told(on, B).leftMs).toBe(isProlonged ? D_MS + 7000 : before);
  });

  test('asks the ring again before it starts, because this host may have been suspended', () => {
    const on = afterLoss(heldByB(3000));
    voteFor(on, C);
    ackRound(on, [C]);
    expect(grants(on.wait(3000))).toEqual([]);
    expect(grants(ackRound(on, [C]))).toHaveLength(1);
  });

  test('waits for as long as the old site repeats that its service runs', () => {
    const on = afterLoss(heldByB(3000));
    voteFor(on, C);
    for (let second = 0; second < 60; second += 1) {
      notice(on, B, ofB({ serial: 2, state: 'stopping' }));
      expect(startedAt(on, 1000)).toBeNull();
    }
    ackRound(on, [C]);
    expect(grants(notice(on, B, ofB({ serial: 3, state: 'stopped' })))).toHaveLength(1);
  });

  test.each([
    ['maintenance mode', heldByB(Infinity, 2)],
    ['a failed stop', ofB({ serial: 2, state: 'stuck', leftMs: 10 * D_MS })],
  ])('is paused by %s, until the old site reports its end', (_title, handover) => {
    const on = afterLoss(heldByB(0));
    on.hear(C, { command: 'vote-for', request: 'req-vote', leader: A.id, term: 2, handover });
    expect(sent(on.wait(3 * D_MS), 'heartbeat')).toEqual([]);
    for (let turns = 0; on.state().election !== null && turns < 100; turns += 1) on.wait(100);
    expect(sent(notice(on, B, ofB({ serial: 3, state: 'stopped' })), 'req-vote')).toHaveLength(1);
    voteFor(on, C);
    expect(grants(ackRound(on, [C]))).toHaveLength(1);
  });

  test('takes a holder that declares nothing to need as long as this site', () => {
    const on = bench({ config: unset, unmarked: [B], longestStopMs: 8450 });
    startFresh(on);
    on.hear(B, heartbeat(B, 1));
    expect(gateOpensAt(on)).toBe(on.nowMs() + D_MS + 10_000);
  });
});

describe('the grant of an operator', () => {
  test('waits for the stops of the old site and for nothing else, and tells its client', () => {
    const on = besideStops(grant, { config: { acquireAfterMs: 60_000 } });
    const effects = [
      on.wait(1000),
      ackRound(on, [C, B]),
      notice(on, B, ofB({ state: 'stopping' })),
    ].flat();
    expect(effects.filter(({ kind }) => kind === 'answer')).toMatchObject([
      { result: 'more', reason: 'step-down' },
    ]);
    expect(on.state().commit.wanted).toBe('revoked');
    expect(grants(notice(on, B, ofB({ serial: 2, state: 'stopped' })))).toHaveLength(1);
  });

  test('asks again every timeout, because that message may get lost', () => {
    const on = besideStops();
    expect(sent(on.wait(999), 'heartbeat')).toEqual([]);
    expect(sent(on.wait(1), 'heartbeat')).toHaveLength(1);
    expect(grants(ackWith(on, B, ofB({ serial: 2, state: 'stopped' })))).toHaveLength(1);
  });

  test('fails when a stop fails meanwhile, and leaves the ticket revoked', () => {
    const on = besideStops();
    notice(on, B, ofB({ serial: 2, state: 'stuck' }));
    confirm(on);
    expect(ackRound(on, [C])).toContainEqual(
      expect.objectContaining({ kind: 'answer', result: 'failed', reason: 'step-down' }),
    );
    expect(on.state().holder.kind).toBe('nobody');
  });

  test('of a move does not wait for the votes of members that it has never heard', () => {
    const on = bench({ unmarked: [C] });
    startFresh(on);
    on.give({ ...grant, isHandedOver: true });
    expect(sent(voteFor(on, B), 'heartbeat')).toHaveLength(1);
  });

  test('does not wait by force', () => {
    expect(besideStops(forced).state().commit.wanted).toBe('granted');
  });

  test('can be forced while it waits', () => {
    const on = besideStops();
    const effects = on.give({ ...forced, request: 2 });
    expect(answers(effects)).toEqual(['pending', 'more']);
    expect(grants(effects)).toHaveLength(1);
  });

  test('a force that arrives during a heartbeat is not withdrawn for a failed stop', () => {
    const on = besideStops();
    on.wait(1000);
    on.give({ ...forced, request: 2 });
    notice(on, B, ofB({ serial: 2, state: 'stuck' }));
    expect(grants(ackRound(on, [C]))).toHaveLength(1);
  });

  test('fails while failover is paused; a force ends the pause for every member', () => {
    const on = afterLoss(heldByB(Infinity));
    on.give(grant);
    voteFor(on, C);
    expect(on.wait(1000)).toContainEqual(
      expect.objectContaining({ kind: 'answer', result: 'failed', reason: 'step-down' }),
    );
    on.give({ ...forced, request: 2 });
    voteFor(on, C);
    expect(grants(ackRound(on, [C]))).toHaveLength(1);
    expect(handoverOf(on.state(), on.context()).clearedTerm).toBe(on.state().term);
  });

  test.each([
    ['fails if only a member without its journal could know of a silent holder', true, 'failed'],
    ['only waits for a silent site in a new ring', false, 'pending'],
  ])('%s', (_title, wasHeld, result) => {
    const on = bench();
    startFresh(on, wasHeld ? { term: 1, holder: { kind: 'nobody', term: 1 } } : {});
    on.give(grant);
    const handover = { ...noHandover, isSure: false };
    on.hear(C, {
      command: 'vote-for',
      request: 'req-vote',
      leader: A.id,
      term: on.state().term,
      handover,
    });
    ackRound(on, [C]);
    expect(answers(on.wait(1000))).toContain(result);
  });

  test.each([
    [false, D_MS + 3000],
    [true, undefined],
  ])(
    'waits for a revoke at booth unless a move has seen the stops (%s)',
    (isHandedOver, waitMs) => {
      const on = bench({ unmarked: [B], longestStopMs: 3000 });
      startFresh(on);
      on.hear(B, heartbeat(B, 1));
      on.hear(B, { command: 'revoke', term: 1, reason: 'admin' });
      on.give({ ...grant, isHandedOver });
      expect(gateOpensAt(on)).toBe(waitMs && on.nowMs() + waitMs);
    },
  );
});

describe('a site without the ticket', () => {
  test('repeats every timeout that its service runs, and says once that it has stopped', () => {
    const on = bench();
    startFresh(on);
    expect(
      sent(on.tellStops({ until: instantOf(on.nowMs() + 2500), failure: null }), 'my-index'),
    ).toHaveLength(1);
    expect(sent(on.wait(2000), 'my-index')).toHaveLength(2);
    expect(told(on, A)).toMatchObject({ state: 'stopping', leftMs: D_MS });
    on.wait(1000);
    expect(told(on, A)).toMatchObject({ state: 'stuck' });
    expect(sent(on.tellStops(null), 'my-index')).toHaveLength(1);
    expect(sent(on.wait(5000), 'my-index')).toEqual([]);
  });

  test.each([
    ['it was stopping', 'stopping', true, 'unknown'],
    ['it had stopped', 'stopped', true, 'stopped'],
    ['it had stopped according to a journal that may be old', 'stopped', false, 'unknown'],
  ])('after a restart, before it has read its cluster: %s', (_title, was, isSameBoot, state) => {
    const before = bench();
    startFresh(before);
    if (was === 'stopping')
      before.tellStops({ until: instantOf(before.nowMs() + 2500), failure: null });
    const on = bench({ isUnread: true });
    const durable = durableOf(before.state());
    on.give({ kind: 'start', durable, isSameBoot, isMemoryComplete: true, cluster: revoked });
    expect(told(on, A)).toMatchObject({ state });
  });

  test('keeps later holders waiting only if it has seen its service run', () => {
    const on = bench({ isUnread: true });
    startFresh(on);
    notice(on, B, ofB({ term: 4 }, { clearedTerm: 4 }));
    expect(told(on, A)).toMatchObject({ state: 'unknown', term: 0 });
    on.tellStops({ until: instantOf(on.nowMs() + 2500), failure: 'web' });
    expect(told(on, A)).toMatchObject({ state: 'stuck', term: 4 });
  });

  test('replaces a declaration that it has forgotten', () => {
    const on = bench();
    startFresh(on);
    notice(on, C, ofB({ site: A.id, term: 5, serial: 9, overrunMs: Infinity }));
    expect(told(on, A)).toMatchObject({ term: 5, state: 'stopped', overrunMs: 0 });
    expect(told(on, A)?.serial).toBeGreaterThan(9);
  });
});

describe('the fencing token', () => {
  test('stays the same when the holder restarts and is elected again, without a member that is down', () => {
    const before = granted();
    const on = bench({ unmarked: [B] });
    on.pause(100);
    startFresh(on, durableOf(before.state()), { granted: true, owner: A.id, term: 1 });
    confirm(on);
    voteFor(on, C);
    expect(renewEffects(ackRound(on, [C]))).toMatchObject([{ granted: true, term: 1 }]);
    expect(on.state().term).toBe(2);
  });

  test('ends with the service when another site has led meanwhile', () => {
    const on = granted();
    expect(commits(notice(on, C, ofB({ term: 2, state: 'stopping' })))).toMatchObject([
      { granted: false },
    ]);
    expect(on.state().lease).toBeNull();
  });

  test('a site that was cut off follows its holder again, without an election', () => {
    const on = afterLoss(heldByB(0));
    on.wait(3 * D_MS);
    expect(on.state().term).toBe(2);
    expect(sent(on.hear(B, { ...heartbeat(B, 1), options: 10 }))).toMatchObject([
      { command: 'ack', term: 1 },
    ]);
  });
});
