/**
 * The members of a running ring change by command while a site holds the ticket (R18). Every member has files of its
 * own, as on hosts of their own.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RingDocument } from '../../core/ring/report/ring-documents.ts';
import { startProcess } from '../support/background-process.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand, type CommandOutcome } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askHttp, localPlace } from './http-client.ts';
import {
  hasMemory,
  makeRing,
  startMember,
  TICKET,
  type MemberProcess,
  type Ring,
} from './member-process.ts';

const LONG = { timeoutMs: 200_000 };
const FIRST = [1, 2, 3] as const;

describeWith(['linux', 'geobooth-build'], 'a ring whose members change', () => {
  let ring: Ring;
  const member = (index: number): MemberProcess => ring.member(index);
  const folderOf = (index: number): string => join(ring.folder, `host-${String(index)}`);
  const configOf = (index: number): string => join(folderOf(index), 'ring.conf');
  /** The ring with these members; 1 and 2 are sites. */
  const textOf = (indexes: readonly number[]): string => {
    const lines = indexes.map((index) => {
      const role = index < 3 ? 'site' : 'arbitrator';
      return `${role} = ${ring.addressOf(index)}\n`;
    });
    const ticket = `ticket = "${TICKET}"\n  expire = 15\n  timeout = 1\n  retries = 5\n`;
    return `port = ${String(ring.port)}\nauthfile = ring.key\n${lines.join('')}${ticket}`;
  };
  const prepare = (index: number, text: string): void => {
    mkdirSync(folderOf(index), { recursive: true });
    writeFileSync(join(folderOf(index), 'ring.key'), 'the key of the ring', { mode: 0o600 });
    writeFileSync(configOf(index), text);
  };
  const command = (index: number): readonly string[] => [
    ...['/bin/sh', '-c', 'cd "$0" && exec "$@"', folderOf(index)],
    join(distDirectory, 'boothd'),
  ];
  const start = async (index: number): Promise<void> => {
    const options = { arguments: ['-c', configOf(index)], command: command(index) };
    await ring.start(index, options);
  };
  const known = (): readonly string[] => ['--known-hosts', join(ring.folder, 'known-hosts.json')];
  const run = (program: string, words: readonly string[], input = ''): Promise<CommandOutcome> =>
    runCommand(join(distDirectory, program), words, { ...LONG, input, cwd: folderOf(1) });
  const lineOf = (...words: readonly string[]): readonly string[] => {
    const { stateDir, address } = member(1);
    const here = ['-c', configOf(1), '--state-dir', stateDir, '--self', address];
    return ['booth', 'member', ...words, ...here, ...known()];
  };
  const change = (...words: readonly string[]): Promise<CommandOutcome> =>
    run('geo', lineOf(...words));
  const trust = async (index: number): Promise<void> => {
    const rights = ['--right', 'read,administer', '--state-dir', member(index).stateDir];
    const made = await run('geo', ['token', 'create', ...rights]);
    const trusted = await run(
      'geo',
      ['host', 'auth', ring.addressOf(index), ...known()],
      made.stdout,
    );
    expect(trusted, trusted.stderr).toMatchObject({ code: 0 });
  };
  const ringAt = async (index: number): Promise<RingDocument> =>
    (await askHttp(localPlace(member(index).stateDir), { path: '/ring' })).body as RingDocument;
  const untilChanged = (index: number): Promise<unknown> =>
    waitUntil(
      'the change to end',
      async () => (await ringAt(index)).membersChange === undefined,
      LONG,
    );

  beforeAll(async () => {
    ring = await makeRing({ name: 'members', network: '127.0.198', key: null, arbitrators: 3 });
    for (const index of FIRST) prepare(index, textOf(FIRST));
    await Promise.all(FIRST.map(start));
    await Promise.all(FIRST.map((index) => hasMemory(member(index))));
    for (const index of [2, 3]) await trust(index);
    const where = ['-c', configOf(1), '-s', ring.addressOf(1)];
    const granted = await run('booth', ['grant', ...where, '-w', '-C', TICKET]);
    expect(granted, granted.stderr).toMatchObject({ code: 0 });
  }, 180_000);
  afterAll(() => ring.close());

  test('an arbitrator is replaced, and the holder keeps its ticket', async () => {
    const { term } = (await ringAt(1)).tickets[0] ?? {};
    prepare(4, textOf([1, 2, 4]));
    const [done] = await Promise.all([
      change('replace', ring.addressOf(3), ring.addressOf(4)),
      start(4),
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
  }, 300_000);

  test('a command that is killed at any step leaves a ring that works, and goes on when it is repeated', async () => {
    const { term } = (await ringAt(1)).tickets[0] ?? {};
    await trust(4);
    await untilChanged(2);
    const add = ['add', 'arbitrator', ring.addressOf(5), '--force'];
    const begin = () =>
      startProcess(join(distDirectory, 'geo'), lineOf(...add), { cwd: folderOf(1) });

    const waiting = await begin();
    await waiting.waitForOutput(/waiting for /, LONG);
    await waiting.kill();
    expect(readFileSync(configOf(1), 'utf8')).toBe(textOf([1, 2, 4]));

    // The second site does not answer, so the command gets no further than to this host.
    prepare(5, textOf([1, 2, 4, 5]));
    await start(5);
    await hasMemory(member(5));
    member(2).signal('SIGSTOP');
    const halfway = await begin();
    await waitUntil('the change to begin', async () => (await ringAt(1)).membersChange, LONG);
    await halfway.kill();
    member(2).signal('SIGCONT');
    expect(readFileSync(configOf(2), 'utf8')).toBe(textOf([1, 2, 4]));

    const done = await change(...add);
    expect(done, done.stderr).toMatchObject({ code: 0 });
    for (const index of [1, 2, 4])
      expect(readFileSync(configOf(index), 'utf8')).toBe(textOf([1, 2, 4, 5]));
    expect((await ringAt(1)).tickets).toMatchObject([{ leader: ring.addressOf(1), term }]);
    expect(
      member(1)
        .log()
        .filter(({ event }) => event === 'lease-lost'),
    ).toEqual([]);
  }, 300_000);

  test('an arbitrator that is gone is removed', async () => {
    for (const index of [2, 4]) await untilChanged(index);
    await member(5).kill();
    const done = await change('remove', ring.addressOf(5));
    expect(done, done.stderr).toMatchObject({ code: 0 });
    const repeated = await change('remove', ring.addressOf(5));
    expect(repeated, repeated.stderr).toMatchObject({ code: 0 });
    expect((await ringAt(2)).members).toHaveLength(3);
    expect((await ringAt(2)).tickets).toMatchObject([{ leader: ring.addressOf(1) }]);
  }, 300_000);

  test('a site with tickets is not removed, nor is one that is no member', async () => {
    const held = await change('remove', ring.addressOf(1));
    expect(held).toMatchObject({ code: 1 });
    expect(held.stderr).toContain(`geo booth site drain ${ring.addressOf(1)}`);
    expect((await change('remove', '192.0.2.9')).stderr).toContain('is not a member');
  }, 60_000);

  test('a daemon with too many other members does not start, and says what to do', async () => {
    const { address } = member(2);
    await member(2).kill();
    writeFileSync(configOf(2), textOf([2, 3]));
    const words = [...ring.argumentsOf(2), '-c', configOf(2)];
    const refused = await startMember(address, ring.folder, words, { command: command(2) });
    expect(await refused.ended).toMatchObject({ code: 1 });
    expect(refused.output()).toContain('change one member at a time');
    const here = ['-c', configOf(2), '--state-dir', member(2).stateDir];
    const accepted = await run('geo', ['booth', 'member', 'accept', 'a test', ...here]);
    expect(accepted, accepted.stderr).toMatchObject({ code: 0 });
    await start(2);
    await member(2).waitForEvent('members-accepted');
  }, 60_000);
});
