// What a second location costs a commit, and how much longer its takeover is than that of a neighbour.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  exampleFile,
  locationOf,
  lyon,
  makeFourHosts,
  paris,
  servers,
  type FourHosts,
  type Replication,
} from '../../interop/postgres/locations/four-hosts.ts';
import { addresses, needsWithDisks, type Name } from '../../interop/postgres/database-hosts.ts';
import { startLoad } from '../../interop/postgres/under-load.ts';
import { compareAt } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';

/** The time of each commit of one client, at 100 a second. */
async function commitTimesMs({ hosts }: FourHosts): Promise<number[]> {
  const bench = `pgbench -n -h ${addresses[paris[0]]} -U app -f - -R 100 -T 5 -l postgres`;
  const log = await hosts.say(
    'client',
    `cd /run && rm -f pgbench_log.* && ${bench} >/dev/null && cat pgbench_log.*`,
    'insert into commits values (gen_random_uuid());',
  );
  // The third field includes the last one, which is how late the transaction began.
  return log.split('\n').map((line) => {
    const fields = line.split(' ').map(Number);
    return ((fields[2] ?? NaN) - (fields[6] ?? NaN)) / 1000;
  });
}

/** The two cases alternate, because the speed of the disk drifts. */
async function measureCommits(
  context: PartContext,
  lab: FourHosts,
  replication: Replication,
): Promise<void> {
  const [four, two]: number[][] = [[], []];
  for (let run = 0; run < (context.isQuick ? 1 : 3); run += 1) {
    await lab.untilHealthy(paris[0], replication);
    await sleep(10_000);
    four.push(...(await commitTimesMs(lab)));
    for (const site of lyon) await lab.hosts.cutPower(site);
    await sleep(10_000);
    two.push(...(await commitTimesMs(lab)));
    for (const site of lyon) await lab.hosts.restorePower(site);
  }
  const reference = { what: 'only the two local hosts', samples: two };
  context.report(
    compareAt({ what: `commit, ${replication}`, unit: 'ms', geobooth: four, reference }, 0.5),
  );
}

async function measureLosses(
  context: PartContext,
  lab: FourHosts,
  replication: Replication,
): Promise<void> {
  const load = await startLoad(lab.hosts, undefined, servers);
  const [host, location]: number[][] = [[], []];
  let [primary, lost]: [Name, number] = [paris[0], 0];
  for (let run = 0; run < (context.isQuick ? 2 : 10); run += 1) {
    const [pauses, victims] = run % 2 === 0 ? [host, [primary]] : [location, locationOf(primary)];
    await lab.untilHealthy(primary, replication);
    const noticed = await load.watch(() =>
      Promise.all(victims.map((one) => lab.hosts.cutPower(one))),
    );
    const mayLose = replication === 'nearby' && pauses === location;
    if (noticed.overlapMs > 0 || (noticed.lost > 0 && !mayLose))
      throw new Error(JSON.stringify(noticed));
    pauses.push(noticed.pauseMs);
    [primary, lost] = [noticed.primary, lost + noticed.lost];
    for (const one of victims) await lab.hosts.restorePower(one);
  }
  const reference = { what: 'loss of a host', samples: host };
  const note = `${String(lost)} commits lost`;
  context.report(
    compareAt(
      {
        what: `loss of a location, ${replication}`,
        unit: 'ms',
        geobooth: location,
        reference,
        note,
      },
      0.5,
    ),
  );
}

export const locationsPart: Part = {
  name: 'locations',
  title: 'Two hosts in each of two locations, 20 ms apart, with a failover time of 10 s',
  needs: needsWithDisks,
  limitSecs: { full: 2400, quick: 900 },
  run: async (context) => {
    for (const replication of ['nearby', 'everywhere'] as const) {
      const lab = await makeFourHosts();
      context.onEnd(lab.dispose);
      await lab.apply(exampleFile(replication));
      await measureCommits(context, lab, replication);
      await measureLosses(context, lab, replication);
      await lab.dispose();
    }
  },
};
