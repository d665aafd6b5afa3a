/** Encrypts the state of a site with the ring's key, because copies of the CIB end up in logs and support cases. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { Check } from 'typebox/schema';
import { derivedKey } from '../../api/site-access.ts';
import { SiteState } from '../../api/site-state.ts';
import { parseJson } from '../../base/json.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const STATE_BYTES_MAX = 4 << 20;

const sealingKey = (key: AuthKey | null): Buffer => derivedKey(key, 'geobooth site state');

/** Without a key, anybody can open the text: the state must then hold no certificate and no secret. */
export function sealSiteState(state: SiteState, key: AuthKey | null): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, sealingKey(key), nonce);
  const body = [cipher.update(deflateRawSync(JSON.stringify(state))), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...body]).toString('base64url');
}

/** null: the text was sealed with another key, is damaged, or has a format of a later release. */
export function openSiteState(text: string, key: AuthKey | null): SiteState | null {
  const bytes = Buffer.from(text, 'base64url');
  try {
    const nonce = bytes.subarray(0, NONCE_BYTES);
    const cipher = createDecipheriv(CIPHER, sealingKey(key), nonce, { authTagLength: TAG_BYTES });
    cipher.setAuthTag(bytes.subarray(NONCE_BYTES, NONCE_BYTES + TAG_BYTES));
    const body = [cipher.update(bytes.subarray(NONCE_BYTES + TAG_BYTES)), cipher.final()];
    const plain = inflateRawSync(Buffer.concat(body), { maxOutputLength: STATE_BYTES_MAX });
    const state = parseJson(plain.toString('utf8'));
    return Check(SiteState, state) ? state : null;
  } catch {
    return null;
  }
}
