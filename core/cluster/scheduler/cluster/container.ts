/**
 * The parameters with which Pacemaker starts the containers of a bundle, and their addresses. They show whether a container
 * has to start anew because the bundle has changed.
 */
import type { Bundle, Mount, Options } from '../../cib/model.ts';

const LOG_FOLDER = '/var/log/pacemaker/bundles';
const KEY = '/etc/pacemaker/authkey';

/** The address of a replica; null: it has none of its own. The last part of an address is 1 to 254. */
export function addressOf({ firstAddress }: Bundle, number: number): string | null {
  const [a, b, c, d] = firstAddress?.split('.').map((part) => Number.parseInt(part, 10)) ?? [];
  if (a === undefined || b === undefined || c === undefined || d === undefined) return null;
  const last = d - 1 + number;
  return [a, b, c + Math.floor(last / 254), (last % 254) + 1].join('.');
}

export const nodeNameOf = ({ id }: Pick<Bundle, 'id'>, number: number): string => `${id}-${number}`;

/** Options that make the replicas known to each other by name. */
export const hostOptions = (bundle: Bundle): string =>
  Array.from({ length: bundle.replicas }, (_, index) => {
    const address = addressOf(bundle, index);
    return address === null ? '' : ` --add-host=${nodeNameOf(bundle, index)}:${address}`;
  }).join('');

/** The parameters of the agent that starts a container; none for a bundle whose parameters are not known. */
export function containerParameters(
  bundle: Bundle,
  number: number,
  hosts = hostOptions(bundle),
): Options {
  const { engine, child, container } = bundle;
  if (engine === 'rkt' || !container.isNamingHosts) return new Map();
  const mounts = mountsOf(bundle);
  const sourceOf = ({ source, isRoot }: Mount): string =>
    isRoot ? `${source}/${nodeNameOf(bundle, number)}` : source;
  const volumes = mounts.map((mount) => {
    const options = mount.options === null ? '' : `:${mount.options}`;
    return ` -v ${sourceOf(mount)}:${mount.target}${options}`;
  });
  const command = container.runCommand ?? (child === null ? null : '/usr/sbin/pacemaker-remoted');
  return new Map([
    ['image', container.image],
    ['allow_pull', 'true'],
    ['force_kill', 'false'],
    ['reuse', 'false'],
    ['run_opts', `${runOptions(bundle, number, volumes)}${hosts}`],
    [
      'mount_points',
      mounts
        .filter(({ isRoot }) => isRoot)
        .map(sourceOf)
        .join(','),
    ],
    ...(command === null ? [] : [['run_cmd', command] as const]),
    ['monitor_cmd', '/bin/true'],
  ]);
}

/** What runs inside needs the key of the cluster, and a folder for logs unless the bundle has one. */
function mountsOf({ child, container: { mounts } }: Bundle): readonly Mount[] {
  if (child === null) return mounts;
  const key = { source: KEY, isRoot: false, target: KEY, options: null };
  const logs = { source: LOG_FOLDER, isRoot: true, target: '/var/log', options: null };
  return [...mounts, key, ...(mounts.some(({ target }) => target === logs.target) ? [] : [logs])];
}

function runOptions(bundle: Bundle, number: number, volumes: readonly string[]): string {
  const { engine, child, container } = bundle;
  const { network, controlPort, options } = container;
  const address = addressOf(bundle, number);
  const control = child === null ? [] : [{ outside: controlPort, inside: controlPort }];
  // Without an address of its own, a container in the host's network has the host's ports.
  const ports = address === null && network === 'host' ? [] : [...container.ports, ...control];
  return [
    engine === 'docker' ? ' --restart=no' : '',
    address === null ? '' : ` -h ${nodeNameOf(bundle, number)}`,
    ' -e PCMK_stderr=1',
    network === null ? '' : ` --net=${network}`,
    ` -e PCMK_remote_port=${controlPort}`,
    ...volumes,
    ...ports.map(
      ({ outside, inside }) => ` -p ${address === null ? '' : `${address}:`}${outside}:${inside}`,
    ),
    options === null ? '' : ` ${options}`,
    ' ',
  ].join('');
}

export function addressParameters(
  { container: { hostInterface, hostNetmask } }: Bundle,
  address: string,
): Options {
  return new Map([
    ['ip', address],
    ...(hostInterface === null ? [] : [['nic', hostInterface] as const]),
    ['cidr_netmask', hostNetmask],
  ]);
}
