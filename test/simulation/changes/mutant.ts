// Loads a module together with sources in which one rule is broken on purpose, to show that a checker can fail.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';

export interface Mutant {
  readonly name: string;
  /** Relative to the top of the project. */
  readonly file: string;
  /** It must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

/** Returns the exports of `entry`, which is relative to the top of the project and must not import vitest. */
export async function loadMutant(entry: string, { name, file, from, to }: Mutant) {
  const parts = readFileSync(file, 'utf8').split(from);
  if (parts.length !== 2)
    throw new Error(`mutant "${name}": its text occurs ${parts.length - 1} times in ${file}`);
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-mutant-'));
  try {
    const outfile = join(folder, 'mutant.cjs');
    await build({
      entryPoints: [entry],
      outfile,
      bundle: true,
      platform: 'node',
      format: 'cjs',
      logLevel: 'error',
      define: { GEOBOOTH_VERSION: '"0.0.0-test"' },
      plugins: [
        {
          name: 'mutant',
          setup: ({ onLoad }) =>
            onLoad({ filter: /\.ts$/ }, ({ path }) =>
              path === resolve(file) ? { contents: parts.join(to), loader: 'ts' } : null,
            ),
        },
      ],
    });
    return createRequire(import.meta.url)(outfile);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
