/** Checks when reports read the CIB, and what they contain if the cluster does not answer. */
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { pacemakerReports } from '../../../../../site/io/pacemaker/reports.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import { bundle } from '../../../../site/io/bundle.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';

/** Puts a cibadmin first on PATH, which runs the script in the folder that is returned. */
async function withCibadmin(script: string): Promise<string> {
  const { path: folder } = await folderForThisTest('reports');
  writeFileSync(join(folder, 'cibadmin'), `#!/bin/sh\ncd "$(dirname "$0")"\n${script}`);
  chmodSync(join(folder, 'cibadmin'), 0o755);
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

/** Its first whole CIB is long, and it hangs at the next. */
const longThenHanging = `
[ "$2" != --no-children ] || exit 0
[ ! -e pid ] || { echo $$ > pid; exec sleep 60; }
touch pid
head -c 300000 /dev/zero | tr '\\0' ' '
`;

test('geobooth-look reports a slow cluster after its own timeout, and leaves no cibadmin running', async () => {
  const folder = await withCibadmin(longThenHanging);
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

describe('reports are cached', () => {
  const cib = `<cib epoch="1"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`;

  /** A test sets what cibadmin does when it is asked for the `root` or the `whole` CIB. */
  async function cluster() {
    const folder = await withCibadmin(
      '[ "$2" != --no-children ] || { . ./root; exit; }\nprintf . >> reads\n. ./whole',
    );
    const does = (question: 'root' | 'whole', script: string): void =>
      writeFileSync(join(folder, question), script);
    does('root', `echo '<cib num_updates="1"/>'`);
    does('whole', `echo '${cib}'`);
    const report = pacemakerReports(['/bin/false'], 100_000);
    /** How often the whole CIB has been read by then, and whether the cluster is unseen. */
    const ask = async (ticket = 'T'): Promise<readonly (number | string)[]> => {
      const obstacles = (await report([ticket])).get(ticket)?.obstacles ?? [];
      const codes = obstacles.map(({ code }) => code).filter((code) => code === 'cluster-unseen');
      return [readFileSync(join(folder, 'reads')).length, ...codes];
    };
    expect(await ask()).toEqual([1]);
    return { does, ask };
  }

  test('until the CIB changes, or other tickets are requested', async () => {
    const { does, ask } = await cluster();
    expect(await ask()).toEqual([1]);
    does('root', `echo '<cib num_updates="2"/>'`);
    expect(await ask()).toEqual([2]);
    expect(await ask('U')).toEqual([3]);
  });

  test('for 30 s, because date rules take effect without a CIB change', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { ask } = await cluster();
    vi.advanceTimersByTime(29_000);
    expect(await ask()).toEqual([1]);
    vi.advanceTimersByTime(1000);
    expect(await ask()).toEqual([2]);
  });

  test('but not used if the cluster has stopped or does not report its CIB version in time', async () => {
    const { does, ask } = await cluster();
    does('root', 'exit 102');
    expect(await ask()).toEqual([1, 'cluster-unseen']);
    does('root', 'exec sleep 60');
    expect(await ask()).toEqual([2]);
  });

  test('unless the CIB could not be read', async () => {
    const { does, ask } = await cluster();
    does('root', `echo '<cib num_updates="2"/>'`);
    does('whole', 'exit 1');
    expect(await ask()).toEqual([2, 'cluster-unseen']);
    does('whole', `echo '${cib}'`);
    expect(await ask()).toEqual([3]);
  });
});
