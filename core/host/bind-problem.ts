/** Explains why a socket could not be opened, and what to do. */
import { networkInterfaces } from 'node:os';
import { withPort, isSameAddressText } from '../base/address.ts';
import { problem, type Problem } from '../base/problem.ts';
import { errnoCode, errnoText } from './errno.ts';
import { findSocketHolder } from './socket-holder.ts';
import { allLocalAddresses } from './local-address.ts';

export interface BindTarget {
  readonly protocol: 'udp' | 'tcp';
  readonly address: string;
  readonly port: number;
}

/** A problem `bind-failed` with address, port, reason and remedy. */
export function bindProblem(target: BindTarget, thrown: unknown): Problem {
  const place = `${target.protocol.toUpperCase()} ${withPort(target.address, target.port)}`;
  return problem(
    'bind-failed',
    `cannot listen on ${place}: ${errnoText(thrown)}; ${remedy(target, errnoCode(thrown))}`,
  );
}

function remedy({ protocol, address, port }: BindTarget, code: string): string {
  switch (code) {
    case 'EADDRINUSE': {
      const holder = findSocketHolder(protocol, port);
      const user = holder === null ? 'another program' : `pid ${holder.pid} (${holder.command})`;
      return `${user} uses this port: stop it, or choose another port`;
    }
    case 'EADDRNOTAVAIL':
    case 'EINVAL': // IPv6 reports this for a link-local address without its interface
      return isListed(address)
        ? `this host has ${address}, but cannot use it: another host may have it too (see "ip address")`
        : `add ${address} to this host, or set listen in NAME.local.conf to one of its addresses: ${ownAddresses()}`;
    case 'EACCES':
      return `ports below 1024 need root or CAP_NET_BIND_SERVICE; or choose a higher port`;
    case 'EAFNOSUPPORT':
      return 'IPv6 is disabled on this host: enable it, or use an IPv4 address';
    default:
      return 'check address and port of this member in booth.conf';
  }
}

const isListed = (text: string): boolean =>
  allLocalAddresses().some(({ address }) => isSameAddressText(address.text, text));

const MAX_LISTED = 12;

function ownAddresses(): string {
  const all = Object.values(networkInterfaces()).flatMap((infos) => infos ?? []);
  const texts = all.map((info) => info.address);
  const more = texts.length > MAX_LISTED ? ` and ${texts.length - MAX_LISTED} more` : '';
  return texts.length === 0 ? 'it has none' : `${texts.slice(0, MAX_LISTED).join(', ')}${more}`;
}
