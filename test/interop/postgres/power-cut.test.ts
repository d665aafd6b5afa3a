/** The power cut of the other tests is a real one, and its disks leave nothing behind. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { imageIn, untilReleased } from '../../lab/host-disks.ts';
import { describeWith } from '../../support/requirements.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { chapterAddresses, makeHosts } from '../chapter/hosts.ts';

const HOST = 'cluster1-node1';

describeWith(['linux', 'root', 'namespaces', 'loop-devices'], 'a host with disks', () => {
  test('keeps a flushed write in a power cut, and loses an unflushed one', async () => {
    const hosts = await makeHosts(chapterAddresses, [HOST], [HOST]);
    onTestFinished(hosts.dispose);
    const inEachFolder = async (script: string) => {
      const folders = '/var/lib/postgresql /var/lib/geobooth /etc/booth /var/log/postgresql';
      const { code, stdout, stderr } = await hosts.run(
        HOST,
        `set -e; for folder in ${folders}; do cd $folder; ${script}; done`,
      );
      expect(code, stderr).toBe(0);
      return stdout;
    };
    await inEachFolder('echo flushed >file; sync file .');
    expect(await inEachFolder('echo unflushed >>file; cat file')).toBe(
      'flushed\nunflushed\n'.repeat(4),
    );
    await hosts.cutPower(HOST);
    await hosts.restorePower(HOST);
    expect(await inEachFolder('cat file')).toBe('flushed\n'.repeat(4));
  });

  test('releases its loop devices if the test is killed while a disk is frozen', async () => {
    const scratch = await makeTemporaryDirectory('killed-test');
    onTestFinished(scratch.remove);
    const contents = `import { chapterAddresses, makeHosts } from './test/interop/chapter/hosts.ts';
      const hosts = await makeHosts(chapterAddresses, ['${HOST}'], ['${HOST}']);
      await hosts.freeze('${HOST}', 'database');
      await hosts.run('${HOST}', 'touch /var/lib/postgresql/blocked >/dev/null 2>&1 &');
      console.log(hosts.folderOf('${HOST}'));`;
    const outfile = join(scratch.path, 'test.mjs');
    buildSync({
      stdin: { contents, resolveDir: '.' },
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
    });
    const child = spawn(process.execPath, [outfile], {
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const folder = String(await once(child.stdout, 'data')).trim();
    onTestFinished(() => rmSync(dirname(folder), { recursive: true }));
    const { stdout: device } = await runOrThrow('losetup', [
      '--associated',
      imageIn(folder, 'database'),
    ]);
    process.kill(-Number(child.pid), 'SIGKILL');
    expect(device).toContain('/dev/loop');
    await untilReleased(folder);
  });
});
