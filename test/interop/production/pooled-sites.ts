// The variant with three sites, each with a PgBouncer and a client of its own, and what happens to them.
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  PATIENCE,
  writesIn,
  type Name,
  type Write,
} from '../postgres/database-hosts.ts';
import {
  atConsole,
  INCLUDED,
  PASSWORD_FILE,
  START_PGBOUNCER,
  startPgBouncer,
} from '../postgres/pgbouncer.ts';
import { eventsForAnySites, type DatabaseEvent } from './events.ts';
import { DISK, type LargeDatabase } from './large-database.ts';

const ledgerOf = ({ hosts }: LargeDatabase): string => join(hosts.folderOf('client'), 'pooled');

/** The address of each write is that of its pooler. */
export const pooledWrites = (database: LargeDatabase): readonly Write[] =>
  database.hasPoolers ? writesIn(readFileSync(ledgerOf(database), 'utf8')) : [];

export async function addPoolers(database: LargeDatabase): Promise<void> {
  const { hosts, sites } = database;
  for (const site of sites) {
    await startPgBouncer(hosts, site);
    hosts.write(site, 'boot.bash', `${START_PGBOUNCER}\n`);
    await hosts.say(
      site,
      `geo postgres pooler add db 127.0.0.1 --include ${INCLUDED} --password-file ${PASSWORD_FILE}`,
    );
  }
  const writer = `${process.execPath} ${resolve('test/interop/postgres/writer.mjs')}`;
  await hosts.say(
    'client',
    `touch ${ledgerOf(database)}; PGPORT=6432 ${writer} ${sites.map((site) => addresses[site]).join(' ')} >>${ledgerOf(database)} 2>/dev/null </dev/null &`,
  );
}

/** Waits until the pooler of each of these sites has carried a commit that began after this call. */
export async function untilPoolersCommit(
  database: LargeDatabase,
  sites: readonly Name[],
): Promise<void> {
  const sinceMs = Date.now();
  for (const site of sites)
    await waitUntil(
      `a commit through the pooler at ${site}`,
      () =>
        pooledWrites(database).some(
          ({ address, startMs }) => address === addresses[site] && startMs > sinceMs,
        ),
      PATIENCE,
    );
}

const othersOf = ({ sites }: LargeDatabase, site: Name): Name[] =>
  sites.filter((one) => one !== site);

const KILL_KEEPER = 'kill -9 $(cat /run/resource-agents/geobooth-postgres-*.keeper)';

async function move(database: LargeDatabase, primary: Name, target: Name): Promise<void> {
  const { hosts, sites } = database;
  await hosts.say(primary, `geo move db ${target}`);
  for (const site of sites) {
    const shown = await atConsole(hosts, site, 'show databases');
    expect(shown).toContain(`host|${addresses[target]}`);
    expect(shown).not.toContain('paused|1');
  }
}

const cutPowerOf =
  (choose: (database: LargeDatabase, primary: Name) => Name): DatabaseEvent =>
  async (database, primary) => {
    const victim = choose(database, primary);
    await database.hosts.cutPower(victim);
    await untilPoolersCommit(database, othersOf(database, victim));
    await database.hosts.restorePower(victim);
  };

/** The pooler of a site must follow a move, although `stop` has run there. */
const moveWithout =
  (stop: string, start: string, code: number): DatabaseEvent =>
  async (database, primary) => {
    const { hosts, sites } = database;
    const [target, idle] = othersOf(database, primary);
    await hosts.say(idle, stop);
    await waitUntil(
      'the target to be ready',
      () => hosts.say(primary, `geo move db ${target} --dry-run`),
      PATIENCE,
    );
    const moved = await hosts.run(primary, `geo move db ${target}`);
    expect(moved.code, moved.stderr).toBe(code);
    await hosts.nextCommit(target);
    await untilPoolersCommit(database, sites);
    await hosts.say(idle, start);
  };

export const pooledEvents: Readonly<Record<string, DatabaseEvent>> = {
  ...eventsForAnySites,
  'a move to the first of the others': (database, primary) =>
    move(database, primary, othersOf(database, primary)[0]),
  'a move to the last of the others': (database, primary) =>
    move(database, primary, othersOf(database, primary)[1]),
  'a power cut at the primary': cutPowerOf((_, primary) => primary),
  'a power cut at a standby': cutPowerOf((database, primary) => othersOf(database, primary)[1]),
  'all sites lose their power': async ({ hosts, sites }) => {
    await Promise.all(sites.map(hosts.cutPower));
    for (const site of sites) await hosts.restorePower(site);
  },
  'the server crashes and cannot start': async (database, primary) => {
    const { hosts, sites } = database;
    const typo = '/etc/postgresql/15/main/conf.d/typo.conf';
    await hosts.say(
      primary,
      `echo 'work_mme = 8MB' >${typo}; kill -9 $(head -qn 1 ${DISK}/*/main/postmaster.pid)`,
    );
    await untilPoolersCommit(database, sites);
    await hosts.say(primary, `rm ${typo}; geo resource cleanup postgres-db-clone`);
  },
  'all keepers are killed while the poolers are paused': async (database, primary) => {
    const { hosts, sites } = database;
    const [target] = othersOf(database, primary);
    const sleepers = "from pg_stat_activity where query = 'select pg_sleep(100)'";
    await hosts.say(
      target,
      "psql -h 127.0.0.1 -p 6432 -U app postgres -c 'select pg_sleep(100)' >/dev/null 2>&1 &",
    );
    await waitUntil(
      'the transaction',
      async () => (await hosts.sql(primary, `select 1 ${sleepers}`)) === '1',
      PATIENCE,
    );
    const moving = hosts.run(primary, `geo move db ${target}`);
    await waitUntil(
      'the pause',
      async () => (await atConsole(hosts, target, 'show databases')).includes('paused|1'),
      PATIENCE,
    );
    await Promise.all(sites.map((site) => hosts.say(site, KILL_KEEPER)));
    await untilPoolersCommit(database, sites);
    await hosts.sql(primary, `select pg_terminate_backend(pid) ${sleepers}`);
    await moving;
  },
  'a move while the resource of the third site is disabled': moveWithout(
    'geo resource disable postgres-db-clone --wait',
    'geo resource enable postgres-db-clone',
    0,
  ),
  // No other site can confirm that its pooler has followed.
  'a move while the daemon of the third site is stopped': moveWithout(
    'geo booth stop',
    'geo booth start',
    1,
  ),
};
