import { expect, test } from 'vitest';
import { decodeAnswer } from '../../../../core/ring/wire/decode-answer.ts';
import { decodeRequest } from '../../../../core/ring/wire/decode-request.ts';
import { encodeAnswer, encodeRequest } from '../../../../core/ring/wire/encode.ts';
import { decryptText, encryptText } from '../../../../core/ring/wire/encryption.ts';
import { keyOf } from './keys.ts';

const [key, other] = [keyOf('the key of the ring'), keyOf('the key of another ring')];
const sentAt = { secs: 1_700_000_000, usecs: 5 };
const text = '{"resource":"geheim-ü"}';

test.each([
  [true, key, false],
  [false, key, true],
  [true, null, true],
])(
  'a report with isEncrypted %s and the key %# reads the same',
  (isEncrypted, signing, isPlain) => {
    const answer = { form: 'text', command: 'report', text } as const;
    const bytes = encodeAnswer({ ...answer, isEncrypted }, { from: 1, sentAt, key: signing });
    expect(Buffer.from(bytes).includes('geheim')).toBe(isPlain);
    expect(decodeAnswer(bytes, signing)).toMatchObject({ value: { answer } });
  },
);

test("a keeper's request is encrypted on demand, and asks for an encrypted answer", () => {
  const request = { command: 'keeper', from: 1, text } as const;
  const bytes = encodeRequest({ ...request, isEncrypted: true }, sentAt, key);
  expect(Buffer.from(bytes).includes('geheim')).toBe(false);
  expect(decodeRequest(bytes, key)).toMatchObject({ value: { request, wantsEncrypted: true } });
  expect(decodeRequest(bytes, null)).toMatchObject({ error: { reason: 'bad-mac' } });
});

test("booth's own requests get no new mark", () => {
  const opened = decodeRequest(encodeRequest({ command: 'list', from: 1 }, sentAt, key), key);
  expect(opened.ok && opened.value).not.toHaveProperty('wantsEncrypted');
});

test('another key, a changed byte and a short text are refused, and no nonce is used for two texts', () => {
  const sealed = encryptText(Buffer.from(text), key, sentAt);
  expect(decryptText(sealed, other)).toBeNull();
  for (let index = 0; index < sealed.length; index += 1) {
    expect(
      decryptText(
        sealed.map((byte, at) => (at === index ? byte ^ 1 : byte)),
        key,
      ),
    ).toBeNull();
    expect(decryptText(sealed.subarray(0, index), key)).toBeNull();
  }
  const nonces = [
    sealed,
    encryptText(Buffer.from(`${text} `), key, sentAt),
    encryptText(Buffer.from(text), key, { ...sentAt, usecs: 6 }),
  ];
  expect(new Set(nonces.map((one) => String(one.subarray(0, 12)))).size).toBe(3);
});
