/**
 * geo booth and what can happen to files: a full disk, a folder somebody may not write, a kill in
 * the middle. What was there is there, whole.
 */
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

const geo = join(distDirectory, 'geo');
const RING = 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n';
const SETUP = ['booth', 'setup', 'sites', '192.0.2.1', '192.0.2.2', 'arbitrators', '192.0.2.3'];

let folder: TemporaryDirectory;
const at = (name: string): string => join(folder.path, name);
beforeEach(async () => {
  folder = await makeTemporaryDirectory('booth-hazards');
});
afterEach(() => folder.remove());

/** A disk of 16 KiB, full but for the first argument's KiB; then a command on it, then a listing. */
const onFullDisk = `mount -t tmpfs -o size=16k tmpfs "$1" && cp "$2" "$1/ring.conf" && cp "$2" "$1/ring.key" &&
  chmod 600 "$1/ring.key"; head -c 100000 /dev/zero >"$1/filler" 2>/dev/null; folder=$1; shift 2
  "$@"; code=$?; ls -A "$folder"; cat "$folder/ring.conf" "$folder/ring.key"; exit $code`;

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'on a full disk', () => {
  test.each([
    ['a ticket', ['booth', 'ticket', 'add', 'T']],
    ['a new ring', [...SETUP, '--force']],
  ])('%s is refused, and both files are as they were', async (_, words) => {
    mkdirSync(at('disk'));
    writeFileSync(at('content'), RING);
    const inside = ['--mount', '--propagation', 'private', 'sh', '-c', onFullDisk, 'sh'];
    const command = [geo, ...words, '-c', at('disk/ring.conf')];
    const outcome = await runCommand('unshare', [...inside, at('disk'), at('content'), ...command]);
    expect(outcome.code).toBe(1);
    expect(outcome.stderr).toMatch(/no space left on the device \(ENOSPC\); nothing has changed/);
    expect(outcome.stdout).toBe(`filler\nring.conf\nring.key\n${RING}${RING}`);
  });
});

describeWith(['linux', 'root', 'geobooth-build'], 'as somebody who may not write there', () => {
  test('nothing is changed or left', async () => {
    writeFileSync(at('ring.conf'), RING);
    chmodSync(folder.path, 0o755);
    const asNobody = ['--reuid=65534', '--regid=65534', '--clear-groups', geo];
    for (const words of [
      ['booth', 'ticket', 'add', 'T'],
      [...SETUP, '--force'],
    ]) {
      const outcome = await runCommand('setpriv', [...asNobody, ...words, '-c', at('ring.conf')]);
      expect(outcome).toMatchObject({ code: 1, stdout: '' });
      expect(outcome.stderr).toContain('permission denied (EACCES); nothing has changed');
    }
    expect(readFileSync(at('ring.conf'), 'utf8')).toBe(RING);
    expect(readdirSync(folder.path)).toEqual(['ring.conf']);
  });
});

/** Loaded before the program. It counts the steps at which a file is opened or renamed, and kills it after step KILL_AT. */
const killer = `const files = require('node:fs/promises');
let steps = 0;
for (const name of ['open', 'rename']) {
  const real = files[name];
  files[name] = (...words) => real(...words).finally(() => {
    if (++steps === Number(process.env.KILL_AT)) process.kill(process.pid, 'SIGKILL');
  });
}`;

describeWith(['linux', 'geobooth-build'], 'a geo that is killed at each step', () => {
  test('leaves the file before or the file after, and the next one goes on', async () => {
    writeFileSync(at('ring.conf'), RING);
    writeFileSync(at('killer.cjs'), killer);
    const outcomes: string[] = [];
    for (let step = 1; step <= 40 && !outcomes.includes('0 new'); step += 1) {
      const before = readFileSync(at('ring.conf'), 'utf8');
      const words = [
        '-r',
        at('killer.cjs'),
        geo,
        'booth',
        'ticket',
        'add',
        `t${step}`,
        '-c',
        at('ring.conf'),
      ];
      const { code, signal } = await runCommand(process.execPath, words, {
        env: { KILL_AT: String(step) },
      });
      const now = readFileSync(at('ring.conf'), 'utf8');
      expect([before, `${before}ticket = "t${step}"\n`]).toContain(now);
      outcomes.push(`${signal ?? code} ${now === before ? 'old' : 'new'}`);
    }
    expect([...new Set(outcomes)]).toEqual(['SIGKILL old', 'SIGKILL new', '0 new']);
    expect(statSync(at('ring.conf')).mode & 0o777).toBe(0o644);
  });
});
