/**
 * Tests configuration reloads on members that run in this process: probation, rollback, and `geo booth sync
 * --activate` across three members. test/processes/reload.test.ts uses real daemons.
 */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { assert } from '../../../../../core/base/assert.ts';
import { instantOf } from '../../../../../core/base/instant.ts';
import type { LogEvent } from '../../../../../core/base/log-event.ts';
import { type Problem, ok } from '../../../../../core/base/problem.ts';
import { localPeer } from '../../../../../core/client/find-peer.ts';
import { resolveHere } from '../../../../../core/client/here/here.ts';
import { handleFor } from '../../../../../core/client/member-handle.ts';
import { configOperation } from '../../../../../core/operations/config/config-operation.ts';
import { configReport } from '../../../../../core/operations/config/config-report.ts';
import { nestedPorts, runOperation } from '../../../../../core/operations/runner.ts';
import { formerKeyAtStart } from '../../../../../core/daemon/reload/former-key.ts';
import { reloading, type Reloading } from '../../../../../core/daemon/reload/reload.ts';
import { readSettings } from '../../../../../core/cli/booth/daemon-arguments.ts';
import type { DaemonSettings } from '../../../../../core/daemon/settings.ts';
import { buildApp } from '../../../../../core/daemon/http/app.ts';
import { configFingerprint } from '../../../../../core/client/here/replace-config.ts';
import type { Member } from '../../../../../core/ring/member/model.ts';
import { keyFingerprint, loadKey } from '../../../../../core/ring/wire/authentication.ts';
import { refuseCopies } from '../../../../support/no-copies.ts';
import { waitUntil } from '../../../../support/wait-until.ts';
import { apiWorld } from '../../../../core/daemon/http/api-world.ts';
import { openRig } from '../../../../core/daemon/manual-ports.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';

const folder = folderForEachTest('reload');

const members = 'site = 192.0.2.11\nsite = 192.0.2.12\narbitrator = 192.0.2.13\n';
const ticket = (name: string): string => `ticket = "${name}"\n  expire = 600\n`;
const A = members + ticket('one');
const B = A + ticket('two');
const C = B + ticket('three');
const printOf = (text: string): string => configFingerprint(Buffer.from(text));

interface Host {
  readonly reloads: Reloading;
  readonly stateDir: string;
  readonly path: string;
  readonly logged: readonly LogEvent[];
  readonly member: Member;
  readonly settings: () => DaemonSettings;
  /** What runs, and what the file says. */
  readonly seen: () => readonly [running: string, file: string];
}

const HOUR_MS = 3_600_000;

/** A daemon's part in reloads, started on what is in its folder, at that time of day. */
async function start(name = 'host', epochMs = 0, cluster = 'none'): Promise<Host> {
  const path = join(folder.path, name, 'ring.conf');
  const stateDir = join(folder.path, name, 'state');
  mkdirSync(stateDir, { recursive: true });
  if (!existsSync(path)) writeFileSync(path, A);
  const place = ['-S', '-c', path, '--state-dir', stateDir];
  const read = await readSettings([...place, '--self', '192.0.2.11', '--cluster', cluster], null);
  assert(read.ok, JSON.stringify(read));
  let settings = read.value;
  const rig = openRig(settings.config, settings.key);
  const logged: LogEvent[] = [];
  const reloads = reloading(settings, {
    running: {
      ...rig.running,
      reload: (next, done) => {
        rig.running.reload(next, done);
        for (const call of rig.deferred.splice(0)) call();
        rig.flush();
        for (const commit of rig.commits.splice(0))
          commit.done(commit.changes.map((change) => ({ ticket: change.ticket, failure: null })));
      },
    },
    clock: { now: () => instantOf(rig.nowMs()), epochMs: () => epochMs, setAlarm: () => undefined },
    log: { write: (event) => logged.push(event) },
    onChange: (changed) => {
      settings = changed;
    },
  });
  const seen = () =>
    [Buffer.from(settings.configBytes).toString(), readFileSync(path, 'utf8')] as const;
  const { member } = rig.running;
  return { reloads, stateDir, path, logged, member, settings: () => settings, seen };
}

const happened = (host: Host, event: string): Promise<unknown> =>
  waitUntil(event, () => host.logged.some((one) => one.event === event), { timeoutMs: 60_000 });
const codesOf = (done: Awaited<ReturnType<Reloading['revert']>>): readonly string[] =>
  done.ok ? [] : done.error.map(({ code }) => code);

const unconfirmed = { error: { code: 'reload-nothing-to-confirm' } };

