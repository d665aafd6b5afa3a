// One arbitrator for 500 rings, beside 50 arbitrators of booth whose figures are multiplied by ten.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import { createLab } from '../../lab/lab.ts';
import { withClusterShim } from '../../lab/plain-host.ts';
import type { BackgroundProcess } from '../../support/background-process.ts';
import { distDirectory } from '../../support/machine.ts';
import { printConfiguration, writeKey } from '../../support/ring-daemon.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { RENEWAL_MS } from '../many-holders.ts';
import { type Measure, timeOf } from '../measure.ts';
import type { Part } from '../part.ts';
import { runProbe } from '../probe.ts';
import { readProcessUsage } from '../process-usage.ts';
import { stockBooth } from '../ring.ts';

const [RINGS, BOOTHS] = [500, 50];
/** A member with a new journal acknowledges nothing for one lease. */
const SETTLING_ROUNDS = 3;
const ROUNDS = 3;

function writeRings(host: Host, count: number, portOf: (index: number) => number) {
  const folder = join(host.folder, `rings-${String(count)}`);
  mkdirSync(folder);
  for (let index = 0; index < count; index += 1) {
    const site = (one: number) =>
      ['site', [127, one, index >> 7, 1 + (index % 128)].join('.')] as const;
    const text = printConfiguration({
      port: portOf(index),
      authfile: writeKey(join(folder, `${String(index)}.key`), `the key of ring ${String(index)}`),
      members: [site(1), site(2), ['arbitrator', host.address]],
      tickets: ['ticket = t', 'expire = 20', 'timeout = 2', 'retries = 3'],
    });
    writeFileSync(join(folder, `${String(index)}.conf`), text);
  }
  return { folder, count };
}

/** The figures are scaled to `RINGS`. */
async function measure(
  host: Host,
  daemons: readonly BackgroundProcess[],
  plan: ReturnType<typeof writeRings> & { readonly withReports: boolean; readonly rounds: number },
) {
  const sum = (figure: 'ownCpuSecs' | 'residentMib'): number =>
    (daemons.reduce((all, { pid }) => all + readProcessUsage(pid)[figure], 0) * RINGS) / plan.count;
  const before = sum('ownCpuSecs');
  const { ackMs = [] } = await runProbe(host, { kind: 'holders', ...plan }, 120_000);
  return {
    cpu: ((sum('ownCpuSecs') - before) * 60_000) / (plan.rounds * RENEWAL_MS),
    memory: sum('residentMib'),
    // A heartbeat without an answer is as late as can be.
    slowest: ackMs.length < plan.rounds * plan.count ? Infinity : Math.max(...ackMs),
  };
}

export const ringsPart: Part = {
  name: 'rings',
  title: `The arbitrator of ${String(RINGS)} rings, each with a ticket that is renewed every 10 s`,
  needs: ['linux', 'root', 'namespaces', 'geobooth-build', 'debian-booth'],
  limitSecs: { full: 400, quick: 400 },
  run: async (context) => {
    const lab = await createLab({
      boot: withClusterShim,
      hosts: [{ name: 'arbitrator', address: '10.77.0.3' }],
    });
    context.onEnd(() => lab.dispose());
    const host = lab.host('arbitrator');
    const theirRings = {
      ...writeRings(host, BOOTHS, (index) => 10_000 + index),
      withReports: false,
    };
    const booths: BackgroundProcess[] = [];
    for (let index = 0; index < BOOTHS; index += 1)
      booths.push(
        await host.spawn('/usr/sbin/boothd', [
          'daemon',
          '-S',
          '-c',
          `${theirRings.folder}/${String(index)}.conf`,
        ]),
      );
    await measure(host, booths, { ...theirRings, rounds: 1 });
    const theirs = await measure(host, booths, { ...theirRings, rounds: ROUNDS });
    await Promise.all(booths.map((booth) => booth.kill()));

    const rings = { ...writeRings(host, RINGS, () => 9929), withReports: false };
    const args = ['--rings', rings.folder, '--state-dir', join(host.folder, 'state')];
    const daemon = await host.spawn(join(distDirectory, 'geobooth-arbitrator'), args);
    const isStarted = (): boolean => daemon.output().includes(`rings served: ${String(RINGS)},`);
    const startMs = await timeOf(() =>
      waitUntil('the start', isStarted, { timeoutMs: 120_000, everyMs: 200 }),
    );
    await measure(host, [daemon], { ...rings, rounds: SETTLING_ROUNDS });
    const row = (
      what: string,
      unit: Measure['unit'],
      geobooth: number,
      value?: number,
    ): Measure => {
      const reference = value === undefined ? null : { what: stockBooth, value };
      return { what, unit, geobooth, reference, samples: 1, note: '' };
    };
    context.report(row('first start', 'ms', startMs));
    for (const sites of ['booth', 'geobooth']) {
      const ours = await measure(host, [daemon], {
        ...rings,
        rounds: ROUNDS,
        withReports: sites === 'geobooth',
      });
      context.report(
        row(`sites with ${sites}: processor`, 's/min', ours.cpu, theirs.cpu),
        row(`sites with ${sites}: memory`, 'MiB', ours.memory, theirs.memory),
        row(`sites with ${sites}: slowest acknowledgement`, 'ms', ours.slowest, theirs.slowest),
      );
    }
  },
};
