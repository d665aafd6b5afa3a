// Builds small programs around the code under test, for tests that need a separate process.
import { build } from 'esbuild';

/** Bundles `source` into `outfile` as if it were a module in `folder`, and returns `outfile`. */
export async function bundleProgram(
  source: string,
  folder: string,
  outfile: string,
): Promise<string> {
  await build({
    stdin: { contents: source, resolveDir: folder, loader: 'ts' },
    define: { 'import.meta.dirname': JSON.stringify(folder) },
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    logLevel: 'error',
  });
  return outfile;
}
