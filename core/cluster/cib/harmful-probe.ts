/**
 * Recognises resources that would manage a part of the host itself. A site stops what it finds running without
 * the ticket, so such a resource would take the host off the network, unmount its system, or stop geobooth.
 */
import { type IpAddress, isSameAddress, parseAddress } from '../../base/address.ts';

export interface ProbedResource {
  readonly name: string;
  /** A full name, or only the type of an OCF agent. */
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
}

export interface HostRoute {
  /** `default`, or a network. */
  readonly destination: string;
  readonly device: string;
  readonly gateway: string;
}

/** What a host cannot lose. Each `what` completes "is ...". */
export interface VitalParts {
  readonly addresses: readonly { readonly address: string; readonly what: string }[];
  readonly routes: readonly HostRoute[];
  readonly interfaces: readonly string[];
  /** Absolute paths without links. */
  readonly paths: readonly string[];
  /** The devices on which those paths and the root file system are. */
  readonly devices: readonly string[];
  readonly withoutLinks: (path: string) => string;
}

/** What is known without seeing a host. */
export const partsOfAnyHost = (
  members: readonly { readonly label: string; readonly address: string }[],
): VitalParts => ({
  addresses: [
    ...members.map(({ label, address }) => ({
      address,
      what: `the address of the member ${label}; give the service an address of its own`,
    })),
    ...['127.0.0.1', '::1'].map((address) => ({
      address,
      what: 'the loopback address; give the service an address of its own',
    })),
  ],
  routes: [],
  interfaces: [],
  paths: ['/etc/booth', '/etc/corosync', '/var/lib/geobooth', '/var/lib/pacemaker', '/usr/lib/ocf'],
  devices: [],
  withoutLinks: (path) => path,
});

/** What a resource manages. `parameter`: null if its agent names that. */
export interface Target {
  readonly kind: 'address' | 'route' | 'interface' | 'directory' | 'storage' | 'unit';
  readonly parameter: string | null;
  readonly value: string;
}

/** By the type of the agent, in lower case. */
const TARGETS: ReadonlyMap<string, readonly [Target['kind'], ...string[]]> = new Map([
  ['ipaddr', ['address', 'ip']],
  ['ipaddr2', ['address', 'ip']],
  ['ipv6addr', ['address', 'ipv6addr']],
  ['ipsrcaddr', ['address', 'ipaddress']],
  ['viparip', ['address', 'ip']],
  ['aliyun-vpc-move-ip', ['address', 'ip', 'address']],
  ['aws-vpc-move-ip', ['address', 'ip', 'address']],
  ['awsvip', ['address', 'secondary_private_ip']],
  ['gcp-vpc-move-ip', ['address', 'ip']],
  ['gcp-vpc-move-route', ['address', 'ip']],
  ['gcp-vpc-move-vip', ['address', 'alias_ip']],
  ['ocivip', ['address', 'secondary_private_ip']],
  ['openstack-virtual-ip', ['address', 'ip']],
  ['route', ['route', 'destination']],
  ['iface-bridge', ['interface', 'bridge_name']],
  ['iface-macvlan', ['interface', 'name']],
  ['iface-vlan', ['interface', 'vlan_name']],
  ['filesystem', ['directory', 'directory']],
  ['lvm', ['storage', 'volgrpname']],
  ['lvm-activate', ['storage', 'vgname']],
  ['zfs', ['storage', 'pool']],
  ['crypt', ['storage', 'crypt_dev']],
  ['mdraid', ['storage', 'md_dev']],
  ['raid1', ['storage', 'raiddev']],
]);

export function targetsOf({ agent, parameters }: ProbedResource): readonly Target[] {
  const unit = /^(?:systemd|service|lsb):(.+)$/.exec(agent)?.[1];
  const type = agent.slice(agent.lastIndexOf(':') + 1).toLowerCase();
  if (unit?.endsWith('.mount') === true)
    return [{ kind: 'directory', parameter: null, value: mountPointOf(unit) }];
  if (unit !== undefined || type === 'booth-site')
    return [{ kind: 'unit', parameter: null, value: unit ?? 'booth' }];
  const [kind, ...names] = TARGETS.get(type) ?? [];
  const { vlan_interface: base = '', vlan_id: id = '' } = parameters;
  const values: ProbedResource['parameters'] = { vlan_name: `${base}.${id}`, ...parameters };
  return names.flatMap((parameter) => {
    const value = values[parameter]?.trim();
    return kind !== undefined && value ? { kind, parameter, value } : [];
  });
}

