// Records what a release offers, and what its daemons store: node test/released/record.mjs DIST.
// It is bundled beside its sources, because they look for files there.
import { build } from 'esbuild';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

// The hosts of the lab take their programs from there.
process.env.GEOBOOTH_DIST = resolve(process.argv[2] ?? '');

const folder = import.meta.dirname;
const bundle = join(folder, `.record-${process.pid}.mjs`);
try {
  await build({
    entryPoints: [join(folder, 'record.ts')],
    outfile: bundle,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'warning',
  });
  const { record } = await import(pathToFileURL(bundle).href);
  await record(process.argv.slice(2));
} finally {
  await rm(bundle, { force: true });
}
