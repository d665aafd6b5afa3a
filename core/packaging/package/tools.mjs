// Runs the programs that a build of packages needs, and finds out which of them are not installed.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

/** Debian's packages for the tools whose package has another name. */
const packages = { 'dpkg-deb': 'dpkg', rpmbuild: 'rpm', xz: 'xz-utils' };
const fetchers = { 'conda-forge': ['micromamba'], 'nodejs.org': ['curl', 'tar', 'gzip'] };
const packers = { deb: ['dpkg-deb'], rpm: ['rpmbuild'], image: ['mmdebstrap', 'tar', 'gzip'] };

export const isInstalled = (tool) =>
  spawnSync(tool, ['--version'], { stdio: 'ignore', timeout: 60_000 }).error === undefined;

/** Returns one message for each missing tool. `archive` is the value of `--node-archive`. */
export function missingTools({ formats, archive, nodeSources, asksGit }) {
  const needs = formats.map((format) => [`to build the ${format}`, packers[format]]);
  if (archive !== null)
    needs.push(['to unpack Node', ['tar', archive.endsWith('.xz') ? 'xz' : 'gzip']]);
  for (const source of nodeSources) needs.push([`to fetch Node from ${source}`, fetchers[source]]);
  if (asksGit) needs.push(['to read the date of the commit', ['git']]);
  const purposes = new Map(needs.flatMap(([why, tools]) => tools.map((tool) => [tool, why])));
  return [...purposes]
    .filter(([tool]) => !isInstalled(tool))
    .map(([tool, why]) => `${tool} is missing, and is needed ${why}; ${remedyFor(tool)}`);
}

const remedyFor = (tool) =>
  tool === 'micromamba'
    ? 'install it (https://mamba.readthedocs.io), or take Node from nodejs.org with --official-node'
    : `on Debian: apt install ${packages[tool] ?? tool}`;

export const sha256Of = (path) => createHash('sha256').update(readFileSync(path)).digest('hex');

export function run(command, args) {
  const { error, status, signal, stdout } = spawnSync(command, args, {
    encoding: 'utf8',
    maxBuffer: 1 << 26,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0)
    fail(
      `${command} ${args.join(' ')} failed: ${error?.message ?? signal ?? `exit code ${status}`}`,
    );
  return stdout;
}

export function say(message) {
  console.error(`package: ${message}`);
}

export function fail(message) {
  say(message);
  process.exit(1);
}
