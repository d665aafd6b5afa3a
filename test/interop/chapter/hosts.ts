// Hosts as the README has them, with its addresses, in networks of their own with a router between. Their power
// can be cut: what is on disk stays, and when it is back they start what systemd would.
import {
  existsSync,
  mkdirSync,
  openSync,
  closeSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { spawn } from 'node:child_process';
import { join, resolve } from 'node:path';
import {
  cutLinkAndDisks,
  freezeDisk,
  makeDisks,
  untilReleased,
  type Disk,
} from '../../lab/host-disks.ts';
import { runIp } from '../../lab/lab-host.ts';
import { holdNamespaces, type NamespaceHolder } from '../../lab/namespace-holder.ts';
import { apacheConfig } from '../../support/apache-config.ts';
import { distDirectory } from '../../support/machine.ts';
import { runCommand, type CommandOutcome } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

export const chapterAddresses = {
  'cluster1-node1': '192.168.11.100',
  'cluster2-node1': '192.168.22.100',
  'arbitrator-node': '192.168.99.100',
} as const;

export type HostName = keyof typeof chapterAddresses;
export const hostNames = Object.keys(chapterAddresses) as HostName[];

export interface Hosts<Name extends string> {
  /** Runs a line in a shell of that host, as root. */
  run(host: Name, line: string, input?: string): Promise<CommandOutcome>;
  /** What is on the host's disk, as seen from outside; `etc-booth` in it is its /etc/booth, unless the host has disk images. */
  folderOf(host: Name): string;
  /** The arguments of `nsenter` that come before a line for the host's shell. */
  inside(host: Name): string[];
  /** Makes a file on the host's disk. */
  write(host: Name, path: string, text: string): void;
  /** Starts what is enabled; the power must be on. */
  startUnits(host: Name): void;
  /** Flushes one disk image of the host, and blocks its writes. Returns the function that thaws it. */
  freeze(host: Name, disk: Disk): Promise<() => Promise<void>>;
  /** Everything that runs there ends at once. A host with disk images loses what it has not flushed. */
  cutPower(host: Name): Promise<void>;
  /** The host comes back with what it had on disk, and starts what is enabled. */
  restorePower(host: Name): Promise<void>;
  /** What the services of the host have said. */
  logs(host: Name): string;
  /** All packets between the networks pass through it. */
  readonly router: NamespaceHolder;
  dispose(): Promise<void>;
}

const apache = apacheConfig({ folder: '/run', port: 80, documents: '/usr/share' });
const flags = ['--mount', '--net', '--pid', '--uts', '--ipc', '--mount-proc'];
const enter = ['--mount', '--net', '--pid', '--uts', '--ipc'];
/** Ends a command that hangs. The slowest is `witness add`, whose probe can take SeaweedFS three minutes. */
const LINE_MS = 400_000;

export type ChapterHosts = Hosts<HostName>;

/** Those of the chapter, or some of them. */
export const makeChapterHosts = (wanted: readonly HostName[] = hostNames): Promise<ChapterHosts> =>
  makeHosts(chapterAddresses, wanted);

/** Those wanted, powered on, with a router between their networks; each knows all names. `withDisks` get disk images. */
export async function makeHosts<Name extends string>(
  addresses: Readonly<Record<Name, string>>,
  wanted: readonly Name[],
  withDisks: readonly Name[] = [],
): Promise<Hosts<Name>> {
  const directory = await makeTemporaryDirectory('chapter');
  const folderOf = (host: Name): string => join(directory.path, host);
  const powered = new Map<Name, NamespaceHolder>();
  const router = await holdNamespaces(
    ['--net'],
    ['-c', 'echo 1 >/proc/sys/net/ipv4/ip_forward; echo ready; while read -r _; do :; done'],
  );
  const powerOn = async (host: Name): Promise<void> => {
    const script = resolve('test/interop/chapter/host.bash');
    const holder = await holdNamespaces(flags, [script, host, folderOf(host), distDirectory]);
    powered.set(host, holder);
    const address = addresses[host];
    const gateway = address.replace(/\.\d+$/, '.1');
    const port = portTo(address);
    // The kernel removes the link of a host that has just lost its power only some time later.
    for (const line of [`link delete ${port}`, `link add ${networkOf(address)} type bridge`])
      await runIp(router, [line]).catch(() => undefined);
    await runIp(router, [
      `link add ${port} type veth peer name eth0 netns ${String(holder.pid)}`,
      ...sharedNetwork(gateway, port),
    ]);
    await runIp(holder, [
      `addr add ${address}/24 dev eth0`,
      'link set eth0 up',
      `route add default via ${gateway}`,
    ]);
  };
  const holderOf = (host: Name): NamespaceHolder => {
    const holder = powered.get(host);
    if (holder === undefined) throw new Error(`the power of ${host} is cut`);
    return holder;
  };
  const inside = (host: Name): readonly string[] => {
    return [
      '--target',
      String(holderOf(host).pid),
      ...enter,
      '--',
      'env',
      '-i',
      ...environment,
      // Its input is a socket, for which bash would read the .bashrc of this machine.
      ...['bash', '--norc', '-c'],
    ];
  };
  const thaws: (() => Promise<void>)[] = [];
  const cutPower = async (host: Name): Promise<void> => {
    const holder = powered.get(host);
    if (holder === undefined) return;
    powered.delete(host);
    if (!withDisks.includes(host)) return holder.dispose();
    await cutLinkAndDisks(holder).finally(() => holder.dispose());
    await untilReleased(folderOf(host));
  };
  const startUnits = (host: Name): void => {
    for (const command of enabledCommands(folderOf(host))) {
      const log = openSync(join(folderOf(host), 'services.log'), 'a');
      spawn('nsenter', [...inside(host), `exec ${command}`], { stdio: ['ignore', log, log] });
      closeSync(log);
    }
  };
  const dispose = async (): Promise<void> => {
    for (const thaw of thaws) await thaw();
    for (const holder of powered.values()) await holder.dispose();
    powered.clear();
    await router.dispose();
    await directory.remove();
  };
  try {
    for (const host of wanted) {
      mkdirSync(folderOf(host));
      writeFileSync(join(folderOf(host), 'apache2.conf'), apache);
      writeFileSync(
        join(folderOf(host), 'hosts'),
        Object.entries<string>(addresses)
          .map(([name, address]) => `${address} ${name}\n`)
          .join(''),
      );
      if (withDisks.includes(host)) await makeDisks(folderOf(host));
      await powerOn(host);
    }
  } catch (thrown) {
    await dispose();
    throw thrown;
  }
  return {
    run: (host, line, input = '') =>
      runCommand('nsenter', [...inside(host), line], { input, timeoutMs: LINE_MS }),
    router,
    folderOf,
    inside,
    write: (host, path, text) => {
      writeFileSync(join(folderOf(host), path), text);
    },
    startUnits,
    freeze: async (host, disk) => {
      const thaw = await freezeDisk(holderOf(host), disk);
      thaws.push(thaw);
      return thaw;
    },
    cutPower,
    restorePower: async (host) => {
      await powerOn(host);
      startUnits(host);
    },
    logs: (host) => {
      const path = join(folderOf(host), 'services.log');
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    },
    dispose,
  };
}

const portTo = (address: string): string => `to-${address.split('.').slice(2).join('-')}`;

/** The bridge of the router for the network of that address. */
export const networkOf = (address: string): string => `net-${address.split('.')[2] ?? ''}`;

const sharedNetwork = (gateway: string, port: string): readonly string[] => [
  `addr replace ${gateway}/24 dev ${networkOf(gateway)}`,
  `link set ${networkOf(gateway)} address 02:00:00:00:00:01 up`,
  `link set ${port} master ${networkOf(gateway)} up`,
  `neigh flush dev ${networkOf(gateway)}`,
];

const environment = [
  'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  'HOME=/root',
  'LC_ALL=C',
];

/** What systemd would run: the first words of each unit that `systemctl enable` has linked. */
function enabledCommands(folder: string): readonly string[] {
  const units = join(folder, 'etc-systemd-system');
  const wanted = join(units, 'multi-user.target.wants');
  if (!existsSync(wanted)) return [];
  return readdirSync(wanted).map((unit) => {
    const [, template = unit, instance = ''] = /^([^@]+@)(.*)\.service$/.exec(unit) ?? [];
    const file = template === unit ? unit : `${template}.service`;
    const text = readFileSync(join(units, file), 'utf8');
    const [, command = 'false'] = /^ExecStart=(.*)$/m.exec(text) ?? [];
    return command.replaceAll('%i', instance);
  });
}
