/**
 * Finds the process behind a port or a unix socket, so that an error message can name it. Reads /proc; without root it
 * finds only processes of the same user.
 */
import type { IpAddress } from '../base/address.ts';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { isDaemon } from './process-line.ts';

export interface SocketHolder {
  readonly pid: number;
  /** The start of its command line, printable, at most 80 characters. */
  readonly command: string;
}

const MAX_PROCESSES = 20_000;
const TCP_LISTEN = '0A';

/** The first process with a bound UDP or listening TCP socket on the port; null: unknown. */
export const findSocketHolder = (protocol: 'udp' | 'tcp', port: number): SocketHolder | null =>
  findHolder([protocol, `${protocol}6`].flatMap((table) => socketInodes(table, port)));

/** Where a program of this host listens: a unix socket, or a TCP port of an IPv4 or IPv6 address. */
export type ListeningPlace =
  { readonly path: string } | { readonly address: IpAddress; readonly port: number };

/** The process that listens there if it is stopped, so that it accepts connections but never answers; else null. */
export function findStoppedListener(place: ListeningPlace): number | null {
  const inodes = 'path' in place ? unixInodes(place.path) : tcpInodes(place);
  const pid = findHolder(inodes)?.pid ?? null;
  const state = pid === null ? '' : read(`/proc/${String(pid)}/stat`).replace(/^.*\) /s, '');
  return /^[Tt] /.test(state) ? pid : null;
}

/** The daemon that listens at this unix socket; null: no process does, or another program. */
export function findDaemonAt(path: string): number | null {
  const pid = findHolder(unixInodes(path))?.pid ?? null;
  return pid !== null && isDaemon(pid) ? pid : null;
}

/** The process that listens at this unix socket; empty: unknown. */
export function listenersAt(path: string): readonly number[] {
  const holder = findHolder(unixInodes(path));
  return holder === null ? [] : [holder.pid];
}

const unixInodes = (path: string): string[] =>
  read('/proc/net/unix')
    .split('\n')
    .flatMap((line) => {
      const [, inode] = /^\S+ \S+ \S+ \S+ \S+ \S+ +(\d+) /.exec(line) ?? [];
      return inode !== undefined && line.endsWith(` ${path}`) ? [inode] : [];
    });

/** The kernel writes an address as numbers of 32 bits in the order of this host. Others may use the port elsewhere. */
function tcpInodes({ address: { bytes }, port }: Exclude<ListeningPlace, { path: string }>) {
  const words = Array.from({ length: bytes.length / 4 }, (_, word) =>
    Buffer.from(bytes.subarray(4 * word, 4 * word + 4)).reverse(),
  );
  const local = Buffer.concat(words).toString('hex').toUpperCase();
  return socketInodes(bytes.length === 4 ? 'tcp' : 'tcp6', port, `${local}:`);
}

function findHolder(found: readonly string[]): SocketHolder | null {
  const inodes = new Set(found);
  if (inodes.size === 0) return null;
  const pids = list('/proc').filter((name) => /^[0-9]+$/.test(name));
  for (const pid of pids.slice(0, MAX_PROCESSES)) {
    if (holdsSocket(pid, inodes)) return { pid: Number(pid), command: commandOf(pid) };
  }
  return null;
}

/** `local`: only on that address, as the kernel writes it. */
const socketInodes = (table: string, port: number, local = ''): string[] =>
  socketRows(table, port, local).flatMap((fields) => fields[9] ?? []);

/** The users whose programs listen on the TCP port, at any address. */
export const listeningUsers = (port: number): readonly number[] =>
  ['tcp', 'tcp6'].flatMap((table) =>
    socketRows(table, port, '').map((fields) => Number(fields[7])),
  );

function socketRows(table: string, port: number, local: string): string[][] {
  const hexPort = port.toString(16).toUpperCase().padStart(4, '0');
  return read(`/proc/net/${table}`)
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const fields = line.trim().split(/\s+/);
      const place = fields[1] ?? '';
      const isOnPort = place.startsWith(local) && place.endsWith(`:${hexPort}`);
      const isOpen = table.startsWith('udp') || fields[3] === TCP_LISTEN;
      return isOnPort && isOpen ? [fields] : [];
    });
}

const holdsSocket = (pid: string, inodes: ReadonlySet<string>): boolean =>
  list(`/proc/${pid}/fd`).some((fd) => {
    const target = link(`/proc/${pid}/fd/${fd}`);
    return target.startsWith('socket:[') && inodes.has(target.slice(8, -1));
  });

const commandOf = (pid: string): string =>
  read(`/proc/${pid}/cmdline`)
    .replaceAll(/[^\x20-\x7e]+/g, ' ')
    .trim()
    .slice(0, 80);

/** Empty if the file cannot be read, for example because the process has ended. */
function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

function list(path: string): string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}

function link(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}
