/** Hosts that differ in what the database needs, with Debian's PostgreSQL and with another version. It types docs/postgresql-hosts.md. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ReportedFinding } from '../../../core/ring/view/explanation.ts';
import { PATIENCE, SLOWING } from '../../lab/until.ts';
import { otherPostgres } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostsSection } from '../chapter/typed-pages.ts';
import {
  asPostgres,
  installDebianClusters,
  makeDatabaseHosts,
  needs,
  setUpRing,
  sites,
  TIMING,
  untilInSync,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { untilTicket } from './reported-ticket.ts';
import { typeLines } from './stage.ts';

const [one, two] = sites;

/** A locale that has the version of the C library, unlike C.UTF-8. */
const ADD_LOCALE = 'cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/xx_XX.utf8';
/** The C library then reports a later version. */
const UPGRADE = String.raw`LC_ALL=C sed -i -E 's/(glibc|NPTL) 2\.[0-9]{2}\x00/\1 2.99\x00/g' /usr/lib/*/libc.so.6`;

const DATABASES = String.raw`create database shop template template0 encoding 'UTF8' locale 'xx_XX.utf8';
\c shop
create extension pg_trgm; create extension hstore;
create table names (name text primary key, nick text collate "de-x-icu" unique);
create text search dictionary plain (template = simple, stopwords = danish);
insert into names values ('a', 'a');`;

let hosts: DatabaseHosts;

/** Waits until each pattern matches a finding of `geo postgres status`, and it has no other finding. */
async function untilFindings(patterns: RegExp[]): Promise<void> {
  const textsOf = (findings: readonly ReportedFinding[]) =>
    findings.map(({ state, message }) => `${state}: ${message}`);
  const hasAll = (texts: string[]) => patterns.every((it) => texts.some((text) => it.test(text)));
  await untilTicket(hosts, one, ({ findings }) => hasAll(textsOf(findings)));
  const isExact = async () => {
    const { stdout } = await hosts.run(one, 'geo postgres status db --json');
    const texts = textsOf(JSON.parse(stdout).findings);
    if (hasAll(texts) && texts.every((text) => patterns.some((it) => it.test(text)))) return true;
    throw new Error(texts.join('\n'));
  };
  await waitUntil(`findings that match ${patterns.join()}`, isExact, SLOWING);
}

