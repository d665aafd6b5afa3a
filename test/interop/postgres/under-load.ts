// A tuned ring whose database commits 200 transactions a second, and what its client notices of an event.
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { waitUntil } from '../../support/wait-until.ts';
import {
  PATIENCE,
  addresses,
  installDebianClusters,
  longestGapMs,
  setUpRing,
  sites,
  twoPrimariesMs,
  writesIn,
  type DatabaseHosts,
  type Name,
  type Site,
  type Write,
} from './database-hosts.ts';

export const TUNE = 'geo booth ticket tune db --failover 5s';

/** As in the manual. The poolers at the sites may log in too. */
export async function setUpDatabase(hosts: DatabaseHosts): Promise<void> {
  await installDebianClusters(hosts);
  await hosts.say(
    sites[0],
    'echo host postgres app 192.168.0.0/16 trust | tee -a /etc/postgresql/*/main/pg_hba.conf',
  );
  await setUpRing(hosts, 'expire=20 renewal-freq=5 timeout=1 retries=3');
  await hosts.say(sites[0], 'geo postgres primary db');
  await hosts.say(sites[1], 'geo postgres standby db --replace-data');
}

/** Waits until status promises a failover within so many seconds. */
export const untilProtected = (hosts: DatabaseHosts, primary: Site, seconds = Infinity) =>
  waitUntil(
    `a failover within ${String(seconds)} s`,
    async () => {
      const text = await hosts.say(primary, 'geo booth ticket explain db');
      const [, within] = /takes\s+over\s+within\s+(\d+)/.exec(text) ?? [];
      if (Number(within) <= seconds) return true;
      throw new Error(text);
    },
    { ...PATIENCE, everyMs: 1500 },
  );

export interface Noticed {
  /** The longest time without an acknowledged commit. */
  readonly pauseMs: number;
  readonly commits: number;
  readonly lost: number;
  readonly errors: readonly string[];
  /** For how long the former primary still answered after the new one had. */
  readonly overlapMs: number;
  readonly promotions: number;
  /** The server that is the primary now has been started during the event. */
  readonly hasRestarted: boolean;
  readonly primary: Name;
}

export type Load = Awaited<ReturnType<typeof startLoad>>;

/** `pooler`: the address of a PgBouncer; without it, the client connects to the `servers`. */
export async function startLoad(
  hosts: DatabaseHosts,
  pooler?: string,
  servers: readonly Name[] = sites,
) {
  const ledger = join(hosts.folderOf('client'), `load-${String(Date.now())}`);
  writeFileSync(ledger, '');
  const target =
    pooler === undefined
      ? `5432 ${servers.map((site) => addresses[site]).join(' ')}`
      : `6432 ${pooler}`;
  const pid = await hosts.say(
    'client',
    `${process.execPath} ${resolve('test/interop/postgres/load-client.mjs')} ${target} >>${ledger} 2>/dev/null </dev/null & echo $!`,
  );
  const descriptor = openSync(ledger, 'r');
  let [writes, rest]: [Write[], string] = [[], ''];
  const nextCommit = (sinceMs = Date.now()): Promise<Write> =>
    waitUntil(
      'a commit',
      () => {
        const text = rest + readFileSync(descriptor, 'utf8');
        [writes, rest] = [writes.concat(writesIn(text)), text.slice(text.lastIndexOf('\n') + 1)];
        return writes.findLast(({ kind, startMs }) => kind === 'commit' && startMs >= sinceMs);
      },
      PATIENCE,
    );
  /** `event` may return the primary, which the client of a pooler cannot tell. The watch ends after a second of commits. */
  const watch = async (event: () => Promise<unknown>): Promise<Noticed> => {
    const first = await nextCommit();
    writes = writes.slice(writes.indexOf(first));
    const told = await event();
    const last = await nextCommit((await nextCommit(Date.now() + 100)).endMs + 1000);
    const primary =
      servers.find((site) =>
        pooler === undefined ? addresses[site] === last.address : site === told,
      ) ?? sites[0];
    const commits = writes.filter(({ kind }) => kind === 'commit');
    const ids = commits.map(({ id }) => id).join(',');
    return {
      pauseMs: longestGapMs(writes, 0),
      commits: commits.length,
      lost: Number(
        await hosts.sql(
          primary,
          `select count(*) from unnest('{${ids}}'::text[]) sent where not exists (select from commits where id = sent)`,
        ),
      ),
      errors: writes.flatMap(({ kind, id }) => (kind === 'error' ? id : [])),
      overlapMs: twoPrimariesMs(writes),
      promotions: new Set(commits.map(({ timeline }) => timeline)).size - 1,
      hasRestarted:
        (await hosts.sql(
          primary,
          `select pg_postmaster_start_time() > to_timestamp(${String(first.startMs / 1000)})`,
        )) === 't',
      primary,
    };
  };
  return {
    watch,
    stop: () => hosts.say('client', `kill ${pid}`).finally(() => closeSync(descriptor)),
  };
}
