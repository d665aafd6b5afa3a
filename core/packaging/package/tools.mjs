// Finds out which programs a build of packages needs, and which of them are not installed.
import { spawnSync } from 'node:child_process';

/** Debian's packages for the tools whose package has another name. */
const packages = { 'dpkg-deb': 'dpkg', rpmbuild: 'rpm', xz: 'xz-utils' };
const packers = { deb: ['dpkg-deb'], rpm: ['rpmbuild'], image: ['mmdebstrap', 'tar', 'gzip'] };

export const isInstalled = (tool) =>
  spawnSync(tool, ['--version'], { stdio: 'ignore', timeout: 60_000 }).error === undefined;

/** Returns one message for each missing tool. `archive` is the value of `--node-archive`. */
export function missingTools({ formats, archive, fetchesNode, asksGit }) {
  const needs = formats.map((format) => [`to build the ${format}`, packers[format]]);
  if (archive !== undefined)
    needs.push(['to unpack Node', ['tar', archive.endsWith('.xz') ? 'xz' : 'gzip']]);
  else if (fetchesNode) needs.push(['to fetch Node', ['npm', 'tar', 'gzip']]);
  if (asksGit) needs.push(['to read the date of the commit', ['git']]);
  const purposes = new Map(needs.flatMap(([why, tools]) => tools.map((tool) => [tool, why])));
  return [...purposes]
    .filter(([tool]) => !isInstalled(tool))
    .map(
      ([tool, why]) =>
        `${tool} is missing, and is needed ${why}; on Debian: apt install ${packages[tool] ?? tool}`,
    );
}
