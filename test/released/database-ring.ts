/**
 * Two PostgreSQL sites with a witness. A release keeps geobooth's files of both sites and the object of the witness. The data
 * directories are not kept, so empty ones are made in their place.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { floorOf, type DataFloor } from '../../site/data/postgres/decide/data-floor.ts';
import { segmentFile } from '../../site/data/postgres/server/wal-files.ts';
import { hostStore, type HostedStore } from '../interop/chapter/store-host.ts';
import {
  makeDatabaseHosts,
  sites,
  untilStatus,
  type DatabaseHosts,
} from '../interop/postgres/database-hosts.ts';
import { filesIn, subfolder, textOf, write, type Files } from './host-files.ts';
import { ofOtherBoot } from './journal-clock.ts';
import { setUpWithWitness } from '../interop/postgres/witness-setup.ts';

const isKept =
  /^(?:etc-booth\/|var-lib-geobooth\/|.*\/(?:main\.geobooth\/.*|postgresql\.auto\.conf|pg_hba\.conf|start\.conf|standby\.signal)$)/;
const isLeftOut = /\.(?:log|raw)$|\/main\.(?!geobooth\/)/;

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
  source: Files,
): Promise<HostedStore> {
  const [store, version] = await Promise.all([hostStore(hosts), makeData(hosts, source)]);
  await store.request('PUT', 'db', textOf(source, 'witness-object'));
  for (const site of sites) {
    const folder = hosts.folderOf(site);
    const forHere = (text: string): string =>
      text
        .replaceAll(/(?<=postgresql\/)\d+(?=\/)/g, version)
        .replaceAll('@folder@', dirname(folder));
    for (const [name, text] of subfolder(source, site)) {
      write(
        join(folder, forHere(name)),
        name.endsWith('/journal') ? ofOtherBoot(text) : forHere(text),
      );
    }
    await hosts.say(site, 'chown -R postgres: /var/lib/postgresql /etc/postgresql');
  }
  return store;
}

const SEGMENT_BYTES = 16 << 20;

/** Gives stopped data the identifier of the floor, and later WAL. The control file begins with the identifier, and pg_resetwal repairs its checksum. */
async function meetFloor(hosts: DatabaseHosts, version: string, floor: DataFloor): Promise<void> {
  const path = join(
    hosts.folderOf(sites[0]),
    `var-lib-postgresql/${version}/main/global/pg_control`,
  );
  const control = readFileSync(path);
  control.writeBigUInt64LE(BigInt(floor.system));
  writeFileSync(path, control);
  const segment = segmentFile([floor], floor.lsn + SEGMENT_BYTES, SEGMENT_BYTES);
  await hosts.say(
    sites[0],
    `cd /; runuser -u postgres -- /usr/lib/postgresql/${version}/bin/pg_resetwal -f -l ${segment} /var/lib/postgresql/${version}/main`,
  );
}

/**
 * Gives both sites the same data, with the stored password. It meets the stored floor. A release without floors has promoted
 * it once. Returns PostgreSQL's version.
 */
async function makeData(hosts: DatabaseHosts, source: Files): Promise<string> {
  const [first, second] = sites;
  const passwords = [...source.keys()].find((name) => name.endsWith('/pgpass')) ?? '';
  const password = textOf(source, passwords).trim().split(':').at(-1) ?? '';
  const version = await hosts.say(first, 'ls /usr/lib/postgresql | sort -n | tail -n 1');
  const { tickets } = JSON.parse(textOf(source, 'witness-object')) as {
    tickets: { floor?: { value: string } }[];
  };
  const floor = tickets[0]?.floor;
  const control = `pg_ctlcluster ${version} main`;
  await hosts.say(first, `pg_createcluster ${version} main -o wal_log_hints=on -- --no-sync`);
  if (floor === undefined)
    await hosts.say(
      first,
      `install -o postgres /dev/null /var/lib/postgresql/${version}/main/standby.signal`,
    );
  else await meetFloor(hosts, version, floorOf(floor.value));
  await hosts.say(first, `chown -R postgres: /var/lib/postgresql && ${control} start`);
  await hosts.sql(
    first,
    `select pg_promote() where pg_is_in_recovery();\ncreate role geobooth superuser login password '${password}';\ncheckpoint;`,
  );
  // As in a power cut. After a clean stop, the former primary may resume on its old timeline.
  await hosts.say(first, `${control} stop -m immediate`);
  const from = hosts.folderOf(first);
  await hosts.say(
    second,
    `cp -a ${from}/var-lib-postgresql/. /var/lib/postgresql && cp -a ${from}/etc-postgresql/. /etc/postgresql`,
  );
  return version;
}
