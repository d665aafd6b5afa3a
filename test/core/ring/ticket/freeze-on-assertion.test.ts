/** A failed assertion takes one ticket out of service at one member, durably and without any harm to the ring. */
import { describe, expect, test } from 'vitest';
import type { TicketEffect } from '../../../../core/ring/ticket/effect.ts';
import {
  type DurableTicket,
  type TicketState,
  durableOf,
  initialState,
} from '../../../../core/ring/ticket/state.ts';
import { step } from '../../../../core/ring/ticket/step.ts';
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
  EPOCH_MS,
  following,
  forced,
  granted,
  heartbeat,
  sent,
  voteFor,
  voteRequest,
  type Bench,
} from './bench.ts';

const eventsOf = (effects: readonly TicketEffect[]): string[] =>
  effects.flatMap((effect) => (effect.kind === 'event' ? [effect.event.event] : []));
const recordsOf = (effects: readonly TicketEffect[]): DurableTicket[] =>
  effects.flatMap((effect) => (effect.kind === 'persist' ? [effect.record] : []));

/** A fault of the program: the state of the ticket becomes one that cannot be. */
function breakState(on: Bench, part: Partial<TicketState>): readonly TicketEffect[] {
  on.replace({ ...on.state(), ...part });
  return on.give({ kind: 'wake' });
}

const unsound = { election: null, role: 'leader', vote: null } as const;

describe('a holder that freezes', () => {
  test('revokes in its cluster at once, tells nobody in the ring, and writes it down', () => {
    const on = granted();
    const effects = breakState(on, unsound);
    expect(on.state()).toMatchObject({
      role: 'init',
      lease: null,
      frozen: {
        sinceEpochMs: EPOCH_MS + on.nowMs(),
        why: 'internal check failed: a leader has voted in its term',
      },
    });
    expect(commits(effects)).toMatchObject([{ granted: false }]);
    expect(sent(effects)).toEqual([]);
    expect(eventsOf(effects)).toEqual(['ticket-frozen', 'state']);
    expect(recordsOf(effects).at(-1)?.frozen).toEqual(on.state().frozen);
  });

  test('keeps its promise to itself until the cluster has stored the revoke, and repeats that', () => {
    const on = granted();
    breakState(on, unsound);
    expect(on.state().promise?.to).toBe(A.id);
    confirm(on, 'the cluster is down');
    expect(commits(on.wait(1000))).toMatchObject([{ granted: false }]);
    confirm(on);
    expect(on.state().promise).toBeNull();
  });

  test('answers the client whose request was under way', () => {
    const on = granted();
    on.give({ kind: 'revoke', request: 8 });
    expect(answers(breakState(on, unsound))).toEqual(['failed']);
  });
});

test('a frozen ticket is silent: no vote, no ack, no election, no grant, for as long as it lasts', () => {
  const on = following();
  const { vote, promise, term } = on.state();
  breakState(on, unsound);
  expect(on.state()).toMatchObject({ promise, term });
  for (const command of ['status', 'revoke', 'my-index', 'ack'] as const)
    expect(on.hear(B, { command, term: 3 })).toEqual([]);
  expect(on.hear(B, heartbeat(B, 3))).toEqual([]);
  on.wait(100 * D_MS);
  expect(on.hear(B, voteRequest(B, 9, { reason: 'admin' }))).toEqual([]);
  expect(sent(on.wait(100 * D_MS))).toEqual([]);
  expect(answers(on.give(forced))).toEqual(['failed']);
  expect(answers(on.give({ kind: 'revoke', request: 2 }))).toEqual(['failed']);
  expect(on.state()).toMatchObject({ term, role: 'init' });
  expect(vote?.term).toBe(3);
});

describe('a restart', () => {
  const restarted = (isSameBoot: boolean): Bench => {
    const before = following();
    breakState(before, { role: 'candidate', vote: { term: 99, candidate: null } });
    const on = bench();
    on.give({
      kind: 'start',
      durable: durableOf(before.state()),
      isSameBoot,
      isMemoryComplete: true,
      cluster: { granted: true, owner: null, term: null },
    });
    return on;
  };

  test.each([true, false])('keeps it frozen, and revokes again (same boot: %s)', (isSameBoot) => {
    const on = restarted(isSameBoot);
    expect(on.state().frozen).not.toBeNull();
    expect(commits(on.effects())).toMatchObject([{ granted: false }]);
    expect(eventsOf(on.effects())).toContain('still-frozen');
    expect(sent(on.effects())).toEqual([]);
    expect(on.state().promise?.to).toBe(B.id);
  });
});

describe('an operator clears it', () => {
  test('the member abstains as after a lost journal, and votes for nobody in old terms', () => {
    const on = following();
    breakState(on, unsound);
    const effects = on.give({ kind: 'unfreeze' });
    expect(eventsOf(effects)).toContain('ticket-unfrozen');
    expect(recordsOf(effects).at(-1)).toMatchObject({ frozen: null });
    expect(on.state().abstainUntil).toBe(on.nowMs() + D_MS);
    expect(on.state()).toMatchObject({ holder: { kind: 'unknown' }, promise: { to: B.id } });
    expect(sent(effects, 'status')).toHaveLength(1);
    on.hear(B, voteRequest(B, 4));
    expect(sent(on.effects(), 'vote-for')).toEqual([]);
    on.wait(D_MS);
    on.hear(B, voteRequest(B, 4));
    expect(sent(on.effects(), 'vote-for')).toMatchObject([{ leader: B.id, term: 4 }]);
  });

  test('a former holder gets the ticket back from an operator', () => {
    const on = granted();
    breakState(on, unsound);
    confirm(on);
    on.wait(2 * D_MS);
    on.give({ kind: 'unfreeze' });
    confirm(on);
    on.wait(2 * D_MS);
    expect(on.state().lease).toBeNull();
    on.give(forced);
    voteFor(on, C);
    ackRound(on, [C]);
    confirm(on);
    expect(on.state()).toMatchObject({ role: 'leader', commit: { stored: 'granted' } });
  });

  test('also of a ticket whose written record was the fault', () => {
    const on = following();
    breakState(on, { vote: { term: 99, candidate: null } });
    expect(on.state().frozen?.why).toContain('no vote is in a term above the own one');
    on.give({ kind: 'unfreeze' });
    expect(on.state()).toMatchObject({ frozen: null, term: 99 });
  });

  test('nothing happens to a ticket that is not frozen', () => {
    const on = following();
    const before = on.state();
    expect(on.give({ kind: 'unfreeze' })).toEqual([]);
    expect(on.state()).toEqual(before);
  });
});

test('whatever a step throws costs its ticket alone', () => {
  const on = following();
  const context = { ...on.context(), random: { next: () => 0, nextU32: broken } };
  const input = { kind: 'start', durable: durableOf(on.state()), cluster: null } as const;
  const start = { ...input, isSameBoot: true, isMemoryComplete: true };
  const { state } = step(initialState, start, context);
  expect(state.frozen?.why).toBe('internal error: TypeError: no number');
  expect(state).toMatchObject({ vote: { term: 3 }, promise: { to: B.id } });
});

function broken(): number {
  throw new TypeError('no number');
}
