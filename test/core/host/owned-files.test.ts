import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { renderStatusLine } from '../../../core/client/daemon-status-line.ts';
import { writeBoothFiles } from '../../../core/client/here/booth-files.ts';
import { handOver } from '../../../core/host/account.ts';
import { writeFileAtomic } from '../../../core/host/atomic-file.ts';
import { holderIn } from '../../../core/host/lock-file.ts';
import {
  appendTrusted,
  asOwner,
  closing,
  loadBytes,
  loadText,
  openTrusted,
  readAsOwner,
  readBounded,
  readText,
  writeAsOwner,
} from '../../../core/host/owned-files.ts';
import { describeWith } from '../../support/requirements.ts';
import { makeUserFolder, USER } from '../../support/user-folder.ts';

const withCode = (code: string) => expect.objectContaining({ code }) as Error;

describeWith(['linux', 'root'], 'as the owner', () => {
  test("root's groups open no file, and are back afterwards", async () => {
    const { at, link } = await makeUserFolder();
    const before = process.getgroups?.() ?? [];
    onTestFinished(() => process.setgroups?.(before));
    process.setgroups?.([0]);
    chmodSync(at('secret'), 0o440);
    link('../secret', 'home/soft');
    linkSync(at('secret'), at('home/hard'));
    for (const name of ['home/soft', 'home/hard'])
      expect(() => readAsOwner(USER, at(name), { mayBeLink: true })).toThrow(withCode('EACCES'));
    expect([process.geteuid?.(), process.getegid?.(), process.getgroups?.()]).toEqual([0, 0, [0]]);
  });

  test('only a file that an operator provides may be a link', async () => {
    const { at, link, write } = await makeUserFolder();
    write('home/file', 'text');
    link('file', 'home/link');
    link('/dev/null', 'home/masked');
    expect(() => readAsOwner(USER, at('home/link'))).toThrow(withCode('ELOOP'));
    expect(readAsOwner(USER, at('home/link'), { mayBeLink: true })).toBe('text');
    expect(readAsOwner(USER, at('home/masked'), { mayBeLink: true })).toBe('');
    expect(readAsOwner(USER, at('home/none'))).toBeNull();
  });

  test('a link in the place of the temporary file is not written to', async () => {
    const { at, link, write } = await makeUserFolder();
    write('home/other', 'kept');
    link('other', 'home/file.geobooth-new');
    writeAsOwner(USER, at('home/file'), 'new');
    expect(['home/other', 'home/file'].map((name) => readText(at(name)))).toEqual(['kept', 'new']);
    expect(statSync(at('home/file')).uid).toBe(USER.uid);
  });
});

describeWith(['linux', 'root', 'postgresql'], 'the user postgres', () => {
  test('keeps its own groups', () => {
    const id = (flag: string) =>
      execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }).trim().split(' ').map(Number);
    const [[uid = 0], [gid = 0]] = [id('-u'), id('-g')];
    // The second call uses the remembered groups.
    for (let call = 0; call < 2; call += 1)
      expect(new Set(asOwner({ uid, gid }, () => process.getgroups?.()))).toEqual(
        new Set(id('-G')),
      );
  });
});

describeWith(['linux', 'root'], 'as root', () => {
  test('no reader waits for a pipe, or reads without a limit', async () => {
    const { at, link, write } = await makeUserFolder();
    execFileSync('mkfifo', ['-m', '666', at('home/pipe')]);
    write('home/huge', '');
    truncateSync(at('home/huge'), 2 ** 32);
    link('/dev/zero', 'home/endless');
    for (const [name, code] of [
      ['home/pipe', 'EFTYPE'],
      ['home/huge', 'EFBIG'],
    ] as const) {
      expect(() => readAsOwner(USER, at(name))).toThrow(withCode(code));
      expect(() => readText(at(name))).toThrow(withCode(code));
      await expect(loadText(at(name))).rejects.toMatchObject({ code });
    }
    expect(() => readAsOwner(USER, at('home/endless'), { mayBeLink: true })).toThrow(
      withCode('EFBIG'),
    );
    expect(() => appendTrusted(at('home/pipe'))).toThrow(withCode('ENXIO'));
  });

  test("a user's link in any part of the path leads only to that user's files", async () => {
    const { at, link, write } = await makeUserFolder();
    write('home/own', 'own');
    link('own', 'home/to-own');
    link('../secret', 'home/to-secret');
    link('..', 'home/up');
    link('loop', 'home/loop');
    symlinkSync('secret', at('of-root'));
    link('../of-root', 'home/through-root');
    expect([readText(at('home/to-own')), await loadText(at('of-root'))]).toEqual(['own', 'secret']);
    for (const name of ['home/to-secret', 'home/up/secret', 'home/through-root', 'home/loop'])
      expect(readBounded(at(name), { bytesMax: 99 })).toMatchObject({
        error: { reason: 'unreadable' },
      });
    await expect(loadText(at('home/to-secret'))).rejects.toMatchObject({ code: 'ELOOP' });
    await expect(loadBytes(at('home/to-own'), 99, { mayBeLink: false })).rejects.toMatchObject({
      code: 'ELOOP',
    });
  });

  test("nothing is written through a user's link to a file of root", async () => {
    const { at, link, write } = await makeUserFolder();
    const path = link('../secret', 'home/link');
    await expect(writeFileAtomic(path, 'x', 0o600)).rejects.toMatchObject({ code: 'ELOOP' });
    expect(() => appendTrusted(path)).toThrow(withCode('ELOOP'));
    expect(
      (await writeBoothFiles([{ path, bytes: Buffer.from('x'), mode: 0o644, owner: null }])).ok,
    ).toBe(false);
    expect([readFileSync(at('secret'), 'utf8'), existsSync(`${path}.old-1`)]).toEqual([
      'secret',
      false,
    ]);

    write('home/own', 'old');
    await writeFileAtomic(link('own', 'home/to-own'), 'new', 0o600);
    expect(readFileSync(at('home/own'), 'utf8')).toBe('new');
    closeSync(appendTrusted(at('home/new.log')));
  });

  test('a folder is handed over without what its links and hard links lead to', async () => {
    const { at } = await makeUserFolder();
    mkdirSync(at('state/inner'), { recursive: true });
    writeFileSync(at('state/inner/file'), '');
    symlinkSync('../secret', at('state/soft'));
    expect(handOver([at('state')], USER)).toBeNull();
    expect(lstatSync(at('state/inner/file')).uid).toBe(USER.uid);
    linkSync(at('secret'), at('state/hard'));
    expect(handOver([at('state')], USER)).toContain(join(at('state'), 'hard'));
    expect(statSync(at('secret')).uid).toBe(0);
  });

  test("a user's lock file cannot name a process of another user", async () => {
    const { write } = await makeUserFolder();
    const holder = (pid: number) =>
      closing(openTrusted(write('home/lock', `booth_pid=${pid} booth_port=1\n`)), holderIn);
    expect(holder(process.ppid)).toEqual({ pid: null, line: '' });
    // This process has the file open, as a daemon does that runs as root again.
    expect(holder(process.pid).pid).toBe(process.pid);
  });
});

test.each([
  'booth_pid=7 booth_type=$(id)',
  'booth_pid=7; id',
  'booth_pid=7 PATH=x',
  'booth_pid=7\nid',
  'booth_pid=7 booth_lockpid=1',
])('the line that scripts evaluate leaves out the content %j', (content) => {
  expect(renderStatusLine({ pid: 7, path: '/l' }, content)).toBe(
    "booth_lockpid=7 booth_lockfile='/l' ",
  );
});
