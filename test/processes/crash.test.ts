/**
 * Members that are killed, stopped and continued at any moment: what was promised is kept over a
 * restart, no two sites hold the ticket at once, and an orderly end is one.
 */
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, expect, test } from 'vitest';
import { seededRandom } from '../../core/base/random.ts';
import { bootClock } from '../../core/host/boot-clock.ts';
import { describeWith } from '../support/requirements.ts';
import type { LogLine } from '../support/ring-daemon.ts';
import { waitUntil } from '../support/wait-until.ts';
import { leaseUntil, PATIENT, recordsOf, TICKET, type MemberProcess } from './member-process.ts';
import {
  ask,
  grantAt,
  grantOf,
  leaderAt,
  resultOf,
  revokeOf,
  waitForLeader,
} from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

const SEED = Number(process.env['GEOBOOTH_SEED'] || 4711);
const ROUNDS = 30;
/** Long enough for a vote and its lease, short enough to hit the middle of them. */
const KILL_AFTER_MS = 120;

/** When a site held the ticket, by the wall clock that all members here share. */
interface Tenure {
  readonly site: string;
  readonly fromMs: number;
  toMs: number;
}

const clock = bootClock();
const epochOf = (bootMs: number): number => Date.now() + bootMs - clock.now();
const timeOf = (line: LogLine): number => Date.parse(String(line['time']));

/**
 * From the log of one run of a site; a lease that was running at its death ran on to its end, and
 * one that a process got to late, without a turn of a processor, ended when the process says it did.
 */
function tenuresOf(member: MemberProcess, leaseEndMs: number): readonly Tenure[] {
  const tenures: Tenure[] = [];
  let open: Tenure | null = null;
  let lateMs = 0;
  for (const line of member.log()) {
    if (line.event === 'lease-lost') lateMs = Number(line['lateMs']);
    if (line.event !== 'state') continue;
    if (open !== null) open.toMs = timeOf(line) - lateMs;
    lateMs = 0;
    if (line['isHeldHere'] !== true) open = null;
    else if (open === null) {
      open = { site: member.address, fromMs: timeOf(line), toMs: leaseEndMs };
      tenures.push(open);
    } else open.toMs = leaseEndMs;
  }
  return tenures;
}

/** The next daemon of a killed holder continues its lease, and gives it up before its end unless a quorum renews it. */
function untilGivenUp(tenure: Tenure, runs: readonly MemberProcess[]): Tenure {
  const losses = runs
    .filter(({ address }) => address === tenure.site)
    .flatMap((run) => run.log())
    .filter((line) => line.event === 'lease-lost' && timeOf(line) >= tenure.fromMs);
  return { ...tenure, toMs: Math.min(tenure.toMs, ...losses.map(timeOf)) };
}

const leaseEndOf = (member: MemberProcess): number => {
  const until = leaseUntil(member);
  return until === null ? Date.now() : epochOf(until);
};

interface Promised {
  readonly term: number;
  readonly vote: { readonly term: number; readonly candidate: number | null } | null;
  readonly holder: { readonly id?: number; readonly isReleased?: boolean };
  readonly promise: { readonly to: number; readonly until: number } | null;
}

const journalOf = ({ stateDir }: MemberProcess) =>
  recordsOf(stateDir, TICKET) as unknown as readonly Promised[];

/** What all runs of the daemons have logged around an instant, because a failure here rarely repeats. */
const logsAround = (runs: readonly MemberProcess[], atMs: number): string =>
  runs
    .flatMap((run) => run.log())
    .filter((line) => Math.abs(timeOf(line) - atMs) < 4000)
    .toSorted((a, b) => timeOf(a) - timeOf(b))
    .map((line) => `${line['time']} ${line['member']} ${line.message}`)
    .join('\n');

function expectVoteKept({ term, vote }: Promised, after: Promised): void {
  expect(after.term).toBeGreaterThanOrEqual(term);
  if (vote === null) return;
  if (after.vote?.term === vote.term) expect(after.vote).toEqual(vote);
  expect(after.vote?.term ?? -1).toBeGreaterThanOrEqual(vote.term);
}

/**
 * What a member stood for before its death it still stands for, in every record that it has written since. Only the
 * site that has the promise can end it early, by stepping down (`VtFr` in docs/protocol.md).
 */
function expectKept(self: number, stored: readonly Promised[], again: MemberProcess, logs: string) {
  const before = stored.at(-1);
  const records = journalOf(again);
  const now = clock.now();
  if (before === undefined) throw new Error('a record');
  // A journal that was rewritten begins with the state of the new daemon.
  const isAppended = isDeepStrictEqual(records.slice(0, stored.length), stored);
  const since = isAppended ? records.slice(stored.length - 1) : records;
  expect(since).not.toEqual([]);
  for (const after of since) expectVoteKept(before, after);
  const { promise } = before;
  // The word a holder gave itself ended with the process that could have used it.
  if (promise === null || promise.to === self || promise.until <= now) return;
  for (const after of since) {
    if (after.holder.id === promise.to && after.holder.isReleased === true) return;
    const evidence = `${JSON.stringify({ self, now, before, after })}\n${logs}`;
    expect(after.promise?.to, evidence).toBe(promise.to);
    expect(after.promise?.until, evidence).toBeGreaterThanOrEqual(promise.until);
  }
}

