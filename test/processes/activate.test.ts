/**
 * `geo booth sync --activate`: one booth.conf in force at every member, or at none. Every member has a
 * file of its own, as on hosts of their own.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { refuseCopies } from '../support/no-copies.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { askHttp, localPlace } from './http-client.ts';
import { hasMemory, makeRing, TICKET, type MemberProcess, type Ring } from './member-process.ts';

const LONG = { timeoutMs: 120_000 };
const ALL = [1, 2, 3] as const;
const ticketLines = (name: string): string =>
  `ticket = "${name}"\n  expire = 60\n  timeout = 2\n  retries = 5\n`;

describeWith(['linux', 'geobooth-build'], 'one configuration at all members', () => {
  let ring: Ring;
  /** What every file has before its tickets. */
  let head = '';
  let first = '';

  const member = (index: number): MemberProcess => ring.member(index);
  const folderOf = (index: number): string => join(ring.folder, `host-${String(index)}`);
  const configOf = (index: number): string => join(folderOf(index), 'ring.conf');
  const keyOf = (index: number): string => join(folderOf(index), 'ring.key');
  // One text for all, which names the key beside it: each works in the folder of its host.
  const start = async (index: number): Promise<void> => {
    const inFolder = ['/bin/sh', '-c', 'cd "$0" && exec "$@"', folderOf(index)];
    const command = [...inFolder, join(distDirectory, 'boothd')];
    await ring.start(index, { arguments: ['-c', configOf(index)], command });
  };
  const geo = (words: readonly string[], input = ''): Promise<CommandOutcome> =>
    runCommand(join(distDirectory, 'geo'), words, { ...LONG, input, cwd: folderOf(1) });
  const known = (): readonly string[] => ['--known-hosts', join(ring.folder, 'known-hosts.json')];
  const sync = (...words: readonly string[]): Promise<CommandOutcome> => {
    const { stateDir, address } = member(1);
    const here = ['-c', configOf(1), '--state-dir', stateDir, '--self', address];
    return geo(['booth', 'sync', '--activate', ...here, ...known(), ...words]);
  };
  /** The tickets that run and those of the file, of each member that is there. */
  const seenAt = async (index: number): Promise<readonly [running: string, file: string]> => {
    const { body } = await askHttp(localPlace(member(index).stateDir), { path: '/tickets' });
    const { tickets } = body as { readonly tickets: readonly { readonly ticket: string }[] };
    const names = tickets.map(({ ticket }) => ticket).join();
    const file = [...readFileSync(configOf(index), 'utf8').matchAll(/ticket = "(.+)"/g)];
    return [names, file.map(([, name]) => name).join()];
  };

  beforeAll(async () => {
    ring = await makeRing({ name: 'activate', network: '127.0.197', key: null });
    const text = readFileSync(ring.config, 'utf8');
    head = `authfile = ring.key\n${text.slice(0, text.indexOf('ticket ='))}`;
    first = head + ticketLines(TICKET);
    for (const index of ALL) {
      mkdirSync(folderOf(index));
      writeFileSync(keyOf(index), 'the first key of the ring', { mode: 0o600 });
      writeFileSync(configOf(index), first);
    }
    await Promise.all(ALL.map(start));
    await Promise.all(ALL.map((index) => hasMemory(member(index))));
    for (const index of [2, 3]) {
      const rights = ['--right', 'read,administer', '--state-dir', member(index).stateDir];
      const made = await geo(['token', 'create', ...rights]);
      const trusted = await geo(['host', 'auth', ring.addressOf(index), ...known()], made.stdout);
      expect(trusted, trusted.stderr).toMatchObject({ code: 0 });
    }
  }, 180_000);
  afterAll(() => ring.close());

  test('where all can, all do, while a ticket is held', async () => {
    const where = ['-c', configOf(1), '-s', ring.addressOf(1)];
    const granted = await runCommand(
      join(distDirectory, 'booth'),
      ['grant', ...where, '-w', '-C', TICKET],
      { ...LONG, cwd: folderOf(1) },
    );
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
    writeFileSync(configOf(1), first + ticketLines('two'));
    const done = await sync();
    expect(done, done.stderr).toMatchObject({ code: 0, stdout: '' });
    for (const index of ALL) {
      expect(done.stderr).toContain(`${ring.addressOf(index)}: active: ticket two added`);
      expect(await seenAt(index)).toEqual(['t,two', 't,two']);
    }
    expect(readFileSync(`${configOf(2)}.old-1`, 'utf8')).toBe(first);
    const { body } = await askHttp(localPlace(member(1).stateDir), { path: `/tickets/${TICKET}` });
    expect(body).toMatchObject({ isHeldHere: true });
  }, 300_000);

  test('a ring gets a new key with one command, and the ticket stays where it is', async () => {
    const ticket = async () => {
      const place = localPlace(member(1).stateDir);
      return (await askHttp(place, { path: `/tickets/${TICKET}` })).body;
    };
    const { term } = (await ticket()) as { readonly term: number };
    writeFileSync(keyOf(1), 'the second key of the ring');
    const done = await sync();
    expect(done, done.stderr).toMatchObject({ code: 0 });
    for (const index of ALL) {
      expect(done.stderr).toContain(`${ring.addressOf(index)}: active: new key`);
      expect(readFileSync(keyOf(index), 'utf8')).toBe('the second key of the ring');
      await member(index).waitForEvent('key-everywhere', LONG);
    }
    expect(await ticket()).toMatchObject({ isHeldHere: true, term });
    const events = ALL.flatMap((index) => member(index).log());
    expect(events.filter(({ event }) => event === 'lease-lost')).toEqual([]);
  }, 300_000);

  test('where one says no, nobody changes anything, and all reasons are told', async () => {
    writeFileSync(configOf(1), head + ticketLines('two'));
    const refused = await sync('--output-format', 'json');
    expect(refused).toMatchObject({ code: 1 });
    for (const index of ALL)
      expect(refused.stderr).toMatch(
        new RegExp(`${ring.addressOf(index)}.*ticket t cannot be removed`),
      );
    expect(refused.stderr).toContain('nothing was activated');
    expect(JSON.parse(refused.stdout)).toMatchObject({ isActive: false, members: [{}, {}, {}] });
    expect(await seenAt(1)).toEqual(['t,two', 'two']);
    for (const index of [2, 3]) expect(await seenAt(index)).toEqual(['t,two', 't,two']);
  }, 300_000);

  test('where one fails after it had agreed, the others go back', async () => {
    writeFileSync(configOf(1), first + ticketLines('two') + ticketLines('three'));
    // Its disk takes no copy of the old file.
    const makeRoom = refuseCopies(configOf(3));
    const failed = await sync();
    expect(failed).toMatchObject({ code: 1 });
    expect(failed.stderr).toContain('cannot replace');
    expect(failed.stderr).toContain('nothing was activated');
    expect(await seenAt(1)).toEqual(['t,two', 't,two,three']);
    for (const index of [2, 3]) expect(await seenAt(index)).toEqual(['t,two', 't,two']);
    makeRoom();
  }, 300_000);

  test('where nobody says that all have it, as who asked was killed, it is taken back', async () => {
    // What a sync leaves behind that ends after the first of the members has taken it over.
    const text = first + ticketLines('two') + ticketLines('three');
    const body = { text, revertAfterMs: 1000 };
    const question = { method: 'POST', path: '/config/reload', body } as const;
    const taken = await askHttp(localPlace(member(2).stateDir), question);
    expect(taken, taken.text).toMatchObject({ status: 200, body: { added: ['three'] } });
    await member(2).waitForEvent('reload-taken-back', LONG);
    expect(await seenAt(2)).toEqual(['t,two', 't,two']);
  }, 300_000);

  test('a daemon that is started anew before anybody says so takes it back as well', async () => {
    const text = first + ticketLines('two') + ticketLines('three');
    const body = { text, revertAfterMs: 15_000 };
    const question = { method: 'POST', path: '/config/reload', body } as const;
    const taken = await askHttp(localPlace(member(2).stateDir), question);
    expect(taken, taken.text).toMatchObject({ status: 200, body: { added: ['three'] } });
    await member(2).kill();
    await start(2);
    await member(2).waitForEvent('reload-taken-back', LONG);
    expect(await seenAt(2)).toEqual(['t,two', 't,two']);
  }, 300_000);

  test('a member that is away keeps it from the others, unless it is left out', async () => {
    await member(3).stop();
    const refused = await sync();
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('use --skip-offline to override');
    expect(await seenAt(2)).toEqual(['t,two', 't,two']);
    const done = await sync('--skip-offline');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain(`Warning: ${ring.addressOf(3)}`);
    for (const index of [1, 2]) expect(await seenAt(index)).toEqual(['t,two,three', 't,two,three']);
  }, 300_000);

  test('a member that was away replaces neither the newer booth.conf nor the newer key', async () => {
    await start(3);
    const trusted = ['--known-hosts', join(ring.folder, 'known-hosts-3.json')];
    for (const index of [1, 2]) {
      const rights = ['--right', 'read,administer', '--state-dir', member(index).stateDir];
      const made = await geo(['token', 'create', ...rights]);
      await geo(['host', 'auth', ring.addressOf(index), ...trusted], made.stdout);
    }
    const here = [
      '-c',
      configOf(3),
      '--state-dir',
      member(3).stateDir,
      '--self',
      ring.addressOf(3),
    ];
    const expectRefused = async (...words: readonly string[]) => {
      const line = ['booth', ...words, ...here, ...trusted, '--output-format', 'json'];
      const options = { ...LONG, cwd: folderOf(3) };
      const refused = await runCommand(join(distDirectory, 'geo'), line, options);
      expect(refused, refused.stderr).toMatchObject({ code: 1 });
      expect(refused.stdout).toContain('"config-newer"');
    };
    await expectRefused('member', 'remove', ring.addressOf(2), '--force');
    // With an edit of its own, its file has the same revision number as the newer one.
    writeFileSync(configOf(3), readFileSync(configOf(3), 'utf8') + ticketLines('four'));
    await expectRefused('sync', '--activate');
    await expectRefused('sync');
    for (const index of [1, 2]) expect(await seenAt(index)).toEqual(['t,two,three', 't,two,three']);
    expect(await sync()).toMatchObject({ code: 0 });
    expect(await seenAt(3)).toEqual(['t,two,three', 't,two,three']);

    await member(3).stop();
    writeFileSync(keyOf(1), 'the third key of the ring');
    expect(await sync('--skip-offline')).toMatchObject({ code: 0 });
    await start(3);
    await expectRefused('sync', '--activate');
    expect(readFileSync(keyOf(2), 'utf8')).toBe('the third key of the ring');
    await member(3).stop();
  }, 600_000);

  test('a newer booth.conf is not replaced with an older one without being told', async () => {
    writeFileSync(
      configOf(1),
      readFileSync(configOf(1), 'utf8').replace('retries = 5', 'retries = 6'),
    );
    const { stateDir } = member(1);
    expect(await geo(['booth', 'reload', '--state-dir', stateDir])).toMatchObject({ code: 0 });
    const { address } = member(2);
    const here = ['-c', configOf(1), '--state-dir', stateDir, ...known()];
    const refused = await geo(['booth', 'pull', address, ...here]);
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toMatch(
      /is older .*would undo: line \d+ "retries = 6" instead of "retries = 5"\. .*here: geo booth sync --activate, use --force/,
    );
    const place = ['-c', configOf(1), '--state-dir', stateDir];
    const answers = await Promise.all([
      geo(['status', ...place, '--self', ring.addressOf(1)]),
      geo(['booth', 'ticket', 'explain', TICKET, ...place]),
      geo(['doctor', ...place, '--self', ring.addressOf(1)]),
    ]);
    for (const { stdout, stderr } of answers)
      expect(stdout + stderr).toContain(`${ring.addressOf(1)} has a newer booth.conf than`);
    expect(await geo(['booth', 'pull', address, ...here, '--force'])).toMatchObject({ code: 0 });
    expect(readFileSync(configOf(1), 'utf8')).toBe(readFileSync(configOf(2), 'utf8'));
  }, 300_000);

  test('a daemon that is killed in the middle of it comes back with one of the two, whole', async () => {
    const texts = [first, first + ticketLines('two') + ticketLines('three')];
    for (let round = 0; round < 8; round += 1) {
      const { stateDir } = member(2);
      const text = texts[round % 2];
      const question = { method: 'POST', path: '/config/reload', body: { text } };
      const asked = askHttp(localPlace(stateDir), question).catch(() => null);
      // Every round a little later: before, while and after the file is written.
      await Promise.race([asked, sleep(4 * round)]);
      await member(2).kill();
      await asked;
      const file = readFileSync(configOf(2), 'utf8');
      expect(texts).toContain(file);
      await start(2);
      const [running, written] = await seenAt(2);
      expect(running).toBe(written);
    }
  }, 300_000);
});
