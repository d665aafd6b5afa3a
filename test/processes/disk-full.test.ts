/**
 * A full disk under the journal (R3): the member stops voting and says so; it pretends nothing.
 * When there is room again it votes again. A reload takes effect as a whole, or not at all. The disk is a small
 * tmpfs in a mount namespace of its own, so that nothing else of this host sees it.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace } from './http-client.ts';
import { loggedBy, PATIENT, TICKET, untilRenewed, type MemberProcess } from './member-process.ts';
import {
  ask,
  finalResult,
  grantAt,
  grantOf,
  leaderAt,
  resultOf,
  revokeOf,
  waitForLeader,
} from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

/** Mounts a disk of 256 KiB on the first argument, then becomes the program that follows. */
const mountThenRun =
  'mkdir -p "$1" && mount -t tmpfs -o size=256k,mode=0700 tmpfs "$1" && shift && exec "$@"';

/** Held so long that it is lost for no other reason than a reload. */
const LONG = 'long';
/** Their renewals fill what room is left on the journal's last page. */
const more = ['u', 'v', 'w', 'x', 'y', 'z'];

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'with a full disk', () => {
  let ring: Ring;
  let others: readonly MemberProcess[];
  let full: MemberProcess;
  const log = () => full.log();
  const told = (event: string, from = 0) =>
    waitUntil(
      `the member with the full disk to log ${event}`,
      () => {
        const found = log()
          .slice(from)
          .find((line) => line.event === event);
        if (found !== undefined) return found;
        throw new Error(full.output().slice(-1500));
      },
      PATIENT,
    );

  beforeAll(async () => {
    const times = ['expire = 8', 'renewal-freq = 2500ms', 'timeout = 600ms', 'retries = 3'];
    const ticket = [...times, ...more.flatMap((name) => [`ticket = "${name}"`, ...times])];
    ticket.push(`ticket = "${LONG}"`, 'expire = 120', 'timeout = 1', 'retries = 3');
    ring = await makeRing({ ticket });
    const unshare = ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', mountThenRun];
    const command = [...unshare, 'sh', ring.stateDirOf(2), join(distDirectory, 'boothd')];
    // With -D it logs each vote.
    full = await ring.start(2, { command, arguments: ['-D'] });
    others = await ring.startAll([1, 3]);
    const isVoting = (one: MemberProcess) =>
      loggedBy(one, 'abstention-ended').length === 2 + more.length;
    await waitUntil(
      'all members to vote for all tickets',
      () => ring.daemons.every(isVoting),
      PATIENT,
    );
  });
  afterAll(() => ring.close());

  /** The disk as the member sees it. */
  const inside = (name: string) => join('/proc', String(full.pid), 'root', full.stateDir, name);
  const fillUp = (): void => {
    expect(() => {
      for (let part = 0; part < 1000; part += 1)
        writeFileSync(inside('filler'), Buffer.alloc(4096), { flag: 'a' });
    }).toThrow(/ENOSPC/);
  };

  test('the member stops voting and says so, and votes again when there is room', async () => {
    for (const ticket of [TICKET, ...more]) await grantAt(ring, 1, ticket);
    await waitForLeader(ring, ring.addressOf(1));
    await told('voted');
    fillUp();
    const journal = readFileSync(inside('journal'));
    const lost = await told('journal-lost');
    expect(lost.message).toMatch(/NOT VOTING: .*no space left on the device.*free disk space/);
    expect(lost['level']).toBe('error');
    // The two others renew without it.
    await untilRenewed(others[0]);
    await waitForLeader(ring, ring.addressOf(1), [1]);

    // Without the arbitrator only this member could give a quorum: it must not.
    others[1]?.signal('SIGSTOP');
    await waitForLeader(ring, 'NONE', [1]);
    const since = log().length;
    const refused = await ask(ring, 2, grantOf(ring, 2), 10_000);
    expect(finalResult(refused)).not.toBe('success');
    expect(log().slice(since)).not.toContainEqual(expect.objectContaining({ event: 'voted' }));
    expect(await leaderAt(ring, 2)).not.toBe(ring.addressOf(2));
    // What is on the disk is what was acknowledged, not a part of what could not be written.
    const kept = readFileSync(inside('journal'));
    expect(kept.subarray(0, Math.min(kept.length, journal.length))).toEqual(
      journal.subarray(0, Math.min(kept.length, journal.length)),
    );

    rmSync(inside('filler'));
    const back = await told('journal-back', since);
    expect(back.message).toMatch(/votes from now on/);
    // Members 1 and 2 are a quorum again: the ticket finds a holder without the arbitrator.
    await waitUntil(
      'a holder by the votes of 1 and 2',
      async () => {
        const shown = await Promise.all([leaderAt(ring, 1), leaderAt(ring, 2)]);
        return shown[0] !== 'NONE' && shown[0] === shown[1];
      },
      { timeoutMs: 60_000 },
    );
    others[1]?.signal('SIGCONT');
    await waitUntil(
      'the ticket to be revoked',
      async () => {
        const leader = await leaderAt(ring, 1);
        if (leader === 'none') return true;
        // Leases are short: it may have gone to the other site meanwhile.
        const holder = leader === ring.addressOf(2) ? 2 : 1;
        throw new Error(
          `${leader}: ${String(await resultOf(ring, holder, revokeOf(ring, holder)))}`,
        );
      },
      { timeoutMs: 60_000, everyMs: 300 },
    );
  });

  test('a reload is refused as a whole or in force as a whole, and the ticket stays', async () => {
    const key = ring.keyPathOf(2);
    const [config, secret] = [readFileSync(ring.configOf(2), 'utf8'), readFileSync(key, 'utf8')];
    const ticketsOf = async (stateDir: string) => {
      const { body } = await askHttp(localPlace(stateDir), { path: '/tickets' });
      return (body as { readonly tickets: readonly Record<string, unknown>[] }).tickets;
    };
    const held = () => ring.ticketAt(1, LONG);
    const reload = () => ring.geo(2, 'booth reload --state-dir', inside(''));
    await grantAt(ring, 1, LONG);
    await waitUntil('the ticket to be held', async () => (await held()).isHeldHere);
    const { term } = await held();
    const before = (await ticketsOf(inside(''))).length;
    const since = log().length;
    fillUp();

    writeFileSync(ring.configOf(2), `${config}ticket = "new"\n  expire = 120\n`);
    writeFileSync(key, 'another shared secret');
    const refused = await reload();
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toMatch(
      /cannot save the (?:old key|key in use).*no space left on the device/,
    );
    expect(await ticketsOf(inside(''))).toHaveLength(before);
    // What needs no room is taken over.
    writeFileSync(key, secret);
    const done = await reload();
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain('active: ticket new added');
    expect(await ticketsOf(inside(''))).toHaveLength(before + 1);
    await told('journal-lost', since);

    rmSync(inside('filler'));
    await told('journal-back', since);
    writeFileSync(ring.configOf(2), config);
    expect(await held()).toMatchObject({ isHeldHere: true, term });
  });
});
