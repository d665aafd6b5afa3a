// Builds the programs in dist/. Each is one CommonJS file, which starts twice as fast as a tree of modules
// and works through a symlink.
import { build } from 'esbuild';
import { spawnSync } from 'node:child_process';
import {
  chmod,
  copyFile,
  cp,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  writeFile,
} from 'node:fs/promises';
import { existsSync, rmSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { sourceCommit } from './core/packaging/source-commit.mjs';

/** Program name → source file. Guard, demo, bench, simulator, explorer and fuzzer are built beside, but are no bin entries. */
const programs = {
  geo: 'site/geo.ts',
  boothd: 'core/cli/booth/boothd.ts',
  booth: 'core/cli/booth/booth.ts',
  geostore: 'core/cli/booth/geostore.ts',
  'booth-keygen': 'core/cli/booth/booth-keygen.ts',
  'geobooth-site': 'site/main.ts',
  'geobooth-guard': 'site/guard/main.ts',
  'geobooth-look': 'site/look.ts',
  'geobooth-postgres': 'site/data/postgres/agent/main.ts',
  'geobooth-keeper': 'site/data/postgres/keeper/main.ts',
  'geobooth-drbd': 'site/data/drbd/keeper/main.ts',
  'geobooth-query': 'site/agent-queries/main.ts',
  'geobooth-forecast': 'site/simulation/main.ts',
  'geobooth-arbitrator': 'arbitrator/main.ts',
  'geobooth-unit': 'arbitrator/prepare-unit.ts',
  demo: 'test/demo/main.ts',
  bench: 'test/bench/main.ts',
  sim: 'test/simulation/program/main.ts',
  explore: 'test/simulation/explore/main.ts',
  fuzz: 'test/fuzz/main.ts',
};

/** What the lease threads of the daemons run. Each has a file of its own, because a thread keeps all of its file in memory. */
const threads = {
  'site-leases.cjs': 'site/leases.ts',
  'arbitrator-leases.cjs': 'arbitrator/leases.ts',
};

const { version } = JSON.parse(await readFile('package.json', 'utf8'));
const commit = sourceCommit('.');
const entryPoints = Object.entries(programs).map(([name, source]) => ({ in: source, out: name }));

/** These programs can become a daemon. Without the option, V8 keeps tens of megabytes in each thread for garbage that it has not collected yet. */
const daemons = ['boothd', 'booth', 'geobooth-site', 'geobooth-arbitrator', 'geobooth-drbd'];
const firstLineOf = (name) =>
  daemons.includes(name) ? '#!/usr/bin/env -S node --optimize-for-size' : '#!/usr/bin/env node';

/** Joined first, as behind a dynamic import each of its many modules would stay in memory, used or not. */
const joinedTypebox = {
  name: 'joined-typebox',
  setup: (building) => {
    building.onResolve({ filter: /^typebox(?:\/schema)?$/ }, () => ({
      path: 'typebox',
      namespace: 'joined',
    }));
    building.onLoad({ filter: /^/, namespace: 'joined' }, async () => {
      const contents =
        "export * from 'typebox/type'; export { Check, Compile } from 'typebox/schema';";
      const stdin = { contents, resolveDir: '.' };
      const { outputFiles } = await build({ stdin, bundle: true, format: 'esm', write: false });
      return { contents: outputFiles[0].text };
    });
  },
};

/**
 * What dynamic imports name, and the file that has it, which is loaded when it is first needed. A file has what
 * is needed together: all of it stays in memory.
 */
const laterFiles = {
  'geo-commands.cjs': /^(?:core\/cli\/geo|site\/data\/\w+\/commands)\//,
  'daemon-http.cjs': /^(?:core\/daemon\/http\/app|site\/data\/postgres\/server\/offer)\.ts$/,
  'http-client.cjs':
    /^(?:undici|core\/daemon\/alert\/post-webhook\.ts|core\/client\/witness\/http-store\.ts)$/,
};
/** By file: what the programs and the files before it import from there. */
const partsOf = new Map(Object.keys(laterFiles).map((file) => [file, new Set()]));

/** `own`: the file that is built; its parts import each other. */
const loadedLater = (own) => ({
  name: 'loaded-later',
  setup: (building) => {
    building.onResolve({ filter: /^/ }, ({ kind, namespace, path, resolveDir }) => {
      if (namespace === 'later') return { path, external: true };
      if (kind !== 'dynamic-import') return null;
      const part = path.startsWith('.') ? relative('.', join(resolveDir, path)) : path;
      const [file] = Object.entries(laterFiles).find(([, parts]) => parts.test(part)) ?? [];
      if (file === undefined || file === own) return null;
      partsOf.get(file).add(part);
      return { path: part, namespace: 'later', pluginData: file };
    });
    building.onLoad({ filter: /^/, namespace: 'later' }, ({ path, pluginData: file }) => ({
      contents: `module.exports = require('./${file}')('${path}');`,
    }));
  },
});

/** Gives a part by its name; a part runs when it is first asked for. */
const partsText = (file) =>
  `const parts = {${[...partsOf.get(file)]
    .sort()
    .map((part) => `'${part}': () => require('${part.endsWith('.ts') ? './' : ''}${part}')`)
    .join()}};
  module.exports = (part) => parts[part]();`;

// Built beside and swapped in at the end: a failed build leaves the programs that were there.
const target = process.env.GEOBOOTH_DIST ?? 'dist';
const outDir = `${target}.new-${process.pid}`;
await mkdir(outDir, { recursive: true });
process.on('exit', () => rmSync(outDir, { recursive: true, force: true }));
const settings = {
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'cjs',
  plugins: [joinedTypebox, loadedLater(null)],
  // `require` is synchronous, and faster than starting the loader of ES modules.
  supported: { 'dynamic-import': false },
  define: {
    GEOBOOTH_VERSION: JSON.stringify(version),
    GEOBOOTH_COMMIT: JSON.stringify(commit),
    // CommonJS has no `import.meta`. Only the demo and the bench use it, to find the scripts of the lab.
    'import.meta.dirname': JSON.stringify(resolve('test/lab')),
  },
  // Less to read and parse at every start; names stay, so that stack traces do.
  minifySyntax: true,
  minifyWhitespace: true,
  // Node prints the whole line in which a program crashes.
  lineLimit: 200,
  sourcemap: 'external',
  sourcesContent: false,
  legalComments: 'none',
  logLevel: 'warning',
  metafile: true,
};
/** Folders of the modules of others that a build has put into the programs. */
const modules = new Set();
const noteModules = ({ metafile }) => {
  for (const input of Object.keys(metafile.inputs))
    modules.add(/^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0]);
};
/** Writes the map of `file` for core/host/source-stack.ts, with paths that do not depend on this machine. */
async function finishMap(file, { builtAs = file, addedLines = 0 } = {}) {
  const built = join(outDir, `${builtAs}.map`);
  const map = JSON.parse(await readFile(built, 'utf8'));
  await rm(built);
  const sources = map.sources.map((source) =>
    source.includes(':') && !source.startsWith('.')
      ? source
      : relative('.', resolve(outDir, source)).replace(/^.*?(?=node_modules\/)/, ''),
  );
  const mappings = ';'.repeat(addedLines) + map.mappings;
  const finished = { ...map, sources, mappings, x_version: version, x_commit: commit };
  await writeFile(join(outDir, `${file}.map`), JSON.stringify(finished));
}
noteModules(
  await build({
    ...settings,
    entryPoints,
    inject: ['core/host/crash-trace.ts'],
    outdir: outDir,
  }),
);
for (const { out } of entryPoints) {
  const text = await readFile(join(outDir, `${out}.js`), 'utf8');
  await writeFile(join(outDir, out), `${firstLineOf(out)}\n${text}`, { mode: 0o755 });
  await rm(join(outDir, `${out}.js`));
  await finishMap(out, { builtAs: `${out}.js`, addedLines: 1 });
}
// The tools of developers are not shipped, so their maps are not either.
const tools = Object.keys(programs).filter((name) => programs[name].startsWith('test/'));
await writeFile(
  join(outDir, '.npmignore'),
  tools.flatMap((name) => [`/${name}\n`, `/${name}.map\n`]).join(''),
);
for (const [file, source] of Object.entries(threads)) {
  const [inject, outfile] = [['core/host/crash-trace.ts'], join(outDir, file)];
  noteModules(await build({ ...settings, entryPoints: [source], inject, outfile }));
  await finishMap(file);
}
for (const file of partsOf.keys()) {
  const plugins = [loadedLater(file)];
  const stdin = { contents: partsText(file), resolveDir: '.', sourcefile: file };
  noteModules(await build({ ...settings, plugins, stdin, outfile: join(outDir, file) }));
  await finishMap(file);
}
const pageBuild = await build({
  entryPoints: ['app.tsx', 'page.css'].map((file) => ({ in: `core/page/${file}`, out: 'page' })),
  outdir: join(outDir, 'page'),
  bundle: true,
  format: 'esm',
  target: 'es2022',
  tsconfigRaw: {
    compilerOptions: { jsx: 'react', jsxFactory: 'h', jsxFragmentFactory: 'Fragment' },
  },
  inject: ['core/page/jsx-factory.ts'],
  charset: 'utf8',
  minify: true,
  legalComments: 'none',
  logLevel: 'warning',
  metafile: true,
});
noteModules(pageBuild);
for (const file of ['page.html', 'icon.svg'])
  await copyFile(join('core/page', file), join(outDir, 'page', file));
