/** NAME.witness can name a program, so root must not use one that the arbitrator's user has written. */
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readWitnessFile } from '../../../../core/client/witness/settings-file.ts';
import { makeTemporaryDirectory } from '../../../support/temporary-directory.ts';

// Another file may have loaded the module that is mocked here.
vi.hoisted(() => vi.resetModules());

// The user exists only where the package is installed. Without root, the test's own user takes its place.
const account = vi.hoisted(() => {
  const uid = process.getuid?.() ?? 0;
  return { uid: uid === 0 ? 9929 : uid, gid: process.getgid?.() ?? 0 };
});
vi.mock(import('../../../../core/host/account.ts'), async (actual) => ({
  ...(await actual()),
  findAccount: () => account,
}));

test("root refuses the file if it belongs to the arbitrator's user", async () => {
  const folder = await makeTemporaryDirectory('witness');
  const geteuid = vi.spyOn(process, 'geteuid').mockReturnValue(0);
  onTestFinished(async () => {
    geteuid.mockRestore();
    await folder.remove();
  });
  const path = join(folder.path, 'booth.witness');
  writeFileSync(path, '[default]\ncredential_process = /bin/true\n', { mode: 0o600 });
  chownSync(path, account.uid, account.gid);
  expect(readWitnessFile(path)).toEqual({
    ok: false,
    error: expect.stringContaining(`chown root: ${path}`),
  });
});
