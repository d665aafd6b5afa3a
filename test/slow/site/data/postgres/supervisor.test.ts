/** The agent, the keeper and the supervisor as real processes. The data directory is empty, so PostgreSQL does not run. */
import { execFile, spawn } from 'node:child_process';
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { LOG_BYTES_MAX } from '../../../../../core/host/rotate-log.ts';
import { openLog } from '../../../../../site/data/postgres/keeper/log.ts';
import { processFile } from '../../../../../site/data/postgres/server/server.ts';
import { identityIn, pidsWith, traitOf } from '../../../../../site/io/kill/find-processes.ts';
import { killAll } from '../../../../../site/io/kill/kill-all.ts';
import { describeWith, distDirectory } from '../../../../support/requirements.ts';
import { makeTemporaryDirectory } from '../../../../support/temporary-directory.ts';
import { waitUntil } from '../../../../support/wait-until.ts';

const owner = { uid: 65_534, gid: 65_534 };
const isAlive = (pid: number): boolean => /\) [^Z] /.test(processFile(pid, 'stat'));

/** Holds a supervisor before its first line, while the kill at the deadline cannot find it yet. */
const HOLD_SUPERVISOR = `
  const isHeld = () => process.argv[2] === 'supervise' && require('node:fs').existsSync(__dirname + '/hold');
  while (isHeld()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
`;

async function makeSite() {
  const { path, remove } = await makeTemporaryDirectory('supervisor');
  const at = (name: string) => join(path, name);
  for (const name of ['data', 'data.geobooth', 'run', 'tools']) mkdirSync(at(name));
  for (const name of ['data', 'data.geobooth']) chownSync(at(name), owner.uid, owner.gid);
  // The agent must not find the tools of a cluster on this machine.
  symlinkSync('/usr/bin/flock', at('tools/flock'));
  writeFileSync(at('hold.cjs'), HOLD_SUPERVISOR);
  const env = {
    NODE_OPTIONS: `--require "${at('hold.cjs')}"`,
    PATH: at('tools'),
    HA_RSCTMP: at('run'),
    GEOBOOTH_OWNERS: at('owners'),
    OCF_RESOURCE_INSTANCE: 'db',
    OCF_RESKEY_ticket: 'db',
    OCF_RESKEY_ring: at('booth.conf'),
    OCF_RESKEY_pgdata: at('data'),
    OCF_RESKEY_bindir: at('tools'),
  };
  const act = (action: string) =>
    promisify(execFile)(process.execPath, [join(distDirectory, 'geobooth-postgres'), action], {
      env,
    });
  const note = (name: string) => at(`run/geobooth-postgres-db.${name}`);
  const running = (name: 'keeper' | 'supervisor', other = 0) =>
    waitUntil(`a new ${name}`, () => {
      const text = readFileSync(note(name), 'utf8');
      // A slow action starts a supervisor without a version, which the keeper then replaces.
      if (text.endsWith(' ')) return false;
      const pid = Number.parseInt(text, 10);
      return pid !== other && processFile(pid, 'comm').startsWith('geobooth') && pid;
    });
  onTestFinished(async () => {
    rmSync(at('booth.conf'), { force: true });
    await act('stop');
    await waitUntil('the end of the keeper', () => !existsSync(note('keeper')));
    await remove();
  });
  /** The supervisor and the kill know a server only by its name and its working directory. */
  const startServer = async () => {
    symlinkSync('/bin/sleep', at('postgres'));
    const server = spawn(at('postgres'), ['120'], { cwd: at('data'), argv0: 'sleep' });
    onTestFinished(() => void server.kill('SIGKILL'));
    await waitUntil('the server', () => processFile(server.pid ?? 0, 'comm') === 'postgres\n');
  };
  const findable = () => {
    const trait = traitOf({ kind: 'postgres', pgdata: at('data') }, at('run'));
    return pidsWith(trait, identityIn(statSync(trait.path, { bigint: true })));
  };
  return { at, act, note, running, startServer, findable };
}

