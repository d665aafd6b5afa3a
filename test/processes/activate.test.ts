/**
 * `geo booth sync --activate`: one booth.conf in force at every member, or at none. Every member has a
 * file of its own, as on hosts of their own.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { refuseCopies } from '../support/no-copies.ts';
import { describeWith } from '../support/requirements.ts';
import { PATIENT, TICKET, type MemberProcess } from './member-process.ts';
import { grantAt } from './raw-client.ts';
import { startRing, type Ring } from './ring.ts';

const ALL = [1, 2, 3] as const;
const times = ['expire = 60', 'timeout = 2', 'retries = 5'];
const ticketLines = (name: string): string => [`ticket = "${name}"`, ...times, ''].join('\n');

describeWith(['linux', 'geobooth-build'], 'one configuration at all members', () => {
  let ring: Ring;
  let first = '';

  const member = (index: number): MemberProcess => ring.member(index);
  const [configOf, keyOf] = [
    (index: number) => ring.configOf(index),
    (index: number) => ring.keyPathOf(index),
  ];
  const sync = (...words: readonly string[]) =>
    ring.geo(1, 'booth sync --activate', ring.knownHostsOf(1), ...words);
  /** The tickets that run and those of the file, of each member that is there. */
  const seenAt = async (index: number): Promise<readonly [running: string, file: string]> => {
    const { tickets } = await ring.get<{ tickets: { ticket: string }[] }>(index, '/tickets');
    const file = [...readFileSync(configOf(index), 'utf8').matchAll(/ticket = "(.+)"/g)];
    return [tickets.map(({ ticket }) => ticket).join(), file.map(([, name]) => name).join()];
  };

  beforeAll(async () => {
    ring = await startRing({ hasOwnKeys: true, ticket: times });
    first = ring.text;
    await ring.trust(1, [2, 3]);
    await grantAt(ring, 1);
  });
  afterAll(() => ring.close());

  test('where all can, all do, while a ticket is held', async () => {
    writeFileSync(configOf(1), first + ticketLines('two'));
    const done = await sync();
    expect(done, done.stderr).toMatchObject({ code: 0, stdout: '' });
    for (const index of ALL) {
      expect(done.stderr).toContain(`${ring.addressOf(index)}: active: ticket two added`);
      expect(await seenAt(index)).toEqual(['t,two', 't,two']);
    }
    expect(readFileSync(`${configOf(2)}.old-1`, 'utf8')).toBe(first);
    expect(await ring.ticketAt(1)).toMatchObject({ isHeldHere: true });
  });

  test('a ring gets a new key with one command, and the ticket stays where it is', async () => {
    const { term } = await ring.ticketAt(1);
    writeFileSync(keyOf(1), 'the second key of the ring');
    const done = await sync();
    expect(done, done.stderr).toMatchObject({ code: 0 });
    for (const index of ALL) {
      expect(done.stderr).toContain(`${ring.addressOf(index)}: active: new key`);
      expect(readFileSync(keyOf(index), 'utf8')).toBe('the second key of the ring');
      await member(index).waitForEvent('key-everywhere', PATIENT);
    }
    expect(await ring.ticketAt(1)).toMatchObject({ isHeldHere: true, term });
    const events = ALL.flatMap((index) => member(index).log());
    expect(events.filter(({ event }) => event === 'lease-lost')).toEqual([]);
  });

  test('where one says no, nobody changes anything, and all reasons are told', async () => {
    writeFileSync(configOf(1), first.replace('"t"', '"two"'));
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
  });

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
  });

  test('an activation that nobody confirms is taken back', async () => {
    const body = { text: first + ticketLines('two') + ticketLines('three'), revertAfterMs: 1000 };
    const taken = await ring.http(2, { method: 'POST', path: '/config/reload', body });
    expect(taken, taken.text).toMatchObject({ status: 200, body: { added: ['three'] } });
    await member(2).waitForEvent('reload-taken-back', PATIENT);
    expect(await seenAt(2)).toEqual(['t,two', 't,two']);
  });

  test('a daemon that is restarted before the confirmation takes it back too', async () => {
    const body = { text: first + ticketLines('two') + ticketLines('three'), revertAfterMs: 15_000 };
    const taken = await ring.http(2, { method: 'POST', path: '/config/reload', body });
    expect(taken, taken.text).toMatchObject({ status: 200, body: { added: ['three'] } });
    await member(2).kill();
    await ring.start(2);
    await member(2).waitForEvent('reload-taken-back', PATIENT);
    expect(await seenAt(2)).toEqual(['t,two', 't,two']);
  });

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
  });

  test('a member that was away replaces neither the newer booth.conf nor the newer key', async () => {
    await ring.start(3);
    await ring.trust(3, [1, 2]);
    const expectRefused = async (...words: readonly string[]) => {
      const refused = await ring.geo(
        3,
        'booth',
        ...words,
        ring.knownHostsOf(3),
        '--output-format json',
      );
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
    await ring.start(3);
    await expectRefused('sync', '--activate');
    expect(readFileSync(keyOf(2), 'utf8')).toBe('the third key of the ring');
    await member(3).stop();
  });

  test('a newer booth.conf is not replaced with an older one without being told', async () => {
    writeFileSync(
      configOf(1),
      readFileSync(configOf(1), 'utf8').replace('retries = 5', 'retries = 6'),
    );
    await ring.say(1, 'booth reload');
    const pull = `booth pull ${ring.addressOf(2)} ${ring.knownHostsOf(1)}`;
    const refused = await ring.geo(1, pull);
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toMatch(
      /is older .*would undo: line \d+ "retries = 6" instead of "retries = 5"\. .*here: geo booth sync --activate, use --force/,
    );
    for (const line of ['status', `booth ticket explain ${TICKET}`, 'doctor'])
      await ring.untilSaid(1, line, new RegExp(`${ring.addressOf(1)} has a newer booth.conf than`));
    await ring.say(1, pull, '--force');
    expect(readFileSync(configOf(1), 'utf8')).toBe(readFileSync(configOf(2), 'utf8'));
  });

  test('a daemon that is killed in the middle of it comes back with one of the two, whole', async () => {
    const texts = [first, first + ticketLines('two') + ticketLines('three')];
    for (let round = 0; round < 8; round += 1) {
      const text = texts[round % 2];
      const question = { method: 'POST', path: '/config/reload', body: { text } };
      const asked = ring.http(2, question).catch(() => null);
      // Every round a little later: before, while and after the file is written.
      await Promise.race([asked, sleep(4 * round)]);
      await member(2).kill();
      await asked;
      const file = readFileSync(configOf(2), 'utf8');
      expect(texts).toContain(file);
      await ring.start(2);
      const [running, written] = await seenAt(2);
      expect(running).toBe(written);
    }
  });
});
