/** Encrypts the texts that only geobooth exchanges, with a key that is derived from the one that signs the message. */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import type { AuthKey } from './authentication.ts';
import type { SentAt } from './message.ts';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** No message begins with the prefix, so no HMAC on the wire reveals a key. */
const keyFor = ({ secret }: AuthKey, purpose: 'text' | 'nonce'): Buffer =>
  createHmac('sha256', secret).update(`geobooth: encryption of the ${purpose}`).digest();

/** The nonce follows from the time and the text, so this needs no randomness, and two texts never share one. */
export function encryptText(text: Uint8Array, key: AuthKey, { secs, usecs }: SentAt): Uint8Array {
  const nonce = createHmac('sha256', keyFor(key, 'nonce'))
    .update(`${String(secs)}.${String(usecs)} `)
    .update(text)
    .digest()
    .subarray(0, NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyFor(key, 'text'), nonce);
  const body = [cipher.update(text), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...body]);
}

/** null: it is damaged, or there is no key. */
export function decryptText(bytes: Uint8Array, key: AuthKey | null): Uint8Array | null {
  if (key === null) return null;
  try {
    const cipher = createDecipheriv(CIPHER, keyFor(key, 'text'), bytes.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
    return Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), cipher.final()]);
  } catch {
    return null;
  }
}
