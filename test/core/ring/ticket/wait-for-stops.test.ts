/** R9: a grant waits for resources that still stop at another site, and fails if they do not stop. */
import { describe, expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import {
  A,
  ackRound,
  answers,
  B,
  bench,
  C,
  commits,
  confirm,
  D_MS,
  forced,
  heartbeat,
  sent,
  startFresh,
  voteFor,
  type Bench,
  type BenchOptions,
} from './bench.ts';

const grant = { ...forced, isForced: false };

/** Elected for an operator; C has acked, B says how its stops go. */
function asked(reason: 'step-down' | 'local-fail', input = grant, options: BenchOptions = {}) {
  const on = bench(options);
  startFresh(on);
  on.give(input);
  voteFor(on, C);
  ackRound(on, [C]);
  return { on, effects: tell(on, reason, 4000) };
}

const tell = (on: Bench, reason: 'none' | 'step-down' | 'local-fail', validForMs = D_MS) => {
  const { round, term } = on.state();
  const ack = { command: 'ack', request: 'heartbeat', leader: A.id, term } as const;
  return on.hear(B, { ...ack, options: round?.nonce ?? 0, reason, validForMs });
};

describe('the site that an operator grants the ticket to', () => {
  test('waits until the other site has stopped everything, and tells its client for how long', () => {
    const { on, effects } = asked('step-down');
    expect(commits(effects)).toEqual([]);
    expect(effects).toContainEqual(
      expect.objectContaining({ kind: 'answer', result: 'more', reason: 'step-down' }),
    );
    expect(on.state().commit.notBefore).toBe(on.nowMs() + 4734);
    expect(commits(tell(on, 'none'))).toMatchObject([{ granted: true }]);
  });

  test('waits for a silent site, and tells its client once that its answer carries the wait', () => {
    const on = bench();
    startFresh(on);
    on.give(grant);
    voteFor(on, C);
    ackRound(on, [C]);
    const told = [on.wait(1000), on.wait(1000), on.wait(1000)].flatMap((effects) =>
      effects.filter(({ kind }) => kind === 'answer'),
    );
    expect(told).toMatchObject([{ result: 'pending', reason: 'step-down' }]);
    expect(on.state().commit.notBefore).toBeGreaterThan(on.nowMs());
  });

  test('asks again every timeout, as the last word may get lost', () => {
    const { on } = asked('step-down');
    expect(sent(on.wait(999), 'heartbeat')).toEqual([]);
    expect(sent(on.wait(1), 'heartbeat')).toHaveLength(1);
    ackRound(on, [C]);
    expect(commits(ackRound(on, [B]))).toMatchObject([{ granted: true }]);
  });

  test('does not wait for a site that has fallen silent for longer than that site said', () => {
    const { on } = asked('step-down');
    expect(commits(on.wait(4733)).filter(({ granted }) => granted)).toEqual([]);
    on.wait(1);
    ackRound(on, [C]);
    expect(on.state().commit.wanted).toBe('granted');
  });

  test('fails with that reason when a stop hangs, and nobody holds the ticket', () => {
    const { on } = asked('local-fail');
    expect(on.state().grantRequest).toBeNull();
    confirm(on);
    const effects = ackRound(on, [C]);
    expect(effects).toContainEqual(
      expect.objectContaining({ kind: 'answer', result: 'failed', reason: 'step-down' }),
    );
    expect(on.state().holder.kind).toBe('nobody');
  });

  test.each(['step-down', 'local-fail'] as const)('does not wait by force: %s', (reason) => {
    const { on } = asked(reason, forced);
    expect(answers(on.effects())).not.toContain('more');
    expect(on.state().commit.wanted).toBe('granted');
  });

  test('waits for a lease and the longest stop after a revoke at a site that cannot tell', () => {
    const on = bench({ unmarked: [B], longestStopMs: 3000, config: { acquireAfterMs: 1000 } });
    startFresh(on);
    on.hear(B, heartbeat(B, 1));
    const until = on.nowMs() + D_MS + 3000;
    on.hear(B, { command: 'revoke', options: 7, term: 1, reason: 'admin' });
    on.give(grant);
    voteFor(on, C);
    on.wait(2000);
    ackRound(on, [C, B]);
    expect(on.state().commit.notBefore).toBe(until);
  });

  test('believes a move that such a site has stopped everything', () => {
    const on = bench({ unmarked: [B], longestStopMs: 3000 });
    startFresh(on);
    on.hear(B, heartbeat(B, 1));
    on.hear(B, { command: 'revoke', options: 7, term: 1, reason: 'admin' });
    on.give({ ...grant, isHandedOver: true });
    voteFor(on, C);
    on.wait(2000);
    ackRound(on, [C, B]);
    expect(on.state().commit.wanted).toBe('granted');
  });
});

describe('a site that has lost the ticket', () => {
  test('says with its acks for how long it stops resources, and once more when it has', () => {
    const on = bench();
    startFresh(on);
    on.tellStops({ until: instantOf(on.nowMs() + 2500), failure: null });
    const ack = sent(on.hear(B, heartbeat(B, 1)), 'ack');
    expect(ack).toMatchObject([{ reason: 'step-down', validForMs: 3000 }]);
    expect(sent(on.wait(1000))).toEqual([]);
    expect(sent(on.tellStops(null))).toMatchObject([
      { command: 'ack', request: 'heartbeat', leader: B.id, term: 1, reason: 'none' },
    ]);
    expect(sent(on.wait(1000))).toEqual([]);
  });

  test('says that a stop hangs when all should have ended', () => {
    const on = bench();
    startFresh(on);
    on.tellStops({ until: instantOf(on.nowMs() + 2500), failure: null });
    on.hear(B, heartbeat(B, 1));
    expect(sent(on.wait(2499))).toEqual([]);
    expect(sent(on.wait(1))).toMatchObject([{ command: 'ack', reason: 'local-fail' }]);
    expect(sent(on.wait(2000))).toEqual([]);
  });

  test('says it when a stop hangs', () => {
    const on = bench();
    startFresh(on);
    const until = instantOf(on.nowMs() + 2500);
    on.tellStops({ until, failure: null });
    on.hear(B, heartbeat(B, 1));
    const failed = on.tellStops({ until, failure: 'web: its stop failed' });
    expect(sent(failed)).toMatchObject([{ command: 'ack', reason: 'local-fail' }]);
  });
});
