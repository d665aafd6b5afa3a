/**
 * The history of a real ring: what happened to a ticket, as all three members remember it, over
 * restarts and after somebody has laid hands on it.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { TICKET, type MemberProcess } from './member-process.ts';
import { startRing, type Ring } from './ring.ts';

interface Event {
  readonly number: number;
  readonly event: string;
  readonly site: string | null;
  readonly by: string;
  readonly outcome: string;
}

describeWith(['linux', 'geobooth-build'], 'the history of a ring', () => {
  let ring: Ring;
  const member = (index: number): MemberProcess => ring.member(index);
  const history = (index: number, ...words: readonly string[]) =>
    ring.geo(index, 'booth history', ...words);
  const eventsAt = async (index: number): Promise<readonly Event[]> =>
    (await ring.get<{ events: readonly Event[] }>(index, `/history?ticket=${TICKET}`)).events;
  const change = (verb: 'grant' | 'revoke', index: number) =>
    ring.booth(index, `${verb} ${TICKET}`);
  /** Every member has one more event of this kind, about this site, and its own words for who asked. */
  const recorded = (event: string, site: number, indices: readonly number[]) =>
    waitUntil(
      `${event} at ${ring.addressOf(site)} to be remembered by ${indices.join(', ')}`,
      async () => {
        const newest = await Promise.all(
          indices.map(async (index) =>
            (await eventsAt(index)).findLast((one) => one.outcome === 'done'),
          ),
        );
        const isThere = newest.every(
          (found) => found?.event === event && found.site === ring.addressOf(site),
        );
        if (!isThere) throw new Error(JSON.stringify(newest));
        return newest;
      },
      { timeoutMs: 60_000 },
    );

  /** Also where nobody has asked: the members tell each other. */
  const namedEverywhere = (event: string, site: number) =>
    waitUntil(`everybody to know who asked for the ${event}`, async () => {
      const found = await Promise.all(
        [1, 2, 3].map(async (index) =>
          (await eventsAt(index)).filter(
            (one) => one.event === event && one.site === ring.addressOf(site),
          ),
        ),
      );
      const isKnown = found.every(
        (events) => events.length === 1 && events[0]?.by.startsWith('operator at 127.'),
      );
      if (!isKnown) throw new Error(JSON.stringify(found));
      return found;
    });

  beforeAll(async () => {
    // A restarted site stands for election after `timeout`, and must have heard the arbitrator by then.
    ring = await startRing({
      ticket: ['expire = 20', 'renewal-freq = 9', 'timeout = 2', 'retries = 3'],
    });
  });
  afterAll(() => ring.close());

  test('grant, failover and revoke, with who asked, at every member', async () => {
    expect((await change('grant', 1)).code).toBe(0);
    await recorded('grant', 1, [1, 2, 3]);
    await namedEverywhere('grant', 1);

    await member(1).kill();
    const [winner, arbitrator] = await recorded('grant', 2, [2, 3]);
    expect([winner?.by, arbitrator?.by]).toEqual(['failover', 'failover']);
    const lost = (await eventsAt(3)).find(({ event }) => event === 'loss');
    expect(lost).toMatchObject({ site: ring.addressOf(1), by: 'expiry' });

    // While the new holder is silent, only the arbitrator can say who has the ticket, and it does not say the term.
    member(2).signal('SIGSTOP');
    try {
      await ring.start(1);
      await recorded('grant', 2, [1]);
    } finally {
      member(2).signal('SIGCONT');
    }
    await waitUntil('site 1 to show the failover once, after its own loss', async () => {
      const events = (await eventsAt(1)).map(({ event, site, by }) => `${event} ${site} ${by}`);
      expect(events.slice(1)).toEqual([
        `loss ${ring.addressOf(1)} expiry`,
        `grant ${ring.addressOf(2)} failover`,
      ]);
      return true;
    });
    expect((await change('revoke', 2)).code).toBe(0);
    await recorded('revoke', 2, [1, 2, 3]);
    await namedEverywhere('revoke', 2);
    for (const index of [1, 2, 3]) {
      const numbers = (await eventsAt(index)).map(({ number }) => number);
      expect(numbers).toEqual([...new Set(numbers)].toSorted((a, b) => a - b));
    }
  });

  test('as text, as csv and over HTTP it is the same', async () => {
    const { events } = JSON.parse((await history(3, TICKET, '--output-format json')).stdout);
    const story = (await history(3, TICKET)).stdout.trimEnd().split('\n');
    const [first, second] = [ring.addressOf(1), ring.addressOf(2)];
    expect(story).toEqual([
      expect.stringContaining(`granted to ${first} by an operator at`),
      expect.stringContaining(`failover from ${first} to ${second}`),
      expect.stringContaining(`revoked at ${second} by an operator at`),
    ]);
    const text = await history(3, TICKET, '--full');
    expect(text, text.stderr).toMatchObject({ code: 0 });
    expect(text.stdout.trimEnd().split('\n')).toHaveLength(events.length);
    expect(text.stdout).toContain(`${TICKET}: granted to ${ring.addressOf(2)}`);
    const csv = await history(3, TICKET, '--output-format', 'csv', '--limit', '2');
    const [head, ...rows] = csv.stdout.trimEnd().split('\r\n');
    expect(head).toBe('number,time,ticket,event,site,term,by,isForced,outcome,why');
    expect(rows).toHaveLength(2);
    const body = await ring.get(3, `/history?ticket=${TICKET}&limit=2`);
    expect(body).toMatchObject({ server: ring.addressOf(3), events: events.slice(-2), faults: [] });
    expect((await history(3, '--since', '2099-01-01')).stdout).toBe('');
    expect((await history(3, '--since', 'yesterday')).stderr).toContain(
      '--since must be a time like',
    );
  });

  test('a changed line is found and told with its place, and history goes on behind it', async () => {
    const path = join(member(3).stateDir, 'history');
    const before = await eventsAt(3);
    await member(3).stop();
    writeFileSync(path, readFileSync(path, 'utf8').replace('"event":"loss"', '"event":"move"'));
    const broken = await history(3);
    expect(broken.code).toBe(1);
    expect(broken.stderr).toMatch(/history:\d+: the history is damaged after event \d+/);
    await ring.start(3);
    await member(3).waitForEvent('history-broken');
    expect((await change('grant', 1)).code).toBe(0);
    await recorded('grant', 1, [3]);
    const after = await eventsAt(3);
    expect(after.some(({ event }) => event === 'damage')).toBe(true);
    expect(after.at(-1)?.number).toBeGreaterThan(before.length);
    expect((await history(3)).code).toBe(1);
  });

  test('a last line torn by a crash is cut off, and that is no damage', async () => {
    const path = join(member(2).stateDir, 'history');
    const before = await eventsAt(2);
    await member(2).kill();
    appendFileSync(path, readFileSync(path, 'utf8').slice(-100, -30));
    await ring.start(2);
    await member(2).waitForEvent('history-torn');
    expect((await change('revoke', 1)).code).toBe(0);
    await recorded('revoke', 1, [2]);
    const after = await history(2, TICKET, '--output-format', 'json');
    expect(after.code, after.stderr).toBe(0);
    const { events, faults } = JSON.parse(after.stdout) as Record<string, readonly unknown[]>;
    // Who asked may be learned later, from another member.
    const known = before.map((event) => ({ ...event, by: expect.anything() }));
    expect(events?.slice(0, before.length)).toEqual(known);
    expect(faults).toEqual([]);
  });
});
