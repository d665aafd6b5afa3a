// Records the packets of the installed booth in recording.json or another file: sudo node test/booth-recording/record.mjs [FILE]
// The bundle is put into test/lab, because the lab looks for its scripts beside its own code.
import { build } from 'esbuild';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const folder = import.meta.dirname;
const bundle = join(folder, '../lab', `.record-${process.pid}.mjs`);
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
  await record(process.argv[2] ?? join(folder, 'recording.json'));
} finally {
  await rm(bundle, { force: true });
}
