/** The seeds that have failed before, as listed in seeds.txt. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const keptSeeds = readFileSync(join(import.meta.dirname, 'seeds.txt'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => {
    const [, theme = null, seed] = /^(?:([a-z-]+) )?(\d+) /.exec(line) ?? [];
    return { theme, seed: Number(seed), line };
  });
