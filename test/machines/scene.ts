// What the tests in machines share: a lab with two machines, an arbitrator and a client for each file, and the checks after each fault.
import { afterEach, beforeAll, beforeEach, expect, inject } from 'vitest';
import type { Stage } from '../lab/faults.ts';
import type { Host } from '../lab/host.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import { startMariadbClient, type MariadbClient } from '../lab/mariadb-client.ts';
import type { Subject } from '../lab/ordeal.ts';
import { readinessAt, summaryOf } from '../lab/until.ts';
import {
  longestClaimWithoutCommitMs,
  watchStatus,
  type Claim,
  twoWritersMs,
} from '../lab/writes.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { differingBlocks, drbdAt, STATE } from './disks.ts';
import { needsOf } from './image.ts';
import { consoleOf, withKernel } from './machine.ts';
import { inContainer, MEMBERS } from './rings.ts';

const WAIT_MS = 240_000;
const CHECK_EVERY_MS = 10_000;
/** A member notices a lost host after a renewal with all its retries. */
const GREEN_MS_MAX = 60_000;

const SITES = ['paris', 'lyon'];

export interface Scene extends Subject<DrbdStage> {
  readonly lab: Lab;
  readonly paris: Host;
  readonly lyon: Host;
  readonly cloud: Host;
  readonly ledger: MariadbClient;
}

export interface DrbdStage extends Stage {
  readonly ledger: MariadbClient;
}

export const drbdMajor = inject('drbdMajor');

export const describeMachines = (title: string, body: () => void): void =>
  describeWith(needsOf(drbdMajor), `${title}, with DRBD ${String(drbdMajor)}`, body);

/** Boots the hosts before the first test of a file. Each test continues where the previous one has ended. */
export function useScene(): Scene {
  const scene = {} as Scene;
  let hasFailed = false;
  beforeAll(async () => {
    Object.assign(scene, await startScene());
    return () => scene.lab.dispose();
  });
  beforeEach(({ skip }) => skip(hasFailed, 'an earlier test has failed'));
  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return;
    hasFailed = true;
    console.log(await logsOf(scene));
  });
  return scene;
}

function startLab(): Promise<Lab> {
  const { disk, layers } = inject('image');
  // The holder does most of the work, so labs that run side by side begin on different processors.
  const first = Number(process.env['VITEST_POOL_ID']);
  return createLab<string>({
    hosts: [
      { name: 'paris', address: MEMBERS.paris, boot: withKernel(disk, first) },
      { name: 'lyon', address: MEMBERS.lyon, boot: withKernel(disk, first + 1) },
      { name: 'cloud', address: MEMBERS.cloud, boot: inContainer(layers) },
      { name: 'client', address: '192.168.50.100' },
    ],
  });
}

async function startScene(): Promise<Scene> {
  const lab = await startLab();
  const [paris, lyon, cloud] = [lab.host('paris'), lab.host('lyon'), lab.host('cloud')];
  // The client waits for an answer throughout a failover, but notices at once that a machine has booted again.
  await lab.say('client', 'sysctl -w net.ipv4.tcp_keepalive_{time=2,intvl=2,probes=120}');
  const ledger = startMariadbClient({
    host: lab.host('client'),
    addresses: [paris.address, lyon.address],
    pauseMs: 500,
    answerMs: WAIT_MS,
    timeoutMs: WAIT_MS,
  });
  const isGreen = async () => (await cloud.run('geo status --check')).code === 0;
  const { claims, stop } = watchStatus(isGreen, CHECK_EVERY_MS);
  lab.onDispose(ledger.stop);
  lab.onDispose(stop);
  return {
    lab,
    paris,
    lyon,
    cloud,
    ledger,
    settle: () => settle(lab, ledger, claims),
    lost: (stage) => ledger.lostAt(lab.host(stage.holder).address),
    diagnose: () => cloud.say('geo status'),
  };
}

/** Waits until the service runs, and status says that the disks are in sync. They must then have the same bytes. */
async function settle(
  lab: Lab,
  ledger: MariadbClient,
  claims: readonly Claim<boolean>[],
): Promise<DrbdStage> {
  await untilInSync(lab);
  const status = await untilStatus(lab, /^shop up at [^(;]*; next: \w+ \(ready, in sync\)/);
  const [, name = '', next = ''] = /^shop up at (\w+).*?; next: (\w+)/.exec(status) ?? [];
  const nextCommit = () => ledger.nextCommit([lab.host(name).address]);
  await nextCommit();
  const differing = await differingBlocks(sitesOf(lab), () => nextCommit().then(nextCommit));
  expect(differing, 'blocks that differ').toEqual([]);
  await expectStopped(lab.host(next));
  // DRBD must fail the suspended writes of a former holder, so even one that it acknowledges late is too many.
  const byAnswer = ledger.writes().map((write) => ({ ...write, startMs: write.endMs }));
  expect(twoWritersMs(byAnswer), 'milliseconds with two servers that answer').toBe(0);
  const greenMs = longestClaimWithoutCommitMs(
    ledger.writes(),
    claims.filter(({ answer }) => answer),
  );
  expect(greenMs, 'milliseconds of a green status without a commit').toBeLessThan(GREEN_MS_MAX);
  return { lab, ledger, ticket: 'shop', sites: SITES, arbitrators: ['cloud'], holder: name };
}

async function logsOf({ paris, lyon, cloud }: Scene): Promise<string> {
  const line = `hostname; ${STATE}; journalctl -n 60 -t boothd -t geobooth-drbd -t pacemaker-controld; journalctl -k -n 60`;
  const texts = await Promise.allSettled([
    cloud.run('geo status; geo history'),
    ...[paris, lyon].map((site) => site.exec('bash', ['-c', line])),
  ]);
  const answers = texts.map((one) => (one.status === 'fulfilled' ? one.value.stdout : ''));
  return [...answers, ...[paris, lyon].map((site) => consoleOf(site).slice(-2000))].join('\n');
}

/** Each question takes processor time from the machines. */
export const until = <T>(what: string, probe: () => T | Promise<T>) =>
  waitUntil(what, probe, { timeoutMs: WAIT_MS, everyMs: 1500, slowsToMs: 5000 });

/** Asks the arbitrator's daemon, and less often than `untilReported`, because that daemon asks the machines. */
export const untilStatus = (lab: Lab, pattern: RegExp) =>
  until(`status to match ${String(pattern)}`, async () => {
    const text = summaryOf(await readinessAt(lab, 'cloud'));
    if (!pattern.test(text)) throw new Error(text);
    return text;
  });

export const sitesOf = (lab: Lab): Host[] => SITES.map((name) => lab.host(name));

export async function untilInSync(lab: Lab): Promise<void> {
  for (const site of sitesOf(lab))
    await until(`DRBD to be in sync at ${site.name}`, async () => (await drbdAt(site)).isInSync);
}

export async function expectStopped(site: Host): Promise<void> {
  expect(await site.say('pgrep mariadbd; grep /dev/drbd /proc/mounts; echo none')).toBe('none');
  expect((await drbdAt(site)).role).not.toBe('Primary');
}

export const serverAt = (site: Host) => site.say('pgrep mariadbd');
