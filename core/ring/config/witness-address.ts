/**
 * Tells a witness from other members. booth and pcs accept no new keys in booth.conf, so a witness stands there as an
 * arbitrator whose address has the prefix 100::/64. RFC 6666 reserves that prefix for traffic that is discarded.
 */
import { parseAddress, type IpAddress } from '../../base/address.ts';
import type { RingMember } from './model.ts';

const PREFIX = [1, 0, 0, 0, 0, 0, 0, 0];

const hasPrefix = ({ family, bytes }: IpAddress): boolean =>
  family === 6 && PREFIX.every((byte, index) => bytes[index] === byte);

export const isWitness = ({ role, address }: Pick<RingMember, 'role' | 'address'>): boolean =>
  role === 'arbitrator' && hasPrefix(address);

export function isWitnessAddress(text: string): boolean {
  const address = parseAddress(text);
  return address !== null && hasPrefix(address);
}

/** The members that are hosts, and can therefore be asked or sent files. */
export const hostsAmong = (members: readonly RingMember[]): readonly RingMember[] =>
  members.filter((member) => !isWitness(member));

/** `groups`: four random numbers of 16 bits. Each gets its top bit set, so that the address has only one spelling. */
export const witnessAddress = (groups: readonly number[]): string =>
  `100::${groups.map((group) => (group | 0x8000).toString(16)).join(':')}`;