describeWith(needs, "hosts with Debian's PostgreSQL", () => {
  let [etc, lib, share] = ['', '', ''];
  const reboot = async (site: Site, script: string) => {
    await hosts.cutPower(site);
    hosts.write(site, 'boot.bash', script);
    await hosts.restorePower(site);
  };

  beforeAll(async () => {
    const version = String(Math.max(...readdirSync('/usr/lib/postgresql').map(Number)));
    etc = `/etc/postgresql/${version}/main`;
    [lib, share] = [`/usr/lib/postgresql/${version}/lib`, `/usr/share/postgresql/${version}`];
    hosts = await makeDatabaseHosts();
    for (const site of sites) await hosts.say(site, ADD_LOCALE);
    await installDebianClusters(hosts);
    await hosts.sql(one, DATABASES);
    for (const site of sites)
      await hosts.say(
        site,
        `cd ${etc}; echo "ARCHIVE = '/var/lib/pgbackrest'" >>environment; echo "SECRET = 'it''s \\$HOME'" >>environment
        mkdir -p /etc/systemd/system/postgresql@.service.d; printf '[Service]\\nLimitNOFILE=777:888\\n' >/etc/systemd/system/postgresql@.service.d/limit.conf`,
      );
    await hosts.sql(
      one,
      `alter system set archive_mode = on; alter system set archive_command = 'cp %p $ARCHIVE/%f';`,
    );
    await setUpRing(hosts, TIMING);
    await hosts.say(one, 'geo postgres primary db');
    expect(await hosts.say(two, 'geo postgres standby db --replace-data')).not.toMatch(/Warning/);
    await untilInSync(hosts, one);
  });
  afterAll(() => hosts.dispose());

  test('equal hosts have no finding, and the server keeps its environment', async () => {
    await untilFindings([]);
    const shown = await hosts.say(
      one,
      String.raw`cd /proc/$(head -n 1 /var/lib/postgresql/*/main/postmaster.pid); tr '\0' '\n' <environ; cat limits`,
    );
    expect(shown).toContain("SECRET=it's $HOME\n");
    expect(shown).not.toContain('GEOBOOTH');
    expect(shown).toMatch(/Max open files +777 +888/);
  });

  test('each missing thing is named, until it is back', async () => {
    const files = `${lib}/pg_trgm.so ${share}/tsearch_data/danish.stop ${etc}/environment /var/lib/postgresql/*/main.geobooth/pgpass`;
    await hosts.say(
      two,
      `tar cPf /run/kept.tar ${files} ${lib}/hstore.so; rm ${files}; cp ${lib}/citext.so ${lib}/hstore.so`,
    );
    await untilFindings([
      /library pg_trgm.*is missing/,
      /library hstore.*lacks the functions/,
      /danish\.stop/,
      /lacks ARCHIVE, SECRET/,
      /password file/,
    ]);
    expect(await hosts.say(one, 'geo status db; true')).not.toContain('(ready');
    expect((await hosts.run(one, 'geo doctor')).stdout).toContain('pg_trgm');
    await hosts.say(two, 'tar xPf /run/kept.tar');
    await untilFindings([]);
  });

  test('a move notices a new extension, and an operator can accept that', async () => {
    await hosts.say(two, `rm ${lib}/ltree.so`);
    await hosts.sql(one, 'create extension ltree');
    const { code, stderr } = await hosts.run(one, `geo move db ${two}`);
    expect([code, stderr]).toEqual([1, expect.stringContaining('library ltree')]);
    const id = /accept db (\w{8})/.exec(stderr)?.[1] ?? '';
    await hosts.say(two, `geo postgres accept db ${id} --dry-run`);
    expect((await hosts.run(two, 'geo postgres accept db 00000000')).code).toBe(1);
    await untilFindings([/ltree/]);
    const lines = hostsSection('Accept a difference');
    const withId = (command: string) => command.replace(' ID', ` ${id}`);
    await typeLines(hosts, lines.slice(0, 2), withId);
    await untilInSync(hosts, one);
    await typeLines(hosts, lines.slice(2), withId);
    await untilFindings([/ltree/]);
    await hosts.sql(one, 'drop extension ltree');
    await untilFindings([]);
  });

  test("geobooth's access is put back, or can be repaired", async () => {
    for (const site of sites) await hosts.say(site, `sed -i /geobooth/d ${etc}/pg_hba.conf`);
    await hosts.sql(one, "alter role geobooth password 'another'");
    await untilFindings([/role geobooth has another password/]);
    await hosts.say(one, 'geo postgres primary db');
    await untilFindings([]);
    for (const site of sites)
      await waitUntil(
        'the lines',
        async () => (await hosts.say(site, `grep -c geobooth ${etc}/pg_hba.conf`)) === '3',
        PATIENCE,
      );
  });

  test('a release changes nothing if the server would not start', async () => {
    await hosts.say(two, `echo 'host all @absent all trust' >>${etc}/pg_hba.conf`);
    const { code, stderr } = await hosts.run(two, 'geo postgres release db');
    expect([code, stderr]).toEqual([1, expect.stringContaining('would not start')]);
    await untilFindings([/^database-misconfigured.*absent/]);
    await hosts.say(two, `sed -i /@absent/d ${etc}/pg_hba.conf`);
    await untilInSync(hosts, one);
  });

  test('the runbook moves the database to a newer operating system', async () => {
    await reboot(two, `${ADD_LOCALE}; ${UPGRADE}`);
    await untilFindings([/xx_XX.*has version 2\.99/]);
    expect((await hosts.run(one, `geo move db ${two}`)).code).toBe(1);
    const lines = hostsSection('Move to a newer operating system');
    await typeLines(hosts, lines.slice(0, 1));
    await untilFindings([/indexes in shop were built with/, /was written with 2\.99/]);
    await typeLines(hosts, lines.slice(1));
    await untilFindings([/was written with 2\.99/]);
  });

  test('a failover to another collation needs force, also after a reboot', async () => {
    await untilStatus(hosts, two, /^db up at cluster2(?!.*behind)/);
    await hosts.cutPower(two);
    await reboot(one, ADD_LOCALE);
    await untilStatus(hosts, one, /is not promoted: the collation/);
    await waitUntil('the standby', () => hosts.sql(one, 'select 1'), PATIENCE);
    expect(await hosts.sql(one, 'select pg_is_in_recovery()')).toBe('t');
    await hosts.say(one, `geo grant db ${one} --force`);
    await untilStatus(hosts, one, /^db up at cluster1/);
    expect(await hosts.sql(one, 'select pg_is_in_recovery()')).toBe('f');
  });

  test('the recovery of a backup has the environment of the server', async () => {
    const inVersionFolder = (script: string) =>
      hosts.say(one, 'cd /var/lib/postgresql/[0-9]*; runuser -u postgres -- bash -e', script);
    await inVersionFolder('pg_basebackup -D backup -c fast -X none -N');
    await hosts.sql(one, 'create table later as select 7');
    await hosts.say(one, 'geo resource disable postgres-db-clone --wait');
    await inVersionFolder(`rm -r main; mv backup main; touch main/recovery.signal
      echo "restore_command = 'cp \\$ARCHIVE/%f %p'" >>main/postgresql.auto.conf`);
    await hosts.say(one, 'geo postgres primary db --restored');
    expect(await hosts.sql(one, 'table later')).toBe('7');
  });
});

