/** Resolves the host names in booth.conf, and remembers their addresses for a day on which they do not resolve. */
import { createHash } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { parseAddress, type IpAddress } from '../../base/address.ts';
import { parseJsonObject } from '../../base/json.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import type { NamedAddress, ResolveHostName } from '../../ring/config/members.ts';
import { hostNamesOf } from '../../ring/config/parse.ts';
import { isPacemakerNode } from './pacemaker-node.ts';
import { statePath } from '../../host/state-files.ts';

export type LookUp = (hostName: string) => Promise<NamedAddress | null>;

/** Longer than the system's resolver waits for one name server that does not answer. */
const LOOKUP_MS_MAX = 15_000;

/** The first address of a name, IPv4 or IPv6; null: no address, or no answer in time. */
export async function resolveHostName(
  hostName: string,
  timeoutMs = LOOKUP_MS_MAX,
): Promise<IpAddress | null> {
  const [bare = '', zone] = hostName.split('%');
  if (zone !== undefined) return hasZone(bare, zone) ? parseAddress(bare) : null;
  let timer: NodeJS.Timeout | undefined;
  const tooLate = new Promise<null>((resolve) => {
    timer = setTimeout(() => {
      resolve(null);
    }, timeoutMs);
  });
  try {
    const { lookup } = await import('node:dns/promises');
    const found = await Promise.race([lookup(hostName), tooLate]);
    return found === null ? null : parseAddress(found.address.split('%')[0] ?? '');
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** A zone may be any number, or for a link-local address the name of an interface. */
function hasZone(bare: string, zone: string): boolean {
  if (/^[0-9]+$/.test(zone)) return true;
  return /^fe[89ab]|^ff.2/i.test(bare) && Object.hasOwn(networkInterfaces(), zone);
}

/** Resolves all host names of a configuration in advance, because the parser is synchronous. */
export async function lookUpNames(
  bytes: Uint8Array,
  resolve: LookUp = resolveHostName,
): Promise<ResolveHostName> {
  const names = hostNamesOf(bytes);
  const addresses = await Promise.all(names.map((name) => resolve(name)));
  const addressOf = new Map(names.map((name, index) => [name, addresses[index] ?? null]));
  return (name) => addressOf.get(name) ?? null;
}

const memoryIn = (stateDir: string): string => statePath(stateDir, 'member-addresses.json');
const MEMORY_BYTES_MAX = 16 << 10;
/** A silent name server must not delay the restart of a daemon until its leases have expired. */
const REMEMBERED_LOOKUP_MS = 2000;

function readMemory(stateDir: string): Readonly<Record<string, unknown>> {
  const read = readBounded(memoryIn(stateDir), { bytesMax: MEMORY_BYTES_MAX });
  return read.ok ? parseJsonObject(Buffer.from(read.value).toString('utf8')) : {};
}

/** Where the addresses of a ring are remembered. */
export interface AddressMemory {
  readonly stateDir: string;
  readonly ring: string;
}

/** At a Pacemaker site the daemon may start on a node that has never run it, so the CIB has the addresses too. */
const propertyOf = (ring: string, hostName: string): string =>
  `geobooth-address-${ring}-${hostName}`;

const isPlainName = (text: string): boolean => /^[\w.-]+$/.test(text) && /[a-z]/i.test(text);

async function addressInCib(ring: string, hostName: string): Promise<IpAddress | null> {
  if (!isPlainName(hostName) || !isPacemakerNode()) return null;
  const { readProperty } = await import('./ring-properties.ts');
  const text = await readProperty(propertyOf(ring, hostName));
  return text.ok ? parseAddress(text.value ?? '') : null;
}

/** Asks the name service first, and falls back to the address that the daemon last used. */
export const lookUpOrRemember =
  ({ stateDir, ring }: AddressMemory): LookUp =>
  async (hostName) => {
    const text = readMemory(stateDir)[hostName];
    const known =
      typeof text === 'string' ? parseAddress(text) : await addressInCib(ring, hostName);
    if (known === null) return resolveHostName(hostName);
    return (
      (await resolveHostName(hostName, REMEMBERED_LOOKUP_MS)) ?? { ...known, source: 'memory' }
    );
  };

/** Stores the addresses by name, if they have changed. Rejects if that fails. */
export async function rememberAddresses(
  { stateDir, ring }: AddressMemory,
  addresses: Readonly<Record<string, string>>,
  isPacemakerSite: boolean,
): Promise<void> {
  const text = JSON.stringify(addresses);
  if (text === JSON.stringify(readMemory(stateDir))) return;
  const names = isPacemakerSite
    ? Object.entries(addresses).filter(([name]) => isPlainName(name))
    : [];
  if (names.length > 0) {
    const { writeProperties } = await import('./ring-properties.ts');
    const values = names.map(([name, address]) => [propertyOf(ring, name), address] as const);
    const written = await writeProperties(ring, Object.fromEntries(values));
    // Without cibadmin there is no other node to tell.
    if (!written.ok && written.error.cause !== 'ENOENT') throw new Error(written.error.message);
  }
  await writeFileAtomic(memoryIn(stateDir), `${text}\n`, 0o600);
}

/** The prefix 100::/64 is reserved for addresses that lead nowhere (RFC 6666). */
const NOWHERE = [1, 0, 0, 0, 0, 0, 0, 0];

/**
 * For commands, which can still talk to all other members. The name stays as the text of the address, so a connection to
 * this member fails with the error of the name service.
 */
export const withUnreachable =
  (lookUp: LookUp): LookUp =>
  async (hostName) => {
    const rest = createHash('sha256').update(hostName).digest().subarray(0, 8);
    const bytes = Uint8Array.from([...NOWHERE, ...rest]);
    const unknown = { family: 6, bytes, text: hostName, source: 'none' } as const;
    return (await lookUp(hostName)) ?? (isPlainName(hostName) ? unknown : null);
  };
