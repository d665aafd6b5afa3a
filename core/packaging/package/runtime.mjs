// Fetches the Node that the packages, the image and the tests run, as node.json pins it.
// A runtime is a folder with the program `node`, the libraries that it needs in `lib/`, and their licences in `LICENSE`.
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { filesIn, HOME } from './contents.mjs';
import { fail, run, say, sha256Of } from './tools.mjs';

const PIN = 'core/packaging/package/node.json';
const ROOT = join(import.meta.dirname, '../../..');
const CACHE = join(ROOT, 'node_modules/.cache/geobooth-node');
const MACHINES = { amd64: 'x64', arm64: 'arm64' };

const pin = JSON.parse(readFileSync(join(ROOT, PIN), 'utf8'));

export const sourceOf = (arch, { isOfficial = false } = {}) =>
  !isOfficial && arch in pin.condaForge ? 'conda-forge' : 'nodejs.org';

/** Makes `folder` the pinned runtime for `arch`, and returns it. What was fetched before is verified again. */
export function pinnedRuntime(arch, { isOfficial, folder } = {}) {
  const source = sourceOf(arch, { isOfficial });
  const place = folder ?? join(CACHE, `${source}-${arch}`);
  if (source === 'conda-forge') installFromConda(pin.condaForge[arch], place);
  else unpackArchive(download(arch), place);
  return place;
}

/** The checksum of the list that `sha256sum` prints for all files of a folder, in the order of their names. */
function checksumOf(folder) {
  const lines = filesIn(folder).map((name) => `${sha256Of(join(folder, name))}  ${name}\n`);
  return createHash('sha256').update(lines.join('')).digest('hex');
}

/** Fills a new folder and then renames it, so that an interrupted build leaves no incomplete runtime. */
function replaceFolder(folder, fill) {
  const made = `${folder}.new-${process.pid}`;
  process.once('exit', () => rmSync(made, { recursive: true, force: true }));
  mkdirSync(made, { recursive: true });
  fill(made);
  rmSync(folder, { recursive: true, force: true });
  renameSync(made, folder);
}

function installFromConda({ platform, packages, sha256 }, folder) {
  const isInstalled = () => existsSync(folder) && checksumOf(folder) === sha256;
  if (isInstalled()) return;
  say(`fetching Node ${pin.version} from conda-forge`);
  replaceFolder(folder, (made) => {
    const prefix = join(made, 'conda');
    const only = ['--no-deps', '--override-channels', '--channel', 'conda-forge'];
    // OpenSSL loads its configuration and modules from the prefix, which therefore must be a folder that only root can write.
    const places = ['--platform', platform, '--prefix', prefix, '--relocate-prefix', HOME];
    run('micromamba', ['create', '--quiet', '--yes', ...only, ...places, ...Object.keys(packages)]);
    for (const name of Object.values(packages).flat()) {
      const path = join(made, name.replace(/^bin\//, ''));
      mkdirSync(dirname(path), { recursive: true });
      copyFileSync(join(prefix, name), path);
      chmodSync(path, name === 'bin/node' ? 0o755 : 0o644);
    }
    const licences = Object.keys(packages).map((spec) => licenceOf(prefix, spec));
    writeFileSync(join(made, 'LICENSE'), licences.join(''));
    rmSync(prefix, { recursive: true });
    const found = checksumOf(made);
    if (found !== sha256)
      fail(`the files from conda-forge have SHA-256 ${found}, but ${PIN} names ${sha256}`);
  });
}

function licenceOf(prefix, spec) {
  const record = join(prefix, 'conda-meta', `${spec.replaceAll('=', '-')}.json`);
  const { name, version, license, extracted_package_dir } = JSON.parse(
    readFileSync(record, 'utf8'),
  );
  const texts = ['info/licenses', 'share/licenses']
    .map((folder) => join(extracted_package_dir, folder))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => filesIn(folder).map((file) => readFileSync(join(folder, file), 'utf8')));
  return `\n${'-'.repeat(72)}\n\n${name} ${version} from conda-forge (${license})\n\n${texts.join('\n')}`;
}

const archiveName = (arch) => `node-v${pin.version}-linux-${MACHINES[arch]}.tar.gz`;

function verify(path, arch) {
  const found = sha256Of(path);
  if (found !== pin.official[arch])
    fail(`${path} has SHA-256 ${found}, but ${PIN} names ${pin.official[arch]}; do not use it`);
}

/** Returns the path of the Node project's archive. */
function download(arch) {
  const path = join(CACHE, archiveName(arch));
  if (existsSync(path) && sha256Of(path) === pin.official[arch]) return path;
  const mirror = process.env.NODEJS_ORG_MIRROR ?? 'https://nodejs.org/dist';
  const url = `${mirror}/v${pin.version}/${archiveName(arch)}`;
  const part = `${path}.part`;
  say(`fetching ${url}`);
  mkdirSync(CACHE, { recursive: true });
  process.once('exit', () => rmSync(part, { force: true }));
  const limits = ['--max-time', '1800', '--max-filesize', String(1 << 28)];
  run('curl', ['--fail', '--silent', '--show-error', '--location', ...limits, '-o', part, url]);
  verify(part, arch);
  renameSync(part, path);
  return path;
}

function unpackArchive(archive, folder) {
  const name = basename(archive).replace(/\.tar\..z$/, '');
  replaceFolder(folder, (made) => {
    const members = [`${name}/bin/node`, `${name}/LICENSE`];
    run('tar', ['xf', archive, '--no-same-owner', '--transform=s,.*/,,', '-C', made, ...members]);
    chmodSync(join(made, 'node'), 0o755);
  });
}

/** The architecture of an archive of the Node project. Fails if the file is no such archive. */
export function architectureOf(archive) {
  const [, major, machine] =
    /^node-v(\d+)\.\d+\.\d+-linux-(x64|arm64)\.tar\.[gx]z$/.exec(basename(archive)) ?? [];
  if (major === undefined || Number(major) < 20)
    fail(
      `${archive} is not an archive of Node 20 or newer for Linux, such as ${archiveName('amd64')}`,
    );
  if (!existsSync(archive)) fail(`${archive} does not exist`);
  return Object.keys(MACHINES).find((arch) => MACHINES[arch] === machine);
}

/** Makes `folder` the runtime of an archive that the operator has downloaded and verified, and returns it. */
export function runtimeOfArchive(archive, folder) {
  const arch = architectureOf(archive);
  if (basename(archive) === archiveName(arch)) verify(archive, arch);
  say(`using ${basename(archive)}, which has SHA-256 ${sha256Of(archive)}`);
  unpackArchive(archive, folder);
  return folder;
}
