/** R16: a holder that has reason to doubt its lease proves it, and loses nothing by that if a quorum is there. */
import { expect, test } from 'vitest';
import { type Bench, C, ackRound, bench, commits, granted, sent, startFresh } from './bench.ts';

const leftMs = (on: Bench): number => (on.state().lease?.until ?? 0) - on.nowMs();
const stoodStill = { kind: 'stood-still', stoodMs: 30_000 } as const;

test('a quorum that acknowledges it in time gives it a whole lease again', () => {
  const on = granted();
  const wholeMs = leftMs(on);
  on.wait(1000);
  expect(sent(on.give(stoodStill), 'heartbeat')).toHaveLength(1);
  expect(leftMs(on)).toBe(1100);
  on.wait(500);
  ackRound(on, [C]);
  expect(leftMs(on)).toBe(wholeMs - 500);
});

test('without one it revokes when timeout has passed; acks of before prove nothing', () => {
  const on = granted();
  on.wait(5000);
  const options = on.state().round?.nonce ?? 0;
  on.give(stoodStill);
  const { term } = on.state();
  on.hear(C, { command: 'ack', request: 'heartbeat', options, leader: on.context().self.id, term });
  expect(commits(on.wait(999)).map(({ granted: isGranted }) => isGranted)).not.toContain(false);
  expect(commits(on.wait(1))).toMatchObject([{ granted: false }]);
});

test('at most one proof a timeout', () => {
  const on = granted();
  on.give(stoodStill);
  ackRound(on, [C]);
  expect(on.give(stoodStill)).toEqual([]);
  on.wait(1000);
  expect(sent(on.give(stoodStill), 'heartbeat')).toHaveLength(1);
});

test('a site without the ticket has nothing to prove', () => {
  const on = bench();
  startFresh(on);
  expect(on.give(stoodStill)).toEqual([]);
  const manual = bench({ config: { mode: 'manual' } });
  startFresh(manual);
  expect(manual.give(stoodStill)).toEqual([]);
});
