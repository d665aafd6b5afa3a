// A host with a kernel of its own: User-Mode Linux, which runs as a process of this machine. A power cut loses its memory, but no write
// that its disks have received. Its commands return their output only at their end, so `spawn` and `pathOf` do not work with it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Boot, type Host, PATH, type Running } from '../lab/host.ts';
import { holdNamespaces, networkOf, runIp } from '../lab/namespace-holder.ts';
import { gatewayOf, type Repair } from '../lab/network.ts';
import { onlyChildOf } from '../support/process-tree.ts';
import { runOrThrow } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';

/** Reaches a machine from the namespace in which its kernel runs, and from nowhere else. */
const PRIVATE_ADDRESS = '10.9.0.1';
/** The disks for DRBD, by the number of their volume. */
const DISKS = ['ubdb', 'ubdc'];
export const deviceOf = (volume: number): string => `/dev/dm-${String(volume)}`;
/** The kernel's softdog. The first device is that of User-Mode Linux itself, which needs a helper outside. */
export const WATCHDOG = '/dev/watchdog1';
export const diskFileOf = ({ folder }: Host, volume: number): string =>
  join(folder, `${DISKS[volume]}.img`);
export const consoleOf = ({ folder }: Pick<Host, 'folder'>): string =>
  readFileSync(join(folder, 'console.log'), 'utf8');

/** The processors on which this process may run. */
function allowedProcessors(): number[] {
  const list = /^Cpus_allowed_list:\s*(.*)$/m.exec(readFileSync('/proc/self/status', 'utf8'));
  return (list?.[1] ?? '0').split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}

const enterMachine =
  (pid: number): Running['enter'] =>
  (command, env = {}) => {
    const shell = ['perl', join(import.meta.dirname, 'shell.pl'), 'run', PRIVATE_ADDRESS];
    const all = Object.entries({ PATH, HOME: '/root', LC_ALL: 'C', ...env });
    const settings = all.map(([name, value]) => `${name}=${value}`);
    return ['nsenter', networkOf(pid), ...shell, 'env', '-i', ...settings, ...command];
  };

/** `number` spreads the machines over the processors. */
export const withKernel =
  (rootImage: string, number: number): Boot =>
  async (place) => {
    const { name, folder, address } = place;
    const processors = allowedProcessors();
    const processor = String(processors[number % processors.length]);
    const script = join(import.meta.dirname, 'machine.bash');
    const holder = await holdNamespaces(
      ['--net', '--pid'],
      [script, name, folder, rootImage, address, gatewayOf(address), processor],
    );
    try {
      await place.connect(holder.pid);
      await runIp(holder.pid, ['addr flush dev eth0', 'link set eth0 master lab']);
      const enter = enterMachine(holder.pid);
      const [program, ...args] = enter(['true']);
      await waitUntil(`${name} to boot`, () => runOrThrow(program, args), {
        timeoutMs: 180_000,
        everyMs: 500,
      });
      return { pid: holder.pid, enter, cutPower: holder.dispose };
    } catch (error) {
      await holder.dispose();
      throw new Error(`${name} does not boot:\n${consoleOf(place)}`, { cause: error });
    }
  };

/** Stops the whole machine, and its clocks too: until it resumes, its kernel counts its ticks instead of reading this machine's clock. */
export async function pause(machine: Host): Promise<Repair> {
  const useClock = (name: string) =>
    machine.say(`echo ${name} >/sys/devices/system/clocksource/clocksource0/current_clocksource`);
  // Its processes cannot get past their next system call without the kernel.
  const kernel = await onlyChildOf(await onlyChildOf(machine.running().pid));
  await useClock('jiffies');
  process.kill(kernel, 'SIGSTOP');
  return async () => {
    process.kill(kernel, 'SIGCONT');
    await useClock('timer');
  };
}

/** Every access to the disk of that volume fails, until it is repaired or the machine boots. */
export async function failDisk(machine: Host, volume: number): Promise<Repair> {
  const disk = DISKS[volume];
  const mapTo = async (target: string) =>
    void (await machine.say(
      `dmsetup load ${disk} --table "0 $(</sys/block/${disk}/size) ${target}" && dmsetup resume --noudevsync ${disk}`,
    ));
  await mapTo('error');
  return () => mapTo(`linear /dev/${disk} 0`);
}