describe('a configuration on probation', () => {
  test.each([
    ['sent again', { text: B, revertAfterMs: HOUR_MS }, B],
    ['replaced by another on probation', { text: C, revertAfterMs: HOUR_MS }, C],
  ])('that is %s rolls back to the original configuration', async (_, again, now) => {
    const host = await start();
    await host.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    await host.reloads.reload(again);
    expect(host.seen()).toEqual([now, now]);
    const back = await host.reloads.revert({ fingerprint: printOf(now) });
    expect(back, JSON.stringify(back)).toMatchObject({ ok: true });
    expect(host.seen()).toEqual([A, A]);
  });

  test('stays on probation after a plain reload, as on SIGHUP', async () => {
    const host = await start();
    await host.reloads.reload({ text: B, revertAfterMs: 4000 });
    expect(await host.reloads.reload({})).toMatchObject({ ok: true });
    await happened(host, 'reload-taken-back');
    expect(host.seen()).toEqual([A, A]);
  });

  test('cannot be confirmed once the rollback has begun', async () => {
    const host = await start();
    await host.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    const fingerprint = printOf(B);
    const back = host.reloads.revert({ fingerprint });
    expect(await host.reloads.confirm({ fingerprint })).toMatchObject(unconfirmed);
    expect(await back).toMatchObject({ ok: true });
  });

  test('is rolled back by a restarted daemon, unless it was confirmed', async () => {
    const before = await start();
    await before.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    const after = await start('host', HOUR_MS);
    await happened(after, 'reload-taken-back');
    expect(after.seen()).toEqual([A, A]);

    await after.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    expect(existsSync(join(after.stateDir, 'probation'))).toBe(true);
    expect(await after.reloads.confirm({ fingerprint: printOf(B) })).toEqual(ok(null));
    expect(existsSync(join(after.stateDir, 'probation'))).toBe(false);
  });

  test('cannot be confirmed while the probation file cannot be removed', async () => {
    const host = await start();
    await host.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    const kept = join(host.stateDir, 'probation');
    rmSync(kept);
    mkdirSync(kept);
    const confirm = () => host.reloads.confirm({ fingerprint: printOf(B) });
    expect(await confirm()).toMatchObject({ error: { code: 'probation-write' } });
    rmdirSync(kept);
    expect(await confirm()).toEqual(ok(null));
  });

  test('is rolled back again at the next start if its files could not be restored', async () => {
    const host = await start();
    await host.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    const makeRoom = refuseCopies(host.path);
    const back = await host.reloads.revert({ fingerprint: printOf(B) });
    expect(back).toMatchObject({ ok: true, value: { findings: [{ code: 'reload-file-kept' }] } });
    expect(host.seen()).toEqual([A, B]);
    makeRoom();
    const after = await start();
    await happened(after, 'reload-taken-back');
    expect(after.seen()).toEqual([A, A]);
  });

  test('is not rolled back if a restart finds a different configuration, and this is logged', async () => {
    const before = await start();
    await before.reloads.reload({ text: B, revertAfterMs: HOUR_MS });
    writeFileSync(before.path, C);
    const after = await start();
    await happened(after, 'reload-kept');
    await after.reloads.reload({});
    expect(after.seen()).toEqual([C, C]);
    expect(existsSync(join(after.stateDir, 'probation'))).toBe(false);
  });

  test('is refused if the probation file cannot be written', async () => {
    const host = await start();
    mkdirSync(join(host.stateDir, 'probation'));
    const done = await host.reloads.reload({ text: B, revertAfterMs: 1000 });
    expect(codesOf(done)).toEqual(['probation-write']);
    expect(host.seen()).toEqual([A, A]);
  });

  test('a rollback without a previous configuration and a rollback of an inactive one give different errors', async () => {
    const host = await start();
    const revert = async (text: string) =>
      codesOf(await host.reloads.revert({ fingerprint: printOf(text) }));
    expect(await revert(A)).toEqual(['reload-cannot-revert']);
    expect(await revert(B)).toEqual(['reload-nothing-to-revert']);
  });
});

