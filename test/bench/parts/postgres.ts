// How long a busy database accepts no commit in moves and failures, with geobooth and with Debian's Patroni.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostNames } from '../../interop/chapter/hosts.ts';
import {
  addresses,
  makeDatabaseHostsWithDisks,
  sites,
  type DatabaseHosts,
} from '../../interop/postgres/database-hosts.ts';
import { addPooler, startPgBouncer } from '../../interop/postgres/pgbouncer.ts';
import { startLoad, untilProtected, type Noticed } from '../../interop/postgres/under-load.ts';
import { roundTripOf } from '../../lab/line.ts';
import type { Repair } from '../../lab/network.ts';
import { barChart } from '../chart.ts';
import {
  allLinksDown,
  cutOff,
  cutOffFor,
  move,
  overload,
  powerCut,
  restart,
  stalledJournals,
  type Contender,
  type Event,
} from '../database-events.ts';
import { idleSecsPerMinute } from '../idle-cost.ts';
import { geobooth, patroni, type Manager } from '../database-managers.ts';
import { compareAt, type Measure } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';

const ROUND_TRIP_MS = 20;
const CHART = 'dist-pictures/failover.svg';

async function contender(
  context: PartContext,
  name: string,
  make: (hosts: DatabaseHosts) => Promise<Manager>,
): Promise<Contender> {
  const hosts = await makeDatabaseHostsWithDisks();
  context.onEnd(() => hosts.dispose());
  await hosts.network.disturb(hostNames, hostNames, roundTripOf(ROUND_TRIP_MS));
  return { ...(await make(hosts)), name, primary: sites[0] };
}

/** The events strike at different moments between two renewals. */
async function play(
  at: Contender,
  event: Event,
  runs: number,
  pooler?: string,
): Promise<Noticed[]> {
  const load = await startLoad(at.hosts, pooler);
  const all: Noticed[] = [];
  for (let run = 0; run < runs; run += 1) {
    await at.untilReady(at.primary);
    await sleep((2000 * run) / runs);
    const ring = { ticket: 'db', sites, arbitrators: ['arbitrator-node'], holder: at.primary };
    const stage = { ...ring, lab: at.hosts, ledger: load.ledger, at, run };
    let result: unknown;
    const noticed = await load.watch(async () => (result = await event.strike(stage)));
    process.stderr.write(`${at.name}, ${event.what}: ${String(noticed.pauseMs)} ms\n`);
    if (at.name === 'geobooth' && noticed.lost + noticed.overlapMs > 0)
      throw new Error(`${event.what}: ${JSON.stringify(noticed)}`);
    if (typeof result === 'function') await (result as Repair)();
    at.primary = noticed.primary;
    all.push(noticed);
  }
  await load.stop();
  return all;
}

const sum = (all: readonly Noticed[], of: (one: Noticed) => number): string =>
  String(all.reduce((total, one) => total + of(one), 0));

/** The median and the worst. Without Patroni, the question is whether the client has noticed anything. */
function rowsOf(
  what: string,
  ours: readonly Noticed[],
  theirs: readonly Noticed[] = [],
): [Measure, Measure] {
  const [pauses = [], samples = []] = [ours, theirs].map((all) =>
    all.map(({ pauseMs }) => pauseMs),
  );
  const common = { unit: 'ms', geobooth: pauses, reference: { what: 'Patroni', samples } } as const;
  const lost = `${sum(ours, (one) => one.lost)} of ${sum(ours, (one) => one.commits)} commits lost`;
  const note =
    theirs.length > 0
      ? `${lost}; Patroni lost ${sum(theirs, (one) => one.lost)}`
      : `${lost}, ${sum(ours, (one) => one.errors.length)} client errors, ${sum(ours, (one) => one.promotions)} promotions, ${sum(ours, (one) => Number(one.hasRestarted))} restarts`;
  return [compareAt({ ...common, what }, 0.5), compareAt({ ...common, what: '  worst', note }, 1)];
}

async function tune(at: Contender, seconds: number): Promise<void> {
  await untilProtected(at.hosts, at.primary);
  await at.hosts.say(at.primary, `geo booth ticket tune db --failover ${String(seconds)}s`);
  at.untilReady = (site) => untilProtected(at.hosts, site, seconds);
}

async function shortestSeconds({ hosts, primary }: Contender): Promise<number> {
  await untilProtected(hosts, primary);
  const { stdout } = await hosts.run(primary, 'geo booth ticket tune db --output-format json');
  return JSON.parse(stdout).best.failoverMs / 1000;
}

