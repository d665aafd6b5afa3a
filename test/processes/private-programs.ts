// Gives members their own copy of the programs, so that a test can change or remove one.
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { distDirectory } from '../support/machine.ts';
import type { Ring } from './ring.ts';

/** Returns the folder of the copy. */
export function copyPrograms(ring: Ring, members: readonly number[]): string {
  const programs = join(ring.folder, 'dist');
  for (const name of readdirSync(distDirectory).filter((one) => !one.endsWith('.map')))
    cpSync(join(distDirectory, name), join(programs, name), { recursive: true });
  for (const setup of members.map(ring.setupOf)) {
    setup.programs = programs;
    // The cache has an entry for each path, and would grow with each run.
    delete setup.env['NODE_COMPILE_CACHE'];
  }
  return programs;
}