const writer = join(outDir, 'manual-writer.js');
await build({
  ...settings,
  entryPoints: ['site/write-manual-pages.ts'],
  outfile: writer,
  sourcemap: false,
});
const written = spawnSync(process.execPath, [writer, join(outDir, 'man')], { timeout: 60_000 });
if (written.status !== 0) throw new Error(`no manual pages: ${written.stderr}`);
await rm(writer);
const licences = [...modules]
  .filter(Boolean)
  .sort()
  .map(async (folder) => {
    const file = (await readdir(folder)).find((name) => /^licen[cs]e/i.test(name));
    const text =
      file === undefined ? 'see its package' : await readFile(join(folder, file), 'utf8');
    return `${folder.replace(/^.*node_modules\//, '')}\n\n${text.trim()}\n`;
  });
const line = `\n${'-'.repeat(72)}\n\n`;
await writeFile(join(outDir, 'licenses-of-modules.txt'), (await Promise.all(licences)).join(line));
await writeFile(join(outDir, 'package.json'), '{ "type": "commonjs" }\n');
// Links to files become files.
for (const source of [
  'site/agents',
  'site/agent-tools',
  'site/handlers',
  'core/packaging/alerts',
]) {
  const folder = basename(source);
  if (!existsSync(source)) continue;
  await mkdir(join(outDir, folder), { recursive: true });
  for (const name of await readdir(source)) {
    if (name.includes('.')) continue;
    await copyFile(join(source, name), join(outDir, folder, name));
    await chmod(join(outDir, folder, name), 0o755);
  }
}
for (const folder of ['units', 'monitoring'])
  await cp(join('core/packaging', folder), join(outDir, folder), { recursive: true });
// Two renames: programs that are started meanwhile, a guard for instance, are there.
const old = `${target}.old-${process.pid}`;
if (existsSync(target)) await rename(target, old);
await rename(outDir, target);
await rm(old, { recursive: true, force: true });
