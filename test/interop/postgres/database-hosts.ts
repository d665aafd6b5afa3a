// The hosts of the manual with PostgreSQL at both sites, and a client that records every acknowledged commit.
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Lab } from '../../lab/lab.ts';
import { buildRing, installUnits } from '../../lab/ring.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { chapterAddresses, hostNames, makeHosts } from '../chapter/hosts.ts';

export const addresses = {
  ...chapterAddresses,
  client: '192.168.33.100',
  'cluster3-node1': '192.168.44.100',
  'cluster1-node2': '192.168.11.102',
  'cluster2-node2': '192.168.22.102',
} as const;
export type Name = keyof typeof addresses;
export const sites = ['cluster1-node1', 'cluster2-node1'] as const;
export type Site = (typeof sites)[number];
export const otherThan = (site: Site): Site => (site === sites[0] ? sites[1] : sites[0]);

export const TABLES = `create role app login; create table commits (id text primary key); create table probes (id text);
grant all on commits, probes to app;`;
export const CLIENT_LINE = `host postgres app ${addresses.client}/32 trust`;

export interface Write {
  readonly kind: string;
  readonly address: string;
  readonly id: string;
  readonly timeline: number;
  readonly startMs: number;
  readonly endMs: number;
}

export interface DatabaseHosts extends Lab<Name> {
  sql(site: Name, text: string): Promise<string>;
  /** `servers`: the default is the two sites. */
  startWriter(servers?: readonly Name[]): Promise<void>;
  writes(): readonly Write[];
  /** Waits for a commit that begins after this call. */
  nextCommit(site: Name): Promise<Write>;
}

export const PATIENCE = { timeoutMs: 120_000, everyMs: 250 };

/** An incomplete last line is left out. */
export const writesIn = (ledger: string): Write[] =>
  ledger
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const [kind = '', address = '', id = '', timeline = '', startMs, endMs] = line.split(' ');
      const times = { startMs: Number(startMs), endMs: Number(endMs) };
      return { kind, address, id, timeline: Number.parseInt(timeline, 16), ...times };
    });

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
  const { say } = hosts;
  const ledger = join(hosts.folderOf('client'), 'writes');
  const writes = (): readonly Write[] =>
    writesIn(existsSync(ledger) ? readFileSync(ledger, 'utf8') : '');
  return {
    ...hosts,
    sql: (site, text) =>
      say(
        site,
        'cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -h /run/postgresql -p 5432',
        text,
      ),
    startWriter: async (servers = sites) => {
      const writer = resolve('test/interop/postgres/writer.mjs');
      const targets = servers.map((site) => addresses[site]).join(' ');
      await say(
        'client',
        `${process.execPath} ${writer} ${targets} >>${ledger} 2>/dev/null </dev/null &`,
      );
    },
    writes,
    nextCommit: (site) => {
      const sinceMs = Date.now();
      const isNext = ({ kind, address, startMs }: Write): boolean =>
        kind === 'commit' && address === addresses[site] && startMs >= sinceMs;
      return waitUntil(`a commit at ${site}`, () => writes().find(isNext), PATIENCE);
    },
  };
}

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

/** Waits until the first line of `geo status` at that host matches, and returns all of it as one line. */
export const untilStatus = (hosts: DatabaseHosts, host: Name, expected: RegExp): Promise<string> =>
  waitUntil(
    `the status at ${host} to match ${String(expected)}`,
    async () => {
      const { stdout, stderr } = await hosts.run(host, 'geo status db');
      const text = `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
      if (expected.test(text)) return text;
      throw new Error(text);
    },
    { ...PATIENCE, everyMs: 1000 },
  );

/** How long an older timeline still accepted writes after a newer one had accepted its first. */
export function twoPrimariesMs(writes: readonly Write[]): number {
  let [newest, sinceMs, longestMs] = [0, 0, 0];
  for (const { timeline, startMs, endMs } of writes.toSorted((a, b) => a.endMs - b.endMs)) {
    if (timeline > newest) [newest, sinceMs] = [timeline, endMs];
    else if (timeline < newest && startMs >= sinceMs)
      longestMs = Math.max(longestMs, endMs - sinceMs, 1);
  }
  return longestMs;
}

/** The acknowledged commits that the server of this site does not have. */
export async function lostCommits(hosts: DatabaseHosts, site: Name): Promise<readonly Write[]> {
  const acknowledged = hosts.writes().filter(({ kind }) => kind === 'commit');
  const stored = new Set((await hosts.sql(site, 'select id from commits')).split('\n'));
  return acknowledged.filter(({ id }) => !stored.has(id));
}

/** The longest time between two acknowledged commits since then. */
export function longestGapMs(writes: readonly Write[], sinceMs: number): number {
  const ends = writes.filter(({ kind }) => kind === 'commit').map(({ endMs }) => endMs);
  return ends.reduce(
    (longestMs, endMs, index) =>
      endMs < sinceMs ? longestMs : Math.max(longestMs, endMs - (ends[index - 1] ?? endMs)),
    0,
  );
}
