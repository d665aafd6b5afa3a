/** R15 after a lost journal: nobody is helped to take over a ticket that may have been revoked. */
import { describe, expect, test } from 'vitest';
import type { RingMember } from '../../../../core/ring/config/model.ts';
import type { PeerMessage } from '../../../../core/ring/ticket/input.ts';
import { helplessSite } from '../../../../core/ring/ticket/lost-journal.ts';
import type { Holder } from '../../../../core/ring/ticket/state.ts';
import {
  A,
  B,
  C,
  D_MS,
  ackRound,
  bench,
  confirm,
  following,
  forced,
  granted,
  heartbeat,
  sent,
  startFresh,
  voteRequest,
  type Bench,
  type BenchOptions,
} from './bench.ts';

const more = (role: RingMember['role'], count: number): RingMember[] =>
  Array.from({ length: count }, (_, index) => ({
    ...C,
    role,
    id: (C.id + 1 + index) as typeof C.id,
  }));

/** Without its journal, and its abstention over. */
function forgetful(options: BenchOptions = {}): Bench {
  const on = bench({ self: C, ...options });
  on.give({
    kind: 'start',
    durable: null,
    isSameBoot: true,
    isMemoryComplete: false,
    cluster: { granted: false, owner: null, term: null },
  });
  on.wait(1.02 * D_MS);
  return on;
}

const votes = (on: Bench): number => sent(on.effects(), 'vote-for').length;
const answer = (on: Bench, part: Partial<PeerMessage> = {}) =>
  ({
    command: 'my-index',
    request: 'status',
    options: on.state().lastState?.number ?? 0,
    ...part,
  }) as const;

describe('R15 a member without its journal', () => {
  test('votes for no takeover, asks all others, and names the site that it could not help', () => {
    const on = forgetful();
    on.hear(B, voteRequest(B, 4));
    expect(sent(on.effects())).toMatchObject([
      { command: 'status' },
      { command: 'rejected', result: 'term-still-valid', validForMs: 1000 },
    ]);
    expect(helplessSite(on.state(), on.context().now)).toBe(B.id);
    on.hear(B, answer(on));
    on.hear(B, voteRequest(B, 4));
    expect(votes(on)).toBe(0);
  });

  test('votes for a site to which an operator grants the ticket', () => {
    const on = forgetful();
    on.hear(B, voteRequest(B, 4, { reason: 'admin' }));
    expect(votes(on)).toBe(1);
  });

  test('remembers over a restart that it does not know', () => {
    const before = forgetful();
    const on = bench({ self: C });
    startFresh(on, before.state());
    on.hear(B, voteRequest(B, 4));
    expect(votes(on)).toBe(0);
  });

  test('stands for no takeover itself, but for an operator', () => {
    const on = forgetful({ self: A });
    confirm(on);
    on.hear(C, { command: 'my-index', request: 'status', leader: B.id, term: 3, validForMs: 1000 });
    expect(sent(on.wait(5000), 'req-vote')).toEqual([]);
    on.give({ kind: 'grant', request: 1, isForced: false, isWaitingForCommit: false });
    expect(sent(on.effects(), 'req-vote')).toMatchObject([{ reason: 'admin' }]);
  });

  test.each<[string, Partial<PeerMessage>, boolean]>([
    ['with a running lease', {}, false],
    ['elected, but not acknowledged yet', { reason: 'local-fail' }, true],
    ['to an older question', { options: 1 }, true],
  ])('believes the holder that it follows, %s', (_, part, isUnconfirmed) => {
    const on = forgetful();
    on.hear(B, heartbeat(B, 4));
    expect(sent(on.effects()).map(({ command }) => command)).toEqual(['ack', 'status']);
    on.hear(B, answer(on, { leader: B.id, term: 4, validForMs: D_MS, ...part }));
    expect(on.state().isUnconfirmed).toBe(isUnconfirmed);
    // The question is repeated until the holder has answered, and then no more.
    expect(sent(on.wait(1000), 'status')).toHaveLength(isUnconfirmed ? 1 : 0);
  });

  test('believes a booth daemon that holds the ticket, which cannot repeat a number', () => {
    const on = forgetful({ unmarked: [B] });
    on.hear(B, heartbeat(B, 4));
    expect(on.state().isUnconfirmed).toBe(false);
  });

  test.each([
    [2, [B]],
    [3, [A, B]],
    [4, [A, B]],
    [5, [A, B, ...more('arbitrator', 1)]],
  ])(
    'in a ring of %i believes that there was no revoke when enough others say so',
    (size, others) => {
      const members = [
        ...(size === 2 ? [B, C] : [A, B, C]),
        ...more('arbitrator', Math.max(0, size - 3)),
      ];
      const on = forgetful({ members });
      on.hear(B, voteRequest(B, 4));
      for (const [index, other] of others.entries()) {
        expect(on.state().isUnconfirmed, `after ${String(index)} answers`).toBe(true);
        // One that has lost its journal as well says nothing.
        on.hear(other, answer(on, { reason: 'local-fail' }));
        on.hear(other, answer(on));
        on.hear(other, answer(on));
      }
      expect(on.state().isUnconfirmed).toBe(false);
      on.hear(B, voteRequest(B, 4));
      expect(votes(on)).toBe(1);
    },
  );

  test('believes a revoke, although it has heard of a holder from somebody who missed it', () => {
    const on = forgetful();
    on.hear(B, { command: 'my-index', request: 'status', leader: A.id, term: 3, validForMs: 1000 });
    expect(on.state().holder).toMatchObject({ kind: 'member', id: A.id });
    on.hear(A, answer(on, { result: 'ticket-idle', term: 3 }));
    expect(on.state().holder).toEqual({ kind: 'nobody', term: 3 });
  });
});

