import { expect, test } from 'vitest';
import { buildCommit } from './build-release.ts';

test('a release whose commit is not in the clone fails with the command that fetches it', async () => {
  await expect(buildCommit('f'.repeat(40))).rejects.toThrow('git fetch --unshallow');
});
