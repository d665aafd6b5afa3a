/** R7: a member whose host was booted anew may have the disk of a backup: who tells it what it has promised since. */
import { describe, expect, test } from 'vitest';
import { shownHolder } from '../../../../core/ring/ticket/holders.ts';
import type { PeerMessage } from '../../../../core/ring/ticket/input.ts';
import { type DurableTicket, durableOf } from '../../../../core/ring/ticket/state.ts';
import {
  type Bench,
  A,
  B,
  C,
  D_MS,
  ackRound,
  bench,
  following,
  granted,
  heartbeat,
  sent,
  voteRequest,
} from './bench.ts';

/** The arbitrator starts from a journal of an earlier boot. */
function rebooted(durable: DurableTicket): Bench {
  const on = bench({ self: C });
  on.give({ kind: 'start', durable, isSameBoot: false, isMemoryComplete: true, cluster: null });
  return on;
}
/** What it knows of: B as the holder in term 3. */
const old = (): DurableTicket => durableOf(following({ self: C }).state());
const answer = (on: Bench, part: Partial<PeerMessage> = {}) => {
  const options = on.state().startUp?.nonce ?? 0;
  const index = { command: 'my-index', request: 'status', term: 5, validForMs: 4000 } as const;
  return { ...index, options, ...part };
};

describe('R7 a journal that may be that of a backup', () => {
  test('R7 neither a vote nor an ack for a lease, not even to the holder it names', () => {
    const on = rebooted(old());
    expect(sent(on.hear(B, voteRequest(B, 6)), 'vote-for')).toEqual([]);
    expect(sent(on.hear(B, heartbeat(B, 3)), 'ack')).toEqual([]);
    on.wait(D_MS * 1.01 + 1);
    expect(sent(on.hear(B, heartbeat(B, 3)), 'ack')).toHaveLength(1);
  });

  test.each([
    ['a later term', { term: 4 }, false, A],
    ['a later term, without a reboot', { term: 4 }, true, A],
    ['an earlier term', { term: 2 }, false, B],
    ['a later term that runs booth', { term: 4, isMarked: false }, false, B],
  ])('keeps its promise when it hears a leader of %s', (_, part, isSameBoot, shown) => {
    const on = bench({ self: C });
    on.give({ kind: 'start', durable: old(), isSameBoot, isMemoryComplete: true, cluster: null });
    const { promise } = on.state();
    expect(sent(on.hear(A, { ...heartbeat(A, part.term), ...part }), 'ack')).toEqual([]);
    expect(on.state().promise).toEqual(promise);
    expect(shownHolder(on.state(), { now: on.context().now, self: C.id })?.id).toBe(shown.id);
  });

  test('R7 the answers of the sites end it: nobody but a site can hold', () => {
    const members = [A, B, C, { ...C, id: 7 as typeof C.id }];
    const on = bench({ self: C, members });
    const start = { kind: 'start', cluster: null, isMemoryComplete: true } as const;
    on.give({ ...start, durable: old(), isSameBoot: false });
    on.hear(A, answer(on));
    expect(on.state().abstainUntil).not.toBeNull();
    on.hear(B, answer(on));
    expect(on.state()).toMatchObject({ abstainUntil: null, startUp: null });
  });

  test('R7 the holder that counts on it ends it alone, and is followed whomever the journal names', () => {
    const on = rebooted(old());
    on.hear(A, answer(on, { leader: A.id, result: 'sync-success' }));
    expect(on.state()).toMatchObject({ abstainUntil: null, promise: { to: A.id } });
    expect(sent(on.hear(A, heartbeat(A, 5)), 'ack')).toHaveLength(1);
    expect(sent(on.hear(B, voteRequest(B, 6)), 'vote-for')).toEqual([]);
  });

  test.each([
    ['a holder that does not count on it', { leader: A.id }],
    ['another than the holder', { leader: B.id, result: 'sync-success' }],
    ['an answer to an earlier start', { leader: A.id, result: 'sync-success', options: 1 }],
  ] as const)('R7 %s does not', (_who, part) => {
    const on = rebooted(old());
    on.hear(A, answer(on, part));
    expect(on.state().abstainUntil).not.toBeNull();
  });

  test('R7 its question is repeated to members that have not answered, and no longer than it abstains', () => {
    const on = rebooted(old());
    on.hear(A, answer(on));
    expect(on.wait(1001).flatMap((one) => (one.kind === 'send' ? one.to : []))).toEqual([B.id]);
    on.hear(B, answer(on));
    expect(sent(on.wait(D_MS), 'status')).toEqual([]);
  });
});

describe('R7 a holder says whom it counts on', () => {
  const asked = (on: Bench, by: typeof B) =>
    sent(on.hear(by, { command: 'status', options: 77 }), 'my-index')[0]?.result;

  test('R7 every member that acked within the lease, also before the last renewal', () => {
    const on = granted();
    on.wait(5000);
    ackRound(on, [B]);
    expect([asked(on, B), asked(on, C)]).toEqual(['sync-success', 'sync-success']);
    // By then C may have promised the ticket to somebody else.
    on.wait(4900);
    expect([asked(on, B), asked(on, C)]).toEqual(['sync-success', 'success']);
  });

  test('R7 nobody once it gives the ticket away, nor by what was acked before that', () => {
    const on = granted();
    on.give({ kind: 'give-up', reason: 'its cluster is lost' });
    expect(asked(on, B)).toBe('success');
  });
});
