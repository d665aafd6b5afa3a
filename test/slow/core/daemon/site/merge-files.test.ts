/** Two nodes share the state of their site through a CIB in a file, which Pacemaker's own cibadmin changes. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, test } from 'vitest';
import { runsElsewhere } from '../../../../../core/api/site-state.ts';
import { makePem } from '../../../../../core/host/make-certificate.ts';
import { openTokens } from '../../../../../core/daemon/http/token-store.ts';
import {
  mergeFiles,
  wasKeyEnded,
  type FileMerge,
} from '../../../../../core/daemon/site/merge-files.ts';
import type { AuthKey } from '../../../../../core/ring/wire/authentication.ts';
import { cib, inFolder, useCibOnFile } from '../../../../site/io/cib-on-file.ts';
import { describeWith } from '../../../../support/requirements.ts';
import { keyOf } from '../../../../core/ring/wire/keys.ts';

const PEM = 'api-identity.pem';
const wanted = { user: 'ops', rights: ['read'], lifetimeMs: null } as const;

async function node(name: string, ringKey: AuthKey | null = keyOf('the key of the ring')) {
  const stateDir = inFolder(name);
  mkdirSync(stateDir);
  const opened = await openTokens(stateDir, Date.now);
  assert(opened.ok);
  const tokens = opened.value;
  const path = (file: string): string => join(stateDir, file);
  const merge = async (more: Partial<FileMerge> = {}) => {
    const usual = { ring: 'booth', key: ringKey, daemonNode: null, occasion: 'poll' } as const;
    const merged = await mergeFiles({ ...usual, stateDir, tokens, ...more });
    assert(merged.ok, merged.ok ? '' : merged.error.message);
    return merged.value;
  };
  return {
    tokens,
    path,
    merge,
    start: async (occasion: 'restart' | 'takeover' = 'takeover') => {
      await merge({ daemonNode: name, occasion });
      return merge({ daemonNode: name, occasion: 'change' });
    },
    write: (file: string, text: string) => writeFileSync(path(file), text),
    read: (file: string) => (existsSync(path(file)) ? readFileSync(path(file), 'utf8') : null),
    users: () => tokens.list().map(({ user }) => user),
  };
}

describeWith(['linux', 'pacemaker-tools'], 'the state of a site', () => {
  useCibOnFile();

  test("the daemon's certificate is shared, and the other node keeps its own in a separate file", async () => {
    const [one, two] = [await node('one'), await node('two')];
    const [own, other] = [makePem('one'), makePem('two')];
    one.write(PEM, own);
    two.write(PEM, other);
    await two.merge();
    // "geo host serve" stands in while the daemon restarts.
    await one.merge();
    await one.start('restart');
    await two.merge();
    expect([one.read(PEM), two.read(PEM), two.read('node-identity.pem')]).toEqual([
      own,
      own,
      other,
    ]);
    expect(cib()).not.toContain(own.split('\n')[1]);
  });

  test('a deleted and recreated certificate replaces the certificate of the site', async () => {
    const [one, two] = [await node('one'), await node('two')];
    one.write(PEM, makePem('one'));
    await one.start();
    await two.merge();
    rmSync(one.path(PEM));
    await one.start();
    expect(one.read(PEM)).toBeNull();
    one.write(PEM, makePem('new'));
    await one.start();
    await two.start();
    expect(two.read(PEM)).toBe(one.read(PEM));
  });

  test('a deleted token stays deleted, even after an old CIB is restored', async () => {
    const [one, two] = [await node('one'), await node('two')];
    const made = await one.tokens.make({ ...wanted, user: 'leaves' });
    assert(made.ok);
    await two.tokens.make({ ...wanted, user: 'stays' });
    for (const each of [one, two, one]) await each.merge();
    expect([one.users(), two.users()]).toEqual([0, 1].map(() => ['leaves', 'stays']));
    const saved = cib();
    await one.tokens.remove(made.value.record.id);
    await one.merge();
    writeFileSync(inFolder('cib.xml'), saved);
    for (const each of [two, one, two]) await each.merge();
    expect([one.users(), two.users()]).toEqual([['stays'], ['stays']]);
  });

  test('drills move with the daemon, and a cancelled drill stays cancelled', async () => {
    const [one, two] = [await node('one'), await node('two')];
    one.write('drills.json', 'planned');
    await one.start('restart');
    await two.start();
    expect(two.read('drills.json')).toBe('planned');
    two.write('drills.json', '[]');
    await two.merge({ daemonNode: 'two' });
    await one.merge();
    const state = await one.start();
    expect(one.read('drills.json')).toBe('[]');
    expect(runsElsewhere(state, 'one')).toMatchObject([{ node: 'two' }]);
  });

  test('old drills are not resumed if their state cannot be read from the cluster', async () => {
    const one = await node('one');
    one.write('drills.json', 'planned');
    await one.start('restart');
    await one.merge({ daemonNode: 'one', occasion: 'takeover', key: keyOf('another key') });
    expect(one.read('drills.json')).toBeNull();
  });

  test('the record of removed members moves with the daemon, and an unreadable CIB leaves it', async () => {
    const [one, two] = [await node('one'), await node('two')];
    one.write('removed-members.json', 'one has left');
    two.write('removed-members.json', 'nobody has left');
    await one.start('restart');
    await two.start();
    expect(two.read('removed-members.json')).toBe('one has left');
    await one.merge({ daemonNode: 'one', occasion: 'takeover', key: keyOf('another key') });
    expect(one.read('removed-members.json')).toBe('one has left');
  });

  test.each([
    { accepted: ['new'], isEnded: true },
    { accepted: ['new', 'old'], isEnded: false },
    { accepted: ['old'], isEnded: false },
    { accepted: null, isEnded: false },
  ])(
    'after a daemon that accepted $accepted, the old key has ended: $isEnded',
    async ({ accepted, isEnded }) => {
      const [one, two] = [await node('one'), await node('two')];
      await one.merge({ daemonNode: 'one', ...(accepted && { acceptedKeys: () => accepted }) });
      const acceptedKeys = () => ['new', 'old'];
      const state = await two.merge({ daemonNode: 'two', occasion: 'takeover', acceptedKeys });
      expect(wasKeyEnded(state, 'old')).toBe(isEnded);
    },
  );

  test('nothing is written while nothing changes', async () => {
    const [one, two] = [await node('one'), await node('two')];
    await one.tokens.make(wanted);
    await one.start();
    const before = cib();
    await two.merge();
    await one.merge({ daemonNode: 'one' });
    expect(cib()).toBe(before);
  });

  test('a node with the old key changes nothing, and the state survives the key change', async () => {
    const [one, two] = [await node('one'), await node('two')];
    await one.tokens.make(wanted);
    await one.start();
    const key = keyOf('the next key of the ring');
    await one.merge({ daemonNode: 'one', key });
    const before = cib();
    await two.merge();
    expect([cib(), two.users()]).toEqual([before, []]);
    await two.merge({ key });
    expect(two.users()).toEqual(['ops']);
  });

  test('without a key, no secret is shared', async () => {
    const [one, two] = [await node('one', null), await node('two', null)];
    one.write(PEM, makePem('one'));
    await one.tokens.make(wanted);
    const { secret } = await one.start();
    expect((await two.merge()).secret).not.toBe(secret);
    expect([two.read(PEM), two.users()]).toEqual([null, ['ops']]);
  });
});