describe('a new key', () => {
  const [first, second] = ['the first key', 'the second key'];
  const printOfKey = (key: string): string => {
    const loaded = loadKey(Buffer.from(key));
    assert(loaded.ok, 'a usable key');
    return keyFingerprint(loaded.value);
  };
  const withKey = (name = 'ring.key') => {
    const text = `authfile = ${join(folder.path, 'host/ring.key')}\n${A}`;
    return { text, key: { name, data: Buffer.from(second).toString('base64') } };
  };
  const keyPath = (): string => join(folder.path, 'host/ring.key');
  const startWithKey = async (): Promise<Host> => {
    mkdirSync(join(folder.path, 'host'), { recursive: true });
    writeFileSync(join(folder.path, 'host/ring.conf'), withKey().text);
    writeFileSync(keyPath(), first, { mode: 0o600 });
    return start();
  };
  const seen = ({ settings }: Host) => {
    const { key } = settings();
    assert(key !== null, 'there is a key');
    return [keyFingerprint(key), printOfKey(readFileSync(keyPath(), 'utf8'))];
  };

  test('is checked, activated and rolled back with the configuration', async () => {
    const host = await startWithKey();
    const [old, now] = [printOfKey(first), printOfKey(second)];
    const named = { fingerprint: printOf(withKey().text), keyFingerprint: now };
    expect(await host.reloads.reload({ ...withKey(), isTrial: true })).toMatchObject({
      value: { isKeyNew: true, isActive: false },
    });
    expect(seen(host)).toEqual([old, old]);
    // The text is the same: only the key tells that it never came to run with it.
    expect(codesOf(await host.reloads.revert(named))).toEqual(['reload-nothing-to-revert']);
    await host.reloads.reload({ ...withKey(), revertAfterMs: 4000 });
    expect(seen(host)).toEqual([now, now]);
    await happened(host, 'reload-taken-back');
    expect(seen(host)).toEqual([old, old]);
    expect(await host.reloads.confirm(named)).toMatchObject(unconfirmed);
  });

  test('is rolled back by a restarted daemon', async () => {
    await (await startWithKey()).reloads.reload({ ...withKey(), revertAfterMs: HOUR_MS });
    const after = await start('host', HOUR_MS);
    await happened(after, 'reload-taken-back');
    expect(seen(after)).toEqual([printOfKey(first), printOfKey(first)]);
  });

  test.each(['ring.conf', 'ring.key'])(
    'is rolled back immediately if the daemon exited with only %s still unchanged',
    async (old) => {
      const before = await startWithKey();
      const path = join(folder.path, 'host', old);
      const bytes = readFileSync(path);
      const text = withKey().text + ticket('two');
      await before.reloads.reload({ ...withKey(), text, revertAfterMs: HOUR_MS });
      writeFileSync(path, bytes);
      const after = await start();
      await happened(after, 'reload-taken-back');
      expect(seen(after)).toEqual([printOfKey(first), printOfKey(first)]);
      expect(after.seen()).toEqual([withKey().text, withKey().text]);
    },
  );

  test('cannot be replaced by a third key before it is confirmed', async () => {
    const host = await startWithKey();
    await host.reloads.reload({ ...withKey(), revertAfterMs: HOUR_MS });
    // All have it, so that they would take a third one, and the first one no more.
    const { peers } = host.member;
    for (const [id, peer] of peers) peers.set(id, { ...peer, hasNewKey: true });
    const data = Buffer.from('the third key').toString('base64');
    const third = { ...withKey(), key: { name: 'ring.key', data }, isTrial: true };
    expect(codesOf(await host.reloads.reload(third))).toEqual(['reload-key-too-soon']);
    await host.reloads.confirm({ fingerprint: printOf(withKey().text) });
    expect(codesOf(await host.reloads.reload(third))).toEqual([]);
  });

  test('that is found at a restart leaves the previous key valid, as a reload does', async () => {
    const { stateDir } = await startWithKey();
    let later = 0;
    const clock = {
      now: () => instantOf(0),
      setAlarm: () => undefined,
      epochMs: () => Date.now() + later,
    };
    const findings: Problem[] = [];
    const formerWith = async (text: string): Promise<string | null> => {
      const key = loadKey(Buffer.from(text));
      assert(key.ok, 'a usable key');
      const place = { stateDir, key: key.value };
      const former = await formerKeyAtStart(place, clock, (found) => findings.push(found));
      return former === null ? null : keyFingerprint(former.key);
    };
    expect(await formerWith(first)).toBeNull();
    expect(await formerWith(second)).toBe(printOfKey(first));
    // The same key again needs no room on a disk that may be full.
    const { ino } = statSync(join(stateDir, 'key-in-use'));
    expect(await formerWith(second)).toBe(printOfKey(first));
    expect(statSync(join(stateDir, 'key-in-use')).ino).toBe(ino);
    expect(statSync(join(stateDir, 'key-in-use')).mode & 0o777).toBe(0o600);
    expect(findings).toEqual([]);
    // Off for longer than an old key is taken: it may have been withdrawn since.
    later = 25 * 3_600_000;
    expect(await formerWith(first)).toBeNull();
    expect(existsSync(join(stateDir, 'former-key'))).toBe(false);
  });

  test('must be sent with the configuration, and match its authfile name', async () => {
    const host = await startWithKey();
    const elsewhere = await host.reloads.reload(withKey('other.key'));
    expect(codesOf(elsewhere)).toEqual(['booth-unsupported-file-location']);
    const alone = await host.reloads.reload({ key: withKey().key });
    expect(codesOf(alone)).toEqual(['api-invalid']);
    expect(seen(host)).toEqual([printOfKey(first), printOfKey(first)]);
  });
});

