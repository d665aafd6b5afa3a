// The disks of a host whose power cut loses what it has not flushed. They are ext4 images in the host's folder, which it
// mounts through loop devices in its own mount namespace. The kernel releases both with that namespace, however the test ends.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, ftruncateSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import type { Running } from './host.ts';
import { runIp } from './namespace-holder.ts';

/** `system` has geobooth's state, the configuration and the logs. The images are sparse. */
const DISK_BYTES = { database: 8 * 2 ** 30, system: 2 * 2 ** 30 };
export type Disk = keyof typeof DISK_BYTES;
export const disks = Object.keys(DISK_BYTES) as Disk[];

const CONTROL = 'test/lab/disk-control.pl';

export const imageIn = (folder: string, disk: Disk): string => join(folder, `${disk}.img`);

/** The mount point, as seen from outside while the host has power. */
export const mountOf = ({ pid }: Running, disk: Disk): string =>
  `/proc/${String(pid)}/root/run/disks/${disk}`;

/** It keeps the disks that the host has already. */
export async function makeDisks(folder: string): Promise<void> {
  for (const disk of disks.filter((one) => !existsSync(imageIn(folder, one)))) {
    const descriptor = openSync(imageIn(folder, disk), 'wx');
    ftruncateSync(descriptor, DISK_BYTES[disk]);
    closeSync(descriptor);
    const options = ['-q', '-m', '0', '-E', 'lazy_itable_init=1,lazy_journal_init=1'];
    await runOrThrow('mkfs.ext4', [...options, imageIn(folder, disk)]);
  }
}

/** The link fails first, so that no other host learns of the I/O errors, or of the end of the processes. */
export async function cutLinkAndDisks(host: Running): Promise<void> {
  await runIp(host.pid, ['link set eth0 down']);
  await runOrThrow('perl', [CONTROL, 'shut-down', ...disks.map((disk) => mountOf(host, disk))]);
}

/** While an image has its loop device, a new mount would get the file system that was shut down. */
export async function untilReleased(folder: string): Promise<void> {
  for (const disk of disks)
    await waitUntil(
      `the loop device of ${imageIn(folder, disk)} to be released`,
      async () =>
        (await runOrThrow('losetup', ['--associated', imageIn(folder, disk)])).stdout === '',
      { timeoutMs: 60_000, everyMs: 50 },
    );
}

/**
 * Returns the function that thaws it. A frozen file system would outlive its namespace, so the process that thaws it has a
 * session of its own, and survives a signal to the test.
 */
export async function freezeDisk(host: Running, disk: Disk): Promise<() => Promise<void>> {
  const child = spawn('perl', [CONTROL, 'freeze', mountOf(host, disk)], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  child.stdin.on('error', () => undefined);
  await Promise.race([once(child.stdout, 'data'), ended]);
  if (child.exitCode !== null) throw new Error(`cannot freeze the disk "${disk}"`);
  return async () => {
    child.stdin.end();
    await ended;
  };
}
