/** R24: a ticket with a short and a long lease. */
import { expect, test } from 'vitest';
import { isReadyForExit } from '../../../../core/ring/ticket/planned-exit.ts';
import {
  A,
  B,
  C,
  ackRound,
  bench,
  confirm,
  following,
  granted,
  heartbeat,
  memberAt,
  sent,
  startFresh,
  voteRequest,
  type Bench,
} from './bench.ts';

const [SHORT_MS, LONG_MS] = [4000, 20_000];
const config = {
  expireMs: LONG_MS,
  shortLeaseMs: SHORT_MS,
  renewalMs: 1000,
  timeoutMs: 200,
  isAcquireAfterSet: false,
};

/** What the heartbeats of so many seconds ask for. */
function renewals(on: Bench, seconds: number, answering = [B, C]): number[] {
  return Array.from({ length: 10 * seconds }).flatMap(() => {
    const asked = sent(on.wait(100), 'heartbeat').map(({ validForMs }) => validForMs);
    ackRound(on, answering);
    if (on.state().commit.isInFlight) confirm(on);
    return asked;
  });
}

test.each([
  ['all members answer', [B, C], SHORT_MS],
  ['the other site is silent', [C], LONG_MS],
  ['a necessary voter is silent', [B], LONG_MS],
])('R24: the lease while %s', (_, answering, spanMs) => {
  expect(renewals(granted({ config }), 8, answering).at(-1)).toBe(spanMs);
});

test('a silent voter that no failover needs leaves the lease short', () => {
  const [D, E] = [memberAt('arbitrator', 14), memberAt('arbitrator', 15)];
  expect(renewals(granted({ config, members: [A, B, C, D, E] }), 8, [B, C, D]).at(-1)).toBe(
    SHORT_MS,
  );
});

test.each<[string, (on: Bench) => unknown]>([
  [
    'the standby is behind',
    (on) =>
      on.replace({ ...on.state(), copies: { term: 1, serial: 0, generation: 1, behind: [B.id] } }),
  ],
  ['the site cannot stop', (on) => on.changeStops({ cannotStop: 'maintenance' })],
])('the lease is long while %s', (_, arrange) => {
  const on = granted({ config });
  arrange(on);
  expect(renewals(on, 30).at(-1)).toBe(LONG_MS);
});

test('before its exit the holder takes a long lease, which then shrinks with the promises', () => {
  const on = granted({ config });
  const isReady = () => isReadyForExit(on.state(), on.context().config, on.context().now);
  expect(sent(on.give({ kind: 'exit' }), 'heartbeat')).toMatchObject([{ validForMs: LONG_MS }]);
  expect(isReady()).toBe(false);
  ackRound(on, [B, C]);
  expect(isReady()).toBe(true);
  expect(renewals(on, 18).map((ms) => ms / 1000)).toEqual([
    19, 18, 17, 16, 15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 4, 4,
  ]);
});

test('the exit of another member has the same effect', () => {
  const [notice = { command: 'status' as const }] = sent(
    following({ config }).give({ kind: 'exit' }),
  );
  expect(sent(granted({ config }).hear(C, notice), 'heartbeat')).toMatchObject([
    { validForMs: LONG_MS },
  ]);
});

test.each([
  ['a short lease', {}, [SHORT_MS], SHORT_MS],
  ['a short lease after a long one', {}, [LONG_MS, SHORT_MS], LONG_MS],
  ['booth, which sends only the rest of its lease', { unmarked: [B] }, [SHORT_MS], LONG_MS],
  [
    'a short lease that the own file does not have',
    { config: { expireMs: LONG_MS } },
    [SHORT_MS],
    LONG_MS,
  ],
])('the promise for %s', (_, options, asked, promisedMs) => {
  const on = bench({ config, ...options });
  startFresh(on);
  for (const spanMs of asked) on.hear(B, { ...heartbeat(B, 3, spanMs), options: spanMs });
  expect(on.state().promise?.until).toBe(on.nowMs() + promisedMs);
});

test('R7: a member without its journal abstains for the long lease', () => {
  const on = bench({ config, self: C });
  on.give({
    kind: 'start',
    durable: null,
    isMemoryComplete: false,
    isSameBoot: false,
    cluster: null,
  });
  on.wait(LONG_MS - 1);
  expect(sent(on.hear(B, voteRequest(B, 4, { reason: 'admin' })), 'vote-for')).toEqual([]);
  on.wait(1);
  expect(sent(on.hear(B, voteRequest(B, 4, { reason: 'admin' })), 'vote-for')).toHaveLength(1);
});

test('a holder that hears nobody asks for no long lease, and frees the others once it has stopped', () => {
  const on = granted({ config });
  const effects = on.wait(3500);
  expect(new Set(sent(effects, 'heartbeat').map(({ validForMs }) => validForMs))).toEqual(
    new Set([SHORT_MS]),
  );
  const stopping = [...on.tellStops({ until: on.context().now, failure: null }), ...confirm(on)];
  expect(sent([...effects, ...stopping], 'vote-for')).toEqual([]);
  expect(sent(on.tellStops(null), 'vote-for')).toMatchObject([{ leader: null, term: 1 }]);
});

test('it stands for election again only after it has heard a member, and lets other sites go first', () => {
  const on = granted({ config });
  on.wait(3500);
  confirm(on);
  expect(sent(on.wait(30_000), 'req-vote')).toEqual([]);
  on.hear(C, { command: 'my-index', request: 'status' });
  expect(sent(on.wait(799), 'req-vote')).toEqual([]);
  expect(sent(on.wait(1), 'req-vote')).toHaveLength(1);
});
