/** Collects the members from the `site` and `arbitrator` lines. */
import {
  isLoopback,
  isSameAddress,
  parseAddress,
  type IpAddress,
  memberIdOfAddress,
  type MemberId,
} from '../../base/address.ts';
import type { MemberRole } from '../../base/role.ts';
import { excerpt } from './excerpt.ts';
import { keywords, MEMBERS_MAX } from './keywords-and-defaults.ts';
import { withLocations } from './locations.ts';
import type { RingMember } from './model.ts';
import type { Report } from './collect-problems.ts';
import { byteLength, type Statement } from './line-syntax.ts';

export interface NamedAddress extends IpAddress {
  /** Present if the name does not resolve now. `memory`: this is its last address; `none`: this is a placeholder. */
  readonly source?: 'memory' | 'none';
}

/** The address of a host name; null: it has none. */
export type ResolveHostName = (hostName: string) => NamedAddress | null;

export interface MemberCollector {
  add(role: MemberRole, statement: Statement, port: number): void;
  /** Takes a `location` line, which may stand before its members. */
  label(statement: Statement): void;
  /** Reports problems of the whole list, and returns it. */
  close(): readonly RingMember[];
}

export function newMemberCollector(report: Report, resolve: ResolveHostName): MemberCollector {
  const members: RingMember[] = [];
  const lineOfId = new Map<MemberId, number | undefined>();
  const namedLoopbacks: { readonly statement: Statement; readonly address: IpAddress }[] = [];
  const written = new Map<MemberId, string>();
  const labels: Statement[] = [];
  let lines = 0;

  return {
    add(role, statement, port) {
      lines += 1;
      if (lines > MEMBERS_MAX) {
        if (lines === MEMBERS_MAX + 1) reportTooMany(statement, report);
        return;
      }
      const address = readAddress(role, statement, { report, resolve });
      if (address === null) return;
      const id = memberIdOfAddress(address);
      const twin = members.find((member) => member.id === id);
      if (twin !== undefined) {
        reportTwin({ statement, address, twin, twinLine: lineOfId.get(id) }, report);
        return;
      }
      lineOfId.set(id, statement.keyAt.line);
      written.set(id, statement.value);
      members.push({ id, role, address, port });
      if (isLoopback(address) && isOrdinaryName(statement.value))
        namedLoopbacks.push({ statement, address });
    },
    label: (statement) => void labels.push(statement),
    close() {
      if (lines === 0) {
        const message = 'no members: write site = ADDRESS for each site';
        report.error('config-members-none', message, {});
      } else if (lines % 2 === 0) {
        const remedy =
          lines > 2 && members.some(({ role }) => role !== 'site')
            ? 'remove an arbitrator or the witness, or add a site'
            : 'add an arbitrator or a witness';
        const message = `${String(lines)} members: if a network failure splits them into two halves, neither half has a majority; ${remedy}`;
        report.warn('config-members-even', message, {});
      }
      const isSiteless = members.length === lines && members.every(({ role }) => role !== 'site');
      if (lines > 0 && isSiteless) {
        const message = 'only arbitrators, so no member can hold a ticket: write site = ADDRESS';
        report.warn('config-members-no-site', message, {});
      }
      if (!members.every(({ address }) => isLoopback(address)))
        for (const found of namedLoopbacks) reportLoopback(found, report);
      return withLocations(members, written, labels, report);
    },
  };
}

/** With `localhost` or a numeric address, the loopback address is intended. */
const isOrdinaryName = (text: string): boolean =>
  !text.includes(':') && !isNumeric(text) && !text.toLowerCase().includes('localhost');

/** Debian and many cloud images map the name of the host to 127.0.1.1 in /etc/hosts. */
function reportLoopback(
  { statement, address }: { readonly statement: Statement; readonly address: IpAddress },
  report: Report,
): void {
  const message = `${statement.key}: ${excerpt(statement.value)} resolves to the loopback address ${address.text} on this host, while the other members know it by another address: correct the name in /etc/hosts, or write the address on all members`;
  report.error('config-name-loopback', message, statement.valueAt);
}

