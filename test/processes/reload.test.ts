/**
 * Another booth.conf and another key for a ring that goes on running: by command, by SIGHUP, and at all
 * members at once. Every member has files of its own, as on hosts of their own.
 */
import { mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Readiness } from '../../core/ring/view/explanation.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace } from './http-client.ts';
import { makeRing, TICKET, type MemberProcess, type Ring } from './member-process.ts';

const NETWORK = '127.0.196';
const LONG = { timeoutMs: 120_000 };
const ALL = [1, 2, 3] as const;
/** Long leases: on a busy machine none must be lost for another reason than a reload. */
const EXPIRE_S = 60;
const ticketLines = (name: string, expire = EXPIRE_S): string =>
  `ticket = "${name}"\n  expire = ${String(expire)}\n  timeout = 2\n  retries = 5\n`;

describeWith(['linux', 'geobooth-build'], 'a ring that reloads', () => {
  let ring: Ring;
  /** Without tickets. */
  let head = '';

  const member = (index: number): MemberProcess => ring.member(index);
  const folderOf = (index: number): string => join(ring.folder, `host-${String(index)}`);
  const configOf = (index: number): string => join(folderOf(index), 'ring.conf');
  const write = (index: number, text: string): void => {
    const key = `authfile = ${join(folderOf(index), 'ring.key')}\n`;
    writeFileSync(configOf(index), `${key}${head}${text}`);
  };
  const writeKey = (index: number, key: string): void => {
    writeFileSync(join(folderOf(index), 'ring.key'), key, { mode: 0o600 });
  };
  const start = async (index: number): Promise<void> => {
    await ring.start(index, { arguments: ['-c', configOf(index)] });
  };
  const geo = (index: number, words: readonly string[]): Promise<CommandOutcome> => {
    const { stateDir } = member(index);
    const place = ['-c', configOf(index), '--state-dir', stateDir];
    return runCommand(join(distDirectory, 'geo'), [...words, ...place], LONG);
  };
  const reload = async (index: number): Promise<CommandOutcome> => {
    const done = await geo(index, ['booth', 'reload']);
    expect(done, done.stderr).toMatchObject({ code: 0 });
    return done;
  };
  /** Through the client's port, with the key that this host has. */
  const booth = (index: number, words: readonly string[]): Promise<CommandOutcome> => {
    const [command = '', ...rest] = words;
    const where = ['-c', configOf(index), '-s', ring.addressOf(index)];
    return runCommand(join(distDirectory, 'booth'), [command, ...where, ...rest], LONG);
  };
  const ticketsOf = async (index: number): Promise<readonly Record<string, unknown>[]> => {
    const { body } = await askHttp(localPlace(member(index).stateDir), { path: '/tickets' });
    return (body as { readonly tickets: readonly Record<string, unknown>[] }).tickets;
  };
  const ticket = async (index: number, name = TICKET): Promise<Record<string, unknown>> =>
    (await ticketsOf(index)).find((one) => one['ticket'] === name) ?? {};
  /** Since it was granted, nobody has lost it: one term, and no loss in any log. */
  const expectHeld = async (term: unknown): Promise<void> => {
    expect(await ticket(1)).toMatchObject({ isHeldHere: true, term });
    for (const index of ALL)
      expect(
        member(index)
          .log()
          .some(({ event }) => event === 'lease-lost'),
      ).toBe(false);
  };

  beforeAll(async () => {
    ring = await makeRing({ name: 'reload', network: NETWORK, key: null });
    const text = readFileSync(ring.config, 'utf8');
    head = text.slice(0, text.indexOf('ticket ='));
    for (const index of ALL) {
      mkdirSync(folderOf(index));
      writeKey(index, 'the first key of the ring');
      write(index, ticketLines(TICKET));
    }
    await Promise.all(ALL.map(start));
    await Promise.all(ALL.map((index) => member(index).waitForEvent('abstention-ended', LONG)));
    const granted = await booth(1, ['grant', '-w', '-C', TICKET]);
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
  }, 180_000);
  afterAll(() => ring.close());

  test('a file edited by hand on one member is told at another within two heartbeats', async () => {
    const before = readFileSync(configOf(2), 'utf8');
    const isTold = async (): Promise<boolean> => {
      const { body } = await askHttp(localPlace(member(3).stateDir), { path: '/readiness' });
      const { findings } = body as Readiness;
      return findings.some(
        ({ state, member: where }) => state === 'config-not-active' && where === ring.addressOf(2),
      );
    };
    expect(await isTold()).toBe(false);
    // By default a holder renews after half of `expire`.
    const twoHeartbeats = { timeoutMs: 2 * (EXPIRE_S / 2) * 1000 };
    writeFileSync(configOf(2), `${before}# by hand\n`);
    await waitUntil('the edited file to be told at member 3', isTold, twoHeartbeats);
    writeFileSync(configOf(2), before);
  }, 180_000);

  test('a ticket is added by command and by SIGHUP while another is held, and is granted', async () => {
    const { term } = await ticket(1);
    for (const index of ALL) write(index, ticketLines(TICKET, 90) + ticketLines('more'));
    const trial = await geo(1, ['booth', 'reload', '--dry-run']);
    expect(trial.stderr).toContain('valid, not active yet: ticket more added; ticket t: expire');
    expect(await ticketsOf(1)).toHaveLength(1);
    expect((await reload(1)).stderr).toContain('active: ticket more added; ticket t: expire');
    for (const index of [2, 3]) process.kill(member(index).pid, 'SIGHUP');
    await waitUntil(
      'the new ticket to be known everywhere, and nobody to abstain',
      async () => {
        const found = await Promise.all(ALL.map((index) => ticket(index, 'more')));
        return found.every((one) => one['abstainsMs'] === null);
      },
      LONG,
    );
    const granted = await booth(2, ['grant', '-w', '-C', 'more']);
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
    await expectHeld(term);
    const { body } = await askHttp(localPlace(member(2).stateDir), { path: '/config/fingerprint' });
    expect(body).toMatchObject({ isActive: true });
  }, 300_000);

  test('a file that is wrong, or needs a restart, is refused as a whole, with every reason', async () => {
    const { term } = await ticket(1);
    const before = readFileSync(configOf(1), 'utf8');
    write(1, 'site = nonsense\nzzz = 1\n');
    const wrong = await geo(1, ['booth', 'reload']);
    expect(wrong).toMatchObject({ code: 1 });
    expect(wrong.stderr).toContain('config-unknown-key');
    expect(wrong.stderr).toContain('nonsense');

    writeFileSync(configOf(1), before.replace(/ticket = "more"[^]*/, ''));
    writeFileSync(join(folderOf(1), 'ring.local.conf'), 'watchdog = /dev/none\n');
    const refused = await geo(1, ['booth', 'reload']);
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('watchdog in NAME.local.conf changed');
    expect(refused.stderr).toContain(`ticket more cannot be removed: ${NETWORK}.2 holds it`);
    process.kill(member(1).pid, 'SIGHUP');
    await member(1).waitForEvent('reload-refused');
    expect(await ticketsOf(1)).toHaveLength(2);
    writeFileSync(join(folderOf(1), 'ring.local.conf'), '');
    writeFileSync(configOf(1), before);
    expect((await reload(1)).stderr).toContain('tickets and key are unchanged');
    await expectHeld(term);
  }, 300_000);

  test('a new key, member by member, with traffic going on and a restart in between', async () => {
    const { term } = await ticket(1);
    const talk = { isOver: false };
    const failures: string[] = [];
    // Each host asks its own daemon with the key that it has, as operators and agents do.
    const traffic = (async () => {
      while (!talk.isOver) {
        const listed = await booth(3, ['list']);
        if (listed.code !== 0) failures.push(listed.stderr);
      }
    })();
    writeKey(1, 'the second key of the ring');
    const kept = join(member(1).stateDir, 'former-key');
    mkdirSync(kept);
    const refused = await geo(1, ['booth', 'reload']);
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('cannot save the old key');
    rmdirSync(kept);
    const first = await reload(1);
    expect(first.stderr).toContain('new key (the old key is accepted too');
    expect(statSync(kept).mode & 0o777).toBe(0o600);
    writeKey(2, 'the second key of the ring');
    await reload(2);
    // It has only the new key in its files now, and member 3 only the old one.
    await member(2).stop();
    await start(2);
    const moved = await booth(2, ['list']);
    expect(moved, moved.stderr).toMatchObject({ code: 0 });
    talk.isOver = true;
    await traffic;
    expect(failures).toEqual([]);
    expect(
      member(1)
        .log()
        .some(({ event }) => event === 'key-everywhere'),
    ).toBe(false);
    writeKey(3, 'the second key of the ring');
    await reload(3);
    for (const index of ALL) await member(index).waitForEvent('key-everywhere', LONG);
    await expectHeld(term);
    for (const index of ALL) expect(member(index).output()).not.toContain('key of the ring');
  }, 300_000);
});
