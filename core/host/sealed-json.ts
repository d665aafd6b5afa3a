/** Encrypts and authenticates JSON that passes through places where others can read or change it. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { parseJson } from '../base/json.ts';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const JSON_BYTES_MAX = 4 << 20;

export function sealJson(value: object, key: Buffer): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce);
  const body = [cipher.update(deflateRawSync(JSON.stringify(value))), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...body]).toString('base64url');
}

/** undefined: the text was sealed with another key, or is damaged. */
export function openJson(text: string, key: Buffer): unknown {
  const bytes = Buffer.from(text, 'base64url');
  try {
    const cipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
    const body = [cipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), cipher.final()];
    return parseJson(
      inflateRawSync(Buffer.concat(body), { maxOutputLength: JSON_BYTES_MAX }).toString('utf8'),
    );
  } catch {
    return undefined;
  }
}
