/** MD5 (RFC 1321), for checksums that earlier releases have stored. It protects nothing. On a host in FIPS mode, OpenSSL refuses to compute it. */

const SHIFTS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const BLOCK_BYTES = 64;

type State = readonly [number, number, number, number];

/** The mix of three words in that step, and the index of the word of the block that it adds. */
function mixOf(step: number, [, b, c, d]: State): readonly [number, number] {
  if (step < 16) return [(b & c) | (~b & d), step];
  if (step < 32) return [(b & d) | (c & ~d), 5 * step + 1];
  return step < 48 ? [b ^ c ^ d, 3 * step + 5] : [c ^ (b | ~d), 7 * step];
}

function afterBlock(before: State, block: DataView): State {
  let state = before;
  for (let step = 0; step < 64; step += 1) {
    const [[a, b, c, d], [mix, index]] = [state, mixOf(step, state)];
    const constant = Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32);
    const sum = (a + mix + constant + block.getUint32(4 * (index % 16), true)) | 0;
    const shift = SHIFTS[4 * (step >> 4) + (step % 4)] ?? 0;
    state = [d, (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0, b, c];
  }
  const added = (index: 0 | 1 | 2 | 3): number => (before[index] + state[index]) | 0;
  return [added(0), added(1), added(2), added(3)];
}

/** In hexadecimal digits. */
export function md5(bytes: Uint8Array): string {
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  new DataView(padded.buffer).setBigUint64(padded.length - 8, BigInt(bytes.length * 8), true);
  let state: State = [0x67_45_23_01, 0xef_cd_ab_89, 0x98_ba_dc_fe, 0x10_32_54_76];
  for (let at = 0; at < padded.length; at += BLOCK_BYTES)
    state = afterBlock(state, new DataView(padded.buffer, at));
  return state
    .flatMap((word) => [0, 8, 16, 24].map((shift) => (word >>> shift) & 0xff))
    .map((byte) => byte.toString(16).padStart(2, '0'))
    .join('');
}
