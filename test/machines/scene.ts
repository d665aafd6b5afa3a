// What the tests in virtual machines share: a lab for each file, a client, and the checks after each fault.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { drbdPage, drbdResource } from '../interop/chapter/typed-pages.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { waitUntil } from '../support/wait-until.ts';
import { startClient, type Client } from './client.ts';
import { makeImage } from './image.ts';
import { startLab, type MachineLab } from './lab.ts';
import type { Machine } from './machine.ts';

/** An emulated site needs minutes to boot, and to start its daemon and MariaDB. */
export const STEP_MS = 1_200_000;
const WAIT_MS = 600_000;
/** Each question costs an emulated site a second or two. */
const POLL_MS = 10_000;
/** A member notices a lost host after a renewal with all its retries, and emulation delays every report. */
const GREEN_MS_MAX = 60_000;

/** The example of the manual, with times that an emulated site can keep, and with fewer checks. */
export const example = readFileSync(
  join(import.meta.dirname, '../../docs/examples/mariadb-drbd.yaml'),
  'utf8',
)
  .replace(
    'failover: 120s',
    ['expire: 250', 'renewal-freq: 22', 'timeout: 5', 'retries: 3'].join('\n    '),
  )
  .replaceAll(
    /operations: .*/g,
    'operations: { stop: { timeout: 45s }, monitor: { interval: 60s, timeout: 120s } }\n        meta: { validate-at-standby: false }',
  );
export const bareTicket = example.replace(/^ {4}start-at:[^]*/m, '');
/** Its resources exist, but the ticket has neither DRBD nor a holder. */
export const withoutDrbd = example.replaceAll(/^ {4}(?:drbd|start-at):.*\n/gm, '');

export type Scene = ReturnType<typeof useScene>;

/** The hosts boot as a ring that has been made from `ringFile`. `settingsAt`: further local settings of a site. */
export function useScene(ringFile: string, settingsAt?: (site: string) => string) {
  const scene = {
    lab: undefined as unknown as MachineLab,
    client: undefined as unknown as Client,
    /** The longest time for which status was green without a commit. */
    greenMs: 0,
  };
  const ends: (() => Promise<unknown>)[] = [];
  beforeAll(async () => {
    const folder = await makeTemporaryDirectory('machines');
    ends.push(folder.remove);
    await makeImage(join(folder.path, 'image'), ringFile, settingsAt);
    scene.lab = await startLab(join(folder.path, 'image'), folder.path);
    scene.client = startClient(scene.lab);
    ends.push(scene.lab.dispose, scene.client.stop, watchStatus(scene));
  }, 2 * STEP_MS);
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.log(await diagnosis(scene.lab));
  }, STEP_MS);
  afterAll(async () => {
    for (const end of ends.toReversed()) await end();
  }, STEP_MS);
  return scene;
}

function watchStatus(scene: Scene): () => Promise<void> {
  let [isOver, notGreenMs] = [false, performance.now()];
  const loop = (async () => {
    while (!isOver) {
      const askedMs = performance.now();
      const { code } = await scene.lab.cloud.run('geo status --check');
      const lastCommitMs = scene.client.commits.at(-1)?.atMs;
      if (code !== 0 || lastCommitMs === undefined) notGreenMs = askedMs;
      else scene.greenMs = Math.max(scene.greenMs, askedMs - Math.max(notGreenMs, lastCommitMs));
      await sleep(POLL_MS);
    }
  })();
  return () => ((isOver = true), loop);
}

async function diagnosis({ cloud, sites }: MachineLab): Promise<string> {
  const line =
    'hostname; cat /proc/drbd; journalctl -n 60 -t boothd -t geobooth-drbd -t pacemaker-controld; dmesg | tail -n 25';
  const texts = [
    cloud.run('geo status; geo history'),
    ...sites.map((site) => site.run(line, 60_000)),
  ];
  return (await Promise.allSettled(texts))
    .map((one) => (one.status === 'fulfilled' ? one.value.stdout : ''))
    .join('\n');
}

export const until = <T>(what: string, probe: () => T | Promise<T>) =>
  waitUntil(what, probe, { timeoutMs: WAIT_MS, everyMs: POLL_MS });

/** Asks the arbitrator, which is not emulated. */
export const untilStatus = ({ lab }: Scene, pattern: RegExp) =>
  until(`status to match ${String(pattern)}`, async () => {
    const text = (await lab.cloud.run('geo status')).stdout.replaceAll(/\s+/g, ' ');
    if (!pattern.test(text)) throw new Error(text);
    return text;
  });

/** Waits for commits that begin from now on, and returns the site that makes them. */
export async function untilCommits({ client }: Scene, at?: Machine): Promise<Machine> {
  const before = client.commits.length;
  const recent = () => client.commits.slice(before).filter(({ site }) => site === (at ?? site));
  return (await until(`commits at ${at?.name ?? 'any site'}`, () => recent()[2])).site;
}

/** Returns the holder, once the service runs, both disks are in sync, and status says so. Nothing may have been lost or have run twice. */
export async function expectProtected(scene: Scene): Promise<Machine> {
  const { lab, client } = scene;
  await untilStatus(scene, /^shop up at [^(;]*; next: \w+ \(ready, in sync\)/);
  for (const site of lab.sites)
    await until(`DRBD to be in sync at ${site.name}`, () =>
      site.say('grep "cs:Connected .* ds:UpToDate/UpToDate" /proc/drbd'),
    );
  const holder = await untilCommits(scene);
  await expectSafe(scene, holder);
  await expectStopped(lab.otherThan(holder));
  expect(client.commits.length).toBeGreaterThan(0);
  return holder;
}

export async function expectSafe({ client, greenMs }: Scene, holder: Machine): Promise<void> {
  expect(await client.lostAt(holder)).toEqual([]);
  expect(client.overlaps()).toEqual([]);
  expect(greenMs).toBeLessThan(GREEN_MS_MAX);
}

export async function expectStopped(site: Machine): Promise<void> {
  const { stdout } = await site.run(
    'pgrep mariadbd; grep drbd0 /proc/mounts; grep ro:Primary/ /proc/drbd; echo none',
  );
  expect(stdout).toBe('none\n');
}

export const serverAt = (site: Machine) => site.say('pgrep mariadbd');

export async function cutPower({ client }: Scene, site: Machine): Promise<void> {
  await site.cutPower();
  client.reconnect(site);
}

export const put = (site: Machine, path: string, text: string) =>
  site.say(`cat >${path} <<'END'\n${text}\nEND`);

/** Types a section of docs/drbd.md, and returns the output of its last line. */
export async function type({ lab }: Scene, section: string): Promise<string> {
  let output = '';
  for (const { host, command } of drbdPage(section)) output = await lab[host].say(command, STEP_MS);
  return output;
}

export async function prepareDisks(scene: Scene): Promise<void> {
  for (const site of scene.lab.sites) await put(site, '/etc/drbd.d/r0.res', drbdResource);
  await type(scene, 'Prepare the disks');
  await untilDaemons(scene);
}

export const untilDaemons = (scene: Scene) =>
  Promise.all(
    scene.lab.sites.map((site) =>
      until(`the daemon of ${site.name}`, () => site.say('systemctl is-active booth@booth')),
    ),
  );

/** For a ring of `withoutDrbd`. It is quicker than `geo apply`. */
export async function protectService(scene: Scene): Promise<void> {
  await prepareDisks(scene);
  await Promise.all(scene.lab.sites.map((site) => site.say('geo drbd protect shop r0')));
  await expectProtected(scene);
}
