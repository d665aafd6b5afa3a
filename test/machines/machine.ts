// One virtual machine under QEMU's software emulation. It has a root shell without a password, so it only ever gets a private network.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { NamespaceHolder } from '../lab/namespace-holder.ts';
import { runCommand, runOrThrow } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';

export const NETWORKS = ['ring', 'data', 'client'] as const;
export type Network = (typeof NETWORKS)[number];

export interface MachinePlan {
  readonly name: string;
  readonly number: number;
  /** With the length of the prefix. */
  readonly addresses: Readonly<Record<Network, string>>;
}

const DISK_BYTES = 96 << 20;
export const LINE_MS = 600_000;

export type Machine = Awaited<ReturnType<typeof createMachine>>;

/** `hub` has a TAP device `NAME-NETWORK` for each network. */
export async function createMachine(
  plan: MachinePlan,
  { image, folder, hub }: { image: string; folder: string; hub: NamespaceHolder },
) {
  const { name } = plan;
  const own = join(folder, name);
  const dataDisk = join(own, 'data.img');
  mkdirSync(own, { recursive: true });
  const base = ['-F', 'raw', '-b', join(image, `${name}.img`)];
  await runOrThrow('qemu-img', ['create', '-f', 'qcow2', ...base, join(own, 'root.qcow2')]);
  writeFileSync(dataDisk, '');
  truncateSync(dataDisk, DISK_BYTES);
  // In the hub's pid namespace, nothing outlives the test.
  const enter = ['--target', String(hub.pid), '--net', '--pid', '--'];
  const address = plan.addresses.client.replace(/\/.*/, '');
  let qemu: ChildProcess | null = null;
  const run = async (line: string, timeoutMs = LINE_MS) => {
    const script = 'exec 3<>"/dev/tcp/$0/23" && cat >&3 && exec cat <&3';
    const { stdout, stderr } = await runCommand(
      'nsenter',
      [...enter, 'bash', '-c', script, address],
      {
        input: `${line}\0`,
        timeoutMs,
      },
    );
    const [text = '', code] = stdout.split('\0');
    return { code: code === undefined ? null : Number(code), stdout: text, stderr };
  };
  const say = async (line: string, timeoutMs?: number) => {
    const { code, stdout, stderr } = await run(line, timeoutMs);
    if (code === 0) return stdout;
    throw new Error(`${name}: ${line}: exit code ${String(code)}\n${stdout}${stderr}`);
  };
  const tell = (command: string) => tellMonitor(join(own, 'monitor'), command);
  const untilUp = () =>
    waitUntil(`${name} to boot`, async () => (await say('echo up', 10_000)) !== '', {
      timeoutMs: LINE_MS,
      everyMs: 1000,
    });
  return {
    name,
    address,
    dataDisk,
    run,
    say,
    untilUp,
    isOn: () => qemu !== null,
    powerOn: async () => {
      qemu = spawn('nsenter', [...enter, 'qemu-system-x86_64', ...qemuOptions(plan, image)], {
        cwd: own,
        stdio: 'ignore',
      });
      await untilUp();
    },
    /** The guest loses its memory. What its disks have received stays. */
    cutPower: async () => {
      if (qemu === null) return;
      await Promise.all([once(qemu, 'exit'), tell('quit')]);
      qemu = null;
    },
    /** The clocks of the guest stand still too. */
    pause: () => tell('stop'),
    resume: () => tell('cont'),
    /** Every access to the data disk fails, until it is repaired or the machine boots. */
    failDisk: () => say('echo offline >/sys/block/sda/device/state'),
    repairDisk: () => say('echo running >/sys/block/sda/device/state'),
  };
}

const qemuOptions = ({ name, number, addresses }: MachinePlan, image: string) => [
  ...['-accel', 'tcg,tb-size=1536', '-cpu', 'Nehalem,+rdrand', '-m', '1024'],
  ...['-nodefaults', '-display', 'none', '-serial', 'file:console.log'],
  ...['-monitor', 'unix:monitor,server,nowait', '-device', 'i6300esb'],
  ...['-kernel', join(image, 'vmlinux'), '-initrd', join(image, 'initrd'), '-append'],
  [
    'root=/dev/vda rw console=ttyS0 quiet no_timer_check tsc=reliable',
    // Hardening and preemption are expensive under emulation.
    'mitigations=off nokaslr norandmaps init_on_alloc=0 hardened_usercopy=off cryptomgr.notests preempt=none',
    'rcutree.jiffies_till_first_fqs=10 rcutree.jiffies_till_next_fqs=10',
    `systemd.hostname=${name} systemd.default_timeout_start_sec=600`,
    ...NETWORKS.map((network, index) => `lab.eth${String(index)}=${addresses[network]}`),
  ].join(' '),
  // The machine that runs the test does not crash, so it need not flush.
  ...['-drive', 'file=root.qcow2,if=virtio,cache=unsafe'],
  ...['-drive', 'file=data.img,format=raw,if=none,id=data,cache=unsafe'],
  ...['-device', 'virtio-scsi-pci', '-device', 'scsi-hd,drive=data'],
  ...NETWORKS.flatMap((network, index) => [
    ...['-netdev', `tap,id=${network},ifname=${name}-${network},script=no,downscript=no`],
    '-device',
    `virtio-net-pci,netdev=${network},romfile=,mac=02:00:00:00:0${String(index)}:0${String(number)}`,
  ]),
];

/** The monitor greets with a prompt, and prints another one when it has carried out the command. */
const tellMonitor = (path: string, command: string): Promise<void> =>
  new Promise((resolve, reject) => {
    let text = '';
    const socket = connect(path, () => socket.write(`${command}\n`));
    socket.on('data', (chunk) => {
      text += chunk.toString();
      if (text.split('(qemu)').length > 2) socket.destroy();
    });
    socket.on('error', reject).on('close', () => resolve());
  });