describeWith(['linux', 'geobooth-build'], 'a ring whose members', () => {
  let ring: Ring;
  afterEach(() => ring.close());

  test(`die by kill -9 in the middle of grants, ${String(ROUNDS)} times, seed ${String(SEED)}`, async () => {
    const ticket = ['expire = 1500ms', 'timeout = 150ms', 'retries = 3'];
    ring = await makeRing({ ticket });
    const members = [...(await ring.startAll())];
    const runs = [...members];
    const random = seededRandom(SEED);
    const tenures: Tenure[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const site = 1 + Math.floor(random.next() * 2);
      const victim = Math.floor(random.next() * 3);
      const member = members[victim];
      // Its outcome is what the rest of the ring makes of it; it may well be none.
      const answered = ask(ring, site, grantOf(ring, site), 3000).catch(() => []);
      // This is no wait for something to happen: the instant is what the round is about.
      await sleep(random.next() * KILL_AFTER_MS);
      await member.kill();
      tenures.push(...tenuresOf(member, leaseEndOf(member)));
      const stored = journalOf(member);
      const again = await ring.start(victim + 1);
      members[victim] = again;
      runs.push(again);
      expectKept(ring.idOf(victim + 1), stored, again, logsAround(runs, Date.now()));
      await answered;
    }
    const holder = await waitUntil(
      'the ticket at one site, in the eyes of all',
      async () => {
        if ((await leaderAt(ring, 1)).toUpperCase() === 'NONE') {
          await ask(ring, 1, grantOf(ring, 1), 5000);
        }
        const shown = await Promise.all([1, 2, 3].map((member) => leaderAt(ring, member)));
        return new Set(shown).size === 1 && shown[0]?.startsWith('127.') === true && shown[0];
      },
      PATIENT,
    );
    expect([ring.addressOf(1), ring.addressOf(2)]).toContain(holder);
    for (const member of members) {
      expect(member.end()).toBeUndefined();
      tenures.push(...tenuresOf(member, Date.now()));
    }
    const ordered = tenures
      .map((tenure) => untilGivenUp(tenure, runs))
      .toSorted((a, b) => a.fromMs - b.fromMs);
    expect(ordered.length).toBeGreaterThan(3);
    for (const [index, tenure] of ordered.entries()) {
      const rivals = ordered.slice(index + 1).filter(({ site }) => site !== tenure.site);
      const overlap = rivals.find(({ fromMs }) => fromMs < tenure.toMs);
      const logs = overlap === undefined ? '' : logsAround(runs, overlap.fromMs);
      expect(overlap, `${JSON.stringify(tenure)}\n${logs}`).toBeUndefined();
    }
  });

  test('a holder stopped past its lease gives up before it looks at anything else', async () => {
    const ticket = ['expire = 5', 'timeout = 500ms', 'retries = 3'];
    ring = await makeRing({ ticket });
    const [holder] = await ring.startAll();
    await grantAt(ring, 1);
    holder.signal('SIGSTOP');
    await waitForLeader(ring, ring.addressOf(2), [2, 3]);
    const seen = holder.log().length;
    // What queues up meanwhile must not be looked at first.
    const queued = ask(ring, 1, { command: 'list', from: ring.idOf(1) }, 10_000);
    holder.signal('SIGCONT');
    await queued;
    await waitForLeader(ring, ring.addressOf(2));
    // The answer of the daemon can arrive before its log does.
    const [first, second] = await waitUntil('two lines in the log', () => {
      const lines = holder
        .log()
        .slice(seen)
        .filter(({ level }) => level !== 'debug');
      return lines.length >= 2 ? lines : null;
    });
    const after = holder.log().slice(seen);
    expect(first?.event, JSON.stringify(after)).toBe('lease-lost');
    expect(first?.message).toMatch(/expired \d+ ms ago while this process was paused/);
    expect(second).toMatchObject({ event: 'state', isHeldHere: false });
    expect(after.some((line) => line['isHeldHere'] === true)).toBe(false);
  });

  test('SIGUSR1 tells every ticket as it stands; SIGTERM ends in order, with exit code 0', async () => {
    const ticket = ['expire = 10', 'timeout = 1', 'retries = 3', 'ticket = "u"'];
    ring = await makeRing({ ticket });
    const [site] = await ring.startAll();
    await grantAt(ring, 1);
    site.signal('SIGUSR1');
    const snapshots = await waitUntil('a snapshot of both tickets', () => {
      const lines = site.log().filter(({ event }) => event === 'snapshot');
      return lines.length === 2 ? lines : null;
    });
    expect(snapshots.map((line) => [line['ticket'], line['state'], line['term']])).toEqual([
      ['t', 'leader', 1],
      ['u', 'init', 0],
    ]);
    // A client that waits and one that says nothing keep it from nothing.
    const waiting = ask(ring, 2, grantOf(ring, 2), 10_000).catch(() => []);
    expect(await site.stop(10_000)).toEqual({ code: 0, signal: null });
    expect(site.log().some(({ event }) => event === 'stopping')).toBe(true);
    expect(existsSync(site.lockPath)).toBe(false);
    await waiting;
    expect(await resultOf(ring, 2, revokeOf(ring, 2), 5000)).not.toBe('success');
    expect(readFileSync(`${site.stateDir}/journal`).length).toBeGreaterThan(0);
  });
});
