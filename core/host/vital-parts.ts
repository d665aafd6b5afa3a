/** Finds the addresses, routes and file systems that this host needs for itself, and the resources that would take them. */
import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import * as Type from 'typebox';
import type { Static, TSchema } from 'typebox';
import { Check } from 'typebox/schema';
import { commonPrefixBits, parseAddress } from '../base/address.ts';
import {
  harmsOf,
  partsOfAnyHost,
  targetsOf,
  type Harm,
  type ProbedResource,
  type VitalParts,
} from '../cluster/cib/harmful-probe.ts';
import { agentSearchPath } from './agent-folders.ts';
import { allLocalAddresses } from './local-address.ts';

export interface OwnFiles {
  readonly configPath: string;
  readonly stateDir: string;
}

/**
 * The harm that each resource would do here. `managed`: the resources that the cluster has already.
 * An address, a route or an interface of theirs belongs to a service, however it looks.
 */
export function harmsHere(
  files: OwnFiles,
  members: Parameters<typeof partsOfAnyHost>[0],
  managed: readonly ProbedResource[],
): (resource: ProbedResource) => readonly Harm[] {
  const any = partsOfAnyHost(members);
  const keyOf = ({ kind, value }: Harm['target'], { parameters }: ProbedResource): string =>
    kind === 'route'
      ? `${value} ${parameters['gateway'] ?? ''} ${parameters['table'] ?? ''}`
      : value;
  const taken = new Set(managed.flatMap((one) => targetsOf(one).map((to) => keyOf(to, one))));
  let own: VitalParts | undefined;
  return (resource) => {
    const certain = harmsOf(resource, any);
    const isNew = targetsOf(resource).some(
      (target) => target.kind !== 'unit' && !taken.has(keyOf(target, resource)),
    );
    if (certain.length > 0 || !isNew) return certain;
    own ??= { ...networkParts(), ...fileParts(files) };
    return harmsOf(resource, own);
  };
}

const text = Type.Optional(Type.String());

const Links = Type.Array(
  Type.Object({
    ifname: Type.String(),
    addr_info: Type.Array(
      Type.Object({
        local: Type.String(),
        prefixlen: Type.Integer(),
        scope: text,
        dynamic: Type.Optional(Type.Boolean()),
      }),
    ),
  }),
);
const Routes = Type.Array(Type.Object({ dst: text, dev: text, gateway: text, protocol: text }));

function askIp<S extends TSchema>(args: readonly string[], schema: S): Static<S> | null {
  const { stdout } = spawnSync('ip', ['-json', ...args], {
    env: { PATH: agentSearchPath(process.env['PATH']) },
    encoding: 'utf8',
    timeout: 10_000,
    maxBuffer: 16 << 20,
  });
  try {
    const answer: unknown = JSON.parse(stdout);
    return Check(schema, answer) ? answer : null;
  } catch {
    return null;
  }
}

const OWN_ADDRESS =
  'an address that the host has for itself; choose another address; if it belongs only to the service, first remove it from that host by hand';

function networkParts(): Pick<VitalParts, 'addresses' | 'routes' | 'interfaces'> {
  const links = askIp(['address'], Links);
  // Without that program, a service address cannot be told from the others.
  const own =
    links === null
      ? allLocalAddresses().map(({ address }) => address.text)
      : links.flatMap(ownAddressesOf);
  const routes = ['-4', '-6'].flatMap((family) => askIp([family, 'route'], Routes) ?? []);
  return {
    addresses: own.map((address) => ({ address, what: OWN_ADDRESS })),
    routes: routes.flatMap(({ dst = '', dev = '', gateway = '', protocol = '' }) =>
      dst === 'default' || ['kernel', 'dhcp', 'ra'].includes(protocol)
        ? { destination: dst, device: dev, gateway }
        : [],
    ),
    interfaces: (links ?? []).flatMap(({ ifname, addr_info: all }) =>
      all.some(({ scope }) => scope === 'global') ? ifname : [],
    ),
  };
}

/**
 * A service address is added later than the host's own, either to the same network or as a single address.
 * All others connect the host to a network, or were assigned automatically.
 */
export function ownAddressesOf({ ifname, addr_info: all }: Static<typeof Links>[number]): string[] {
  const read = all.flatMap((one) => {
    const address = parseAddress(one.local);
    return address === null ? [] : { ...one, address };
  });
  return [4, 6].flatMap((family) => {
    const listed = read.filter(({ address }) => address.family === family);
    // The kernel lists IPv6 addresses from the newest to the oldest.
    const oldestFirst = family === 6 ? listed.toReversed() : listed;
    return oldestFirst.flatMap(({ local, address, prefixlen, scope, dynamic }, index) => {
      const older = oldestFirst.slice(0, index).filter((one) => one.scope === scope);
      const isAdded =
        prefixlen === address.bytes.length * 8
          ? older.length > 0 || ifname === 'lo'
          : older.some((one) => commonPrefixBits(one.address, address) >= one.prefixlen);
      return isAdded && dynamic !== true ? [] : local;
    });
  });
}

/** Also for a path whose end does not exist yet. */
function withoutLinks(path: string): string {
  const whole = resolve('/', path);
  try {
    return realpathSync(whole);
  } catch {
    const above = dirname(whole);
    return resolve(withoutLinks(above), `./${whole.slice(above.length)}`);
  }
}

function fileParts({
  configPath,
  stateDir,
}: OwnFiles): Pick<VitalParts, 'paths' | 'devices' | 'withoutLinks'> {
  const paths = [configPath, stateDir, process.execPath, process.argv[1] ?? '/']
    .map((path) => resolve(path))
    .concat(partsOfAnyHost([]).paths)
    .flatMap((path) => [path, withoutLinks(path)]);
  const devices = mountTable().flatMap((line) => {
    const [device = '', folder = ''] = line.replaceAll('\\040', '\0').split(' ');
    const below = folder.replaceAll('\0', ' ').replace(/\/?$/, '/');
    return paths.some((path) => `${path}/`.startsWith(below)) && device !== '' ? device : [];
  });
  return { paths, devices, withoutLinks };
}

function mountTable(): readonly string[] {
  try {
    return readFileSync('/proc/self/mounts', 'utf8').split('\n');
  } catch {
    return [];
  }
}