describeWith([...needs, 'other-postgresql'], 'hosts with another version and a unit', () => {
  const DATA = '/var/lib/postgresql/data';
  const geo = (site: Site, line: string) =>
    hosts.say(site, `PATH=${otherPostgres}:$PATH geo postgres ${line} --pgdata ${DATA}`);

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    for (const site of sites) {
      await hosts.say(site, ADD_LOCALE);
      hosts.write(
        site,
        'etc-systemd-system/shop.service',
        `[Service]\nEnvironment=PGDATA=${DATA}/ "WORDS=two words" PGPASSWORD=of-a-backup-tool PGHOSTADDR=127.0.0.1\nExecStart=${otherPostgres}/postgres -D \${PGDATA}\n`,
      );
    }
    await asPostgres(
      hosts,
      one,
      `initdb -N -E UTF8 --locale C.UTF-8 -D ${DATA}; echo "unix_socket_directories = '/run/postgresql'" >>${DATA}/postgresql.conf
      pg_ctl start -D ${DATA} -l /var/log/postgresql/own.log -o '-c work_mem=9MB'`,
      otherPostgres,
    );
    await hosts.sql(one, `create table plain (name text primary key);\n${DATABASES}`);
    await setUpRing(hosts, TIMING);
  });
  afterAll(() => hosts.dispose());

  test('the setup loses nothing, and equal hosts have no finding', async () => {
    await expect(geo(one, 'primary db')).rejects.toThrow(/command line.*work_mem/);
    await hosts.sql(one, "alter system set work_mem = '9MB'");
    await geo(one, 'primary db');
    expect(await geo(two, 'standby db')).not.toMatch(/Warning/);
    await untilInSync(hosts, one);
    await untilFindings([]);
    expect(await hosts.say(two, `cat /proc/$(head -n 1 ${DATA}/postmaster.pid)/environ`)).toContain(
      'WORDS=two words\0',
    );
  });

  test('a delay of the replay is reported as overridden', async () => {
    await hosts.sql(two, "alter system set recovery_min_apply_delay = '1h'");
    await untilFindings([/overrides recovery_min_apply_delay/]);
    await hosts.sql(two, 'alter system reset recovery_min_apply_delay');
  });

  test('a backup of the standby commits after the statements of the manual', async () => {
    const page = readFileSync('docs/postgresql-backups.md', 'utf8');
    const statements = /^```sql\n([^]*?)^```$/m.exec(page)?.[1] ?? '';
    const copy = '/var/lib/postgresql/copy';
    await asPostgres(
      hosts,
      two,
      `pg_basebackup -h /run/postgresql -D ${copy} -c fast -N; rm -f ${copy}/standby.signal
      pg_ctl start -D ${copy} -l ${copy}.log -o "-p 5499 -h ''"
      commit() { timeout 3 psql -h /run/postgresql -p 5499 -c "insert into plain values ('$1')"; }
      if commit first; then exit 1; fi
      psql -h /run/postgresql -p 5499 <<'END'\n${statements}END
      commit second; pg_ctl stop -D ${copy} -m immediate`,
      otherPostgres,
    );
  });

  test('a server starts without the TLS of geobooth if that no longer loads', async () => {
    await hosts.sql(two, "alter system set ssl_ca_file = 'absent.crt'");
    await hosts.say(
      two,
      'geo resource disable postgres-db-clone --wait; geo resource enable postgres-db-clone',
    );
    await untilTicket(hosts, one, ({ findings }) =>
      findings.some(({ message }) => /would not start with TLS.*absent/.test(message)),
    );
    await hosts.sql(two, 'alter system reset ssl_ca_file');
    await waitUntil('TLS', async () => (await hosts.sql(two, 'show ssl')) === 'on', PATIENCE);
    await untilFindings([]);
  });

  test('a broken library and a missing locale are named', async () => {
    await hosts.say(
      two,
      `mount --bind /etc/hostname $(find ${dirname(otherPostgres)}/lib -name pg_trgm.so); rm -r /usr/lib/locale/xx_XX.utf8`,
    );
    await hosts.sql(one, "insert into plain values ('')");
    await untilFindings([/library pg_trgm.*cannot be loaded/, /database shop cannot be used/]);
  });
});
