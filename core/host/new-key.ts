/** Creates the shared key of a ring. */
import { randomBytes } from 'node:crypto';

/** The most that booth reads. */
const KEY_BYTES = 64;

/** The first byte is not NUL, because booth would take that for an empty key. */
export function newKey(random: (size: number) => Uint8Array = randomBytes): Uint8Array {
  let key = random(KEY_BYTES);
  while (key[0] === 0) key = random(KEY_BYTES);
  return key;
}
