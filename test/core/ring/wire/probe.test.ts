import { expect, test } from 'vitest';
import { memberIdOf } from '../../../../core/base/address.ts';
import { encodeProbe, isProbe, openProbe } from '../../../../core/ring/wire/probe.ts';
import { keyOf } from './keys.ts';

const key = keyOf('the key of the ring');
const probe = { command: 'ping', from: memberIdOf(5), nonce: 0xffff_fffe } as const;
const sentAt = { secs: 1, usecs: 2 };

test.each([key, null])('a probe is read as it was written', (one) => {
  const bytes = encodeProbe(probe, sentAt, one);
  expect([isProbe(bytes), bytes.length]).toEqual([true, one === null ? 124 : 152]);
  expect(openProbe(bytes, one)).toEqual({ ok: true, value: probe });
});

test('a probe without the key, or with any changed or missing byte, is refused', () => {
  const bytes = encodeProbe(probe, sentAt, key);
  const wrong = [
    encodeProbe(probe, sentAt, null),
    encodeProbe(probe, sentAt, keyOf('another key')),
    ...[...bytes.keys()].flatMap((at) => [
      bytes.with(at, (bytes[at] ?? 0) ^ 1),
      bytes.subarray(0, at),
    ]),
  ];
  expect(wrong.filter((one) => isProbe(one) && openProbe(one, key).ok)).toEqual([]);
});
