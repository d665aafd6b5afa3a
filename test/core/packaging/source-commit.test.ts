/** A build states its commit only as far as it is known. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { folderForThisTest } from '../../support/test-folder.ts';

test('the commit is marked after a change, and unknown outside a clone', async () => {
  const { sourceCommit } = (await import(resolve('core/packaging/source-commit.mjs'))) as {
    sourceCommit: (root: string) => string | null;
  };
  const folder = await folderForThisTest('commit');
  const root = folder.path;
  const env = { PATH: process.env['PATH'], EMAIL: 'test@example.com' };
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', ...args], { cwd: root, env, encoding: 'utf8' });
  expect(sourceCommit(root)).toBeNull();
  git('init', '--quiet');
  expect(sourceCommit(root)).toBeNull();
  git('commit', '--allow-empty', '--message=first');
  const commit = git('rev-parse', 'HEAD').slice(0, 8);
  writeFileSync(join(root, 'geobooth.tgz'), '');
  expect(sourceCommit(root)).toBe(commit);
  mkdirSync(join(root, 'core'));
  expect(sourceCommit(join(root, 'core'))).toBeNull();
  writeFileSync(join(root, 'core/new.ts'), '');
  expect(sourceCommit(root)).toBe(`${commit}-dirty`);
  git('add', 'core');
  expect(sourceCommit(root)).toBe(`${commit}-dirty`);
});
