/** The program that reads a large CIB, if the cluster does not answer. */
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { pacemakerReports } from '../../../../site/io/pacemaker/reports.ts';
import { makeTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { bundle } from '../bundle.ts';

/** A cibadmin whose first answer is long, and which hangs after that. */
const tool = `#!/bin/sh
here="$(dirname "$0")"
[ ! -e "$here/pid" ] || { echo $$ > "$here/pid"; exec sleep 60; }
touch "$here/pid"
head -c 300000 /dev/zero | tr '\\0' ' '
`;

test('it gives up by itself, before whoever waits for it, and leaves nothing behind', async () => {
  const { path: folder, remove } = await makeTemporaryDirectory('reports');
  onTestFinished(remove);
  writeFileSync(join(folder, 'cibadmin'), tool);
  chmodSync(join(folder, 'cibadmin'), 0o755);
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const look = await bundle(folder, 'look', `import '../../../site/look.ts';`);
  // The program may take long to start on a busy machine.
  const reports = await pacemakerReports([process.execPath, look], 25_000)(['T']);
  expect(reports.get('T')?.obstacles).toMatchObject([
    { code: 'cluster-slow', message: expect.stringContaining('no answer within 3.5 s') },
  ]);
  const pid = Number(readFileSync(join(folder, 'pid'), 'utf8'));
  expect(pid).toBeGreaterThan(0);
  await waitUntil('it to be gone', () => !existsSync(`/proc/${String(pid)}`));
});
