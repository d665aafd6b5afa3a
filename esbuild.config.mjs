// Builds the programs in dist/, each of one CommonJS text: that starts twice as fast as a tree of
// modules, and works through a symlink from anywhere.
import { build } from 'esbuild';
import { spawnSync } from 'node:child_process';
import {
  chmod,
  copyFile,
  cp,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  writeFile,
} from 'node:fs/promises';
import { existsSync, rmSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';

/** Program name → source file. Guard, demo, bench, simulator, explorer and fuzzer are built beside, but are no bin entries. */
const programs = {
  geo: 'core/cli/geo/geo.ts',
  boothd: 'core/cli/booth/boothd.ts',
  booth: 'core/cli/booth/booth.ts',
  geostore: 'core/cli/booth/geostore.ts',
  'booth-keygen': 'core/cli/booth/booth-keygen.ts',
  'geobooth-site': 'site/main.ts',
  'geobooth-guard': 'site/guard/main.ts',
  'geobooth-look': 'site/look.ts',
  'geobooth-forecast': 'site/simulation/main.ts',
  'geobooth-arbitrator': 'arbitrator/main.ts',
  demo: 'test/demo/main.ts',
  bench: 'test/bench/main.ts',
  sim: 'test/simulation/program/main.ts',
  explore: 'test/simulation/explore/main.ts',
  fuzz: 'test/fuzz/main.ts',
};

const { version } = JSON.parse(await readFile('package.json', 'utf8'));
const entryPoints = Object.entries(programs)
  .filter(([, source]) => existsSync(source))
  .map(([name, source]) => ({ in: source, out: name }));

/**
 * A bundle has no `import.meta.dirname`. What the bench takes from the lab runs from this repository
 * only, so it is told its source's folder.
 */
const labFolders = {
  name: 'lab-folders',
  setup: (building) => {
    building.onLoad(
      { filter: /[\\/]test[\\/](lab|support)[\\/][^\\/]+\.ts$/ },
      async ({ path }) => {
        const text = await readFile(path, 'utf8');
        const contents = text.replaceAll('import.meta.dirname', JSON.stringify(dirname(path)));
        return { contents, loader: 'ts' };
      },
    );
  },
};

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
  'geo-commands.cjs': /^core\/cli\/geo\//,
  'daemon-http.cjs': /^core\/daemon\/http\/app\.ts$/,
  'http-client.cjs': /^(?:undici|core\/daemon\/alert\/post-webhook\.ts)$/,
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

/**
 * What a run calls that shall start fast; its compiled functions go with the programs. Reading,
 * parsing and compiling anew what never changes is a third of the time such a command takes.
 */
const usualRuns = (ring, folder) => [
  ['geo', '--help'],
  ['geo', 'status', '-c', ring, '--state-dir', folder],
  ['booth', 'list', '-c', ring, '-s', '127.0.0.1'],
  ['boothd', 'list', '-c', ring, '-s', '127.0.0.1'],
  ['geostore', 'list', '-c', ring, '-s', '127.0.0.1', 'ticket'],
  // Daemons have loaded everything when they find no place for their state, and end.
  ['geobooth-site', '-S', '-c', ring, '--state-dir', '/dev/null/state', '--self', '127.0.0.1'],
  [
    'geobooth-arbitrator',
    '-S',
    '-c',
    ring,
    '--state-dir',
    '/dev/null/state',
    '--self',
    '127.0.0.3',
  ],
];

/** Nobody listens there: a usual run ends with a refused connection. */
const deadRing = (key) =>
  `port = 1\nauthfile = ${key}\nsite = 127.0.0.1\nsite = 127.0.0.2\narbitrator = 127.0.0.3\nticket = "ticket"\n`;

/** What runs the programs later: this Node, or the one of a package, with an emulator before it where needed. */
const [nodeProgram, ...nodeWords] = (process.env.GEOBOOTH_NODE ?? process.execPath).split(' ');
const runNode = (args) =>
  spawnSync(nodeProgram, [...nodeWords, ...args], {
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: 120_000,
  }).stdout;

/** Otherwise the order in V8's tables changes with each run, and two builds differ. */
const SAME_EACH_TIME = ['--hash-seed=1', '--random-seed=1', '--single-threaded'];
/** Where a cache has the hash of V8's flags. V8 refuses other flags than its own, though they concern no compiled function. */
const [FLAGS_AT, FLAGS_END] = [12, 16];

/**
 * Puts a short start in place of each program, which runs its text with V8's code cache. Node's own cache
 * (`module.enableCompileCache`) has a folder for each user, so a package cannot bring it, and Node 20 has none.
 */
async function addCodeCaches(names) {
  const code = join(outDir, 'code');
  await mkdir(code);
  for (const name of names) {
    const text = (await readFile(join(outDir, name), 'utf8')).replace(/^#!.*\n/, '');
    if (/[^\0-\x7f]/.test(text))
      throw new Error(`${name}: write \\u for what is not ASCII: it doubles the text in memory`);
    await writeFile(join(code, `${name}.txt`), wrapped(text), 'latin1');
    await writeFile(join(code, `${name}.cache`), '');
    await writeFile(join(outDir, name), starter(name, KEEP_CACHE));
  }
  const folder = await mkdtemp(join(outDir, 'warm-'));
  const ring = join(folder, 'ring.conf');
  const key = resolve(folder, 'ring.key');
  await writeFile(key, 'for no ring', { mode: 0o600 });
  await writeFile(ring, deadRing(key));
  for (const [name, ...args] of usualRuns(ring, folder))
    runNode([...SAME_EACH_TIME, join(outDir, name), ...args]);
  for (const [file, parts] of partsOf) {
    const load = [...parts].map((part) => `file('${part}');`).join(' ');
    if (file !== 'geo-commands.cjs')
      runNode([
        ...SAME_EACH_TIME,
        '-e',
        `const file = require('${resolve(outDir, file)}'); ${load}`,
      ]);
  }
  await rm(folder, { recursive: true });
  for (const name of names) await writeFile(join(outDir, name), starter(name));
}

const wrapped = (text) => `(function(exports,require,module,__filename,__dirname){${text}\n})`;

/**
 * Another Node than the build's refuses the cache, and compiles the text as ever. Both files pass through memory that is
 * not from `malloc`: once glibc has freed a block of 1.5 MB, it keeps 3 MB of unused memory for each thread.
 */
const starter = (name, before = '') => `#!/usr/bin/env node
'use strict';
const { closeSync, fstatSync, openSync, readSync } = require('node:fs');
const { Script } = require('node:vm');
const code = \`\${__dirname}/code/${name}\`;
const withBytes = (path, use) => {
  const file = openSync(path);
  const { size } = fstatSync(file);
  const bytes = Buffer.from(new ArrayBuffer(size, { maxByteLength: size }), 0, size);
  for (let at = 0, count = 1; at < size && count > 0; at += count) count = readSync(file, bytes, at, size - at);
  closeSync(file);
  const made = use(bytes);
  bytes.buffer.resize(0);
  return made;
};
const text = withBytes(\`\${code}.txt\`, (bytes) => bytes.toString('latin1'));
const program = withBytes(\`\${code}.cache\`, (cachedData) => {
  new Script('').createCachedData().copy(cachedData, ${FLAGS_AT}, ${FLAGS_AT}, ${FLAGS_END});
  return new Script(text, { filename: '${name}', cachedData });
});
${before}program.runInThisContext()(exports, require, module, __filename, __dirname);
`;

/** A later run adds what it has compiled. */
const KEEP_CACHE = `process.on('exit', () => {
  require('node:fs').writeFileSync(\`\${code}.cache\`, program.createCachedData());
});
`;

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
  plugins: [labFolders, joinedTypebox, loadedLater(null)],
  // A program that comes with its code cache can only require.
  supported: { 'dynamic-import': false },
  define: { GEOBOOTH_VERSION: JSON.stringify(version) },
  // Less to read and parse at every start; names stay, so that stack traces do.
  minifySyntax: true,
  minifyWhitespace: true,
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
noteModules(
  await build({
    ...settings,
    entryPoints,
    outdir: outDir,
    outExtension: { '.js': '.js' },
    banner: { js: '#!/usr/bin/env node' },
  }),
);
for (const { out } of entryPoints) {
  await rename(join(outDir, `${out}.js`), join(outDir, out));
  await chmod(join(outDir, out), 0o755);
}
for (const file of partsOf.keys()) {
  const plugins = [labFolders, loadedLater(file)];
  const stdin = { contents: partsText(file), resolveDir: '.', sourcefile: file };
  noteModules(await build({ ...settings, plugins, stdin, outfile: join(outDir, file) }));
}
await addCodeCaches([...new Set(usualRuns('', '').map(([name]) => name)), ...partsOf.keys()]);
const pageBuild = await build({
  entryPoints: { page: 'core/page/app.tsx' },
  outdir: join(outDir, 'page'),
  bundle: true,
  format: 'esm',
  target: 'es2022',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  minify: true,
  legalComments: 'none',
  logLevel: 'warning',
  metafile: true,
});
noteModules(pageBuild);
for (const file of ['page.html', 'page.css', 'icon.svg'])
  await copyFile(join('core/page', file), join(outDir, 'page', file));
const writer = join(outDir, 'manual-writer.js');
await build({
  ...settings,
  entryPoints: ['core/cli/geo/manual/write-manual-pages.ts'],
  outfile: writer,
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
