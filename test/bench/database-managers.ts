// The same database under geobooth and under Debian's Patroni.
import { hostNames } from '../interop/chapter/hosts.ts';
import {
  CLIENT_LINE,
  TABLES,
  addresses,
  flushDisks,
  otherThan,
  sites,
  type DatabaseHosts,
  type Site,
} from '../interop/postgres/database-hosts.ts';
import { TUNE, setUpForPoolers, untilProtected } from '../interop/postgres/under-load.ts';
import { PATIENCE } from '../lab/until.ts';
import { waitUntil } from '../support/wait-until.ts';

export interface Manager {
  readonly hosts: DatabaseHosts;
  /** Waits until the standby is synchronous, and would take over in the configured time. */
  untilReady: (primary: Site) => Promise<unknown>;
  readonly move: (from: Site) => Promise<unknown>;
  /** Starts what the boot of that host does not. */
  readonly afterBoot: (site: Site) => Promise<unknown>;
}

export async function geobooth(hosts: DatabaseHosts): Promise<Manager> {
  await setUpForPoolers(hosts);
  await hosts.say(sites[0], TUNE);
  return {
    hosts,
    untilReady: (primary) => untilProtected(hosts, primary, 5),
    move: (from) => hosts.say(from, `geo move db ${otherThan(from)}`),
    afterBoot: () => Promise.resolve(),
  };
}

const CONFIG = '/var/lib/postgresql/patroni.json';

/** Current versions allow no shorter `ttl`. `loop_wait` and twice `retry_timeout` have to fit into it. */
const patroniConfig = (site: Site, bin: string): object => ({
  scope: 'db',
  name: site,
  restapi: { listen: '0.0.0.0:8008', connect_address: `${addresses[site]}:8008` },
  etcd: { hosts: `${addresses['arbitrator-node']}:2379` },
  bootstrap: {
    dcs: {
      ttl: 20,
      loop_wait: 2,
      retry_timeout: 9,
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
export async function patroni(hosts: DatabaseHosts): Promise<Manager> {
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
    await flushDisks(hosts, [site]);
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
    untilReady: (primary) =>
      waitUntil(
        'a synchronous standby',
        async () => /Sync Standby *\| running/.test(await list(primary)),
        { ...PATIENCE, everyMs: 2000 },
      ),
    move: (from) =>
      hosts.say(from, `patronictl -c ${CONFIG} switchover --candidate ${otherThan(from)} --force`),
    afterBoot: start,
  };
}