async function siteWithStartingSupervisor() {
  const site = await makeSite();
  await site.act('start');
  await site.startServer();
  const [keeper, first] = [await site.running('keeper'), await site.running('supervisor')];
  writeFileSync(site.at('hold'), '');
  process.kill(first, 'SIGKILL');
  const supervisor = await waitUntil('the next supervisor', () => {
    const pid = Number.parseInt(readFileSync(site.note('supervisor'), 'utf8'), 10);
    return pid !== first && pid;
  });
  return { ...site, keeper, supervisor, release: () => rmSync(site.at('hold')) };
}

describeWith(['linux', 'root', 'geobooth-build'], 'without any monitor', () => {
  test('the keeper and the supervisor restart each other, and the kill at the deadline ends both', async () => {
    const { at, act, running, startServer, findable } = await makeSite();
    await act('start');
    await startServer();
    const [keeper, supervisor] = [await running('keeper'), await running('supervisor')];
    // The server of an earlier release has no such record.
    const recorded = await waitUntil('the record of the owner', () =>
      readdirSync(at('owners')).find((name) => name.endsWith('.json')),
    );
    expect(JSON.parse(readFileSync(at(`owners/${recorded}`), 'utf8'))).toMatchObject(owner);
    process.kill(keeper, 'SIGKILL');
    const next = await running('keeper', keeper);
    await waitUntil('the reason in the log', () =>
      readFileSync(at('data.geobooth/keeper.log'), 'utf8').includes('supervisor'),
    );
    process.kill(supervisor, 'SIGKILL');
    const both = [next, await running('supervisor', supervisor)];
    killAll(findable);
    await waitUntil('their end', () => !both.some(isAlive));
  }, 60_000);

  test('a supervisor replaces a keeper that has died during its start', async () => {
    const { running, keeper, supervisor, release } = await siteWithStartingSupervisor();
    process.kill(keeper, 'SIGKILL');
    release();
    await running('keeper', keeper);
    expect(await running('supervisor')).toBe(supervisor);
  }, 60_000);

  test('a supervisor that the kill at the deadline has missed ends, and starts no keeper', async () => {
    const { note, findable, keeper, supervisor, release } = await siteWithStartingSupervisor();
    killAll(findable);
    expect(isAlive(supervisor)).toBe(true);
    release();
    await waitUntil('its end', () => !isAlive(supervisor));
    expect(readFileSync(note('keeper'), 'utf8')).toBe(String(keeper));
  }, 60_000);

  test('the keeper of a stopped resource rotates the logs, frees the data, and ends with the release', async () => {
    const { at, act, running, findable } = await makeSite();
    const logs = ['keeper.log', 'server.log'].map((name) => at(`data.geobooth/${name}`));
    for (const path of [at('booth.conf'), at('data.geobooth/pgpass')]) writeFileSync(path, '');
    for (const path of logs) {
      writeFileSync(path, Buffer.alloc(LOG_BYTES_MAX + 1));
      chownSync(path, owner.uid, owner.gid);
    }
    await expect(act('monitor')).rejects.toMatchObject({ code: 7 });
    const both = [await running('keeper'), await running('supervisor')];
    await waitUntil('the rotation', () => logs.every((path) => statSync(path).size < 10_000));
    expect(logs.map((path) => statSync(`${path}.1`).uid)).toEqual([owner.uid, owner.uid]);
    expect(findable()).toEqual([]);
    rmSync(at('data.geobooth/pgpass'));
    await waitUntil('their end', () => !both.some(isAlive));
  }, 60_000);

  test("the keeper's log resumes after a full disk, and counts the lines that it has dropped", async () => {
    const { at } = await makeSite();
    const path = at('data.geobooth/keeper.log');
    symlinkSync('/dev/full', path);
    const say = openLog({ owner, pgdata: at('data') }, 10);
    for (let line = 1; line <= 250; line += 1) say(`line ${String(line)}`);
    // Field 11 counts the page faults of children that have ended.
    const writers = new Set<string>();
    await waitUntil(
      'a failed write',
      () => writers.add(processFile(process.pid, 'stat').split(' ')[10] ?? '').size > 1,
    );
    rmSync(path);
    const text = await waitUntil('the last line', () => {
      const written = readFileSync(path, 'utf8');
      return written.includes('line 250') && written;
    });
    expect(text).toMatch(/^\S+ 50 earlier lines could not be written\n\S+ line 51\n/);
  }, 60_000);
});
