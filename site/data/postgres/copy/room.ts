/** Adds up what a rewind or a copy needs on each volume, and compares that with the free space. */
import { existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { runAsOwner } from '../server/programs.ts';
import type { Server } from '../server/server.ts';

/** A negative number is space that will be freed first. */
export type Need = readonly [folder: string, bytes: number];

/** ZFS and Btrfs may compress, so the sizes of files say too little about the space that they need. */
const COMPRESSING: ReadonlySet<number> = new Set([0x2f_c1_2f_c1, 0x91_23_68_3e]);

const existingPart = (path: string): string =>
  existsSync(path) ? path : existingPart(dirname(path));

export const volumeOf = (path: string): number => statSync(existingPart(path)).dev;

export function freeBytesAt(path: string): number {
  const { bavail, bsize, blocks, type } = statfsSync(existingPart(path));
  return blocks === 0 || COMPRESSING.has(type) ? Infinity : bavail * bsize;
}

/** Names the first volume that is too small; null: all have room. */
export function lackOfRoom(needs: readonly Need[]): string | null {
  const volumes = new Map<number, Need>();
  for (const [folder, bytes] of needs) {
    const [first, before] = volumes.get(volumeOf(folder)) ?? [folder, 0];
    volumes.set(volumeOf(folder), [first, before + bytes]);
  }
  const [lacking] = [...volumes.values()]
    .map(([folder, bytes]): Need => [folder, bytes - freeBytesAt(folder)])
    .filter(([, bytes]) => bytes > 0);
  return lacking === undefined
    ? null
    : `the volume of ${lacking[0]} lacks ${sizeText(Math.ceil(lacking[1]))}`;
}

export async function usedBytes({ owner }: Server, paths: readonly string[]): Promise<number> {
  if (paths.length === 0) return 0;
  const { stdout } = await runAsOwner(owner, ['du', '-scxB1', '--files0-from=-'], {
    input: paths.join('\0'),
  });
  return Number(/(\d+)\s+\S+\s*$/.exec(stdout)?.[1] ?? 0);
}
