// The hosts of the manual with PostgreSQL at both sites, and a client that records every acknowledged commit.
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import type { Lab } from '../../lab/lab.ts';
import { buildRing, installUnits } from '../../lab/ring.ts';
import { outcomeOf, PATIENCE } from '../../lab/until.ts';
import { ledgerOf, writesInFile, type Ledger, type Write } from '../../lab/writes.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { addresses as ofManual, hostNames, labNeeds, makeHosts, sites } from '../chapter/hosts.ts';
import { previewOfStatus } from './reported-ticket.ts';

export const addresses = {
  ...ofManual,
  client: '192.168.33.100',
  'cluster1-node2': '192.168.11.102',
} as const;
export type Name = keyof typeof addresses;
export { sites };
export type Site = (typeof sites)[number];
export const otherThan = (site: Site): Site => (site === sites[0] ? sites[1] : sites[0]);

export const needs = [...labNeeds, 'nft', 'postgresql'] as const;
export const needsWithDisks = [...needs, 'loop-devices'] as const;

export const TABLES = `create role app login; create table commits (id text primary key); create table probes (id text);
grant all on commits, probes to app;`;
export const CLIENT_LINE = `host postgres app ${addresses.client}/32 trust`;

export const TIMING_OF_MANUAL = 'expire=20 renewal-freq=5 timeout=1 retries=3';
/** Its lease ends sooner, which shortens each failover. The holder still survives a stall of several seconds. */
export const TIMING = 'expire=15 renewal-freq=5 timeout=1 retries=3';

export interface DatabaseHosts extends Lab<Name> {
  /** Of the client that `startWriter` starts. */
  readonly ledger: Ledger;
  sql(site: string, text: string): Promise<string>;
  /** `servers`: the default is the two sites. */
  startWriter(servers?: readonly Name[]): Promise<void>;
  writes(): readonly Write[];
  /** Waits for a commit that begins after this call. */
  nextCommit(site: string): Promise<Write>;
}

interface ClientPlan {
  readonly servers: readonly string[];
  /** 6432 is the port of PgBouncer. */
  readonly port?: number;
  readonly connections?: number;
  readonly everyMs?: number;
  readonly file?: string;
}

/** Starts load-client.mjs on the host `client`. */
export async function startClient(hosts: Lab<Name>, plan: ClientPlan) {
  const { servers, port = 5432, connections = 1, everyMs = 100, file = randomUUID() } = plan;
  const path = join(hosts.folderOf('client'), file);
  const program = [process.execPath, resolve('test/interop/postgres/load-client.mjs')];
  const line = [...program, port, connections, everyMs, ...servers].join(' ');
  const pid = await hosts.say('client', `${line} >>${path} 2>/dev/null </dev/null & echo $!`);
  return { ...ledgerOf(writesInFile(path)), stop: () => hosts.say('client', `kill ${pid}`) };
}

export const makeDatabaseHosts = async (...further: readonly Name[]): Promise<DatabaseHosts> =>
  withDatabaseTools(await makeHosts(addresses, [...hostNames, 'client', ...further]), hostNames);

/** For tests that cut the power: the members lose what they have not flushed. It needs `loop-devices`. */
export const makeDatabaseHostsWithDisks = async (
  members: readonly Name[] = hostNames,
): Promise<DatabaseHosts> =>
  withDatabaseTools(await makeHosts(addresses, [...members, 'client'], members), members);

/** Makes durable what a test has prepared. Call it before geobooth writes, so that it hides no missing flush. */
export async function flushDisks(hosts: DatabaseHosts, names: readonly Name[]): Promise<void> {
  for (const host of names) await hosts.say(host, '[ ! -d /run/disks ] || sync -f /run/disks/*');
}

function withDatabaseTools(hosts: Lab<Name>, members: readonly Name[]): DatabaseHosts {
  installUnits(hosts, members);
  const file = 'writes';
  const ledger = ledgerOf(writesInFile(join(hosts.folderOf('client'), file)));
  return {
    ...hosts,
    ledger,
    // Debian's own psql is a wrapper in Perl, which takes longer than the query.
    sql: (site, text) =>
      hosts.say(
        site as Name,
        'cd /; set -- /usr/lib/postgresql/*/bin/psql; setpriv --reuid=postgres --regid=postgres --clear-groups $1 -XAtq -v ON_ERROR_STOP=1 -h /run/postgresql -p 5432',
        text,
      ),
    startWriter: async (servers = sites) =>
      void (await startClient(hosts, { servers: servers.map((site) => addresses[site]), file })),
    writes: ledger.writes,
    nextCommit: (site) => ledger.nextCommit([addresses[site]]),
  };
}

