/**
 * Another booth.conf and another key for a ring that goes on running: by command, by SIGHUP, and at all
 * members at once. Every member has files of its own, as on hosts of their own.
 */
import { mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { TicketDocument } from '../../core/ring/report/ring-documents.ts';
import type { Readiness } from '../../core/ring/view/explanation.ts';
import { describeWith } from '../support/requirements.ts';
import { type CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { loggedBy, PATIENT, TICKET, type MemberProcess } from './member-process.ts';
import { grantAt } from './raw-client.ts';
import { startRing, type Ring } from './ring.ts';

const ALL = [1, 2, 3] as const;
/** On a busy machine, no lease must be lost for another reason than a reload. */
const timesOf = (expire = 60) => [`expire = ${expire}`, 'timeout = 2', 'retries = 5'];
const ticketLines = (name: string, expire?: number): string =>
  [`ticket = "${name}"`, ...timesOf(expire), ''].join('\n');

describeWith(['linux', 'geobooth-build'], 'a ring that reloads', () => {
  let ring: Ring;

  const member = (index: number): MemberProcess => ring.member(index);
  const configOf = (index: number): string => ring.configOf(index);
  const write = (index: number, tickets: string): void =>
    writeFileSync(configOf(index), ring.text.replace(/ticket = [^]*/, tickets));
  const writeKey = (index: number, key: string): void => writeFileSync(ring.keyPathOf(index), key);
  const reload = async (index: number): Promise<CommandOutcome> => {
    const done = await ring.geo(index, 'booth reload');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    return done;
  };
  const ticketsOf = async (index: number) =>
    (await ring.get<{ tickets: readonly unknown[] }>(index, '/tickets')).tickets;
  /** Since it was granted, nobody has lost it: one term, and no loss in any log. */
  const expectHeld = async (term: unknown): Promise<void> => {
    expect(await ring.ticketAt(1)).toMatchObject({ isHeldHere: true, term });
    expect(ring.daemons.flatMap((one) => loggedBy(one, 'lease-lost'))).toEqual([]);
  };

  beforeAll(async () => {
    ring = await startRing({ hasOwnKeys: true, ticket: timesOf() });
    await grantAt(ring, 1);
  });
  afterAll(() => ring.close());

  test('a file edited by hand on one member is told at another within two heartbeats', async () => {
    const before = readFileSync(configOf(2), 'utf8');
    const isTold = async (): Promise<boolean> => {
      const { findings } = await ring.get<Readiness>(3, '/readiness');
      return findings.some(
        ({ state, member: where }) => state === 'config-not-active' && where === ring.addressOf(2),
      );
    };
    expect(await isTold()).toBe(false);
    // By default a holder renews after half of `expire`.
    const twoHeartbeats = { timeoutMs: 2 * 30_000 };
    writeFileSync(configOf(2), `${before}# by hand\n`);
    await waitUntil('the edited file to be told at member 3', isTold, twoHeartbeats);
    writeFileSync(configOf(2), before);
  });

  test('a ticket is added by command and by SIGHUP while another is held, and is granted', async () => {
    const { term } = await ring.ticketAt(1);
    for (const index of ALL) write(index, ticketLines(TICKET, 90) + ticketLines('more'));
    const trial = await ring.geo(1, 'booth reload --dry-run');
    expect(trial.stderr).toContain('valid, not active yet: ticket more added; ticket t: expire');
    expect(await ticketsOf(1)).toHaveLength(1);
    expect((await reload(1)).stderr).toContain('active: ticket more added; ticket t: expire');
    for (const index of [2, 3]) process.kill(member(index).pid, 'SIGHUP');
    for (const index of ALL)
      await ring.until<TicketDocument>(
        index,
        '/tickets/more',
        ({ abstainsMs }) => abstainsMs === null,
      );
    await grantAt(ring, 2, 'more');
    await expectHeld(term);
    expect(await ring.get(2, '/config/fingerprint')).toMatchObject({ isActive: true });
  });

  test('a file that is wrong, or needs a restart, is refused as a whole, with every reason', async () => {
    const { term } = await ring.ticketAt(1);
    const before = readFileSync(configOf(1), 'utf8');
    write(1, 'site = nonsense\nzzz = 1\n');
    const wrong = await ring.geo(1, 'booth reload');
    expect(wrong).toMatchObject({ code: 1 });
    expect(wrong.stderr).toContain('config-unknown-key');
    expect(wrong.stderr).toContain('nonsense');

    writeFileSync(configOf(1), before.replace(/ticket = "more"[^]*/, ''));
    const local = readFileSync(ring.pathOf(1, 'ring.local.conf'));
    ring.addLocal(1, 'watchdog = /dev/none');
    const refused = await ring.geo(1, 'booth reload');
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('watchdog in NAME.local.conf changed');
    expect(refused.stderr).toContain(
      `ticket more cannot be removed: ${ring.addressOf(2)} holds it`,
    );
    process.kill(member(1).pid, 'SIGHUP');
    await member(1).waitForEvent('reload-refused');
    expect(await ticketsOf(1)).toHaveLength(2);
    writeFileSync(ring.pathOf(1, 'ring.local.conf'), local);
    writeFileSync(configOf(1), before);
    expect((await reload(1)).stderr).toContain('tickets and key are unchanged');
    await expectHeld(term);
  });

  test('a new key, member by member, with traffic going on and a restart in between', async () => {
    const { term } = await ring.ticketAt(1);
    const talk = { isOver: false };
    const failures: string[] = [];
    // Each host asks its own daemon with the key that it has, as operators and agents do.
    const traffic = (async () => {
      while (!talk.isOver) {
        const listed = await ring.booth(3, 'list');
        if (listed.code !== 0) failures.push(listed.stderr);
        await sleep(listed.elapsedMs);
      }
    })();
    writeKey(1, 'the second key of the ring');
    const kept = join(member(1).stateDir, 'former-key');
    mkdirSync(kept);
    const refused = await ring.geo(1, 'booth reload');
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
    await ring.start(2);
    const moved = await ring.booth(2, 'list');
    expect(moved, moved.stderr).toMatchObject({ code: 0 });
    talk.isOver = true;
    await traffic;
    expect(failures).toEqual([]);
    expect(loggedBy(member(1), 'key-everywhere')).toEqual([]);
    writeKey(3, 'the second key of the ring');
    await reload(3);
    for (const index of ALL) await member(index).waitForEvent('key-everywhere', PATIENT);
    await expectHeld(term);
    for (const index of ALL) expect(member(index).output()).not.toContain('key of the ring');
  });
});
