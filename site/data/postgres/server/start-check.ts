/** Finds what the host lacks for a configuration that loads: memory, files and folders. A running server would only notice at its next start. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { errorInConfiguration, majorVersion, withChanges } from './configuration.ts';
import { runAsOwner } from './programs.ts';
import type { SettingChanges } from './replication-settings.ts';
import { postmasterOf, processFile, type Server } from './server.ts';

/** Why the server would not start after these changes; null: nothing is known against it. */
export async function obstacleToStart(
  server: Server,
  changes: SettingChanges = {},
): Promise<string | null> {
  return (
    (await errorInConfiguration(server, changes)) ??
    withChanges(server, changes, async (show) => {
      const valueOf = async (name: string): Promise<string> => (await show(name)).stdout.trim();
      return (
        lackOfMemory(await memoryNeed(server, valueOf), hostMemory(server)) ??
        (await lackOfFiles(server, valueOf)) ??
        lackOfGroup(server, await valueOf('unix_socket_group'))
      );
    })
  );
}

type ValueOf = (name: string) => Promise<string>;

export interface MemoryNeed {
  readonly bytes: number;
  /** The size of the huge pages without which it does not start; 0: it needs none. */
  readonly hugePageBytes: number;
  readonly isSysV: boolean;
}

/** What a new server could have after the present one has stopped. */
export interface HostMemory {
  readonly hugeBytes: (pageBytes: number) => number;
  readonly segmentBytesMax: number;
  readonly committableBytes: number;
}

export function lackOfMemory(
  { bytes, hugePageBytes, isSysV }: MemoryNeed,
  host: HostMemory,
): string | null {
  const need = `it needs ${sizeText(bytes)} of shared memory`;
  if (hugePageBytes > 0) {
    const [needed, free] = [
      Math.ceil(bytes / hugePageBytes),
      Math.floor(host.hugeBytes(hugePageBytes) / hugePageBytes),
    ];
    if (needed > free)
      return `huge_pages = on needs ${String(needed)} huge pages of ${sizeText(hugePageBytes)}, and the host has ${String(free)} for it; raise vm.nr_hugepages, or set huge_pages=try`;
  } else if (bytes > host.committableBytes)
    return `${need}, and vm.overcommit_memory = 2 leaves it only ${sizeText(Math.max(0, host.committableBytes))}`;
  return isSysV && bytes > host.segmentBytesMax
    ? `${need}, which is more than kernel.shmmax allows`
    : null;
}

const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
const memoryInfo = (name: string): number =>
  1024 * Number(new RegExp(`^${name}: +(\\d+) kB`, 'm').exec(textIn('/proc/meminfo'))?.[1] ?? 0);

async function memoryNeed(server: Server, valueOf: ValueOf): Promise<MemoryNeed> {
  // Version 14 cannot compute the size, of which the buffers are the largest part.
  const bytes =
    majorVersion(server) < 15
      ? Number(await valueOf('shared_buffers')) * 8192
      : Number(await valueOf('shared_memory_size')) * 2 ** 20;
  const isHuge = (await valueOf('huge_pages')) === 'on';
  return {
    bytes,
    hugePageBytes: isHuge
      ? Number(await valueOf('huge_page_size')) * 1024 || memoryInfo('Hugepagesize') || 2 ** 21
      : 0,
    isSysV: (await valueOf('shared_memory_type')) === 'sysv',
  };
}

function hostMemory(server: Server): HostMemory {
  const maps = processFile(postmasterOf(server)?.pid ?? 0, 'smaps');
  const shared = [...maps.matchAll(/^\S+ rw-s .*\nSize: +(\d+) kB\nKernelPageSize: +(\d+) kB/gm)];
  const held = (isCounted: (pageBytes: number) => boolean): number =>
    shared.reduce(
      (sum, [, size, page]) => sum + (isCounted(Number(page) * 1024) ? Number(size) * 1024 : 0),
      0,
    );
  const isStrict = Number(textIn('/proc/sys/vm/overcommit_memory')) === 2;
  return {
    hugeBytes: (pageBytes) => {
      const count = (name: string): number =>
        Number(
          textIn(
            `/sys/kernel/mm/hugepages/hugepages-${String(pageBytes / 1024)}kB/${name}_hugepages`,
          ),
        );
      const pages =
        count('free') - count('resv') + Math.max(0, count('nr_overcommit') - count('surplus'));
      return pages * pageBytes + held((one) => one === pageBytes);
    },
    segmentBytesMax: Number(textIn('/proc/sys/kernel/shmmax')) || Infinity,
    committableBytes: isStrict
      ? memoryInfo('CommitLimit') - memoryInfo('Committed_AS') + held(() => true)
      : Infinity,
  };
}

/** The server can give its socket only to one of its owner's groups. */
async function lackOfGroup({ owner }: Server, group: string): Promise<string | null> {
  if (group === '') return null;
  const line = ['id', /^\d+$/.test(group) ? '-G' : '-Gn'];
  const { stdout } = await runAsOwner(owner, line, { timeoutMs: 10_000 });
  return ` ${stdout.trim()} `.includes(` ${group} `)
    ? null
    : `unix_socket_group names "${group}", but the owner of the server is in no such group`;
}

async function lackOfFiles({ owner, pgdata }: Server, valueOf: ValueOf): Promise<string | null> {
  const wanted: (readonly [name: string, path: string, test: '-r' | '-w'])[] = [];
  if ((await valueOf('ssl')) === 'on')
    for (const name of ['ssl_cert_file', 'ssl_key_file', 'ssl_ca_file', 'ssl_crl_file'])
      wanted.push([name, await valueOf(name), '-r']);
  for (const folder of (await valueOf('unix_socket_directories')).match(/"[^"]*"|[^,\s][^,]*/g) ??
    [])
    wanted.push(['unix_socket_directories', folder.trim().replaceAll('"', ''), '-w']);
  if ((await valueOf('logging_collector')) === 'on') {
    // The server creates this folder, but not its parent.
    const folder = resolve(pgdata, await valueOf('log_directory'));
    wanted.push(['log_directory', existsSync(folder) ? folder : dirname(folder), '-w']);
  }
  // A socket that begins with @ has no file.
  for (const [name, path, test] of wanted.filter(([, one]) => one !== '' && !one.startsWith('@')))
    if (
      (await runAsOwner(owner, ['test', test, resolve(pgdata, path)], { timeoutMs: 10_000 }))
        .code !== 0
    )
      return `${name} needs ${path}, which the owner of the server cannot ${test === '-r' ? 'read' : 'write to'}`;
  return null;
}
