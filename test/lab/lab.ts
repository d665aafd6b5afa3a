// Several hosts and their network on one machine. Nothing is visible outside the lab, and nothing remains after `dispose()`. If
// the process of the test dies before that, the kernel removes everything but the temporary folder.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandOutcome } from '../support/run-command.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { freezeDisk, type Disk } from './host-disks.ts';
import { hostAt, type Boot, type Host } from './host.ts';
import { startRouter, type Network, type Repair } from './network.ts';
import { startUnits, unitLogIn, withGeobooth } from './plain-host.ts';

export interface HostPlan<Name extends string = string> {
  readonly name: Name;
  /** Hosts in the same /24 share a bridge, and the router is .254 in each. */
  readonly address: string;
  readonly boot?: Boot;
}

export interface LabPlan<Name extends string> {
  readonly hosts: readonly HostPlan<Name>[];
  /** For the hosts that name none. The default is `withGeobooth`. */
  readonly boot?: Boot;
  /** Names for /etc/hosts that belong to no host of the lab. */
  readonly otherNames?: Readonly<Record<string, string>>;
  /** Decides which packets `network.disturb` loses or delays. */
  readonly seed?: number;
}

/** The functions that take the name of a host are short for those of `host(name)`. */
export interface Lab<Name extends string = string> {
  readonly folder: string;
  readonly hosts: readonly Host<Name>[];
  readonly network: Network<Name>;
  host(name: Name): Host<Name>;
  run(host: Name, line: string, input?: string): Promise<CommandOutcome>;
  say(this: void, host: Name, line: string, input?: string): Promise<string>;
  cutPower(host: Name): Promise<void>;
  restorePower(host: Name): Promise<void>;
  /** On a plain host without disk images, `etc-booth` in this folder is /etc/booth. host.bash lists the others. */
  folderOf(host: Name): string;
  /** Writes a file in that folder. */
  write(host: Name, path: string, text: string): void;
  /** Starts the enabled units of a plain host, as its boot does. */
  startUnits(host: Name): void;
  /** What these units have printed. */
  logs(host: Name): string;
  /** Flushes one disk image of the host, and blocks its writes. */
  freeze(host: Name, disk: Disk): Promise<Repair>;
  /** `dispose` calls the function before it cuts the power. */
  onDispose(end: () => Promise<void> | void): void;
  dispose(): Promise<void>;
}

/** Boots all hosts. The caller must call `dispose()`. */
export async function createLab<Name extends string>(plan: LabPlan<Name>): Promise<Lab<Name>> {
  const addresses = new Map(plan.hosts.map(({ name, address }) => [name, address]));
  const knownHosts = [...new Map([...Object.entries(plan.otherNames ?? {}), ...addresses])]
    .map(([name, address]) => `${address} ${name}\n`)
    .join('');
  const directory = await makeTemporaryDirectory('lab');
  const router = await startRouter(addresses, plan.seed ?? 1);
  const hosts = plan.hosts.map(({ name, address, boot = plan.boot ?? withGeobooth }) => {
    const folder = join(directory.path, name);
    mkdirSync(folder);
    const connect = (pid: number): Promise<void> => router.connect(name, pid);
    return hostAt({ name, address, folder, knownHosts, connect }, boot);
  });
  const ends: (() => Promise<void> | void)[] = [];
  const dispose = async (): Promise<void> => {
    for (const end of ends.splice(0).toReversed()) await end();
    await Promise.all(hosts.map((one) => one.cutPower()));
    await router.dispose();
    await directory.remove();
  };
  const boots = await Promise.allSettled(hosts.map((one) => one.restorePower()));
  const failed = boots.find((one) => one.status === 'rejected');
  if (failed !== undefined) {
    await dispose();
    throw failed.reason;
  }
  const onDispose: Lab['onDispose'] = (end) => void ends.push(end);
  return {
    folder: directory.path,
    network: router,
    onDispose,
    dispose,
    ...byName(hosts, onDispose),
  };
}

function byName<Name extends string>(
  hosts: readonly Host<Name>[],
  onDispose: Lab['onDispose'],
): Omit<Lab<Name>, 'folder' | 'network' | 'onDispose' | 'dispose'> {
  const host = (name: Name): Host<Name> => {
    const found = hosts.find((one) => one.name === name);
    if (found === undefined) throw new Error(`the lab has no host "${name}"`);
    return found;
  };
  return {
    hosts,
    host,
    run: (name, line, input) => host(name).run(line, input),
    say: (name, line, input) => host(name).say(line, input),
    cutPower: (name) => host(name).cutPower(),
    restorePower: (name) => host(name).restorePower(),
    folderOf: (name) => host(name).folder,
    write: (name, path, text) => writeFileSync(join(host(name).folder, path), text),
    startUnits: (name) => startUnits(host(name).running(), host(name).folder),
    logs: (name) => {
      const path = unitLogIn(host(name).folder);
      return existsSync(path) ? readFileSync(path, 'utf8') : '';
    },
    freeze: async (name, disk) => {
      const thaw = await freezeDisk(host(name).running(), disk);
      onDispose(thaw);
      return thaw;
    },
  };
}
