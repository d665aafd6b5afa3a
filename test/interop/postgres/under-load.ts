// A tuned ring whose database commits 200 transactions a second, and what its client notices of an event.
import { commitsIn, longestGapMs, twoWritersMs } from '../../lab/writes.ts';
import {
  addresses,
  installDebianClusters,
  protectDatabase,
  setUpRing,
  sites,
  startClient,
  TIMING_OF_MANUAL,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { untilTicket } from './reported-ticket.ts';

export const TUNE = 'geo booth ticket tune db --failover 5s';

/** As in the manual. The poolers at the sites may log in too. */
export async function setUpForPoolers(hosts: DatabaseHosts): Promise<void> {
  await Promise.all([installDebianClusters(hosts), setUpRing(hosts, TIMING_OF_MANUAL)]);
  await hosts.say(
    sites[0],
    'echo host postgres app 192.168.0.0/16 trust | tee -a /etc/postgresql/*/main/pg_hba.conf',
  );
  await protectDatabase(hosts);
}

/** Waits until the daemon promises a failover within so many seconds. */
export const untilProtected = (hosts: DatabaseHosts, primary: Name, seconds = Infinity) =>
  untilTicket(
    hosts,
    primary,
    ({ level, failover }) => level === 'protected' && (failover?.withinMs ?? NaN) <= 1000 * seconds,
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
  const client = await startClient(hosts, {
    connections: 8,
    everyMs: 40,
    ...(pooler === undefined
      ? { servers: servers.map((site) => addresses[site]) }
      : { servers: [pooler], port: 6432 }),
  });
  const commitAfter = (sinceMs: number) => client.nextCommit(undefined, sinceMs);
  /** `event` may return the primary, which the client of a pooler cannot tell. The watch ends after a second of commits. */
  const watch = async (event: () => Promise<unknown>): Promise<Noticed> => {
    const first = await client.nextCommit();
    const told = await event();
    const last = await commitAfter((await commitAfter(Date.now() + 100)).endMs + 1000);
    const writes = client.writes().slice(client.writes().lastIndexOf(first));
    const primary =
      servers.find((site) =>
        pooler === undefined ? addresses[site] === last.address : site === told,
      ) ?? sites[0];
    const commits = commitsIn(writes);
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
      overlapMs: twoWritersMs(writes),
      promotions: new Set(commits.map(({ timeline }) => timeline)).size - 1,
      hasRestarted:
        (await hosts.sql(
          primary,
          `select pg_postmaster_start_time() > to_timestamp(${String(first.startMs / 1000)})`,
        )) === 't',
      primary,
    };
  };
  return { watch, ledger: client, stop: client.stop };
}
