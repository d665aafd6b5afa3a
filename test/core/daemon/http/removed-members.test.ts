/** Which tokens end when members change, with real files. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withdrawnIn } from '../../../../core/api/token.ts';
import { sitesInDoubt } from '../../../../core/daemon/http/missed-removals.ts';
import { openRemovals } from '../../../../core/daemon/http/removed-members.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { tokensIn } from './api-world.ts';

const membership = (keyFingerprint: string, ...addresses: string[]) => ({
  keyFingerprint,
  members: addresses.map((address) => ({ address, isSite: address !== 'voter' })),
});

async function open() {
  const stateDir = mkdtempSync(join(tmpdir(), 'geobooth-removals-'));
  onTestFinished(() => rmSync(stateDir, { recursive: true, force: true, maxRetries: 5 }));
  const world = {
    ring: membership('first', 'a', 'b', 'c', 'voter'),
    isChanging: false,
    theirs: [],
    logged: [],
  };
  let now = 1000;
  const epochMs = () => (now += 1);
  const store = await tokensIn(stateDir, epochMs);
  // It waits for the writes that are under way.
  onTestFinished(() => store.withdrawAll([]).then(() => undefined));
  const start = () =>
    openRemovals({
      stateDir,
      store,
      epochMs,
      log: { write: ({ event, fields }) => world.logged.push(`${event} ${fields.member}`) },
      onFinding: (found) => expect.fail(found.message),
      removalsAt: async () => world.theirs,
      ring: {
        membership: () => world.ring,
        isChanging: () => world.isChanging,
        sitesToAsk: async () => [{ address: 'b', limitMs: 1 }],
        agreesWith: async () => false,
      },
    });
  const make = async (user: string, more: object = { purpose: 'member' }) =>
    (await store.make({ user, rights: ['read'], lifetimeMs: null, ...more })).value.credential;
  const removals = start();
  await removals.follow();
  const isValid = (credential) => removals.tokens.find(credential) !== null;
  return { world, store, removals, make, isValid, start, epochMs, stateDir };
}

test('a removal ends every token and invitation of that address at once, and no other', async () => {
  const { world, make, isValid, removals, store } = await open();
  const tokens = [
    await make('c'),
    await make('c', { purpose: 'invitation' }),
    await make('c', {}),
    await make('b'),
    await make('ops', {}),
  ];
  world.ring = membership('second', 'a', 'b', 'voter');
  expect(tokens.map(isValid)).toEqual([false, false, false, true, true]);
  await removals.follow();
  await removals.follow();
  expect(withdrawnIn(store.list())).toEqual(['c']);
  expect(world.logged).toEqual(['member-withdrawn c']);
  expect(removals.book().removed).toMatchObject([
    { address: 'c', keyFingerprint: 'first', knewData: true },
  ]);
});

test('a rollback restores the tokens, but a later return needs new ones', async () => {
  const { world, make, isValid, removals } = await open();
  const [token, all] = [await make('voter'), world.ring];
  for (const isChanging of [true, false]) {
    Object.assign(world, { isChanging, ring: membership('first', 'a', 'b', 'c') });
    await removals.follow();
    expect([isValid(token), removals.book().removed[0].knewData]).toEqual([false, false]);
    const invited = await make('voter');
    world.ring = all;
    expect([isValid(token), isValid(invited), removals.book().removed]).toEqual([
      isChanging,
      true,
      [],
    ]);
  }
});

test('an arbitrator that was restricted may still know the secrets of the data', async () => {
  const { world, make, removals, store } = await open();
  await make('voter', { purpose: 'member', rights: ['read', 'key'] });
  await store.restrict('voter');
  world.ring = membership('first', 'a', 'b', 'c');
  expect(removals.book().removed).toMatchObject([{ address: 'voter', knewData: true }]);
});

test('a removal while the daemon was stopped counts at its start', async () => {
  const { world, make, start, stateDir } = await open();
  const token = await make('c');
  await expect.poll(() => existsSync(join(stateDir, 'removed-members.json'))).toBe(true);
  world.ring = membership('first', 'a', 'b', 'voter');
  expect(start().tokens.find(token)).toBeNull();
});

test("another site's removal ends the earlier tokens, but the member in question is not asked", async () => {
  const { world, make, isValid, removals, epochMs } = await open();
  const earlier = await make('c');
  world.theirs = [{ address: 'c', epochMs: epochMs(), keyFingerprint: 'first', knewData: true }];
  const later = await make('c');
  await removals.askSites('b');
  expect(isValid(earlier)).toBe(true);
  await removals.askSites('c');
  expect([earlier, later].map(isValid)).toEqual([false, true]);
});

test('a host that is not listed keeps its token until it is withdrawn, and a member is never withdrawn', async () => {
  const { make, isValid, removals } = await open();
  const tokens = [await make('stranger'), await make('b')];
  await removals.follow();
  expect(tokens.map(isValid)).toEqual([true, true]);
  await removals.withdraw(['stranger', 'b'], { credential: 'root', address: 'here' });
  expect(tokens.map(isValid)).toEqual([false, true]);
});

const config = ringConfig(2, 1, []);
const report = (running: string) => ({ report: { config: { running } }, problem: null });
const failed = (code: string) => ({ report: null, problem: { code } });

test.each([
  ['agrees', report('same'), 0, false],
  ['has another booth.conf', report('other'), 60_000, true],
  ['refuses the key', failed('answer-not-authentic'), 60_000, true],
  ['has not been heard just after the start', failed('report-unheard'), 0, true],
  ['is down', failed('no-connection'), 60_000, false],
])('whether a site that %s is asked', (_, heard, upMs, isAsked) => {
  const [self, other] = config.members;
  const members = [
    { address: self.address.text, ...report('same') },
    { address: other.address.text, ...heard },
  ];
  expect(sitesInDoubt({ config, self }, { members }, upMs)).toHaveLength(Number(isAsked));
});
