/** Gives the packets of `probes.ts` to the decoders and the replay protection. */
import { describe, expect, test } from 'vitest';
import { memberIdOf } from '../../../../core/base/address.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import { openDatagram } from '../../../../core/ring/wire/decode-datagram.ts';
import { authFailedAnswer, decodeRequest } from '../../../../core/ring/wire/decode-request.ts';
import { encodeAnswer } from '../../../../core/ring/wire/encode.ts';
import {
  emptyFreshness,
  judgeFreshness,
  type FreshnessMemory,
} from '../../../../core/ring/wire/replay-protection.ts';
import type { ClientAnswer, SentAt } from '../../../../core/ring/wire/message.ts';
import { feed, requestStream, type StreamOutcome } from '../../../../core/ring/wire/stream.ts';
import { buildPacket } from './build-packet.ts';
import { hexOf } from './hex.ts';
import { keyOf } from './keys.ts';
import { datagramProbes, requestProbes, type Probe, type Verdict } from './probes.ts';

const now = { secs: 1_800_000_000, usecs: 0 };

const freshnessOf = (
  memory: FreshnessMemory,
  { sentAt, mac }: { readonly sentAt: SentAt; readonly mac: string | null },
): Verdict =>
  (mac === null ? null : judgeFreshness(memory, { sentAt, mac }, now.secs * 1000, 600)) ??
  'accepted';

function stream({ bytes, pieces = [bytes.length] }: Probe): StreamOutcome {
  let outcome: StreamOutcome = { kind: 'needs-more', state: requestStream };
  let offset = 0;
  for (const size of pieces) {
    if (outcome.kind !== 'needs-more') break;
    outcome = feed(outcome.state, bytes.subarray(offset, offset + size));
    offset += size;
  }
  return outcome;
}

function receiveRequest(
  probe: Probe,
  key: AuthKey | null,
  memory: FreshnessMemory,
): { readonly verdict: Verdict; readonly refusal: ClientAnswer | null } {
  const framed = stream(probe);
  if (framed.kind === 'needs-more') return { verdict: 'incomplete', refusal: null };
  if (framed.kind === 'refused') return { verdict: framed.reason, refusal: null };
  const opened = decodeRequest(framed.bytes, key);
  if (!opened.ok) return { verdict: opened.error.reason, refusal: opened.error.answer };
  const verdict = freshnessOf(memory, opened.value);
  return { verdict, refusal: verdict === 'accepted' ? null : authFailedAnswer };
}

describe.each([
  ['with a key', 'a shared secret'],
  ['without a key', null],
])('unusual and invalid packets %s', (_title, secret) => {
  const key = secret === null ? null : keyOf(secret);
  const setting = { secret, nowSecs: now.secs, sender: 2, receiver: 1 };
  const from = memberIdOf(setting.receiver);

  test('each datagram is accepted, or refused for the right reason', () => {
    const memory = emptyFreshness();
    for (const { title, bytes, verdict } of datagramProbes(setting)) {
      const opened = openDatagram(bytes, key);
      expect(opened.ok ? freshnessOf(memory, opened.value) : opened.error.reason, title).toBe(
        verdict,
      );
    }
  });

  test('each request is accepted, or refused with the right reason and answer', () => {
    const memory = emptyFreshness();
    for (const probe of requestProbes(setting)) {
      const { title, answer } = probe;
      const { verdict, refusal } = receiveRequest(probe, key, memory);
      expect(verdict, title).toBe(probe.verdict);
      if (verdict === 'accepted') continue;
      const [command = '', result = ''] = answer?.codes.split(' ') ?? [];
      expect(refusal && hexOf(encodeAnswer(refusal, { from, sentAt: now, key })), title).toBe(
        answer &&
          hexOf(buildPacket({ ...now, secret, from, command, result, size: answer.size ?? 0 })),
      );
    }
  });
});
