/** R25: the holder passes the ticket on by itself, and the successor takes it without a grant. */
import { describe, expect, test } from 'vitest';
import { OWN_REQUEST } from '../../../../core/ring/ticket/requests.ts';
import { PASSED_ON } from '../../../../core/ring/ticket/successor.ts';
import {
  A,
  ackRound,
  B,
  C,
  commits,
  confirm,
  following,
  granted,
  sent,
  voteFor,
  type Bench,
  type BenchOptions,
} from './bench.ts';

const answersTo = (request: number, effects: ReturnType<Bench['give']>) =>
  effects.flatMap((one) => (one.kind === 'answer' && one.request === request ? one.result : []));

describe('the holder', () => {
  const planning = (options?: BenchOptions, answering = [B, C]) => {
    const on = granted(options);
    on.wait(2000);
    on.give({ kind: 'pass-on', successor: B.id });
    on.wait(1);
    ackRound(on, answering);
    return on;
  };
  const stop = (on: Bench, answering = [B, C]) =>
    commits([...on.changeStops({ hasStoppedForMove: true }), ...ackRound(on, answering)]);

  test('keeps the ticket while its resources stop, and renews it twice a second', () => {
    const on = planning();
    expect(sent(on.wait(500), 'heartbeat')).toHaveLength(1);
    expect(commits(ackRound(on, [B, C]))).toEqual([]);
    expect(on.state().role).toBe('leader');
  });

  test('hands it over when they have stopped, and the revoke of the move gets the result', () => {
    const on = planning();
    expect(stop(on)).toMatchObject([{ granted: false }]);
    on.give({ kind: 'revoke', request: 7, successor: B.id });
    expect(sent(confirm(on), 'revoke')).toMatchObject([{ leader: B.id, result: PASSED_ON }]);
    expect(answersTo(7, ackRound(on, [B, C]))).toEqual(['success']);
    expect(answersTo(8, on.give({ kind: 'revoke', request: 8, successor: B.id }))).toEqual([
      'success',
    ]);
  });

  test('tells no revoke of success before a quorum has the hand-over', () => {
    const on = planning();
    stop(on);
    on.give({ kind: 'revoke', request: 7, successor: B.id });
    confirm(on);
    expect(answersTo(8, on.give({ kind: 'revoke', request: 8, successor: B.id }))).toEqual([
      'failed',
    ]);
  });

  test('keeps it if the successor has not answered', () => {
    expect(stop(planning({}, [C]), [C])).toEqual([]);
  });

  test('keeps it in a ring with booth', () => {
    const on = granted({ unmarked: [C] });
    on.give({ kind: 'pass-on', successor: B.id });
    expect(stop(on).filter((one) => !one.granted)).toEqual([]);
  });

  test('keeps it after the move has taken its plan back', () => {
    const on = planning();
    on.give({ kind: 'pass-on', successor: null });
    expect(stop(on)).toEqual([]);
  });

  test('makes no plan at a Pacemaker site', () => {
    expect(planning({ isGuarded: false }).state().passOn).toBeUndefined();
  });

  test('forgets a plan that no move repeats', () => {
    const on = planning();
    for (let count = 0; count < 125; count += 1) {
      on.wait(500);
      ackRound(on, [B, C]);
    }
    expect(on.state()).toMatchObject({ role: 'leader', passOn: undefined });
  });

  test('forgets the plan when it loses the ticket', () => {
    const on = planning();
    on.wait(20_000);
    expect(on.state().passOn).toBeUndefined();
  });
});

describe('the successor', () => {
  const revoke = { command: 'revoke', reason: 'admin', leader: A.id, term: 3 } as const;
  const grant = {
    kind: 'grant',
    request: 7,
    isForced: false,
    isWaitingForCommit: true,
    isHandedOver: true,
    isUnlessRevoked: true,
  } as const;
  const standing = (options?: BenchOptions) => {
    const on = following(options);
    on.hear(B, { ...revoke, result: PASSED_ON });
    return on;
  };
  const win = (on: Bench) => {
    for (const peer of [B, C]) voteFor(on, peer);
    ackRound(on, [B, C]);
    return confirm(on);
  };

  test.each([
    ['stands for election at once', { result: PASSED_ON }, 1],
    ['waits for the grant after an ordinary hand-over', {}, 0],
    ['does nothing after a revoke', { result: PASSED_ON, leader: null }, 0],
  ] as const)('%s', (_, part, count) => {
    expect(sent(following().hear(B, { ...revoke, ...part }), 'req-vote')).toHaveLength(count);
  });

  test('does not stand again for a repeated message', () => {
    expect(sent(standing().hear(B, { ...revoke, result: PASSED_ON }), 'req-vote')).toEqual([]);
  });

  test('gives the result to a grant that comes meanwhile', () => {
    const on = standing();
    expect(on.state().grantRequest?.id).toBe(OWN_REQUEST);
    on.give(grant);
    expect(answersTo(7, win(on))).toEqual(['success']);
  });

  const refusal = {
    command: 'rejected',
    request: 'req-vote',
    result: 'term-still-valid',
    leader: B.id,
    term: 3,
    validForMs: 9000,
  } as const;

  test.each([
    ['soon if the voters did not know of the hand-over', 3, true],
    ['after their promises if those belong to a later term', 4, false],
  ])('without the grant, asks again %s', (_, term, isSoon) => {
    const on = standing();
    for (const voter of [B, C]) on.hear(voter, { ...refusal, term });
    expect(sent(on.wait(4000), 'req-vote').length > 0).toBe(isSoon);
  });

  test.each([
    ['no voter has refused', [], 0],
    ['a voter has refused before it knew of the hand-over', [C], 1],
    ['such refusals have ended the election', [B, C], 1],
  ])('when the grant comes and %s, it asks for votes as often as needed', (_, voters, count) => {
    const on = standing();
    for (const voter of voters) on.hear(voter, refusal);
    expect(sent(on.give(grant), 'req-vote')).toHaveLength(count);
    expect(answersTo(7, win(on))).toEqual(['success']);
  });

  test('does not stand after its handler has refused, although the grant has come meanwhile', () => {
    const on = standing({ config: { handler: { path: '/bin/check', args: [] } } });
    const effects = [
      on.give(grant),
      on.give({ kind: 'handler-exited', isSuccess: false, detail: 'exit code 1' }),
      on.wait(5000),
    ].flat();
    expect(answersTo(7, effects)).toEqual(['handler-failed']);
    expect(sent(effects, 'req-vote')).toEqual([]);
  });

  test('lets its cluster confirm a grant that comes afterwards', () => {
    const on = standing();
    win(on);
    expect(answersTo(7, on.give(grant))).toEqual([]);
    expect(answersTo(7, confirm(on))).toEqual(['success']);
    expect(on.state()).toMatchObject({ role: 'leader', grantRequest: null });
  });
});
