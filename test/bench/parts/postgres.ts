// How long a database accepts no commit in a planned move and after a power cut, with geobooth and with Debian's Patroni.
import { setTimeout as sleep } from 'node:timers/promises';
import { hostNames } from '../../interop/chapter/hosts.ts';
import {
  CLIENT_LINE,
  PATIENCE,
  TABLES,
  addresses,
  installDebianClusters,
  longestGapMs,
  lostCommits,
  makeDatabaseHosts,
  otherThan,
  setUpRing,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from '../../interop/postgres/database-hosts.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { median } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';

/** Both renew it every 2 s. Patroni needs `loop_wait` + 2 × `retry_timeout` to fit into it. */
const LEASE_S = 10;

interface Manager {
  readonly hosts: DatabaseHosts;
  readonly untilInSync: (primary: Site) => Promise<unknown>;
  readonly move: (from: Site) => Promise<unknown>;
  readonly boot: (site: Site) => Promise<unknown>;
}

async function geobooth(hosts: DatabaseHosts): Promise<Manager> {
  await installDebianClusters(hosts);
  await setUpRing(hosts, `expire=${String(LEASE_S)} renewal-freq=2 timeout=250ms retries=3`);
  await hosts.say(sites[0], 'geo postgres primary db');
  await hosts.say(sites[1], 'geo postgres standby db --replace-data');
  return {
    hosts,
    untilInSync: (primary) => untilStatus(hosts, primary, /\(ready, in sync\)/),
    move: (from) => hosts.say(from, `geo move db ${otherThan(from)}`),
    boot: (site) => hosts.restorePower(site),
  };
}

const CONFIG = '/var/lib/postgresql/patroni.json';

const patroniConfig = (site: Site, bin: string): object => ({
  scope: 'db',
  name: site,
  restapi: { listen: '0.0.0.0:8008', connect_address: `${addresses[site]}:8008` },
  etcd: { hosts: `${addresses['arbitrator-node']}:2379` },
  bootstrap: {
    dcs: {
      ttl: LEASE_S,
      loop_wait: 2,
      retry_timeout: 4,
      synchronous_mode: true,
      postgresql: { use_pg_rewind: true },
    },
    pg_hba: [CLIENT_LINE, 'host all postgres all trust', 'host replication postgres all trust'],
  },
  postgresql: {
    listen: '0.0.0.0:5432',
    connect_address: `${addresses[site]}:5432`,
    data_dir: '/var/lib/postgresql/patroni',
    bin_dir: bin,
    authentication: { superuser: { username: 'postgres' }, replication: { username: 'postgres' } },
    parameters: { unix_socket_directories: '/run/postgresql' },
  },
});

/** One etcd at the third host is enough, because that host never fails here. */
async function patroni(hosts: DatabaseHosts): Promise<Manager> {
  const [, , third = 'arbitrator-node'] = hostNames;
  const url = `http://${addresses[third]}:2379`;
  const detached = '>>/var/log/postgresql/output.log 2>&1 </dev/null &';
  await hosts.say(
    third,
    `etcd --enable-v2 --data-dir /var/lib/geobooth/etcd --listen-client-urls ${url} --advertise-client-urls ${url} ${detached}`,
  );
  const bin = await hosts.say(third, 'ls -dv /usr/lib/postgresql/*/bin | tail -n 1');
  const start = (site: Site) =>
    hosts.say(site, `cd /; runuser -u postgres -- patroni ${CONFIG} ${detached}`);
  for (const site of sites) {
    await hosts.say(site, `cat >${CONFIG}`, JSON.stringify(patroniConfig(site, bin)));
    await start(site);
    if (site === sites[0])
      await waitUntil(
        'the first primary',
        async () => (await hosts.sql(site, TABLES)) === '',
        PATIENCE,
      );
  }
  const list = (site: Site) => hosts.say(site, `patronictl -c ${CONFIG} list`);
  return {
    hosts,
    untilInSync: (primary) =>
      waitUntil(
        'a synchronous standby',
        async () => /Sync Standby *\| running/.test(await list(primary)),
        { ...PATIENCE, everyMs: 1000 },
      ),
    move: (from) =>
      hosts.say(from, `patronictl -c ${CONFIG} switchover --candidate ${otherThan(from)} --force`),
    boot: (site) => hosts.restorePower(site).then(() => start(site)),
  };
}

/** Faults strike at equal distances within the 2 s between two renewals. */
async function gapsOf(
  context: PartContext,
  make: (hosts: DatabaseHosts) => Promise<Manager>,
): Promise<{ moveMs: number; failoverMs: number }> {
  const hosts = await makeDatabaseHosts();
  context.onEnd(() => hosts.dispose());
  const manager = await make(hosts);
  await hosts.startWriter();
  let primary: Site = sites[0];
  const measure = async (
    count: number,
    strike: () => Promise<unknown>,
    repair: (site: Site) => Promise<unknown>,
  ): Promise<number> => {
    const gaps: number[] = [];
    for (let index = 0; index < count; index += 1) {
      await manager.untilInSync(primary);
      await sleep(1000 + (2000 * index) / count);
      const { endMs } = await hosts.nextCommit(primary);
      await strike();
      primary = otherThan(primary);
      await hosts.nextCommit(primary);
      gaps.push(longestGapMs(hosts.writes(), endMs));
      if ((await lostCommits(hosts, primary)).length > 0)
        throw new Error('an acknowledged commit is lost');
      if (index < count - 1) await repair(otherThan(primary));
    }
    return median(gaps);
  };
  const { moves, failovers } = samplesOf(context);
  const moveMs = await measure(
    moves,
    () => manager.move(primary),
    () => Promise.resolve(),
  );
  const failoverMs = await measure(failovers, () => hosts.cutPower(primary), manager.boot);
  await hosts.dispose();
  return { moveMs, failoverMs };
}

const samplesOf = ({ isQuick }: PartContext) =>
  isQuick ? { moves: 3, failovers: 1 } : { moves: 5, failovers: 3 };

export const postgresPart: Part = {
  name: 'postgres',
  title: 'Time without an acknowledged commit, with a synchronous standby',
  needs: ['linux', 'root', 'namespaces', 'geobooth-build', 'postgresql', 'patroni'],
  limitSecs: { full: 900, quick: 500 },
  run: async (context) => {
    const ours = await gapsOf(context, geobooth);
    const theirs = await gapsOf(context, patroni);
    const { moves, failovers } = samplesOf(context);
    const common = { unit: 'ms', note: '' } as const;
    const beside = (value: number) => ({ what: 'Patroni', value });
    context.report(
      {
        ...common,
        what: 'planned move',
        geobooth: ours.moveMs,
        reference: beside(theirs.moveMs),
        samples: moves,
      },
      {
        ...common,
        what: 'power cut, lease of 10 s',
        geobooth: ours.failoverMs,
        reference: beside(theirs.failoverMs),
        samples: failovers,
      },
    );
  },
};
