/**
 * Authenticates messages with the shared key, by HMAC-SHA1. In a ring with a
 * key, every message is authenticated.
 */
import { createHmac, createSecretKey, timingSafeEqual, type KeyObject } from 'node:crypto';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { HASH_ID_SHA1, MAC_BYTES, TRAILER, TRAILER_BYTES, viewOf } from './byte-layout.ts';
import type { Code } from '../../base/codes.ts';

/** A key of 8 to 64 bytes. Its bytes do not appear when the object is printed or converted to JSON. */
export interface AuthKey {
  readonly secret: KeyObject;
}

/** The shortest key that booth accepts. */
export const MIN_KEY_BYTES = 8;
/** booth uses only the first 64 bytes of a key. */
export const MAX_KEY_BYTES = 64;

/**
 * Makes the key from the content of an authfile. If all bytes are ASCII, white space at both ends is removed.
 *
 * Differs from booth: a key that begins with NUL is refused; with such a key, booth switches authentication off.
 * Differs from booth: a key longer than 64 bytes is refused; booth silently ignores the rest. White space after byte 64
 * is allowed, because booth then gets the same key.
 */
export function loadKey(fileBytes: Uint8Array, file?: string): Result<AuthKey, Problem> {
  const where = file === undefined ? undefined : { file };
  const refuse = (code: Code, message: string): Result<AuthKey, Problem> =>
    err(problem(code, message, where));
  const isText = fileBytes.every((byte) => byte < 0x80);
  const head = fileBytes.subarray(0, MAX_KEY_BYTES);
  const rest = fileBytes.subarray(MAX_KEY_BYTES);
  if (!(rest.length === 0 || (isText && rest.every(isWhiteSpace)))) {
    return refuse(
      'authfile-too-long',
      `the key has more than ${MAX_KEY_BYTES} bytes, but booth uses only the first ${MAX_KEY_BYTES}: create a new key with booth-keygen`,
    );
  }
  const key = isText ? trim(head) : head;
  if (key.length < MIN_KEY_BYTES) {
    return refuse(
      'authfile-too-short',
      `the key has ${key.length} bytes, but at least ${MIN_KEY_BYTES} are needed: create a new key with booth-keygen`,
    );
  }
  if (key[0] === 0) {
    return refuse(
      'authfile-starts-with-nul',
      'the key begins with a NUL byte, which switches authentication off in booth: create a new key with booth-keygen',
    );
  }
  return ok({ secret: createSecretKey(key) });
}

/**
 * Checks the trailer at `trailerOffset` against all bytes before it, and returns the MAC in
 * hexadecimal. Hash id and size are checked before anything is computed; the MAC is compared in
 * constant time.
 *
 * Differs from booth: only hash id 2 is accepted; booth built with libgcrypt accepts 1 and 3 as well.
 * Differs from booth: the four unused bytes after the MAC must be zero, as booth sends them, so that every changed byte
 * of an authenticated message is detected.
 */
export function verify(
  bytes: Uint8Array,
  key: AuthKey,
  trailerOffset: number,
): Result<string, 'not-authenticated' | 'bad-hash-id' | 'bad-mac'> {
  if (trailerOffset < 0 || trailerOffset + TRAILER_BYTES > bytes.length) {
    return err('not-authenticated');
  }
  const view = viewOf(bytes);
  if (view.getUint32(trailerOffset + TRAILER.hashId) !== HASH_ID_SHA1) return err('bad-hash-id');
  const macOffset = trailerOffset + TRAILER.mac;
  const expected = macOf(bytes.subarray(0, trailerOffset), key);
  const isGenuine = timingSafeEqual(expected, bytes.subarray(macOffset, macOffset + MAC_BYTES));
  if (!isGenuine || view.getUint32(trailerOffset + TRAILER.padding) !== 0) return err('bad-mac');
  return ok(expected.toString('hex'));
}

/** Writes the trailer at `trailerOffset`, covering all bytes before it. */
export function sign(bytes: Uint8Array, key: AuthKey, trailerOffset: number): void {
  const view = viewOf(bytes);
  view.setUint32(trailerOffset + TRAILER.hashId, HASH_ID_SHA1);
  bytes.set(macOf(bytes.subarray(0, trailerOffset), key), trailerOffset + TRAILER.mac);
  view.setUint32(trailerOffset + TRAILER.padding, 0);
}

/**
 * Identifies a key without revealing it: half of an HMAC over a text that no message begins with, in hexadecimal.
 */
export const keyFingerprint = (key: AuthKey): string =>
  createHmac('sha256', key.secret)
    .update('geobooth: fingerprint of the key')
    .digest('hex')
    .slice(0, 32);

const macOf = (covered: Uint8Array, key: AuthKey) =>
  createHmac('sha1', key.secret).update(covered).digest();

/** The same bytes as for C's isspace in the C locale. */
const isWhiteSpace = (byte: number): boolean => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);

function trim(bytes: Uint8Array): Uint8Array {
  const start = bytes.findIndex((byte) => !isWhiteSpace(byte));
  const last = bytes.findLastIndex((byte) => !isWhiteSpace(byte));
  return start < 0 ? new Uint8Array(0) : bytes.subarray(start, last + 1);
}

/** Lets members compare a value without revealing it. No message begins with the prefix. */
export const keyedDigest = (key: AuthKey, text: string): string =>
  createHmac('sha256', key.secret)
    .update(`geobooth: digest of ${text}`)
    .digest('base64url')
    .slice(0, 11);
