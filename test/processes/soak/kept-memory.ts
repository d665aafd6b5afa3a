// Measures what a process keeps after a full garbage collection. Resident memory varies by many megabytes, so it shows a leak
// only after minutes. This number shows one after a few thousand operations.
import { appendFileSync, copyFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { copyPrograms } from '../private-programs.ts';
import type { Ring } from '../ring.ts';

/** Call this before the members start. A guard gets no environment, so the programs themselves must load the probe. */
export function installHeapProbe(ring: Ring): void {
  const probe = join(ring.folder, 'heap-probe.cjs');
  copyFileSync(join(import.meta.dirname, 'heap-probe.cjs'), probe);
  const programs = copyPrograms(ring, ring.members);
  for (const name of ['boothd', 'geobooth-site', 'geobooth-guard'])
    appendFileSync(join(programs, name), `\nrequire(${JSON.stringify(probe)});\n`);
}

export const keptKbOf = async (ring: Ring, pid: number): Promise<number> =>
  Number(await text(connect(join(ring.folder, `heap-${pid}`)))) / 1024;