const mountPointOf = (unit: string): string =>
  `/${unit.slice(0, -'.mount'.length).replaceAll('-', '/').replaceAll('\\x2d', '-')}`;

export interface Harm {
  readonly target: Target;
  /** It has no value of a parameter, which could be a secret. */
  readonly message: string;
}

export const harmsOf = (resource: ProbedResource, host: VitalParts): readonly Harm[] =>
  targetsOf(resource).flatMap((target) => {
    const what = JUDGES[target.kind](target.value, host, resource.parameters);
    const subject = target.parameter === null ? resource.agent : `its ${target.parameter}`;
    return what === null
      ? []
      : {
          target,
          message: `${resource.name} would harm a site that stops it for lack of the ticket, because ${subject} is ${what}`,
        };
  });

type Judge = (
  value: string,
  host: VitalParts,
  parameters: ProbedResource['parameters'],
) => string | null;

const VITAL_UNITS =
  /^(?:booth|booth-arbitrator|geobooth|geobooth-host|pacemaker|pacemaker_remote|corosync|corosync-qdevice|sbd|network|networking|network-online|network-manager|NetworkManager|systemd-networkd|ifup|wicked|wickedd|dhcpcd|dbus|ssh|sshd)(?:@.*|\.(?:service|socket|target))?$/;

const SYSTEM_MOUNTS =
  /^\/(?:bin|boot|boot\/efi|dev|dev\/(?:pts|shm)|lib|lib64|proc|run|run\/lock|sbin|sys|sys\/fs\/cgroup|tmp|usr\/s?bin|var\/(?:lock|log|run))$/;

const JUDGES: Readonly<Record<Target['kind'], Judge>> = {
  address: (value, { addresses }) =>
    addresses.find(({ address }) => meansAddress(value, address))?.what ?? null,
  route: (value, { routes }, { device = '', gateway = '', table = '' }) =>
    ['', 'main', '254'].includes(table) &&
    routes.some(
      (route) =>
        route.destination === value.replace(/^.*\/0$/, 'default') &&
        ['', route.device].includes(device) &&
        (gateway === '' || meansAddress(gateway, route.gateway)),
    )
      ? 'a route that the host needs for itself; use another gateway, or a separate routing table'
      : null,
  interface: (value, { interfaces }) =>
    interfaces.includes(value)
      ? 'an interface with an address of the host; give the service an interface of its own'
      : null,
  directory: (value, { paths, withoutLinks }) => {
    const folders = [plainPath(value), plainPath(withoutLinks(value))];
    const held = paths.find((path) => folders.some((one) => `${path}/`.startsWith(`${one}/`)));
    const what = folders.includes('')
      ? 'the root file system'
      : folders.some((one) => SYSTEM_MOUNTS.test(one))
        ? 'a mount point of the system'
        : held && `a mount point for ${held}, which the cluster needs`;
    return what === undefined ? null : `${what}; give the service a directory of its own`;
  },
  storage: (value, { devices }, { lvname = '' }) => {
    // The device mapper doubles each hyphen in the names of LVM.
    const volume = [value, lvname].map((name) => name.replaceAll('-', '--')).join('-');
    const isIt = (device: string): boolean =>
      [value, `/dev/mapper/${value}`, `/dev/mapper/${volume}`].includes(device) ||
      device.startsWith(`${value}/`) ||
      (lvname === '' && /^\/dev\/mapper\/((?:[^-]|--)+-)[^-]/.exec(device)?.[1] === volume);
    return devices.some(isIt)
      ? 'the storage of the system or of geobooth; give the service a volume of its own'
      : null;
  },
  unit: (value) =>
    VITAL_UNITS.test(value)
      ? 'needed by geobooth, the cluster or the network of the host; remove this resource'
      : null,
};

/** The root is the empty text. */
function plainPath(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/'))
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  return names.map((name) => `/${name}`).join('');
}

/** Agents differ in what they accept, so a prefix length or a zone is ignored, and a leading zero is read both ways. */
export function meansAddress(written: string, address: string): boolean {
  const readings = (text: string): readonly IpAddress[] => {
    const bare = text.replace(/^\[|[\]/%].*$/g, '').replace(/^::ffff:(?=.*\.)/i, '');
    return [10, 8].flatMap(
      (base) =>
        parseAddress(
          bare.includes(':')
            ? bare
            : bare.replaceAll(/\b0\d+/g, (digits) => String(Number.parseInt(digits, base))),
        ) ?? [],
    );
  };
  const known = readings(address);
  return readings(written).some((one) => known.some((other) => isSameAddress(one, other)));
}