/** Runs a script as the user postgres, with the programs of Debian's version or those in `bin`. */
export const asPostgres = (
  hosts: Lab<Name>,
  host: Name,
  script: string,
  bin = '/usr/lib/postgresql/15/bin',
): Promise<string> =>
  hosts.say(
    host,
    `cd /; runuser -u postgres -- env PATH=${bin}:/usr/bin PGHOST=/run/postgresql bash -e`,
    script,
  );

/** As after `apt install postgresql`, with the tables of the client at site 1. */
export async function installDebianClusters(
  hosts: DatabaseHosts,
  where: readonly Name[] = sites,
): Promise<void> {
  const create = `version=$(ls /usr/lib/postgresql | sort -n | tail -n 1)
pg_createcluster $version main -- --no-sync && echo '${CLIENT_LINE}' >>/etc/postgresql/$version/main/pg_hba.conf
pg_ctlcluster $version main start`;
  await Promise.all(where.map((site) => hosts.say(site, create)));
  await hosts.sql(sites[0], TABLES);
  await flushDisks(hosts, where);
}

/** The lines of Getting started, with the ticket `db`. */
export async function setUpRing(
  hosts: DatabaseHosts,
  options: string,
  secondSite: string = addresses[sites[1]],
): Promise<void> {
  const second = { host: sites[1], address: secondSite };
  await buildRing(hosts, {
    sites: [sites[0], second],
    arbitrators: ['arbitrator-node'],
    tickets: `db ${options}`,
  });
}

/** A ring without an arbitrator. */
export async function setUpRingOfSites(
  hosts: DatabaseHosts,
  members: readonly Name[],
  options: string,
): Promise<void> {
  await buildRing(hosts, { sites: members, tickets: `db ${options}` });
}

/** Makes the server at the first site the primary, and copies it to the others. */
export async function protectDatabase(
  hosts: DatabaseHosts,
  [first, ...others]: readonly Name[] = sites,
  options = '',
): Promise<void> {
  await hosts.say(first, `geo postgres primary db ${options}`);
  for (const site of others)
    await hosts.say(site, `geo postgres standby db --replace-data ${options}`);
}

/** As in the manual: Debian's servers at two sites, and an arbitrator. */
export async function setUpDatabase(hosts: DatabaseHosts): Promise<void> {
  await Promise.all([installDebianClusters(hosts), setUpRing(hosts, TIMING)]);
  await protectDatabase(hosts);
}

const STATUS_EVERY_MS = 3000;

/**
 * Waits until `geo status db` at that host matches, and returns all of it as one line.
 * The command runs only every few seconds, unless the daemon's own answer matches sooner.
 */
export function untilStatus(hosts: Lab, host: string, expected: RegExp): Promise<string> {
  let [text, ranMs] = ['', performance.now()];
  return waitUntil(
    `the status at ${host} to match ${String(expected)}`,
    async () => {
      const preview = await previewOfStatus(hosts, host);
      if (expected.test(preview) || performance.now() > ranMs + STATUS_EVERY_MS) {
        ({ text } = await outcomeOf(hosts, host, 'geo status db'));
        ranMs = performance.now();
        if (expected.test(text)) return text;
      }
      throw new Error(text);
    },
    PATIENCE,
  );
}

/** Waits until that site says that it has the primary, and that a synchronous standby would take over. */
export const untilInSync = (hosts: Lab, primary: string): Promise<string> =>
  untilStatus(
    hosts,
    primary,
    new RegExp(`^db up at ${primary}[^;]*; next: [^;(]+ \\(ready, in sync\\)`),
  );

/** The acknowledged commits that the server of this site does not have. */
export const lostCommits = (hosts: DatabaseHosts, site: string, ledger = hosts.ledger) =>
  ledger.lost(() => hosts.sql(site, 'select id from commits'));
