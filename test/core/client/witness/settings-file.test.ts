/** NAME.witness can name a program, so root must not use one that the arbitrator's user has written. */
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bundleProgram } from '../../../support/bundle-program.ts';
import { runCommand } from '../../../support/run-command.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

// A process looks the user up only once, so the file is read in a new one.
const READ_AS_ROOT = `import { readWitnessFile } from '../../../../core/client/witness/settings-file.ts';
process.geteuid = () => 0;
console.log(JSON.stringify(readWitnessFile(process.argv[2])));`;

test("root refuses the file if it belongs to the arbitrator's user", async () => {
  const folder = await folderForThisTest('witness');
  const at = (name: string): string => join(folder.path, name);
  // The user exists only where the package is installed. Without root, the test's own user takes its place.
  const [uid, gid] = [process.getuid?.() || 9929, process.getgid?.() ?? 0];
  writeFileSync(at('getent'), `#!/bin/sh\necho geobooth:x:${uid}:${gid}\n`, { mode: 0o755 });
  const path = at('booth.witness');
  writeFileSync(path, '[default]\ncredential_process = /bin/true\n', { mode: 0o600 });
  chownSync(path, uid, gid);
  const program = await bundleProgram(READ_AS_ROOT, import.meta.dirname, at('read.cjs'));
  const { stdout } = await runCommand(process.execPath, [program, path], {
    env: { PATH: folder.path },
  });
  expect(JSON.parse(stdout)).toEqual({
    ok: false,
    error: expect.stringContaining(`chown root: ${path}`),
  });
});