async function idleRow(both: readonly Contender[], minutes: number): Promise<Measure> {
  for (const one of both) await one.untilReady(one.primary);
  // In its first minutes, a process still compiles its code.
  await sleep(60_000 * minutes);
  const [ours = NaN, theirs = NaN] = await Promise.all(
    both.map(({ hosts }) => idleSecsPerMinute(hosts, minutes)),
  );
  const reference = { what: 'Patroni', samples: [theirs] };
  return compareAt(
    { what: 'processor time while idle', unit: 's/min', geobooth: [ours], reference },
    0.5,
  );
}

async function pooledRows(at: Contender, runs: number): Promise<Measure[]> {
  await startPgBouncer(at.hosts, sites[1]);
  await addPooler(at.hosts, sites[1]);
  const pooled = { ...move, what: 'move behind PgBouncer' };
  return rowsOf(pooled.what, await play(at, pooled, runs, addresses[sites[1]]));
}

/** The ticket gets a second resource, whose stop may take 15 s. */
async function slowStopRows(at: Contender, runs: number): Promise<Measure[]> {
  for (const site of sites)
    await at.hosts.say(
      site,
      'geo resource create web ocf:geobooth:dummy op stop timeout=15s --ticket db',
    );
  await tune(at, 35);
  const event = cutOffFor(10);
  return rowsOf(`${event.what}, at 35 s with a stop of 15 s`, await play(at, event, runs));
}

const compared = [move, powerCut, cutOff, allLinksDown];
const survived = [cutOffFor(3), stalledJournals, restart];

export const postgresPart: Part = {
  name: 'postgres',
  title: `Time without a commit, at 200 a second and ${String(ROUND_TRIP_MS)} ms between the sites (chart: ${CHART})`,
  needs: [
    'linux',
    'root',
    'namespaces',
    'loop-devices',
    'geobooth-build',
    'postgresql',
    'patroni',
    'pgbouncer',
  ],
  limitSecs: { full: 7200, quick: 1200 },
  run: async (context) => {
    const [runs, pooledMoves, minutes] = context.isQuick ? [1, 3, 0.5] : [10, 50, 30];
    const events = [...compared, ...survived];
    const chosen = events.find(({ what }) => what === context.outage);
    if (context.outage !== null && chosen === undefined)
      throw new Error(
        `no outage "${context.outage}"; there are: ${events.map(({ what }) => what).join(', ')}`,
      );
    const [ours, theirs] = await Promise.all([
      contender(context, 'geobooth', geobooth),
      contender(context, 'Patroni', patroni),
    ]);
    const ofPatroni = new Map<Event, Noticed[]>();
    const measure = async (event: Event): Promise<[Measure, Measure]> => {
      const playPatroni = async () => ofPatroni.set(event, await play(theirs, event, runs));
      // In an outage both mostly wait, so they can run side by side.
      const isBeside = event !== move && compared.includes(event);
      const [noticed] = await Promise.all([play(ours, event, runs), isBeside && playPatroni()]);
      if (event === move) await playPatroni();
      const rows = rowsOf(event.what, noticed, ofPatroni.get(event));
      context.report(...rows);
      return rows;
    };
    if (chosen !== undefined) return void (await measure(chosen));
    context.report(await idleRow([ours, theirs], context.isQuick ? 0.5 : 2));
    const bars: [Measure, Measure][] = [];
    for (const event of compared) bars.push(await measure(event));
    await theirs.hosts.dispose();
    mkdirSync(dirname(CHART), { recursive: true });
    writeFileSync(CHART, barChart(bars));
    const seconds = await shortestSeconds(ours);
    await tune(ours, seconds);
    const fastest = await play(ours, powerCut, runs);
    context.report(
      ...rowsOf(`power cut, at ${String(seconds)} s`, fastest, ofPatroni.get(powerCut)),
    );
    // Tuning measures the disks, which are slow while a host recovers from the last power cut.
    await ours.untilReady(ours.primary);
    await tune(ours, 5);
    for (const event of survived) await measure(event);
    context.report(...(await pooledRows(ours, pooledMoves)));
    const busy = overload(minutes);
    context.report({ ...rowsOf(busy.what, await play(ours, busy, 1))[1], what: busy.what });
    context.report(...(await slowStopRows(ours, runs)));
  },
};
