/**
 * The members of a running ring change by command while a site holds the ticket (R18). Every member has files of its
 * own, as on hosts of their own.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RingDocument } from '../../core/ring/report/ring-documents.ts';
import { startProcess } from '../support/background-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { hasMemory, loggedBy, PATIENT, type MemberProcess } from './member-process.ts';
import { grantAt } from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

const FIRST = [1, 2, 3];

describeWith(['linux', 'geobooth-build'], 'a ring whose members change', () => {
  let ring: Ring;
  const member = (index: number): MemberProcess => ring.member(index);
  const configOf = (index: number): string => ring.configOf(index);
  /** The ring with only these of its five members. */
  const textOf = (indexes: readonly number[]): string =>
    ring.text.replaceAll(/^(?:site|arbitrator) = .*(\d)\n/gm, (line, index) =>
      indexes.includes(Number(index)) ? line : '',
    );
  const change = (...words: readonly string[]) =>
    ring.geo(1, 'booth member', ...words, ring.knownHostsOf(1));
  const ringAt = (index: number) => ring.get<RingDocument>(index, '/ring');
  const untilChanged = (index: number) =>
    ring.until<RingDocument>(index, '/ring', ({ membersChange }) => membersChange === undefined);

  beforeAll(async () => {
    ring = await makeRing({
      arbitrators: 3,
      ticket: ['expire = 15', 'timeout = 1', 'retries = 5'],
    });
    ring.editConfig(() => textOf(FIRST), FIRST);
    await ring.startAll(FIRST);
    await ring.trust(1, [2, 3]);
    await grantAt(ring, 1);
  });
  afterAll(() => ring.close());

  test('an arbitrator is replaced, and the holder keeps its ticket', async () => {
    const { term } = (await ringAt(1)).tickets[0] ?? {};
    writeFileSync(configOf(4), textOf([1, 2, 4]));
    const [done] = await Promise.all([
      change('replace', ring.addressOf(3), ring.addressOf(4)),
      ring.start(4),
    ]);
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain(`on ${ring.addressOf(3)} run now: geo booth stop`);
    for (const index of [1, 2]) {
      const { members: now, tickets } = await ringAt(index);
      expect(now.map(({ address }) => address)).toEqual([1, 2, 4].map(ring.addressOf));
      expect(tickets).toMatchObject([{ leader: ring.addressOf(1), term }]);
      expect(readFileSync(configOf(index), 'utf8')).toBe(textOf([1, 2, 4]));
    }
    const events = FIRST.flatMap((index) => member(index).log());
    expect(events.filter(({ event }) => event === 'lease-lost')).toEqual([]);
  });

  test('a command that is killed at any step leaves a ring that works, and goes on when it is repeated', async () => {
    const { term } = (await ringAt(1)).tickets[0] ?? {};
    await ring.trust(1, [4]);
    await untilChanged(2);
    const add = ['add', 'arbitrator', ring.addressOf(5), '--force'];
    const words = [
      'booth',
      'member',
      ...add,
      '-c',
      configOf(1),
      ...ring.knownHostsOf(1).split(' '),
    ];
    const begin = () => startProcess(join(distDirectory, 'geo'), words);

    const waiting = await begin();
    await waiting.waitForOutput(/waiting for /, PATIENT);
    await waiting.kill();
    expect(readFileSync(configOf(1), 'utf8')).toBe(textOf([1, 2, 4]));

    // The second site does not answer, so the command gets no further than to this host.
    writeFileSync(configOf(5), textOf([1, 2, 4, 5]));
    await ring.start(5);
    await hasMemory(member(5));
    member(2).signal('SIGSTOP');
    const halfway = await begin();
    await waitUntil('the change to begin', async () => (await ringAt(1)).membersChange, PATIENT);
    await halfway.kill();
    member(2).signal('SIGCONT');
    expect(readFileSync(configOf(2), 'utf8')).toBe(textOf([1, 2, 4]));

    const done = await change(...add);
    expect(done, done.stderr).toMatchObject({ code: 0 });
    for (const index of [1, 2, 4])
      expect(readFileSync(configOf(index), 'utf8')).toBe(textOf([1, 2, 4, 5]));
    expect((await ringAt(1)).tickets).toMatchObject([{ leader: ring.addressOf(1), term }]);
    expect(loggedBy(member(1), 'lease-lost')).toEqual([]);
  });

  test('an arbitrator that is gone is removed', async () => {
    for (const index of [2, 4]) await untilChanged(index);
    await member(5).kill();
    const done = await change('remove', ring.addressOf(5));
    expect(done, done.stderr).toMatchObject({ code: 0 });
    const repeated = await change('remove', ring.addressOf(5));
    expect(repeated, repeated.stderr).toMatchObject({ code: 0 });
    expect((await ringAt(2)).members).toHaveLength(3);
    expect((await ringAt(2)).tickets).toMatchObject([{ leader: ring.addressOf(1) }]);
  });

  test('a site with tickets is not removed, nor is one that is no member', async () => {
    const held = await change('remove', ring.addressOf(1));
    expect(held).toMatchObject({ code: 1 });
    expect(held.stderr).toContain(`geo booth site drain ${ring.addressOf(1)}`);
    expect((await change('remove', '192.0.2.9')).stderr).toContain('is not a member');
  });

  test('a daemon with too many other members does not start, and says what to do', async () => {
    await member(2).kill();
    writeFileSync(configOf(2), textOf([2, 3]));
    const refused = await ring.launch(2);
    expect(await refused.ended).toMatchObject({ code: 1 });
    expect(refused.output()).toContain('change one member at a time');
    await ring.say(2, 'booth member accept testing');
    await ring.start(2);
    await member(2).waitForEvent('members-accepted');
  });
});
