/** Bundles a module together with sources in which a rule is broken on purpose. */
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { compileFunction } from 'node:vm';
import { context } from 'esbuild';
import { applyEdits, type Edit } from './mutant.ts';

export interface Builder {
  /** Returns a CommonJS program. Rejects if an edit does not fit, or if the bundle lacks its file. */
  readonly build: (edits: readonly Edit[]) => Promise<string>;
  readonly dispose: () => Promise<void>;
}

/**
 * A builder parses each unchanged file only once, which is most of the time of a build. It makes one bundle at a time.
 * Paths are relative to the top of the repository, which must be the working directory.
 */
export async function createBuilder(entry: string, editable: readonly Edit[]): Promise<Builder> {
  const root = process.cwd();
  const files = new Set(editable.map(({ file }) => file.replaceAll('.', '\\.')));
  let unused = new Set<Edit>();
  const load = async ({ path }: { path: string }) => {
    const own = [...unused].filter(({ file }) => file === relative(root, path));
    for (const edit of own) unused.delete(edit);
    return { contents: applyEdits(await readFile(path, 'utf8'), own), loader: 'ts' as const };
  };
  const filter = new RegExp(`/(?:${[...files].join('|')})$`);
  const building = await context({
    entryPoints: [join(root, entry)],
    write: false,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    define: { GEOBOOTH_VERSION: '"0.0.0-test"' },
    logLevel: 'silent',
    plugins: [{ name: 'mutant', setup: ({ onLoad }) => onLoad({ filter }, load) }],
  });
  return {
    build: async (edits) => {
      unused = new Set(edits);
      const { outputFiles } = await building.rebuild();
      for (const { file } of unused) throw new Error(`${entry} does not import ${file}`);
      return outputFiles.map(({ text }) => text).join('');
    },
    dispose: () => building.dispose(),
  };
}

export async function buildMutant(entry: string, edits: readonly Edit[]): Promise<string> {
  const builder = await createBuilder(entry, edits);
  return builder.build(edits).finally(builder.dispose);
}

/** Returns the exports of `entry`, which must not import vitest. */
export async function loadMutant(entry: string, edit: Edit) {
  const module = { exports: {} };
  const run = compileFunction(await buildMutant(entry, [edit]), ['module', 'require']);
  run(module, createRequire(join(process.cwd(), entry)));
  return module.exports;
}
