/**
 * Two PostgreSQL sites with a witness. A release keeps geobooth's files of both sites and the object of the witness. The data
 * directories are not kept, so empty ones are made in their place.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hostStore, type HostedStore } from '../interop/chapter/store-host.ts';
import {
  makeDatabaseHosts,
  sites,
  untilStatus,
  type DatabaseHosts,
} from '../interop/postgres/database-hosts.ts';
import { ofOtherBoot } from './journal-clock.ts';
import { setUpWithWitness } from '../interop/postgres/witness-setup.ts';

const isKept =
  /^(?:etc-booth\/|var-lib-geobooth\/|.*\/(?:main\.geobooth\/.*|postgresql\.auto\.conf|pg_hba\.conf|start\.conf|standby\.signal)$)/;
const isLeftOut = /\.(?:log|raw)$|\/main\.(?!geobooth\/)/;

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.isFile() === true,
  );

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  // Latin-1 keeps every byte of a key.
  writeFileSync(path, text, { mode: 0o600, encoding: 'latin1' });
}

/** Sets the ring up with the programs in `GEOBOOTH_DIST`, cuts the power of both sites, and stores what they have left. */
export async function recordDatabaseRing(target: string): Promise<void> {
  const hosts = await makeDatabaseHosts();
  try {
    const store = await setUpWithWitness(hosts);
    await untilStatus(hosts, sites[0], /ready, in sync/);
    await Promise.all(sites.map((site) => hosts.cutPower(site)));
    rmSync(target, { recursive: true, force: true });
    write(join(target, 'witness-object'), await store.request('GET', 'db'));
    for (const site of sites) {
      const folder = hosts.folderOf(site);
      for (const name of filesIn(folder).filter(
        (one) => isKept.test(one) && !isLeftOut.test(one),
      )) {
        const text = readFileSync(join(folder, name), 'latin1');
        // The comments in this file are PostgreSQL's.
        const own = name.endsWith('/pg_hba.conf')
          ? text.replaceAll(/^(?:#(?!.*geobooth).*)?\n/gm, '')
          : text;
        write(join(target, site, name), own.replaceAll(dirname(folder), '@folder@'));
      }
    }
  } finally {
    await hosts.dispose();
  }
}

/** Puts a stored ring on new hosts, as after a power cut. Only the store runs afterwards. */
export async function restoreDatabaseRing(
  hosts: DatabaseHosts,
  source: string,
): Promise<HostedStore> {
  const [store, version] = await Promise.all([hostStore(hosts), makeData(hosts, source)]);
  await store.request('PUT', 'db', readFileSync(join(source, 'witness-object'), 'utf8'));
  for (const site of sites) {
    const folder = hosts.folderOf(site);
    const forHere = (text: string): string =>
      text
        .replaceAll(/(?<=postgresql\/)\d+(?=\/)/g, version)
        .replaceAll('@folder@', dirname(folder));
    for (const name of filesIn(join(source, site))) {
      const text = readFileSync(join(source, site, name), 'latin1');
      write(
        join(folder, forHere(name)),
        name.endsWith('/journal') ? ofOtherBoot(text) : forHere(text),
      );
    }
    await hosts.say(site, 'chown -R postgres: /var/lib/postgresql /etc/postgresql');
  }
  return store;
}

/** Gives both sites the same data, with the stored password and promoted once, as it was. Returns PostgreSQL's version. */
async function makeData(hosts: DatabaseHosts, source: string): Promise<string> {
  const [first, second] = sites;
  const passwords = filesIn(source).find((name) => name.endsWith('/pgpass')) ?? '';
  const password = readFileSync(join(source, passwords), 'utf8').trim().split(':').at(-1) ?? '';
  const version = await hosts.say(first, 'ls /usr/lib/postgresql | sort -n | tail -n 1');
  await hosts.say(
    first,
    `pg_createcluster ${version} main -o wal_log_hints=on -- --no-sync &&
touch /var/lib/postgresql/${version}/main/standby.signal && chown -R postgres: /var/lib/postgresql &&
pg_ctlcluster ${version} main start`,
  );
  await hosts.sql(
    first,
    `select pg_promote();\ncreate role geobooth superuser login password '${password}';`,
  );
  await hosts.say(first, `pg_ctlcluster ${version} main stop`);
  const from = hosts.folderOf(first);
  await hosts.say(
    second,
    `cp -a ${from}/var-lib-postgresql/. /var/lib/postgresql && cp -a ${from}/etc-postgresql/. /etc/postgresql`,
  );
  return version;
}
