// npm run package [-- deb|rpm|image] [-- all|amd64|arm64] [-- --node-archive=FILE]: builds the packages. That for `all`
// architectures uses the Node of the distribution; the others have a Node of their own.
// A list of places (contents.mjs) becomes a tree, and each format packs that tree. Two builds are byte-identical.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { contents } from './contents.mjs';
import { deb } from './deb.mjs';
import { packImage } from './image.mjs';
import { rpm } from './rpm.mjs';
import { isInstalled, missingTools } from './tools.mjs';

const calledIn = process.cwd();
process.chdir(join(import.meta.dirname, '../../..'));
const { version: nodeVersion, sha256 } = JSON.parse(
  readFileSync('core/packaging/package/node.json', 'utf8'),
);
const formats = { deb, rpm, image: null };
const machines = { all: null, amd64: 'x64', arm64: 'arm64' };
const { values: options, positionals: only } = parseArgs({
  allowPositionals: true,
  // `quick` is for tests: it packs the Node that runs this script, without compression.
  // `set-up` builds the programs first, once all tools are known to be there.
  options: {
    quick: { type: 'boolean' },
    'set-up': { type: 'boolean' },
    'node-archive': { type: 'string' },
  },
});
const chosen = (all) =>
  Object.keys(all).filter((name) => !only.some((word) => word in all) || only.includes(name));
const unknown = only.filter((word) => !(word in formats) && !(word in machines));
if (unknown.length > 0)
  fail(`unknown: ${unknown.join(' ')}; use deb, rpm, image, all, amd64, arm64`);
if (only.includes('image') && (only.includes('all') || options['node-archive'] !== undefined))
  fail("an image has Debian's Node, and is for amd64 or arm64");
const isQuick = options.quick === true;

const hasOwnNode = chosen(machines).some((arch) => arch !== 'all');
const missing = missingTools({
  // An image that was not asked for by name is skipped without mmdebstrap.
  formats: chosen(formats).filter((format) => format !== 'image' || only.includes('image')),
  archive: options['node-archive'],
  fetchesNode: hasOwnNode && !isQuick && chosen(formats).some((format) => format !== 'image'),
  asksGit: process.env.SOURCE_DATE_EPOCH === undefined,
});
for (const message of missing) say(message);
if (missing.length > 0)
  fail(
    'nothing was built; install these tools, or name fewer formats, as in: npm run package -- deb',
  );
if (process.env.SOURCE_DATE_EPOCH === undefined && !existsSync('.git'))
  fail(
    'the date of the sources is unknown, because they are not a Git clone; set SOURCE_DATE_EPOCH to it, in seconds since 1970',
  );
if (options['set-up'] === true) run(process.execPath, ['.ci/set-up.mjs', '--quiet']);

process.umask(0o022);
const out = resolve(process.env.GEOBOOTH_PACKAGES ?? 'dist-packages');
const dist = resolve(process.env.GEOBOOTH_DIST ?? 'dist');
const work = join(out, 'work');
const epoch = process.env.SOURCE_DATE_EPOCH ?? run('git', ['log', '-1', '--format=%ct']).trim();
process.env.SOURCE_DATE_EPOCH = epoch;
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const stamp = new Date(epoch * 1000).toISOString().replaceAll(/\D/g, '').slice(0, 12);

const official = options['node-archive'] === undefined ? null : unpackNode(options['node-archive']);

for (const arch of official === null ? chosen(machines) : [official.arch]) {
  for (const format of chosen(formats)) {
    if (format === 'image' && !isImageWanted(arch)) continue;
    const tree = join(work, `${format}-${arch}`);
    const about = { arch, tree, out, isQuick, epoch, version: `${version}+${stamp}` };
    const place = format === 'image' ? packImage(about, { dist, run }) : packPackage(format, about);
    say(`${place}: ${(statSync(place).size / 1e6).toFixed(1)} MB`);
  }
}

function isImageWanted(arch) {
  if (arch === 'all' || official !== null) return false;
  const hasTool = isInstalled('mmdebstrap');
  if (!hasTool) say(`no image for ${arch}, because mmdebstrap is not installed`);
  return hasTool;
}

