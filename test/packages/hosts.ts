// Fresh Debian systems as hosts in one network.
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runIp } from '../lab/lab-host.ts';
import { holdNamespaces } from '../lab/namespace-holder.ts';
import { runOrThrow } from '../support/run-command.ts';
import { boot, type Container } from './container.ts';

const MINUTES = 60_000;
const cache = resolve('node_modules/.cache/geobooth-systems');
/** What the README expects on a site, and what any server has. */
const installed = 'systemd,systemd-sysv,dbus,iproute2,procps,wget,resource-agents,libxml2-utils';

/** A fresh system in a folder, made once; `also`: more packages, of which the first names the folder. */
export async function systemOf(release: string, ...also: readonly string[]): Promise<string> {
  const place = join(cache, [release, ...also.slice(0, 1)].join('-'));
  if (existsSync(place)) return place;
  mkdirSync(cache, { recursive: true });
  const making = `${place}.new`;
  const include = `--include=${[installed, ...also].join(',')}`;
  const options = ['--variant=minbase', '--format=directory', include];
  await runOrThrow('rm', ['-rf', making]);
  await runOrThrow('mmdebstrap', [...options, release, making], { timeoutMs: 20 * MINUTES });
  renameSync(making, place);
  return place;
}

/** Builds a package in `work`, moves it to `given`, and returns its name there. `words`: format, architecture, options. */
export async function makePackage(
  { work, given }: { readonly work: string; readonly given: string },
  words: readonly string[],
  env = {},
): Promise<string> {
  const options = { env: { ...env, GEOBOOTH_PACKAGES: work }, timeoutMs: 30 * MINUTES };
  await runOrThrow(process.execPath, ['core/packaging/package/build.mjs', ...words], options);
  const file = readdirSync(work).find((each) => /\.(?:deb|rpm)$/.test(each)) ?? '';
  renameSync(join(work, file), join(given, file));
  return file;
}

export const install = (file: string): string =>
  `DEBIAN_FRONTEND=noninteractive apt-get install --yes --allow-downgrades /srv/${file}`;

export interface HostPlan {
  readonly address: string;
  readonly system: () => Promise<string>;
}

export interface FreshHosts<Name extends string> {
  host(name: Name): Container;
  cutPower(name: Name): Promise<void>;
  /** Boots the host with what it has on its disk. Its address comes up while it boots. */
  restorePower(name: Name): Promise<void>;
  dispose(): Promise<void>;
}

/** `given` is seen as /srv on all hosts. */
export async function freshHosts<Name extends string>(
  plans: Readonly<Record<Name, HostPlan>>,
  { folder, given }: { readonly folder: string; readonly given: string },
): Promise<FreshHosts<Name>> {
  const names = Object.keys(plans) as Name[];
  const bridge = await holdNamespaces(['--net'], ['-c', 'echo ready; while read -r _; do :; done']);
  await runIp(bridge, ['link add bridge0 type bridge', 'link set bridge0 up']);
  const hosts = new Map<Name, Container>();
  let ports = 0;
  const dispose = async (): Promise<void> => {
    await Promise.all([...hosts.values()].map((each) => each.dispose()));
    await bridge.dispose();
  };
  const connect = async (name: Name, { pid }: Container['holder']): Promise<void> => {
    const port = `port-${String((ports += 1))}`;
    // The same hardware address after each boot, which the other hosts have cached.
    const mac = `02:00:00:00:00:0${String(names.indexOf(name) + 1)}`;
    await runIp(bridge, [
      `link add ${port} type veth peer name eth0 address ${mac} netns ${String(pid)}`,
      `link set ${port} master bridge0 up`,
    ]);
  };
  const restorePower = async (name: Name): Promise<void> => {
    const { address, system } = plans[name];
    const onNetwork = async (holder: Container['holder']): Promise<void> => {
      await connect(name, holder);
      await runIp(holder, [`addr add ${address}/16 dev eth0`, 'link set eth0 up']);
    };
    const own = join(folder, name);
    hosts.set(name, await boot({ name, system: await system(), own, given, onNetwork }));
  };
  const host = (name: Name): Container => {
    const found = hosts.get(name);
    if (found === undefined) throw new Error(`${name} has no power`);
    return found;
  };
  const cutPower = async (name: Name): Promise<void> => {
    await host(name).dispose();
    hosts.delete(name);
  };
  try {
    for (const name of names) await restorePower(name);
    const lines = names.map((name) => `${plans[name].address} ${name}`).join('\n');
    for (const name of names) await host(name).say(`cat >>/etc/hosts <<'END'\n${lines}\nEND`);
    return { host, cutPower, restorePower, dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}