test.each<[string, () => Bench, 'none' | 'local-fail']>([
  ['a holder', granted, 'none'],
  [
    'who remembers a lost holder',
    () => remembering({ kind: 'member', id: B.id, term: 3, isReleased: false }),
    'none',
  ],
  ['who remembers a revoke', () => remembering({ kind: 'nobody', term: 3 }), 'none'],
  [
    'who remembers a revoke too long ago to be told',
    () => remembering({ kind: 'nobody', term: 3 }, 3000),
    'local-fail',
  ],
  ['who has lost its journal', forgetful, 'local-fail'],
])('%s says whether it knows the last state: %s', (_, make, reason) => {
  const on = make();
  on.hear(B, { command: 'status', options: 5 });
  expect(sent(on.effects(), 'my-index')).toMatchObject([{ reason }]);
});

function remembering(holder: Holder, term = 3): Bench {
  const on = bench();
  startFresh(on, { holder, term });
  return on;
}

test('R15 acks of a quorum to a revoke count only together: after a lease all members are asked again', () => {
  const five = [A, B, C, ...more('arbitrator', 2)];
  const on = granted({ members: five });
  on.give({ kind: 'revoke', request: 2 });
  confirm(on);
  ackRound(on, [C]);
  const first = on.state().round?.nonce;
  on.wait(D_MS);
  expect(on.state().round).toMatchObject({ command: 'revoke', acked: [A.id] });
  expect(on.state().round?.nonce).not.toBe(first);
});

test('an operator need not wait until a site has lost its election', () => {
  const on = following();
  on.wait(1.2 * D_MS);
  expect(on.state().election?.reason).toBe('ticket-lost');
  on.give(forced);
  expect(on.state().election?.reason).toBe('admin');
  expect(sent(on.effects(), 'req-vote')).toMatchObject([{ reason: 'admin' }]);
});

test('R26: one answer is enough for a new member only if every former quorum includes its sender', () => {
  const [D] = more('arbitrator', 1);
  if (D === undefined) throw new Error('there is one more');
  const members = [A, B, D];
  for (const [former, asker, reason] of [
    [[A, B], D, 'reacquire'],
    [[A, B], B, 'none'],
    [[A, B, C], D, 'none'],
  ] as const) {
    const knowing = bench({ members, former: [former] });
    startFresh(knowing);
    knowing.hear(asker, { command: 'status', options: 5 });
    expect(sent(knowing.effects(), 'my-index')).toMatchObject([{ reason }]);
  }
  // Release 0.6.0 answers every new member with `admin`.
  for (const [reason, isUnconfirmed] of [
    ['reacquire', false],
    ['admin', true],
  ] as const) {
    const added = forgetful({ self: D, members });
    added.hear(B, voteRequest(B, 4));
    added.hear(A, answer(added, { reason }));
    expect(added.state().isUnconfirmed).toBe(isUnconfirmed);
  }
});
