/** Finds what could still tell a client that a write to a DRBD device has succeeded. It reads only what the kernel has in memory. */
import { readdirSync, readFileSync, statSync } from 'node:fs';

/** Processes and devices come and go. */
function orElse<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

const list = (path: string): readonly string[] => orElse(() => readdirSync(path), []);
const text = (path: string): string => orElse(() => readFileSync(path, 'utf8'), '');

const numberText = (number: number): string =>
  `${String((number >>> 8) & 0xfff)}:${String((number & 0xff) | ((number >>> 12) & 0xfff00))}`;

/** As `MAJOR:MINOR`: the block device at that path, or else the one that has the file. */
function deviceAt(path: string): string {
  const found = orElse(() => statSync(path), null);
  return found === null ? '' : numberText(found.isBlockDevice() ? found.rdev : found.dev);
}

interface Mount {
  readonly id: string;
  readonly device: string;
  readonly point: string;
  readonly source: string;
  readonly options: string;
}

const mountsOf = (pid: string): readonly Mount[] =>
  [
    ...text(`/proc/${pid}/mountinfo`).matchAll(/^(\d+) \d+ (\S+) \S+ (\S+) .* - \S+ (\S+) (.*)$/gm),
  ].map(([, id = '', device = '', point = '', source = '', options = '']) => ({
    id,
    device,
    point,
    source,
    options,
  }));

/** These devices, and the volumes, loop devices and file systems on top of them. Btrfs and overlays have device numbers of their own. */
function devicesOn(bases: readonly string[], mounts: readonly Mount[]): ReadonlySet<string> {
  const devices = new Set(bases);
  const numberOf = (name: string): string => text(`/sys/class/block/${name}/dev`).trim();
  const above = (device: string): readonly string[] => {
    const folders = mounts.flatMap((one) => (one.device === device ? `${one.point}/` : []));
    const isInside = (path: string): boolean => folders.some((one) => path.startsWith(one));
    const isLoop = (name: string): boolean =>
      isInside(text(`/sys/block/${name}/loop/backing_file`));
    const isOnIt = ({ source, options }: Mount): boolean =>
      (source.startsWith('/dev/') && deviceAt(source) === device) ||
      isInside(/upperdir=([^,]*)/.exec(options)?.[1] ?? '');
    return [
      ...[...list(`/sys/dev/block/${device}/holders`), ...list('/sys/block').filter(isLoop)].map(
        numberOf,
      ),
      ...mounts.filter(isOnIt).map((one) => one.device),
    ];
  };
  for (const device of devices) for (const one of above(device)) devices.add(one);
  devices.delete('');
  return devices;
}

/** A process in a chroot does not list the mount that it is in. */
function uses(pid: string, devices: ReadonlySet<string>, own: readonly Mount[]): boolean {
  const files = list(`/proc/${pid}/fd`);
  const mounts = new Map(
    (files.length === 0 ? [] : [...own, ...mountsOf(pid)]).map((one) => [one.id, one]),
  );
  return files.some((fd) => {
    const [, id = ''] = /^mnt_id:\s*(\d+)/m.exec(text(`/proc/${pid}/fdinfo/${fd}`)) ?? [];
    const { device = '', point = '/dev' } = mounts.get(id) ?? {};
    // A stat could hang on a network file system, so it is used only for devices and for unknown mounts.
    const needsStat = /^\/dev(?:\/|$)/.test(point);
    return devices.has(device) || (needsStat && devices.has(deviceAt(`/proc/${pid}/fd/${fd}`)));
  });
}

/** A process can write to a mapped file after it has closed it. */
const maps = (pid: string, devices: ReadonlySet<string>): boolean =>
  [...text(`/proc/${pid}/maps`).matchAll(/^\S+ .w.s \S+ (\w+):(\w+) /gm)].some(([, ...numbers]) =>
    devices.has(numbers.map((one) => Number.parseInt(one, 16)).join(':')),
  );

/** The processes that have one of these devices open, or a file on it. Each is `MAJOR:MINOR`. */
export function processesUsing(bases: readonly string[]): readonly number[] {
  const own = mountsOf('self');
  const devices = devicesOn(bases, own);
  const others = list('/proc').filter((pid) => Number(pid) > 1 && Number(pid) !== process.pid);
  return others.filter((pid) => uses(pid, devices, own) || maps(pid, devices)).map(Number);
}

/** A server that runs in the kernel, and so cannot be killed; null: none runs. */
export function serverInKernel(): string | null {
  if (Number(text('/proc/fs/nfsd/threads')) > 0) return 'the NFS server';
  if (list('/sys/kernel/config/target/core').some((name) => /^(?:iblock|fileio)_/.test(name)))
    return 'the SCSI target';
  if (list('/sys/kernel/config/nvmet/subsystems').length > 0) return 'the NVMe target';
  // The files of ZFS cannot be traced to their device.
  return ['ksmbd', 'scst', 'zfs'].find((name) => list(`/sys/module/${name}`).length > 0) ?? null;
}