test('a member refuses a reload and a copy that were planned against another booth.conf', async () => {
  const host = await start();
  const planned = { file: printOf(A), running: printOf(A) };
  await host.reloads.files.push(B, planned);
  expect(codesOf(await host.reloads.reload({ text: C, expected: planned }))).toEqual([
    'config-outdated',
  ]);
  await host.reloads.reload({});
  const outdated = { file: printOf(B), running: printOf(A) };
  expect(codesOf(await host.reloads.reload({ text: C, expected: outdated }))).toEqual([
    'config-outdated',
  ]);
  expect(await host.reloads.files.push(C, outdated)).toMatchObject({
    error: [{ code: 'config-outdated' }],
  });
  expect(host.seen()).toEqual([B, B]);
  await host.reloads.reload({ text: C, expected: { file: printOf(B), running: printOf(B) } });
  expect(host.seen()).toEqual([C, C]);
});

test('a reload at a Pacemaker site reports that the other nodes need the changed configuration', async () => {
  const host = await start('host', 0, 'pacemaker');
  const other = { value: { findings: [{ code: 'config-of-other-nodes' }] } };
  expect(await host.reloads.reload({ text: B })).toMatchObject(other);
  expect(await host.reloads.reload({})).toMatchObject({ value: { findings: [] } });
});

test('a reloaded site preference survives a rollback, but a changed watchdog is refused', async () => {
  const host = await start();
  const local = host.path.replace(/conf$/, 'local.conf');
  const home = (failback: string): string => `prefer = one 192.0.2.11 ${failback}\n`;
  await host.reloads.reload({ text: B });
  writeFileSync(local, `${home('manual')}handler-dry-run = one\n`);
  expect(await host.reloads.reload({})).toMatchObject({
    value: { changed: [{ ticket: 'one', settings: ['prefer', 'handler-dry-run'] }] },
  });
  await host.reloads.revert({ fingerprint: printOf(B) });
  expect(host.reloads.local().prefer).toMatchObject([
    { ticket: 'one', failback: { kind: 'manual' } },
  ]);
  writeFileSync(local, `${home('never')}watchdog = /dev/none\n`);
  expect(await host.reloads.reload({})).toMatchObject({
    error: [{ message: expect.stringContaining('watchdog in NAME.local.conf changed') }],
  });
});

test('sync --activate with a long timeout rolls back all members if one fails, and reports this in JSON', async () => {
  const hosts = await Promise.all(['one', 'two', 'three'].map((name) => start(name)));
  const world = apiWorld();
  const apps = await Promise.all(
    hosts.map(async ({ reloads, stateDir }) => {
      const app = await buildApp({ ...world.api, config: reloads.files, reloading: reloads });
      await app.listen({ path: join(stateDir, 'api.sock') });
      return app;
    }),
  );
  const addresses = ['192.0.2.11', '192.0.2.12', '192.0.2.13'];
  const { path: configPath = '', stateDir = '' } = hosts[0] ?? {};
  const context = {
    here: () => resolveHere({ configPath, stateDir, self: '192.0.2.11' }),
    knownHosts: undefined,
    ringOptions: '',
    requestTimeoutMs: 2_000_000,
    inform: () => undefined,
    waitFor: () => undefined,
    reach: (host: string) =>
      handleFor(async () => ok(localPeer(hosts[addresses.indexOf(host)]?.stateDir ?? ''))),
  };
  const activate = async (text: string) => {
    const choices = { activates: true, skipOffline: false, isForced: false };
    const wanted = { ...choices, text, key: null, members: addresses, nodes: [] };
    const operation = configOperation(context, 'sync', wanted);
    const ports = nestedPorts(new AbortController().signal);
    return configReport(operation, await runOperation(operation, ports));
  };
  expect(await activate(B)).toMatchObject({ exit: 0, problems: [] });
  for (const host of hosts) expect(host.seen()).toEqual([B, B]);

  refuseCopies(hosts[2]?.path ?? '');
  const failed = await activate(C);
  expect(failed.exit).toBe(1);
  for (const host of hosts) expect(host.seen()).toEqual([B, B]);
  expect(failed.document).toMatchObject({
    isActive: false,
    members: [{ isActive: false }, { isActive: false }, { problems: [{ code: 'config-write' }] }],
  });
  await Promise.all(apps.map((app) => app.close()));
  world.close();
});
