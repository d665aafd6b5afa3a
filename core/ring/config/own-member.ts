/**
 * Finds out which member this host is, and which member a text on the command line means.
 */
import {
  commonPrefixBits,
  isSameAddress,
  parseAddress,
  withPort,
  type IpAddress,
} from '../../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { excerpt } from './excerpt.ts';
import type { RingMember } from './model.ts';

/** An address of a local interface. */
export interface LocalAddress {
  readonly address: IpAddress;
  /** 0 to 32, or to 128. */
  readonly prefixBits: number;
}

export interface SelfSearch {
  /** A client may act as a member of the same network; the daemon may not. */
  readonly mayMatchPrefix: boolean;
}

interface Match {
  readonly member: RingMember | null;
  /** Bits matched so far, 0 at first. */
  readonly bits: number;
}

/**
 * Searches as booth does: first all IPv6 addresses in the order given, then all IPv4 addresses. The longest matching
 * prefix wins; among equally long ones, mostly the last member.
 */
export function findSelf(
  members: readonly RingMember[],
  localAddresses: readonly LocalAddress[],
  search: SelfSearch,
): RingMember | null {
  for (const family of [6, 4]) {
    let match: Match = { member: null, bits: 0 };
    for (const local of localAddresses) {
      if (local.address.family === family) match = matchOne(members, local, { match, search });
    }
    if (match.member !== null) return match.member;
  }
  return null;
}

function matchOne(
  members: readonly RingMember[],
  { address, prefixBits }: LocalAddress,
  { match, search }: { readonly match: Match; readonly search: SelfSearch },
): Match {
  // Once a longer prefix has matched, even the exact address of a member no longer counts.
  if (prefixBits < match.bits) return match;
  const mayMatchPrefix = search.mayMatchPrefix && prefixBits > match.bits;
  let { member, bits } = match;
  for (const candidate of members) {
    if (isSameAddress(candidate.address, address)) {
      return { member: candidate, bits: address.bytes.length * 8 };
    }
    const shared = commonPrefixBits(candidate.address, address);
    // booth compares whole equal bytes with the bits matched so far, so that within /8, /16 and
    // /24 the last member wins and within other prefixes mostly the first.
    const isAsGood = Math.floor(shared / 8) * 8 >= bits;
    if (mayMatchPrefix && candidate.address.family === address.family) {
      if (shared >= prefixBits && isAsGood) [member, bits] = [candidate, prefixBits];
    }
  }
  return { member, bits };
}

/** The members whose addresses are in one of this host's networks. */
export const membersNear = (
  members: readonly RingMember[],
  localAddresses: readonly LocalAddress[],
): readonly RingMember[] =>
  members.filter((member) =>
    localAddresses.some(
      ({ address, prefixBits }) =>
        address.family === member.address.family &&
        commonPrefixBits(member.address, address) >= prefixBits,
    ),
  );

/** The error when no member was found, with the addresses that were compared. */
export function describeSearch(
  members: readonly RingMember[],
  localAddresses: readonly LocalAddress[],
  search: SelfSearch,
): Problem {
  const wanted = members.map(({ address }) => address.text).join(', ');
  const found =
    localAddresses.length === 0 ? 'no address' : localAddresses.map(printLocal).join(', ');
  const orNear = search.mayMatchPrefix ? ', nor one in the same network' : '';
  const message = `this host does not have the address of a member${orNear}: members are ${wanted}; this host has ${found}; if this host is a member behind address translation, set self = ADDRESS in NAME.local.conf, or use --self ADDRESS`;
  return problem('self-not-found', message);
}

const printLocal = ({ address, prefixBits }: LocalAddress): string =>
  `${address.text}/${String(prefixBits)}`;

/**
 * Finds the member that a text names: by its address, or by the word `other`, which means the only other site.
 *
 * Differs from booth: `-s` accepts every spelling of an IPv6 address; booth accepts only that of the file.
 */
export function findMember(
  members: readonly RingMember[],
  text: string,
  self: RingMember | null,
): Result<RingMember, Problem> {
  if (text === 'other') return findOther(members, self);
  const address = parseAddress(text);
  const member =
    members.find((candidate) => candidate.address.text === text) ??
    members.find((candidate) => address !== null && isSameAddress(candidate.address, address));
  if (member !== undefined) return ok(member);
  const known = members.map((candidate) => candidate.address.text).join(', ');
  return err(problem('member-unknown', `${excerpt(text)} is not a member; members are ${known}`));
}

function findOther(
  members: readonly RingMember[],
  self: RingMember | null,
): Result<RingMember, Problem> {
  const others = members.filter(({ role, id }) => role === 'site' && id !== self?.id);
  const [other, ...more] = others;
  if (other !== undefined && more.length === 0) return ok(other);
  const found =
    other === undefined
      ? 'there is none'
      : `there are ${String(others.length)}: ${others.map(({ address, port }) => withPort(address.text, port)).join(', ')}`;
  const message = `"other" works only with exactly one other site, but ${found}`;
  return err(problem('member-other-ambiguous', message));
}
