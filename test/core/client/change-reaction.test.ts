import { describe, expect, test } from 'vitest';
import { reactToAnswer, type AskedChange } from '../../../core/client/change-reaction.ts';

const asked: AskedChange = {
  change: 'grant',
  ticket: 'web',
  isWaiting: false,
  isWaitingForCommit: false,
};
const more = { result: 'more', leader: null } as const;

describe('a client that waits for the outcome of a grant', () => {
  test('who gives up waiting is not told that it worked', () => {
    expect(reactToAnswer(asked, more, { interimAnswers: 1 }).kind).toBe('wait');
    const end = reactToAnswer(asked, more, { interimAnswers: 2 });
    expect(end).toMatchObject({ kind: 'end', outcome: 'undecided', exit: 3 });
  });

  test('another site that still stops resources is told with the time that it may need', () => {
    const stopping = { ...more, reason: 'step-down', leftMs: 7200 } as const;
    expect(reactToAnswer(asked, stopping, { interimAnswers: 1 })).toMatchObject({
      kind: 'wait',
      comment: expect.stringContaining('at most 8 s') as unknown,
    });
    expect(reactToAnswer(asked, stopping, { interimAnswers: 2 }).kind).toBe('end');
    const failed = { result: 'failed', leader: null, reason: 'step-down' } as const;
    expect(reactToAnswer(asked, failed, { interimAnswers: 3 })).toMatchObject({
      outcome: 'failed',
      comment: expect.stringContaining('do not stop there') as unknown,
    });
  });

  test.each([
    ['step-down', /maintenance mode.*--force/],
    ['ticket-lost', /lost their journals.*--force/],
  ] as const)('a grant that fails for %s says how to override that', (reason, text) => {
    const failed = { result: 'failed', leader: null, reason } as const;
    expect(reactToAnswer(asked, failed, { interimAnswers: 1 })).toMatchObject({
      comment: expect.stringMatching(text) as unknown,
    });
  });

  test.each([
    [false, /geo move web b$/],
    [true, /missed the revoke.*geo status$/],
  ])('a grant of a held ticket, as a step of a move: %s, suggests %s', (isHandedOver, text) => {
    const held = { result: 'overgrant', leader: null, holder: 'a', site: 'b' } as const;
    expect(reactToAnswer({ ...asked, isHandedOver }, held, { interimAnswers: 0 })).toMatchObject({
      comment: expect.stringMatching(text) as unknown,
    });
  });

  test.each([
    [false, 'failed'],
    [true, 'succeeded'],
  ])('a grant to the holder, as a step of a move: %s, has %s', (isHandedOver, outcome) => {
    const held = { result: 'overgrant', leader: null, holder: 'b', site: 'b' } as const;
    expect(reactToAnswer({ ...asked, isHandedOver }, held, { interimAnswers: 0 })).toMatchObject({
      outcome,
    });
  });

  test('who waits for the cluster is told how long at most, unless booth answers', () => {
    const waiting = { ...asked, isWaiting: true, isWaitingForCommit: true };
    const pending = { result: 'pending', leader: null, leftMs: 47_200 } as const;
    const told = { ...pending, reason: 'step-down' } as const;
    expect(reactToAnswer(waiting, told, { interimAnswers: 0 })).toEqual({
      kind: 'wait',
      leftMs: 47_200,
      comment: 'grant accepted, waiting until the cluster has stored the ticket, at most 48 s ...',
    });
    expect(reactToAnswer(waiting, told, { interimAnswers: 1 })).toMatchObject({ comment: null });
    // There it is the lease.
    expect(reactToAnswer(waiting, pending, { interimAnswers: 0 })).toEqual({
      kind: 'wait',
      leftMs: null,
      comment: 'grant accepted, waiting until the cluster has stored the ticket ...',
    });
  });

  test('who waits for as long as it takes goes on', () => {
    const waiting = { ...asked, isWaiting: true };
    expect(reactToAnswer(waiting, more, { interimAnswers: 20 }).kind).toBe('wait');
    expect(reactToAnswer(waiting, more, { interimAnswers: 2 })).toMatchObject({
      comment: expect.stringContaining(`geo booth ticket explain ${asked.ticket}`) as unknown,
    });
  });
});