/** Returns the path of the package. */
function packPackage(format, about) {
  const { node, licence } = official ?? nodeFor(machines[about.arch]);
  const runProgram = (name, args) => run(process.execPath, [join(dist, name), ...args]);
  const { texts, pack } = formats[format];
  const listed = contents({ dist, node, licence, run: runProgram, format, texts: texts(about) });
  const sizeBytes = plant(about.tree, listed);
  return pack(about, { places: listed.map(([name]) => name), sizeBytes, run });
}

/** Makes the tree; gives the bytes in it. */
function plant(tree, listed) {
  let sizeBytes = 0;
  rmSync(tree, { recursive: true, force: true });
  for (const [place, { from, text, link, mode }] of listed) {
    const path = join(tree, place);
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    if (link !== undefined) symlinkSync(link, path);
    else if (from !== undefined) copyFileSync(from, path);
    else writeFileSync(path, text);
    if (mode !== undefined) chmodSync(path, mode);
    sizeBytes += lstatSync(path).size;
  }
  return sizeBytes;
}

function nodeFor(machine) {
  if (machine === null) return { node: null, licence: null };
  return isQuick ? { node: process.execPath, licence: 'LICENSE' } : fetchNode(machine);
}

/** Takes Node from an archive of the Node project, which the operator has downloaded and verified. */
function unpackNode(given) {
  const archive = resolve(process.env.INIT_CWD ?? calledIn, given);
  const [, name, major, machine] =
    /^(node-v(\d+)\.\d+\.\d+-linux-(x64|arm64))\.tar\.[gx]z$/.exec(basename(archive)) ?? [];
  if (name === undefined || Number(major) < 20)
    fail(
      `${archive} is not an archive of Node 20 or newer for Linux, such as node-v${nodeVersion}-linux-x64.tar.xz`,
    );
  if (!existsSync(archive)) fail(`${archive} does not exist`);
  const arch = Object.keys(machines).find((one) => machines[one] === machine);
  if (!chosen(machines).includes(arch))
    fail(`${archive} has a Node for ${arch}: name that architecture, or none`);
  const [node, licence] = ['bin/node', 'LICENSE'].map((file) => `${name}/${file}`);
  mkdirSync(work, { recursive: true });
  run('tar', ['xf', archive, '--no-same-owner', '-C', work, node, licence]);
  say(`using ${basename(archive)}, which has SHA-256 ${sha256Of(archive)}`);
  return { arch, node: join(work, node), licence: join(work, licence) };
}

function sha256Of(path) {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}

/** Takes Node from a third party's package on npm; its checksum must be the one that is written down. */
function fetchNode(machine) {
  const folder = resolve('node_modules/.cache/geobooth-node', `${nodeVersion}-${machine}`);
  const [node, licence] = ['node', 'LICENSE'].map((name) => join(folder, name));
  if (!existsSync(node)) {
    mkdirSync(folder, { recursive: true });
    say(`fetching Node ${nodeVersion} for ${machine}`);
    const name = `node-linux-${machine}@${nodeVersion}`;
    const archive = run('npm', ['pack', '--silent', '--pack-destination', folder, name]).trim();
    run('tar', ['xzf', join(folder, archive), '-C', folder, 'package/bin/node', 'package/LICENSE']);
    renameSync(join(folder, 'package/LICENSE'), licence);
    renameSync(join(folder, 'package/bin/node'), node);
    rmSync(join(folder, archive));
  }
  const found = sha256Of(node);
  if (found !== sha256[machine])
    fail(
      `${node} has SHA-256 ${found}, but core/packaging/package/node.json names ${sha256[machine]}: delete it, and do not use it`,
    );
  return { node, licence };
}

function run(command, args, options = {}) {
  const { error, status, signal, stdout } = spawnSync(command, args, {
    encoding: 'utf8',
    maxBuffer: 1 << 26,
    stdio: ['ignore', 'pipe', 'inherit'],
    ...options,
  });
  if (status !== 0)
    fail(
      `${command} ${args.join(' ')} failed: ${error?.message ?? signal ?? `exit code ${status}`}`,
    );
  return stdout;
}

function say(message) {
  console.error(`package: ${message}`);
}

function fail(message) {
  say(message);
  process.exit(1);
}
