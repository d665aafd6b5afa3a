/** Reads and compares ranges of addresses, as pg_hba.conf has them. */
import { parseAddress } from '../../../../core/base/address.ts';

export interface Network {
  readonly bytes: Uint8Array;
  readonly mask: Uint8Array;
}

/** Reads ADDRESS or ADDRESS/BITS; null: it is neither. */
export function parseNetwork(text: string): (Network & { readonly text: string }) | null {
  const [, written = '', given] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bytes = parseAddress(written)?.bytes;
  if (bytes === undefined) return null;
  const bits = Number(given ?? bytes.length * 8);
  if (bits > bytes.length * 8) return null;
  const mask = bytes.map((_, index) => 0xff_00 >> Math.min(8, Math.max(0, bits - index * 8)));
  return { bytes, mask, text: `${written}/${String(bits)}` };
}

/** How many of the addresses of `inner` are in `outer`. */
export function shareIn(outer: Network, inner: Network): 'all' | 'some' | 'none' {
  const overlaps =
    outer.bytes.length === inner.bytes.length &&
    outer.bytes.every(
      (byte, at) =>
        ((byte ^ (inner.bytes[at] ?? 0)) & (outer.mask[at] ?? 0) & (inner.mask[at] ?? 0)) === 0,
    );
  if (!overlaps) return 'none';
  return outer.mask.every((byte, at) => (byte & ~(inner.mask[at] ?? 0)) === 0) ? 'all' : 'some';
}

export function isWithin(address: string, networks: readonly string[]): boolean {
  const inner = parseNetwork(address);
  return networks
    .map(parseNetwork)
    .some((outer) => outer !== null && inner !== null && shareIn(outer, inner) === 'all');
}
