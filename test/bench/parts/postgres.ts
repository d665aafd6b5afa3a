// How long a busy database accepts no commit in moves and failures, with geobooth and with Debian's Patroni.
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostNames } from '../../interop/chapter/hosts.ts';
import {
  addresses,
  makeDatabaseHostsWithDisks,
  otherThan,
  sites,
  type DatabaseHosts,
  type Site,
} from '../../interop/postgres/database-hosts.ts';
import { delayBetween, dropPackets } from '../../interop/postgres/links.ts';
import { INCLUDED, PASSWORD_FILE, startPgBouncer } from '../../interop/postgres/pgbouncer.ts';
import { startLoad, type Noticed } from '../../interop/postgres/under-load.ts';
import { barChart } from '../chart.ts';
import { geobooth, patroni, type Manager } from '../database-managers.ts';
import { compareAt, type Measure } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';

const ROUND_TRIP_MS = 20;
const CHART = 'dist-pictures/failover.svg';

interface Contender extends Manager {
  readonly name: string;
  primary: Site;
}

interface Event {
  readonly what: string;
  readonly strike: (at: Contender, run: number) => Promise<unknown>;
  readonly repair?: (at: Contender, former: Site) => Promise<unknown>;
}

const move: Event = {
  what: 'planned move',
  strike: (at) => at.move(at.primary).then(() => otherThan(at.primary)),
};

const outages: readonly Event[] = [
  {
    what: 'power cut',
    strike: ({ hosts, primary }) => hosts.cutPower(primary),
    repair: (at, former) => at.boot(former),
  },
  {
    what: 'holder cut off',
    strike: ({ hosts, primary }) =>
      dropPackets(hosts, `ip saddr ${addresses[primary]}`, `ip daddr ${addresses[primary]}`),
    repair: ({ hosts }) => dropPackets(hosts),
  },
  {
    what: 'all links down for 8 s',
    strike: ({ hosts }) =>
      dropPackets(hosts, '')
        .then(() => sleep(8000))
        .then(() => dropPackets(hosts)),
  },
];

/** Each member in turn, and then all at once. The daemons stay away for longer than the short lease, as in a slow upgrade. */
const restart: Event = {
  what: 'restart of daemons',
  strike: ({ hosts }, run) =>
    Promise.all(
      hostNames
        .filter((_, index) => [index, 3].includes(run % 4))
        .map((host) => hosts.say(host, 'geo booth stop && sleep 4 && geo booth start')),
    ),
};

const overload = (minutes: number): Event => ({
  what: `${String(minutes)} min with busy cores and 1 % loss`,
  strike: async ({ hosts }) => {
    await dropPackets(hosts, 'numgen random mod 100 == 0');
    for (let index = 0; index < 2 * availableParallelism(); index += 1)
      await hosts.say(
        'client',
        `timeout ${String(60 * minutes)} sha256sum /dev/zero >/dev/null 2>&1 &`,
      );
    await sleep(60_000 * minutes);
  },
});

async function contender(
  context: PartContext,
  name: string,
  make: (hosts: DatabaseHosts) => Promise<Manager>,
): Promise<Contender> {
  const hosts = await makeDatabaseHostsWithDisks();
  context.onEnd(() => hosts.dispose());
  const line = await delayBetween(hosts, hostNames, ROUND_TRIP_MS);
  context.onEnd(() => Promise.resolve(line.kill()));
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
    const noticed = await load.watch(() => event.strike(at, run));
    process.stderr.write(`${at.name}, ${event.what}: ${String(noticed.pauseMs)} ms\n`);
    if (at.name === 'geobooth' && noticed.lost + noticed.overlapMs > 0)
      throw new Error(`${event.what}: ${JSON.stringify(noticed)}`);
    await event.repair?.(at, at.primary);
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
      : `${lost}, ${sum(ours, (one) => one.errors.length)} client errors, ${sum(ours, (one) => one.promotions)} promotions`;
  return [compareAt({ ...common, what }, 0.5), compareAt({ ...common, what: '  worst', note }, 1)];
}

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
  limitSecs: { full: 6000, quick: 900 },
  run: async (context) => {
    const [runs, pooledMoves, minutes] = context.isQuick ? [1, 3, 0.5] : [10, 50, 30];
    const chosen = outages.find(({ what }) => what === context.outage);
    if (context.outage !== null && chosen === undefined)
      throw new Error(
        `no outage "${context.outage}"; there are: ${outages.map(({ what }) => what).join(', ')}`,
      );
    const [ours, theirs] = await Promise.all([
      contender(context, 'geobooth', geobooth),
      contender(context, 'Patroni', patroni),
    ]);
    // Both mostly wait, so they can run side by side.
    const compare = async (event: Event) =>
      rowsOf(
        event.what,
        ...(await Promise.all([play(ours, event, runs), play(theirs, event, runs)])),
      );
    if (chosen !== undefined) return context.report(...(await compare(chosen)));
    const compared = [
      rowsOf(move.what, await play(ours, move, runs), await play(theirs, move, runs)),
    ];
    context.report(...compared.flat());
    for (const event of outages) {
      const rows = await compare(event);
      compared.push(rows);
      context.report(...rows);
    }
    await theirs.hosts.dispose();
    mkdirSync(dirname(CHART), { recursive: true });
    writeFileSync(CHART, barChart(compared));
    context.report(...rowsOf(restart.what, await play(ours, restart, runs)));
    await startPgBouncer(ours.hosts, sites[1]);
    await ours.hosts.say(
      sites[1],
      `geo postgres pooler add db 127.0.0.1 --include ${INCLUDED} --password-file ${PASSWORD_FILE}`,
    );
    const pooled = { ...move, what: 'move behind PgBouncer' };
    context.report(
      ...rowsOf(pooled.what, await play(ours, pooled, pooledMoves, addresses[sites[1]])),
    );
    const busy = overload(minutes);
    context.report({ ...rowsOf(busy.what, await play(ours, busy, 1))[1], what: busy.what });
  },
};
