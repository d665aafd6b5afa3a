// npm run package [-- deb|rpm|image] [-- all|amd64|arm64] [-- --official-node|--node-archive=FILE]: builds the packages.
// That for `all` architectures uses the Node of the distribution; the others have a Node of their own (runtime.mjs).
// A list of places (contents.mjs) becomes a tree, and each format packs that tree. Two builds are byte-identical.
import {
  chmodSync,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { contents } from './contents.mjs';
import { deb } from './deb.mjs';
import { packImage } from './image.mjs';
import { rpm } from './rpm.mjs';
import { architectureOf, pinnedRuntime, runtimeOfArchive, sourceOf } from './runtime.mjs';
import { fail, isInstalled, missingTools, run, say } from './tools.mjs';

const calledIn = process.cwd();
process.chdir(join(import.meta.dirname, '../../..'));
const formats = { deb, rpm, image: null };
const machines = { all: null, amd64: null, arm64: null };
const { values: options, positionals: only } = parseArgs({
  allowPositionals: true,
  // `quick` is for tests: it packs without compression.
  // `set-up` builds the programs first, once all tools are known to be there.
  options: {
    quick: { type: 'boolean' },
    'set-up': { type: 'boolean' },
    'official-node': { type: 'boolean' },
    'node-archive': { type: 'string' },
  },
});
const chosen = (all) =>
  Object.keys(all).filter((name) => !only.some((word) => word in all) || only.includes(name));
const unknown = only.filter((word) => !(word in formats) && !(word in machines));
if (unknown.length > 0)
  fail(`unknown: ${unknown.join(' ')}; use deb, rpm, image, all, amd64, arm64`);
if (only.includes('image') && only.includes('all'))
  fail('an image has its own Node, and is for amd64 or arm64');

const isQuick = options.quick === true;

const isOfficial = options['official-node'] === true;
const archive =
  options['node-archive'] === undefined
    ? null
    : resolve(process.env.INIT_CWD ?? calledIn, options['node-archive']);
const missing = missingTools({
  // An image that was not asked for by name is skipped without mmdebstrap.
  formats: chosen(formats).filter((format) => format !== 'image' || only.includes('image')),
  archive,
  nodeSources: chosen(machines)
    .filter((arch) => arch !== 'all' && archive === null)
    .map((arch) => sourceOf(arch, { isOfficial })),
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

for (const arch of archive === null ? chosen(machines) : [architectureOfArchive()]) {
  const runtime = runtimeFor(arch);
  for (const format of chosen(formats)) {
    if (format === 'image' && !isImageWanted(arch)) continue;
    const tree = join(work, `${format}-${arch}`);
    const about = { arch, runtime, tree, out, isQuick, epoch, version: `${version}+${stamp}` };
    const place = format === 'image' ? packImage(about, { dist, run }) : packPackage(format, about);
    say(`${place}: ${(statSync(place).size / 1e6).toFixed(1)} MB`);
  }
}

function isImageWanted(arch) {
  if (arch === 'all') return false;
  const hasTool = isInstalled('mmdebstrap');
  if (!hasTool) say(`no image for ${arch}, because mmdebstrap is not installed`);
  return hasTool;
}

/** Returns the path of the package. */
function packPackage(format, about) {
  const runProgram = (name, args) => run(process.execPath, [join(dist, name), ...args]);
  const { texts, pack } = formats[format];
  const { runtime } = about;
  const listed = contents({ dist, runtime, run: runProgram, format, texts: texts(about) });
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

/** null: the package uses the Node of the distribution. */
function runtimeFor(arch) {
  if (archive !== null) return runtimeOfArchive(archive, join(work, 'node'));
  return arch === 'all' ? null : pinnedRuntime(arch, { isOfficial });
}

function architectureOfArchive() {
  const arch = architectureOf(archive);
  if (!chosen(machines).includes(arch))
    fail(`${archive} has a Node for ${arch}: name that architecture, or none`);
  return arch;
}
