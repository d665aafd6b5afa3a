// Hosts that a real systemd boots, in namespaces and a control group of their own. They test units, notifications and packages.
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { onlyChildOf } from '../support/process-tree.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { type Boot, enterNamespaces, type Host, NAMESPACES, type Place } from './host.ts';
import { holdNamespaces } from './namespace-holder.ts';

/** Control groups outlive what ran in them. */
const removeGroup = `mount -t cgroup2 cgroup2 /mnt && find "/mnt/$1" -depth -type d -exec rmdir {} +`;

async function bootSystemd(place: Place, system: readonly string[]): ReturnType<Boot> {
  const group = `geobooth-lab-${randomBytes(4).toString('hex')}`;
  const holder = await holdNamespaces(
    [...NAMESPACES, '--mount-proc'],
    [resolve('test/lab/systemd-host.bash'), place.name, place.folder, group, ...system],
  );
  const cutPower = async (): Promise<void> => {
    await holder.dispose();
    await runCommand('unshare', ['--mount', 'bash', '-c', removeGroup, 'bash', group]);
  };
  try {
    // As on a real host, the address comes up while it boots.
    await place.connect(holder.pid);
    const pid = await onlyChildOf(await onlyChildOf(holder.pid));
    const enter = enterNamespaces(pid, [...NAMESPACES, '--cgroup'], { LC_ALL: 'C.UTF-8' });
    const [program, ...args] = enter(['systemctl', 'is-system-running']);
    const isUp = async (): Promise<boolean> => {
      const { stdout, stderr } = await runCommand(program, args);
      if (/running|degraded/.test(stdout)) return true;
      throw new Error(stdout + stderr);
    };
    await waitUntil(`systemd at ${place.name}`, isUp, { timeoutMs: 600_000, everyMs: 200 });
    return { pid, enter, cutPower };
  } catch (error) {
    await cutPower();
    throw error;
  }
}

/** This machine's own systemd and programs, with these units by file name, and no others. */
export const withUnits =
  (units: Readonly<Record<string, string>>): Boot =>
  (place) => {
    mkdirSync(join(place.folder, 'units'), { recursive: true });
    for (const [name, text] of Object.entries(units))
      writeFileSync(join(place.folder, 'units', name), text);
    return bootSystemd(place, []);
  };

/** The system in a folder, which shares only the kernel with this machine. It sees the folder `given` as /srv. */
export const withSystem =
  (system: () => Promise<string>, given: string): Boot =>
  async (place) => {
    writeFileSync(join(place.folder, 'hosts'), place.knownHosts);
    return bootSystemd(place, [await system(), given]);
  };

export const unitProperty = (host: Host, unit: string, name: string): Promise<string> =>
  host.say(`systemctl show --value -p ${name} -- ${unit}`);
