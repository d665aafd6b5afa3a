// Brings a fresh clone to the point where tests and programs run: dependencies as locked, programs
// built. Needs nothing but Node 20 and npm. Does only what is not done yet.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sourceCommit } from '../core/packaging/source-commit.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const isQuiet = process.argv.includes('--quiet');
const nodeMajor = Number(process.versions.node.split('.')[0]);
if (nodeMajor < 20) {
  console.error(
    `geobooth needs Node 20 or newer, this is ${process.version}: install a newer Node`,
  );
  process.exit(1);
}

function run(what, command, args) {
  if (!isQuiet || process.stderr.isTTY) console.error(`set-up: ${what}`);
  const done = spawnSync(command, args, { cwd: root, stdio: ['ignore', 2, 2] });
  if (done.status === 0) return;
  console.error(
    `set-up: ${command} ${args.join(' ')} failed${done.error ? `: ${done.error.message}` : ''}`,
  );
  process.exit(1);
}

const lockDigest = createHash('sha256')
  .update(readFileSync(join(root, 'package-lock.json')))
  .digest('hex');
const stamp = join(root, 'node_modules', '.geobooth-lock-digest');
// npm runs this with --installed after it has installed the dependencies: for `npm pack`, or for a git URL.
const isInstalled =
  process.argv.includes('--installed') && existsSync(join(root, 'node_modules', 'esbuild'));
if (process.env.npm_config_global === 'true') {
  // For a git URL, npm passes --global on to its clone: instead of the dependencies it installs a link to the clone,
  // in the place of the folder into which it will then unpack the programs.
  const { name } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const place = join(process.env.npm_config_global_prefix, 'lib', 'node_modules', name);
  if (lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()) {
    rmSync(place);
    mkdirSync(place);
  }
  delete process.env.npm_config_global;
}
if (!isInstalled && (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== lockDigest)) {
  const quietly = ['--no-audit', '--no-fund', '--loglevel=error'];
  // Of the scripts only ours would do much: it is this one.
  run('installing dependencies (npm ci)', 'npm', ['ci', '--ignore-scripts', ...quietly]);
  writeFileSync(stamp, lockDigest);
}

/** Of all that dist/ is made of; programs for these sources only know this Node and this folder. */
function digestOfSources() {
  const digest = createHash('sha256').update(
    [process.version, root, lockDigest, sourceCommit(root)].join('\n'),
  );
  const files = ['core', 'site', 'arbitrator', 'test'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => !entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name)),
  );
  const others = ['package.json', 'esbuild.config.mjs'].map((file) => join(root, file));
  for (const path of [...others, ...files.sort()]) {
    if (existsSync(path)) digest.update(`\n${path}\n`).update(readFileSync(path));
  }
  return digest.digest('hex');
}

// Every build writes this file anew, without the digest: what was built by hand is built again.
const manifest = resolve(root, process.env.GEOBOOTH_DIST ?? 'dist', 'package.json');
const sources = digestOfSources();
const built = existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')) : {};
if (built.sources !== sources) {
  run('building dist/', process.execPath, ['esbuild.config.mjs']);
  writeFileSync(manifest, `${JSON.stringify({ type: 'commonjs', sources })}\n`);
}
