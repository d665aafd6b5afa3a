/** IP addresses, and the ids of members, which are made from them. */

export interface IpAddress {
  readonly family: 4 | 6;
  /** 4 or 16 bytes in network order. */
  readonly bytes: Uint8Array;
  /** The address as it was written, for display. */
  readonly text: string;
}

/** Reads dotted IPv4, or IPv6 without brackets and zone; null: neither. */
export function parseAddress(text: string): IpAddress | null {
  const bytes = isIpv6(text) ? parseIpv6(text) : parseIpv4(text);
  if (bytes === null) return null;
  return { family: bytes.length === 4 ? 4 : 6, bytes, text };
}

export const isLoopback = ({ family, bytes }: IpAddress): boolean =>
  family === 4 ? bytes[0] === 127 : bytes.every((byte, index) => byte === (index === 15 ? 1 : 0));

/** Whether both texts mean the same address. */
export const isSameAddress = (a: IpAddress, b: IpAddress): boolean =>
  a.bytes.length === b.bytes.length && a.bytes.every((byte, index) => byte === b.bytes[index]);

/** Whether two texts are the same address, in any spelling: `2001:DB8::1` is `2001:db8:0::1`. */
export function isSameAddressText(a: string, b: string): boolean {
  if (a === b) return true;
  const [one, other] = [parseAddress(a), parseAddress(b)];
  return one !== null && other !== null && isSameAddress(one, other);
}

/** The number of leading bits that two addresses have in common; 0 for IPv4 and IPv6. */
export function commonPrefixBits(a: IpAddress, b: IpAddress): number {
  if (a.family !== b.family) return 0;
  for (let index = 0; index < a.bytes.length; index += 1) {
    const difference = (a.bytes[index] ?? 0) ^ (b.bytes[index] ?? 0);
    if (difference !== 0) return index * 8 + Math.clz32(difference) - 24;
  }
  return a.bytes.length * 8;
}

/** Of a text that is an address. Node's own test compiles a large expression first, which takes 8 ms. */
export const isIpv6 = (address: string): boolean => address.includes(':');

/** `address:port`, with IPv6 addresses in brackets. */
export const withPort = (address: string, port: number): string =>
  isIpv6(address) ? `[${address}]:${port}` : `${address}:${port}`;

function parseIpv4(text: string): Uint8Array | null {
  const parts = text.split('.');
  if (parts.length !== 4) return null;
  const bytes = parts.map((part) => (/^(0|[1-9][0-9]{0,2})$/.test(part) ? Number(part) : 256));
  return bytes.every((byte) => byte < 256) ? Uint8Array.from(bytes) : null;
}

function parseIpv6(text: string): Uint8Array | null {
  const halves = text.split('::');
  if (halves.length > 2) return null;
  const head = parseGroups(halves[0] ?? '', halves.length === 1);
  const tail = halves.length === 2 ? parseGroups(halves[1] ?? '', true) : [];
  if (head === null || tail === null) return null;
  const missing = 8 - head.length - tail.length;
  if (halves.length === 1 ? missing !== 0 : missing < 1) return null;
  const groups = [...head, ...Array.from({ length: missing }, () => 0), ...tail];
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]));
}

/** The 16-bit groups on one side of `::`. An IPv4 address at the end gives two groups. */
function parseGroups(text: string, mayEndInIpv4: boolean): number[] | null {
  if (text === '') return [];
  const words = text.split(':');
  const groups: number[] = [];
  for (const [index, word] of words.entries()) {
    if (/^[0-9a-fA-F]{1,4}$/.test(word)) {
      groups.push(Number.parseInt(word, 16));
      continue;
    }
    const ipv4 = mayEndInIpv4 && index === words.length - 1 ? parseIpv4(word) : null;
    if (ipv4 === null) return null;
    groups.push(((ipv4[0] ?? 0) << 8) | (ipv4[1] ?? 0), ((ipv4[2] ?? 0) << 8) | (ipv4[3] ?? 0));
  }
  return groups;
}

declare const memberIdBrand: unique symbol;

/** A number of 31 bits, computed from the member's address. */
export type MemberId = number & { readonly [memberIdBrand]: 'MemberId' };

/** The id on the wire that means "no member". */
export const NO_MEMBER_ON_WIRE = 0xffffffff;

/** The id need not belong to a configured member. */
export const memberIdOf = (id: number): MemberId => id as MemberId;

/** CRC-32 (zlib) of the binary address, bit 31 cleared. */
export const memberIdOfAddress = (address: IpAddress): MemberId =>
  memberIdOf(crc32(address.bytes) & 0x7fffffff);

/** The remainder of each byte; made at the first use. */
let crcTable: Int32Array | undefined;

function remainderOf(_: number, byte: number): number {
  let crc = byte;
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (-(crc & 1) & 0xedb88320);
  return crc;
}

/** CRC-32 as zlib computes it, as an unsigned number. */
export function crc32(bytes: Uint8Array): number {
  const table = (crcTable ??= new Int32Array(256).map(remainderOf));
  let crc = -1;
  // Every byte of a journal passes here, and without an optimizing compiler an iterator is slow.
  for (let index = 0, end = bytes.length; index < end; index += 1)
    crc = (crc >>> 8) ^ (table[(crc ^ (bytes[index] ?? 0)) & 255] ?? 0);
  return ~crc >>> 0;
}
