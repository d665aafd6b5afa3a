/** Reads the addresses of this host, by which it finds its own member in booth.conf. */
import { createSocket } from 'node:dgram';
import { closeSync, openSync, readSync } from 'node:fs';
import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { parseAddress, type IpAddress, isIpv6 } from '../base/address.ts';
import type { LocalAddress } from '../ring/config/own-member.ts';
import { errnoCode } from './errno.ts';

/** Addresses of interfaces with carrier, IPv6 first, otherwise in the system's order. */
export function localAddresses(
  interfaces: NodeJS.Dict<NetworkInterfaceInfo[]> = networkInterfaces(),
): readonly LocalAddress[] {
  const all = Object.values(interfaces).flatMap((infos) => infos ?? []);
  return inOrder(all.flatMap(readInfo));
}

/**
 * All addresses of this host, also of interfaces without carrier (a pulled cable, a switch that is still
 * booting), from the kernel's tables; none if these cannot be read.
 */
export const allLocalAddresses = (folder = '/proc/net'): readonly LocalAddress[] =>
  inOrder([
    ...readInet6Table(readBounded(`${folder}/if_inet6`)),
    ...readRouteTrie(readBounded(`${folder}/fib_trie`)),
  ]);

/**
 * Whether a socket can use the address now. Unlike the lists of addresses, this knows that all of 127.0.0.0/8 is local,
 * and that a new IPv6 address is unusable until the kernel has found no duplicate.
 */
export function canListenAt(address: string): Promise<boolean> {
  const socket = createSocket(isIpv6(address) ? 'udp6' : 'udp4');
  return new Promise((resolve) => {
    const settle = (isUsable: boolean): void => void socket.close(() => resolve(isUsable));
    socket.once('error', (thrown) => settle(errnoCode(thrown) !== 'EADDRNOTAVAIL'));
    socket.bind({ address, port: 0 }, () => settle(true));
  });
}

/** The address that means all addresses of this host. */
export const anyAddress = ({ family }: IpAddress): string => (family === 6 ? '::' : '0.0.0.0');

const inOrder = (found: readonly LocalAddress[]): readonly LocalAddress[] => [
  ...found.filter(({ address }) => address.family === 6),
  ...found.filter(({ address }) => address.family === 4),
];

function readInfo({ address: text, cidr }: NetworkInterfaceInfo): LocalAddress[] {
  // Without CIDR the mask has gaps, and only the address itself can match.
  const prefixBits = cidr === null ? null : Number(cidr.split('/')[1]);
  return localAddress(text.split('%')[0] ?? '', prefixBits);
}

/** Each line is `ADDRESS-AS-32-DIGITS INDEX PREFIX-LENGTH …`, numbers in hexadecimal. */
const readInet6Table = (table: string): LocalAddress[] =>
  [...table.matchAll(/^([0-9a-f]{32}) [0-9a-f]+ ([0-9a-f]+) /gm)].flatMap(
    ([, digits = '', prefix = '']) => localAddress(shortInet6(digits), Number.parseInt(prefix, 16)),
  );

const shortInet6 = (digits: string): string =>
  new URL(`http://[${digits.replace(/(.{4})(?!$)/g, '$1:')}]/`).hostname.slice(1, -1);

/** A leaf is a line `|-- ADDRESS` and its type in the next line; own addresses are `/32 host LOCAL`. */
function readRouteTrie(trie: string): LocalAddress[] {
  const own = trie.matchAll(/\|-- ([0-9.]+)\n +\/32 host LOCAL/g);
  const texts = new Set([...own].map(([, text = '']) => text));
  return [...texts].flatMap((text) => localAddress(text, null));
}

function localAddress(text: string, prefixBits: number | null): LocalAddress[] {
  const address = parseAddress(text);
  if (address === null) return [];
  return [{ address, prefixBits: prefixBits ?? address.bytes.length * 8 }];
}

/** The table of a router may have many megabytes; there the operator sets `--self`. */
const TABLE_BYTES_MAX = 1 << 20;

function readBounded(path: string): string {
  try {
    const file = openSync(path, 'r');
    try {
      const bytes = Buffer.alloc(TABLE_BYTES_MAX);
      let length = 0;
      for (let read = -1; read !== 0 && length < bytes.length; length += read)
        read = readSync(file, bytes, length, bytes.length - length, null);
      return bytes.toString('latin1', 0, length);
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