function reportTooMany(statement: Statement, report: Report): void {
  const message = `at most ${String(MEMBERS_MAX)} members are allowed, ${excerpt(statement.value)} is number ${String(MEMBERS_MAX + 1)}`;
  report.error('config-members-too-many', message, statement.keyAt);
}

function readAddress(
  role: MemberRole,
  statement: Statement,
  { report, resolve }: { readonly report: Report; readonly resolve: ResolveHostName },
): IpAddress | null {
  const { value, valueAt } = statement;
  if (byteLength(value) > keywords[role].value.maxBytes) {
    const message = `${role}: address has more than ${String(keywords[role].value.maxBytes)} bytes`;
    report.error('config-address-invalid', message, valueAt);
    return null;
  }
  const address: NamedAddress | null =
    parseAddress(value) ?? (value === '' ? null : resolve(value));
  if (address === null) {
    const message = `${role}: ${excerpt(value)} is neither an IP address nor a host name that resolves${addressHint(value)}`;
    report.error('config-address-invalid', message, valueAt);
  } else if (address.source !== undefined) {
    const effect =
      address.source === 'memory'
        ? `its last address, ${address.text}, is used`
        : 'this member cannot be reached';
    const message = `${role}: the host name ${excerpt(value)} does not resolve, so ${effect}; repair the name service, or write the address`;
    report.warn('config-name-unresolved', message, valueAt);
    return { family: address.family, bytes: address.bytes, text: address.text };
  } else if (value.includes('%')) {
    const message = `${role}: the zone of ${excerpt(value)} is ignored: use an address that needs no zone`;
    report.warn('config-address-zone-lost', message, valueAt);
  } else if (isNumeric(value) && parseAddress(value) === null) {
    const message = `${role}: ${excerpt(value)} means ${address.text}: a number that begins with 0 is not decimal, and missing numbers are 0; write all four numbers without leading zeros`;
    report.warn('config-address-unusual', message, valueAt);
  } else if (parseAddress(value) === null) {
    const message = `${role}: ${excerpt(value)} is a host name (now ${address.text}): every member must resolve it to the same address; write the address instead`;
    report.warn('config-host-name', message, valueAt);
  }
  return address;
}

/** True for texts such as 192.168.011.1 and 10.1, which the system's resolver takes for addresses. */
const isNumeric = (text: string): boolean =>
  /^(?:0x[0-9a-f]+|[0-9]+)(?:\.(?:0x[0-9a-f]+|[0-9]+))*$/i.test(text);

/** How to correct a text that is almost an address. */
function addressHint(value: string): string {
  // This comes first, because the other hints repeat parts of the value as they are.
  if (/[^ -~]/.test(value)) {
    const visible = value.replaceAll(/[^!-~]/g, '');
    return parseAddress(visible) === null
      ? ''
      : `: it has an invisible character, as text from web pages does; delete the value, and type ${visible}`;
  }
  const bracketed = /^\[(.*)\](?::[0-9]+)?$/.exec(value)?.[1];
  if (bracketed !== undefined && parseAddress(bracketed) !== null) {
    return `: write ${bracketed} without brackets, and port = NUMBER on a line before it`;
  }
  const withPort = /^([^:]+):[0-9]+$/.exec(value)?.[1];
  if (withPort !== undefined) {
    return `: write ${withPort} here, and port = NUMBER on a line before it`;
  }
  return value.trim() !== value ? ': remove the spaces inside the quotes' : '';
}

function reportTwin(
  found: {
    readonly statement: Statement;
    readonly address: IpAddress;
    readonly twin: RingMember;
    readonly twinLine: number | undefined;
  },
  report: Report,
): void {
  const { statement, address, twin, twinLine } = found;
  const before = `${excerpt(twin.address.text)} on line ${String(twinLine)}`;
  const message = isSameAddress(address, twin.address)
    ? `${excerpt(statement.value)} is the same address as ${before}: list each member once`
    : `${excerpt(statement.value)} has the same member id as ${before}: give one of them another address`;
  report.error('config-member-repeated', message, statement.valueAt);
}
