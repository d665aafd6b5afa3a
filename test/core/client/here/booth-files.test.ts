// geo booth on files: real files in a folder of the test, the program in this process.
import {
  chmodSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { geo as geoTable } from '../../../../site/geo-with-kinds.ts';
import { readLocalFile } from '../../../../core/client/here/config-file.ts';
import { lockFolder } from '../../../../core/host/lock-file.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';
import { runGeo } from '../../cli/geo/run-geo.ts';

const folder = folderForEachTest('booth-files');

const at = (name: string): string => join(folder.path, name);
const text = (name: string): string => readFileSync(at(name), 'utf8');
const modeOf = (name: string): string => (statSync(at(name)).mode & 0o7777).toString(8);
const names = (): readonly string[] => readdirSync(folder.path).sort();

const geo = (...argv: readonly string[]) => runGeo(['booth', ...argv]);
/** A line on `ring.conf`. */
const line = (words: string) => geo(...words.split(' '), '-c', at('ring.conf'));
const detached = (words: string) =>
  geo(...words.split(' '), '--booth-conf', at('c'), '--booth-key', at('k'));

const MEMBERS = 'sites 192.0.2.1 192.0.2.2 arbitrators 192.0.2.3';
const ring = (): string =>
  `authfile = ${at('ring.key')}\nsite = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n`;
const silence = { code: 0, out: '', err: '' };
/** Done, and a daemon that runs wants to be told. */
const changed = { code: 0, out: '', err: expect.stringContaining('"geo booth reload -c ') };

describe('geo booth setup', () => {
  /** Done, and what to type next; which member this host would be depends on its networks. */
  const invites = {
    ...silence,
    err: expect.stringMatching(
      /^info: next, on this host: sudo geo invite -c \S+ring\.conf 192\.0\.2\.\d\ninfo: next.* --vote-only 192\.0\.2\.3\n$/,
    ),
  };

  test('writes both files, for all to read and for nobody', async () => {
    expect(await line(`setup ${MEMBERS}`)).toEqual(invites);
    expect(text('ring.conf')).toBe(ring());
    expect([modeOf('ring.conf'), modeOf('ring.key')]).toEqual(['644', '600']);
    const key = readFileSync(at('ring.key'));
    expect(key).toHaveLength(64);
    expect(key[0]).not.toBe(0);
    expect(names()).toEqual(['ring.conf', 'ring.defaults', 'ring.key']);
  });

  test('turns move-on-failure on without a setting that an earlier release would refuse', async () => {
    const isOn = () => readLocalFile(at('ring.conf')).settings.movesOnFailure;
    expect(isOn()).toBeUndefined();
    await line(`setup ${MEMBERS}`);
    expect([isOn(), names().includes('ring.local.conf')]).toEqual([true, false]);
    writeFileSync(at('ring.local.conf'), 'move-on-failure = off\n');
    expect(isOn()).toBe(false);
  });

  test('arbitrators may come first, or not at all', async () => {
    expect(await line('setup arbitrators 192.0.2.3 sites 192.0.2.1 192.0.2.2')).toEqual(invites);
    expect(text('ring.conf')).toBe(ring());
    expect(await detached('setup sites 192.0.2.1 192.0.2.2 192.0.2.3')).toEqual(silence);
    expect(text('c')).toBe(
      `authfile = ${at('k')}\nsite = 192.0.2.1\nsite = 192.0.2.2\nsite = 192.0.2.3\n`,
    );
  });

  test('tickets come with their options', async () => {
    await line(`setup ${MEMBERS} tickets a expire=60 timeout=5 retries=3 b`);
    const tickets = 'ticket = "a"\n  expire = 60\n  retries = 3\n  timeout = 5\nticket = "b"\n';
    expect(text('ring.conf')).toBe(ring() + tickets);
  });

  test('leaves what is there alone, all of it told, and keeps it where it is insisted on', async () => {
    await line(`setup ${MEMBERS}`);
    const [conf, key] = [text('ring.conf'), readFileSync(at('ring.key'))];
    chmodSync(at('ring.conf'), 0o640);
    const refused = await line('setup sites 192.0.2.1');
    expect(refused.code).toBe(1);
    for (const code of ['booth-lack-of-sites', 'file-already-exists'])
      expect(refused.err).toContain(`[${code}]`);
    expect(refused.err.match(/use --force to override \[file-already-exists\]/g)).toHaveLength(2);
    expect(readFileSync(at('ring.key'))).toEqual(key);
    chmodSync(at('ring.key'), 0o644);
    const forced = await line('setup sites 192.0.2.1 192.0.2.2 192.0.2.4 --force');
    expect(forced).toMatchObject({ code: 0, out: '' });
    expect(forced.err).toMatch(
      /^Warning: key .* already exists; a copy is kept as .*ring\.key\.old-N/,
    );
    expect(text('ring.conf')).toContain('site = 192.0.2.4\n');
    expect(modeOf('ring.conf')).toBe('640');
    expect(readFileSync(at('ring.key'))).not.toEqual(key);
    expect(readFileSync(at('ring.key.old-1'))).toEqual(key);
    // Whatever it was before, a key is its owner's alone.
    expect([modeOf('ring.key'), modeOf('ring.key.old-1')]).toEqual(['600', '600']);
    expect(text('ring.conf.old-1')).toBe(conf);
  });

  test('the newest ten of what was there are kept', async () => {
    for (let index = 0; index < 12; index += 1) {
      await geo(...`setup ${MEMBERS} --force`.split(' '), '-c', at('ring.conf'));
    }
    const kept = names().filter((name) => name.startsWith('ring.key.old-'));
    expect(kept.map((name) => Number(name.slice(13))).sort((a, b) => a - b)).toEqual([
      2, 3, 4, 5, 6, 7, 8, 9, 10, 11,
    ]);
  });

  test('two files are replaced unasked, as pcs does', async () => {
    writeFileSync(at('c'), 'mine\n');
    expect(await detached(`setup ${MEMBERS}`)).toEqual(silence);
    expect(text('c.old-1')).toBe('mine\n');
  });

  test('shows what it would write, and writes nothing', async () => {
    const shown = await line(`setup ${MEMBERS} --dry-run`);
    expect(shown).toMatchObject({ code: 0, err: expect.stringContaining('a new key would be') });
    expect(shown.out).toContain('+site = 192.0.2.1\n');
    expect(names()).toEqual([]);
  });

  test.each([
    ['setup', 'missing sites'],
    ['setup sites', 'missing sites'],
    ['setup 192.0.2.1', 'missing sites'],
    ['setup arbitrators 192.0.2.1', 'missing sites'],
    ['setup sites 192.0.2.1 sites 192.0.2.2', '"sites" is given twice'],
    [`setup ${MEMBERS} tickets expire=60`, 'name a ticket before "expire=60"'],
    [`setup ${MEMBERS} tickets a expires=60`, '[config-unknown-key]'],
    ['setup sites 192.0.2.1 192.0.2.2 999.1.1.1', 'use --force to override'],
    ['setup sites 192.0.2.1 192.0.2.2 192.0.2.3 192.0.2.4', '[booth-even-peers-num]'],
    [`setup ${MEMBERS} --booth-key k`, 'belong together'],
    [`setup ${MEMBERS} --booth-key k --booth-conf ./k`, 'they must be two files'],
    [`setup ${MEMBERS} --booth-key k --booth-conf c -c d`, 'both name a configuration'],
    [`setup ${MEMBERS} --name a/b`, '--name must not be empty'],
    [`setup ${MEMBERS} --wait`, "unknown option '--wait'"],
    [`setup ${MEMBERS} --full`, "unknown option '--full'"],
    [`setup ${MEMBERS} -c /nowhere/to/be/ring.conf`, '[booth-path-not-exists]'],
  ])('%s is refused', async (words, says) => {
    const { code, out, err } = await geo(...words.split(' '));
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain(says);
  });

  test('a key that cannot be written leaves everything as it was; so does a configuration', async () => {
    mkdirSync(at('ring.key'));
    const first = await line(`setup ${MEMBERS} --force`);
    expect(first).toMatchObject({ code: 1 });
    expect(first.err).toContain('ring.key: cannot write the file: it is not a regular file');
    mkdirSync(at('c'));
    writeFileSync(at('k'), 'before');
    expect((await detached(`setup ${MEMBERS}`)).err).toContain(
      'nothing has changed [file-io-error]',
    );
    expect(text('k')).toBe('before');
    expect(names().filter((name) => /conf|tmp/.test(name))).toEqual([]);
  });
});

describe('geo booth ticket', () => {
  beforeEach(() => {
    writeFileSync(at('ring.conf'), `# the ring\n${ring()}`);
  });

  test('add and remove change the file and nothing else in it', async () => {
    expect(await line('ticket add T timeout=3 expire=120')).toEqual(changed);
    expect(text('ring.conf')).toBe(
      `# the ring\n${ring()}ticket = "T"\n  expire = 120\n  timeout = 3\n`,
    );
    expect(await line('ticket delete T')).toEqual(changed);
    expect(text('ring.conf')).toBe(`# the ring\n${ring()}`);
    expect(text('ring.conf.old-2')).toContain('ticket = "T"\n');
  });

  test('everything that is wrong is told, and can be looked at without doing it', async () => {
    const { code, err } = await line('ticket add a_b expire=60 x=1 mode=9');
    expect(code).toBe(1);
    expect(err.match(/^Error: /gm)).toHaveLength(4);
    expect(err.match(/use --force to override/g)).toHaveLength(3);
    const shown = await line('ticket add T expire=60 --force --dry-run');
    expect(shown.out).toContain('+ticket = "T"\n+  expire = 60\n');
    expect(shown.err).toContain('Warning: ');
    expect(text('ring.conf')).toBe(`# the ring\n${ring()}`);
    expect(names()).toEqual(['ring.conf']);
  });

  test.each([
    ['ticket add', 'missing ticket'],
    ['ticket add T expire', 'write expire=VALUE'],
    ['ticket add T =5', 'has no name'],
    ['ticket add T expire=700 expire=800', 'given twice'],
    ['ticket remove', 'name one'],
    ['ticket remove T U', 'name one'],
    ['ticket remove T', '[booth-ticket-does-not-exist]'],
    ['ticket remove T --force', "unknown option '--force'"],
    ['ticket', 'missing command'],
  ])('%s is refused', async (words, says) => {
    const { code, out, err } = await line(words);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain(says);
    expect(names()).toEqual(['ring.conf']);
  });

  test('a file with lines that are none is shown with all of them, and stays', async () => {
    writeFileSync(at('ring.conf'), `${ring()}oops\n= 1\n`);
    const { code, err } = await line('ticket add T');
    expect(code).toBe(1);
    expect(err).toContain('ring.conf:5:5: ');
    expect(err).toContain('ring.conf:6:1: ');
    expect(text('ring.conf')).toBe(`${ring()}oops\n= 1\n`);
  });

  test('a link stays one, with what it leads to changed', async () => {
    mkdirSync(at('real'));
    writeFileSync(at('real/r'), ring());
    symlinkSync('real/r', at('link.conf'));
    expect(await geo('ticket', 'add', 'T', '-c', at('link.conf'))).toEqual(changed);
    expect(readlinkSync(at('link.conf'))).toBe('real/r');
    expect(text('real/r')).toBe(`${ring()}ticket = "T"\n`);
    symlinkSync('nowhere', at('lost.conf'));
    expect((await geo('ticket', 'add', 'T', '-c', at('lost.conf'))).err).toContain(
      'does not exist',
    );
    const setup = await geo(...`setup ${MEMBERS}`.split(' '), '-c', at('lost.conf'));
    expect(setup.err).toContain('[file-already-exists]');
  });

  test.each([
    ['a folder', () => void mkdirSync(at('odd.conf')), 'not a regular file'],
    ['nothing', () => undefined, 'create it with "geo booth setup"'],
    ['a large file', () => void writeFileSync(at('odd.conf'), '#'.repeat(2 ** 21)), 'larger than'],
  ])('%s is told', async (_, make, says) => {
    make();
    expect((await geo('ticket', 'add', 'T', '-c', at('odd.conf'))).err).toContain(says);
  });

  test('of many at once each has its change', async () => {
    // A command waits 10 s for the lock. On a busy machine, the five before it take longer.
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const all = Array.from({ length: 6 }, (_, index) => line(`ticket add t${index}`));
    expect((await Promise.all(all)).map(({ code }) => code)).toEqual([0, 0, 0, 0, 0, 0]);
    expect(text('ring.conf').match(/^ticket = "t[0-5]"$/gm)).toHaveLength(6);
  });

  test('waits for another one that has the folder', async () => {
    const held = await lockFolder(folder.path);
    let isDone = false;
    const added = line('ticket add T').finally(() => (isDone = true));
    expect(held.ok && held.value !== null && !isDone).toBe(true);
    if (held.ok) await held.value?.release();
    expect(await added).toEqual(changed);
  });
});

describe('with --output-format json', () => {
  const accountOf = async (words: string) => {
    const { code, out } = await line(`${words} --output-format json`);
    return { code, ...(JSON.parse(out) as object) };
  };
  const written = (...files: readonly string[]) =>
    files.map((name) => ({ kind: 'file', name: at(name), state: 'written' }));

  test('what was written is told, and what was found', async () => {
    expect(await accountOf(`setup ${MEMBERS}`)).toEqual({
      code: 0,
      changes: written('ring.key', 'ring.conf', 'ring.defaults'),
      findings: [],
    });
    expect(await accountOf('ticket add T expire=300 --dry-run')).toEqual({
      code: 0,
      changes: [],
      findings: [],
      diff: expect.stringContaining('+ticket = "T"') as string,
    });
    const done = { code: 0, changes: written('ring.conf'), findings: [] };
    expect(await accountOf('ticket add T')).toEqual(done);
    expect(await accountOf('enable-authfile')).toMatchObject({
      ...done,
      findings: [{ severity: 'warning', code: 'config-key-no-effect' }],
    });
    expect(await accountOf('enable-authfile-clean')).toEqual(done);
    expect(await accountOf('enable-authfile-clean')).toEqual({ ...done, changes: [] });
    expect(await accountOf('ticket remove T')).toEqual(done);
  });

  test('every command of the ring takes it', () => {
    const without = geoTable.commands.filter(
      ({ name, flags }) => name.startsWith('booth ') && !flags.includes('--output-format'),
    );
    expect(without.map(({ name }) => name)).toEqual([]);
  });

  test('errors are told alike, with the exit code of the text', async () => {
    await line(`setup ${MEMBERS}`);
    const error = (code: string) => expect.objectContaining({ severity: 'error', code }) as object;
    expect(await accountOf('setup sites 192.0.2.1')).toMatchObject({
      code: 1,
      changes: [],
      findings: expect.arrayContaining(
        ['booth-lack-of-sites', 'file-already-exists'].map(error),
      ) as object,
    });
    expect(await accountOf('ticket add')).toMatchObject({ code: 1, findings: [error('usage')] });
    const { code, out, err } = await line('ticket add T --output-format cmd');
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toContain('--output-format must be text or json');
  });
});

describe('geo booth enable-authfile', () => {
  const keys: readonly (readonly [string, Uint8Array | string, number, string])[] = [
    ['a good key', Buffer.alloc(64, 7), 0o600, ''],
    ['one that is too short', 'short', 0o600, 'authfile-too-short'],
    ['one that is too long', Buffer.alloc(65, 7), 0o600, 'authfile-too-long'],
    ['one that others can read', Buffer.alloc(64, 7), 0o644, 'authfile-exposed'],
  ];
  test.each(keys)('%s', async (_, bytes, mode, code) => {
    writeFileSync(at('ring.conf'), ring());
    writeFileSync(at('ring.key'), bytes);
    chmodSync(at('ring.key'), mode);
    const enabled = await line('enable-authfile');
    expect(enabled).toMatchObject({ code: 0, out: '' });
    expect([...enabled.err.matchAll(/\[(authfile-[a-z-]+)\]/g)].map(([, one]) => one)).toEqual(
      code === '' ? [] : [code],
    );
    expect(text('ring.conf')).toBe(`enable-authfile = yes\n${ring()}`);
    expect(await line('clean-enable-authfile')).toEqual(silence);
    expect(text('ring.conf')).toBe(ring());
    expect(await line('enable-authfile-clean')).toEqual(silence);
  });

  test('a configuration that names no key, and one whose key is elsewhere and missing', async () => {
    writeFileSync(at('ring.conf'), 'site = 192.0.2.1\n');
    expect((await line('enable-authfile')).err).toContain('[booth-authfile-not-used]');
    writeFileSync(at('ring.conf'), `authfile = ${at('sub/other.key')}\nsite = 192.0.2.1\n`);
    expect((await line('enable-authfile')).err).toContain('other.key does not exist');
  });
});
