// What DRBD says of its disks, and what they really contain.
import { readFileSync } from 'node:fs';
import type { Host } from '../lab/host.ts';
import { diskFileOf } from './machine.ts';

const BLOCK = 4096;

/** `/proc/drbd` has no state in DRBD 9. Without that file, the module is not loaded, and drbdsetup would load it. */
export const STATE = '[ ! -e /proc/drbd ] || drbdsetup events2 --now --statistics r0';

const valuesIn = (state: string, key: string): string[] =>
  [...state.matchAll(new RegExp(` ${key}:(\\S+)`, 'g'))].map(([, value]) => value);

/** `role`: its own. `logWrites`: those to the activity log of the first volume. The lists have a value for each volume. */
export async function drbdAt(site: Host) {
  const lines = (await site.say(STATE)).split('\n');
  // The resource comes first, and DRBD 9 lists its volumes in any order.
  const state = [lines[0], ...lines.slice(1).toSorted()].join('\n');
  const [disks, peerDisks] = [valuesIn(state, 'disk'), valuesIn(state, 'peer-disk')];
  const isMirrored = (disk: string, volume: number): boolean =>
    disk === 'UpToDate' &&
    peerDisks[volume] === 'UpToDate' &&
    valuesIn(state, 'replication')[volume] === 'Established';
  return {
    role: valuesIn(state, 'role').at(0),
    isConnected: valuesIn(state, 'connection').includes('Connected'),
    isInSync: disks.length > 0 && disks.every(isMirrored),
    logWrites: Number(valuesIn(state, 'al-writes').at(0)),
    disks,
    sizes: valuesIn(state, 'size').map((kib) => 1024 * Number(kib)),
  };
}

/** Writes the first volume of a primary again, so that its activity log has every extent. Returns `logWrites`. */
export async function fillActivityLog(site: Host): Promise<number> {
  const mebibytes = Math.floor((await drbdAt(site)).sizes[0] / 2 ** 20);
  await site.say(`set -e; fsfreeze --freeze /var/lib/mysql
dd if=/dev/drbd0 of=/dev/drbd0 bs=1M count=${String(mebibytes)} iflag=direct oflag=direct
fsfreeze --unfreeze /var/lib/mysql`);
  return (await drbdAt(site)).logWrites;
}

/** The blocks in which the disks of two sites differ, with both contents. It leaves out DRBD's metadata. */
function differences(sites: readonly Host[], sizes: readonly number[]): Map<string, Buffer> {
  const found = new Map<string, Buffer>();
  for (const [volume, size] of sizes.entries()) {
    const [one, other] = sites.map((site) => readFileSync(diskFileOf(site, volume)));
    for (let at = 0; at < size; at += BLOCK) {
      const blocks = [one.subarray(at, at + BLOCK), other.subarray(at, at + BLOCK)];
      if (!blocks[0].equals(blocks[1]))
        found.set(`volume ${String(volume)}, block ${String(at / BLOCK)}`, Buffer.concat(blocks));
    }
  }
  return found;
}

/** While the service runs, a write may be on its way. So a block counts only if neither site changes it until `laterWrite` has ended. */
export async function differingBlocks(
  sites: readonly Host[],
  laterWrite: () => Promise<unknown> = () => Promise.resolve(),
): Promise<string[]> {
  const { sizes } = await drbdAt(sites[0]);
  if (sizes.length === 0 || sizes.includes(0)) throw new Error(`${sites[0].name} lacks a disk`);
  const before = differences(sites, sizes);
  await laterWrite();
  const lasting = [...differences(sites, sizes)].filter(([at, now]) => before.get(at)?.equals(now));
  return lasting.map(([at]) => at);
}
