/** What ends a right, and what must not outlive it: R1, R2, R6 to R8, R14 and R16 at their edges. */
import { describe, expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import { memberIdOf } from '../../../../core/base/address.ts';
import type { TicketEffect } from '../../../../core/ring/ticket/effect.ts';
import { isShownRevoked, shownHolder } from '../../../../core/ring/ticket/holders.ts';
import { durableOf, initialDurable } from '../../../../core/ring/ticket/state.ts';
import { promiseSpanMs, renewalSpanMs } from '../../../../core/ring/ticket/lease-times.ts';
import {
  A,
  B,
  C,
  D_MS,
  ackRound,
  answers,
  bench,
  commits,
  renewEffects,
  confirm,
  electedOnly,
  following,
  forced,
  granted,
  heartbeat,
  sent,
  startFresh,
  ticketConfig,
  voteFor,
  voteRequest,
  type Bench,
} from './bench.ts';

const eventSaying = (text: string): unknown =>
  expect.objectContaining({
    event: expect.objectContaining({
      message: expect.stringContaining(text) as unknown,
    }) as unknown,
  });

/** A grant was asked for; nobody has voted yet. */
function asking(): Bench {
  const on = bench();
  startFresh(on);
  on.give(forced);
  return on;
}

describe('R1 and R2 at their edges', () => {
  test('R1 one member acking twice is not a quorum, nor are acks to other questions', () => {
    const five = [A, B, C, { ...C, id: B.id + 1 }, { ...C, id: B.id + 2 }] as (typeof A)[];
    const on = granted({ members: five });
    const before = on.state().lease?.until;
    on.pause(5000);
    on.give({ kind: 'wake' });
    const round = on.state().round;
    expect(sent(on.effects(), 'heartbeat')).toHaveLength(1);
    const ack = {
      command: 'ack',
      request: 'heartbeat',
      options: round?.nonce ?? 0,
      leader: A.id,
      term: on.state().term,
    } as const;
    on.hear(C, ack);
    on.hear(C, ack);
    on.hear(B, { ...ack, request: 'update' });
    on.hear(B, { ...ack, request: 'revoke' });
    on.hear(B, { ...ack, leader: B.id });
    on.hear(B, { ...ack, term: ack.term + 1 });
    expect(on.state().lease?.until).toBe(before);
    on.hear(B, ack);
    expect(on.state().lease?.until).toBeGreaterThan(before ?? 0);
  });

  test('R2 a follower promises the whole lease from the receipt, or the longer one announced', () => {
    const on = bench();
    startFresh(on);
    on.hear(B, heartbeat(B, 1, 1));
    expect(on.state().promise?.until).toBe(on.nowMs() + D_MS);
    on.hear(B, heartbeat(B, 1, 6 * D_MS));
    expect(on.state().promise).toMatchObject({ until: on.nowMs() + 6 * D_MS, spanMs: 6 * D_MS });
  });

  test('R2 a lease that nobody can mean is not promised at all', () => {
    const on = bench();
    startFresh(on);
    on.hear(B, heartbeat(B, 1, 101 * D_MS));
    expect(sent(on.effects(), 'ack')).toEqual([]);
    expect(on.effects()).toEqual([{ kind: 'refused', from: B.id, reason: 'lease-too-long' }]);
    expect(promiseSpanMs(100 * D_MS, ticketConfig)).toBe(100 * D_MS);
  });
});

describe('R6 at its edges', () => {
  test('R6 acks that come when the lease is all but over grant nothing; the round starts over', () => {
    const on = electedOnly();
    on.pause(9850);
    const { nonce } = on.state().round ?? { nonce: 0 };
    ackRound(on, [C]);
    expect(commits(on.effects())).toEqual([]);
    expect(on.state()).toMatchObject({ lease: null, role: 'leader' });
    expect(sent(on.effects(), 'heartbeat').length).toBeGreaterThan(0);
    expect(on.state().round?.nonce).not.toBe(nonce);
  });

  test('R6 it asks to be woken before the lease ends, whatever else it waits for', () => {
    const on = granted({ commitMarginMs: 400 });
    const until = on.state().lease?.until ?? 0;
    on.wait(until - 400 - on.nowMs() - 1);
    expect(on.state().lease).not.toBeNull();
    const effects = on.wait(1);
    expect(commits(effects)).toMatchObject([{ granted: false }]);
  });

  test.each([
    ['does not answer', null, 'has not stored that for 2 s'],
    ['refuses', 'no such node', 'refuses to store that (no such node)'],
  ])('R6 a cluster that %s to a revoke is told of, once', (_, failure, why) => {
    const told = (effects: readonly TicketEffect[]): readonly string[] =>
      effects.flatMap((effect) =>
        effect.kind === 'event' && effect.event.event === 'revoke-not-stored'
          ? [effect.event.message]
          : [],
      );
    const on = granted();
    on.give({ kind: 'revoke', request: 1 });
    expect(told(on.wait(1999))).toEqual([]);
    const first = failure === null ? on.wait(1) : confirm(on, failure);
    expect(told(first)).toEqual([expect.stringContaining(why)]);
    expect(on.state().commit.isRevokeOverdue).toBe(true);
    expect(told(on.wait(20_000))).toEqual([]);
    confirm(on);
    expect(on.state().commit).toMatchObject({ stored: 'revoked', isRevokeOverdue: false });
  });

  test('R6 a revoke that is obeyed but cannot be stored is told once, quietly, and when it is stored', () => {
    const on = granted();
    on.give({ kind: 'revoke', request: 1 });
    const refuse = (hasStopped: boolean) =>
      on.give({
        kind: 'committed',
        sequence: on.state().commit.sequence,
        failure: 'disk full',
        hasStopped,
      });
    const told = (effects: readonly TicketEffect[]): readonly string[] =>
      effects
        .flatMap((effect) =>
          effect.kind === 'event' && effect.event.level !== 'debug' ? [effect.event.event] : [],
        )
        .filter((event) => /^(revoke|commit)-/.test(event));
    expect(told(refuse(false))).toEqual(['commit-failed', 'revoke-not-stored']);
    on.wait(1000);
    expect(told(refuse(true))).toEqual(['revoke-unwritten']);
    for (let tries = 0; tries < 5; tries += 1)
      expect(told([...on.wait(3000), ...refuse(true)])).toEqual([]);
    expect(on.state().commit).toMatchObject({ isRevokeOverdue: false, stored: 'unknown' });
    on.wait(3000);
    // Nobody can say any more that it has stopped.
    expect(told(refuse(false))).toContain('revoke-not-stored');
    expect(on.state().commit).toMatchObject({ isRevokeOverdue: true, hasStopped: false });
    on.wait(3000);
    expect(told(refuse(true))).toEqual(['revoke-unwritten']);
    on.wait(3000);
    expect(told(confirm(on))).toContain('revoke-written');
  });

  test('R6 renewals leave room for two lost rounds and a slow cluster, even where renewal-freq does not', () => {
    const config = { ...ticketConfig, expireMs: 40_000, timeoutMs: 1000 };
    expect(renewalSpanMs({ ...config, renewalMs: 39_000 })).toBe(40_000 * (0.845 - 0.25) - 2000);
    expect(renewalSpanMs({ ...config, renewalMs: 90_000 })).toBeLessThan(22_000);
    expect(renewalSpanMs({ ...config, renewalMs: 90_000, timeoutMs: 9000 })).toBe(20_000);
    expect(renewalSpanMs({ ...config, renewalMs: 8000 })).toBe(8000);
  });

  test('R6 a handler that runs past the lease is stopped, and named as the reason', () => {
    const on = granted({ config: { handler: { path: '/bin/check', args: [] } } });
    expect(on.state().handler?.purpose).toBe('grant');
    on.give({ kind: 'handler-exited', isSuccess: true, detail: '' });
    voteFor(on, C);
    ackRound(on, [C]);
    confirm(on);
    on.wait(5500);
    expect(on.state().handler?.purpose).toBe('renewal');
    const effects = on.wait(4400);
    expect(effects).toContainEqual({ kind: 'stop-handler' });
    expect(on.state()).toMatchObject({ lease: null, handler: null });
    expect(on.state().plannedElection?.reason).toBe('local-fail');
  });
});

describe('R7 at its edges', () => {
  const amnesiac = (): Bench => {
    const on = bench({ self: C });
    on.give({
      kind: 'start',
      durable: null,
      isMemoryComplete: false,
      isSameBoot: false,
      cluster: null,
    });
    return on;
  };

  test('R7 an arbitrator without memory refuses to the last millisecond, then votes', () => {
    const on = amnesiac();
    on.wait(D_MS - 1);
    on.hear(B, voteRequest(B, 1, { reason: 'admin' }));
    expect(sent(on.effects(), 'vote-for')).toEqual([]);
    on.wait(1);
    on.hear(B, voteRequest(B, 1, { reason: 'admin' }));
    expect(sent(on.effects(), 'vote-for')).toHaveLength(1);
  });

  test('R7 it acks nobody meanwhile, but keeps what it learns', () => {
    const on = amnesiac();
    on.hear(B, heartbeat(B, 4));
    expect(sent(on.effects(), 'ack')).toEqual([]);
    expect(on.state()).toMatchObject({ term: 4, promise: { to: B.id } });
  });
});

test('R11 a C leader of a lower term is followed, and the own term stays', () => {
  const on = bench({ unmarked: [B] });
  startFresh(on, { term: 9 });
  on.hear(B, heartbeat(B, 4));
  expect(sent(on.effects(), 'ack')).toMatchObject([{ term: 4 }]);
  expect(on.state().term).toBe(9);
});

describe('the term that is told is that in which the ticket is held', () => {
  const shownTerm = (on: Bench) =>
    shownHolder(on.state(), { now: instantOf(on.nowMs()), self: A.id })?.term;
  const toldTerms = (effects: readonly TicketEffect[]): unknown[] =>
    effects.flatMap((effect) =>
      effect.kind === 'event' && effect.event.event === 'state'
        ? [effect.event.fields['term']]
        : [],
    );

  test('a holder that stands again above a higher term holds in the old one until a quorum acks', () => {
    const on = granted();
    const { term } = on.state();
    const refusal = { request: 'heartbeat', result: 'term-outdated', term: term + 3 } as const;
    const effects = on.hear(C, { command: 'rejected', ...refusal });
    expect(on.state().term).toBeGreaterThan(term);
    expect(new Set(toldTerms(effects))).toEqual(new Set([term]));
    on.wait(1);
    voteFor(on, C);
    expect([on.state().role, shownTerm(on)]).toEqual(['leader', term]);
    expect(toldTerms(ackRound(on, [C]))).toEqual([on.state().term]);
    expect(shownTerm(on)).toBe(on.state().term);
  });

  test('a follower names that of its leader', () => {
    const on = bench({ unmarked: [B] });
    startFresh(on, { term: 9 });
    expect(toldTerms(on.hear(B, heartbeat(B, 4)))).toEqual([4]);
  });
});

describe('R8 the own word lasts until the cluster says revoked', () => {
  const reboot = (): Bench => {
    const before = granted().state();
    const on = bench();
    on.give({
      kind: 'start',
      durable: { ...initialDurable, ...before },
      isSameBoot: false,
      isMemoryComplete: true,
      cluster: { granted: true, owner: A.id, term: 1 },
    });
    expect(commits(on.effects())).toMatchObject([{ granted: false }]);
    return on;
  };

  test('R8 a rebooted holder neither votes for nor follows another before that', () => {
    const on = reboot();
    on.hear(B, voteRequest(B, 2));
    expect(sent(on.effects())).toMatchObject([{ command: 'rejected', result: 'term-still-valid' }]);
    on.hear(B, heartbeat(B, 2));
    expect(sent(on.effects(), 'ack')).toEqual([]);
    confirm(on, 'the cluster is down');
    on.hear(B, voteRequest(B, 2));
    expect(sent(on.effects(), 'vote-for')).toEqual([]);
  });

  test('R8 it does both when the cluster has said so, the end being told in the vote', () => {
    const on = reboot();
    on.pause(3000);
    const options = on.state().startUp?.nonce ?? 0;
    on.hear(B, { command: 'my-index', request: 'status', options });
    confirm(on);
    expect(on.state().promise).toBeNull();
    on.hear(B, voteRequest(B, 2));
    expect(sent(on.effects(), 'vote-for')).toMatchObject([{ leader: B.id }]);
    on.hear(B, heartbeat(B, 2));
    expect(sent(on.effects(), 'ack')).toHaveLength(1);
  });

  test('R8 a holder that lost its lease keeps its word over a slow revoke, too', () => {
    const on = granted();
    const effects = on.wait(9850);
    expect(commits(effects).at(-1)).toMatchObject({ granted: false });
    expect(on.state().lease).toBeNull();
    on.hear(B, voteRequest(B, 2));
    expect(sent(on.effects(), 'vote-for')).toEqual([]);
    const refused = on.give({ ...forced, request: 2 });
    expect(answers(refused)).toEqual(['failed']);
    expect(refused).toContainEqual(eventSaying('the cluster here has not stored the revoke yet'));
    confirm(on);
    on.hear(B, voteRequest(B, 2));
    expect(sent(on.effects(), 'vote-for')).toHaveLength(1);
  });

  test('R8 a write of the process before may be under way: it is revoked even if not seen', () => {
    const before = electedOnly().state();
    const on = bench();
    startFresh(on, { ...initialDurable, ...before });
    expect(commits(on.effects())).toMatchObject([{ granted: false }]);
  });
});

describe('R14 at its edges', () => {
  const renew = (on: Bench): void => {
    on.wait(5000);
    ackRound(on, [C]);
  };

  test('R14 a renewal that came while a write was under way is written after it', () => {
    const on = granted({ isGuarded: false });
    renew(on);
    const { sequence } = on.state().commit;
    expect(on.state().commit.isInFlight).toBe(true);
    renew(on);
    expect(on.state().commit.sequence).toBe(sequence);
    on.give({ kind: 'committed', sequence, failure: null });
    expect(commits(on.effects())).toMatchObject([{ leaseUntil: on.state().lease?.until }]);
  });

  test('R14 a guarded cluster gets each renewal at once, even while the grant is being written', () => {
    const on = bench();
    on.pause(100);
    startFresh(on, durableOf(granted().state()), { granted: true, owner: A.id, term: 1 });
    expect(on.state().commit).toMatchObject({ wanted: 'granted', isInFlight: true });
    voteFor(on, C);
    expect(renewEffects(ackRound(on, [C]))).toMatchObject([
      { leaseUntil: on.state().lease?.until },
    ]);
    expect(commits(confirm(on))).toEqual([]);
  });

  test('R14 a renewal that failed to be written is written again, without spinning', () => {
    const on = granted({ isGuarded: false });
    renew(on);
    confirm(on, 'the cluster is down');
    // The bench's wait fails when the machine wakes itself for ever.
    const effects = on.wait(1200);
    expect(commits(effects)).toMatchObject([{ leaseUntil: on.state().lease?.until }]);
    confirm(on);
    expect(on.state().commit).toMatchObject({ failures: 0, retryAt: null });
  });

  test('R14 however often it failed, it is written again soon enough for the lease that is stored', () => {
    const on = granted({ config: { expireMs: 300_000, timeoutMs: 15_000 } });
    renew(on);
    for (let tries = 0; tries < 20; tries += 1) {
      confirm(on, 'the cluster is down');
      expect(commits(on.wait(2501))).toHaveLength(1);
    }
  });

  test('R14 a write that cannot be repeated at the moment does not wake it for ever', () => {
    const on = electedOnly();
    ackRound(on, [C]);
    confirm(on, 'the cluster is down');
    const { term } = on.state();
    on.hear(C, {
      command: 'rejected',
      request: 'heartbeat',
      result: 'term-outdated',
      term: term + 3,
    });
    expect(on.state().role).toBe('candidate');
    on.wait(600);
    expect(on.state().commit.retryAt).toBeNull();
  });
});

describe('R16 at its edges', () => {
  test('R16 it follows a newer leader only when its own cluster has revoked', () => {
    const on = granted();
    on.hear(B, heartbeat(B, 9));
    expect(sent(on.effects(), 'ack')).toEqual([]);
    expect(commits(on.effects())).toMatchObject([{ granted: false }]);
    confirm(on);
    on.hear(B, heartbeat(B, 9));
    expect(sent(on.effects(), 'ack')).toHaveLength(1);
  });

  test('R16 who has lost its lease names the next leader, though it can write and promise nothing', () => {
    const on = granted();
    const shown = () => shownHolder(on.state(), { now: instantOf(on.nowMs()), self: A.id });
    on.pause(5000);
    on.give({ kind: 'wake' });
    on.breakJournal(false);
    on.wait(5000);
    expect(on.state()).toMatchObject({ lease: null, promise: { to: A.id } });
    expect(shown()).toBeNull();
    for (const isOwnWordOver of [false, true]) {
      if (isOwnWordOver) on.wait(D_MS);
      const effects = on.hear(B, heartbeat(B, 7));
      expect([sent(effects, 'ack'), effects.filter(({ kind }) => kind === 'persist')]).toEqual([
        [],
        [],
      ]);
      expect(shown()).toMatchObject({ id: B.id, term: 7 });
    }
    const asked = on.give({ kind: 'revoke', request: 2 });
    expect(asked).toMatchObject([{ kind: 'answer', result: 'redirect', leader: B.id }]);
    on.hear(B, { command: 'revoke', term: 6 });
    expect(shown()).toMatchObject({ id: B.id });
    on.hear(B, { command: 'revoke', term: 7 });
    expect([shown(), isShownRevoked(on.state())]).toEqual([null, true]);
  });

  test('R16 a revoke that was heard of, and cannot be written, leaves nothing to revoke', () => {
    const other = { ...C, id: B.id + 1, role: 'site' } as typeof A;
    const on = following({ members: [A, B, other] });
    on.breakJournal(false);
    expect(answers(on.give({ kind: 'revoke', request: 1 }))).toEqual(['redirect']);
    on.hear(B, { command: 'revoke', term: 3 });
    expect(answers(on.give({ kind: 'revoke', request: 2 }))).toEqual(['ticket-idle']);
    // The word given to B still binds; who has it now is known all the same.
    on.hear(other, heartbeat(other, 5));
    expect(answers(on.give({ kind: 'revoke', request: 3 }))).toEqual(['redirect']);
  });

  test('R16 a leader without a lease that votes for another is none any more', () => {
    const on = following();
    on.wait(D_MS);
    for (let tries = 0; tries < 20 && on.state().election === null; tries += 1) on.wait(100);
    voteFor(on, C);
    on.breakJournal(false);
    on.wait(12_000);
    on.breakJournal(true);
    expect(on.state().role).toBe('leader');
    on.hear(B, voteRequest(B, 9, { reason: 'admin' }));
    expect(sent(on.effects(), 'vote-for')).toHaveLength(1);
    expect(on.state().role).not.toBe('leader');
    expect(sent(on.wait(6000), 'heartbeat')).toEqual([]);
  });

  test.each([
    ['its election ends a grant at once', asking, 0],
    ['its first heartbeat ends a grant that nobody acks', () => electedOnly(), 1000],
  ])('R17 a journal that breaks under %s, and nothing stays under way', (_, begin, spanMs) => {
    const on = begin();
    on.breakJournal(false);
    on.pause(spanMs);
    const without = { result: 'failed', reason: 'local-fail', isFinal: true };
    expect(on.give({ kind: 'wake' })).toContainEqual(expect.objectContaining(without));
    expect(on.state()).toMatchObject({
      role: 'init',
      grantRequest: null,
      election: null,
      plannedElection: null,
    });
    const again = on.give({ ...forced, request: 2 });
    expect(again).toContainEqual(expect.objectContaining({ ...without, request: 2 }));
    on.breakJournal(true);
    expect(answers(on.give({ ...forced, request: 3 }))).toEqual(['more']);
  });

  test('R17 a grant whose heartbeat is followed already is not told as failed', () => {
    const [D, E] = [
      { ...C, id: memberIdOf(B.id + 1) },
      { ...C, id: memberIdOf(B.id + 2) },
    ] as const;
    const on = bench({ members: [A, B, C, D, E] });
    startFresh(on);
    on.give(forced);
    voteFor(on, C);
    voteFor(on, D);
    on.breakJournal(false);
    expect(answers(ackRound(on, [C]))).toEqual([]);
    expect(commits(ackRound(on, [D]))).toMatchObject([{ granted: true }]);
    expect(answers(confirm(on))).toEqual(['success']);
  });

  test('R17 a handler that outlives its given-up grant acquires nothing', () => {
    const on = bench({ config: { handler: { path: '/bin/check', args: [] } } });
    startFresh(on);
    on.give(forced);
    const effects = on.wait(60_000);
    expect(answers(effects)).toEqual(['failed']);
    expect(effects).toContainEqual({ kind: 'stop-handler' });
    on.give({ kind: 'handler-exited', isSuccess: true, detail: '' });
    expect(on.state().election).toBeNull();
  });
});

test('a ring of one is its own quorum', () => {
  const on = bench({ members: [A] });
  startFresh(on);
  on.give({ ...forced, isForced: false });
  expect(commits(on.effects())).toMatchObject([{ granted: true }]);
  confirm(on);
  expect(answers(on.effects())).toEqual(['success']);
  on.give({ kind: 'revoke', request: 2 });
  confirm(on);
  expect(answers(on.effects())).toEqual(['success']);
});

test('a holder that stands again in a higher term is granted in the term of its lease until it has won', () => {
  const on = granted();
  const { term } = on.state();
  on.wait(5000);
  ackRound(on, [B, C]);
  expect(commits(on.effects())).toMatchObject([]);
  const { nonce = 0 } = on.state().round ?? {};
  on.hear(B, {
    command: 'rejected',
    request: 'heartbeat',
    options: nonce,
    result: 'term-outdated',
    term: term + 4,
  });
  expect(on.state()).toMatchObject({ role: 'candidate', term: term + 5, lease: { term } });
  confirm(on, 'the cluster is busy');
  expect(commits(on.wait(900))).toMatchObject([{ granted: true, term }]);
});

test('elected, but refused before anybody acked: the site is free to follow another one', () => {
  const on = electedOnly();
  const { term } = on.state();
  const refusal = { request: 'heartbeat', result: 'term-outdated', term: term + 2 } as const;
  on.hear(C, { command: 'rejected', ...refusal });
  expect(on.state()).toMatchObject({ role: 'candidate', lease: null, promise: null });
  expect(sent(on.hear(B, heartbeat(B, term + 5)), 'ack')).toMatchObject([{ leader: B.id }]);
});
