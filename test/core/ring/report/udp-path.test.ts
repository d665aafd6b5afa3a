import { expect, test } from 'vitest';
import { instantOf } from '../../../../core/base/instant.ts';
import {
  afterPing,
  afterPong,
  afterTheirPing,
  newUdpPath,
  udpStateOf,
} from '../../../../core/ring/report/udp-path.ts';

/**
 * One letter for each second. `o`: a probe is answered. `x`: it is not, but the member answers over TCP. `.`: nothing
 * answers, and no request has failed yet. `f`: a request over TCP fails. `F`: it fails, but a probe is answered.
 * `p`: like `x`, and a probe of the member arrives. `P`: like `f`, and a probe of the member arrives.
 */
function stateAfter(seconds: string) {
  let path = newUdpPath(instantOf(0), 7);
  let signOfLife = 0;
  let failed: { firstEpochMs: number; lastEpochMs: number } | null = null;
  for (const [index, letter] of [...seconds].entries()) {
    const epochMs = 1000 * (index + 1);
    const moment = { now: instantOf(epochMs), epochMs, periodMs: 5000 };
    if ('fFP'.includes(letter))
      failed = { firstEpochMs: failed?.firstEpochMs ?? epochMs, lastEpochMs: epochMs };
    if ('xp'.includes(letter)) [signOfLife, failed] = [epochMs, null];
    path = afterPing(path, { signOfLife, isRunning: failed === null }, moment);
    if ('oF'.includes(letter)) path = afterPong(path, path.nonce, moment);
    if ('pP'.includes(letter)) path = afterTheirPing(path, moment.now);
  }
  return udpStateOf(path, instantOf(1000 * seconds.length), failed);
}

test.each([
  ['nothing is known at first', '', undefined],
  ['an answer proves both directions', 'o', 'both'],
  ['a few lost probes change nothing', 'oxxxx', 'both'],
  ['many lost probes to a member that runs', 'oxxxxxx', 'none'],
  ['its own probes still arrive', 'oxxxpxx', 'inbound'],
  ['its probes arrived only before ours were lost', 'opxxxxx', 'none'],
  ['the path is repaired', 'oxxxxxxo', 'both'],
  ['a member that has died blocks nothing', 'o.........', undefined],
  ['nor does one that returns', 'o....ffffx', undefined],
  ['nor one that dies behind a blocked path', 'oxxxxxxf', undefined],
  ['an answer from before the daemon stopped', 'of', undefined],
  ['an answer from a daemon that has restarted', 'ofo', undefined],
  ['an answer from a member that has just started', 'ffffffo', undefined],
  ['only its probes arrive, and nothing passes over TCP', 'offPfPfPfPfPf', 'inbound'],
  ['it dies after one of those probes', 'offPffffffff', undefined],
  ['only TCP is blocked', 'oF', 'both'],
  ['only TCP is blocked, and one probe is lost', 'oF.o', 'both'],
  ['only TCP was blocked, and the member has died', 'oF......', undefined],
])('%s', (_, seconds, state) => {
  expect(stateAfter(seconds)).toBe(state);
});

test('a recorded answer to an earlier probe proves nothing', () => {
  const moment = { now: instantOf(0), epochMs: 1, periodMs: 5000 };
  const evidence = { signOfLife: 0, isRunning: true };
  const first = afterPing(newUdpPath(moment.now, 7), evidence, moment);
  const second = afterPing(afterPong(first, first.nonce, moment), evidence, moment);
  expect(afterPong(second, first.nonce, moment)).toBe(second);
});
