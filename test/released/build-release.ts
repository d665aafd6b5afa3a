/** Builds the programs of a release from its commit, for tests that run them beside today's programs. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { noHurry, runCommand, runOrThrow } from '../support/run-command.ts';
import { commits } from './releases.ts';

const root = join(import.meta.dirname, '..', '..');
const cache = join(root, 'node_modules', '.cache', 'geobooth-released');

/** The locked dependencies, without the entry of geobooth itself, whose number changes with each release. */
function lockIn(folder: string): string {
  const text = readFileSync(join(folder, 'package-lock.json'), 'utf8');
  return text.slice(text.indexOf('"node_modules/'));
}

/** vitest.config.mts has moved the extra authorities, which npm needs behind a proxy. */
function installDependencies(cwd: string): Promise<unknown> {
  const authorities = process.env['GEOBOOTH_NPM_CA_CERTS'];
  const env = authorities ? { NODE_EXTRA_CA_CERTS: authorities } : {};
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  return runOrThrow('npm', args, { ...noHurry, cwd, env });
}

/** `release`: its name in `releases.txt`. Returns the folder of the programs. They are built once for each clone. */
export async function buildRelease(release: string): Promise<string> {
  const commit = commits.get(release);
  if (commit === undefined) throw new Error(`test/released/releases.txt has no release ${release}`);
  return buildCommit(commit);
}

export async function buildCommit(commit: string): Promise<string> {
  const sources = join(cache, commit);
  if (existsSync(sources)) return join(sources, 'dist');
  const found = await runCommand('git', ['-C', root, 'cat-file', '-t', commit], noHurry);
  if (found.code !== 0)
    throw new Error(
      `cannot build ${commit}, because Git does not find that commit (${found.stderr.trim()}); ` +
        'this test needs the full history, so in a shallow clone run: git fetch --unshallow',
    );
  mkdirSync(cache, { recursive: true });
  const making = mkdtempSync(`${sources}.new-`);
  try {
    const options = { ...noHurry, cwd: making, env: { GEOBOOTH_DIST: 'dist' } };
    await runOrThrow(
      'git',
      ['-C', root, 'archive', '-o', join(making, 'sources.tar'), commit],
      options,
    );
    await runOrThrow('tar', ['xf', 'sources.tar'], options);
    if (lockIn(making) === lockIn(root))
      symlinkSync(join(root, 'node_modules'), join(making, 'node_modules'));
    else await installDependencies(making);
    await runOrThrow(process.execPath, ['esbuild.config.mjs'], options);
    // The link leads to a folder that contains it, which would send recursive searches in circles.
    for (const name of ['node_modules', 'sources.tar'])
      rmSync(join(making, name), { recursive: true });
    if (!existsSync(sources)) renameSync(making, sources);
  } finally {
    rmSync(making, { recursive: true, force: true });
  }
  return join(sources, 'dist');
}
