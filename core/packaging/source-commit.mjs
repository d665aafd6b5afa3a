// Finds the commit from which the programs are built.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Returns eight digits, followed by `-dirty` if there are uncommitted changes, or null if the commit is unknown. */
export function sourceCommit(root) {
  // Git would otherwise answer for another repository in which the sources were unpacked.
  if (!existsSync(join(root, '.git'))) return null;
  const answers = [
    ['rev-parse', '--verify', 'HEAD'],
    ['status', '--porcelain', '--untracked-files=no'],
    ['ls-files', '--others', '--exclude-standard', 'core', 'site', 'arbitrator'],
  ].map((args) =>
    spawnSync('git', ['--no-optional-locks', ...args], {
      cwd: root,
      encoding: 'utf8',
      timeout: 60_000,
    }),
  );
  if (answers.some(({ status }) => status !== 0)) return null;
  const [head, changed, added] = answers.map(({ stdout }) => stdout);
  return `${head.slice(0, 8)}${changed === '' && added === '' ? '' : '-dirty'}`;
}
