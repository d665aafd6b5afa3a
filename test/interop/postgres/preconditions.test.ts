/** The checks of the host, and those before a start, a rewind and a copy, against a server whose socket is in its data directory. */
import { createHash } from 'node:crypto';
import { appendFileSync, chmodSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { checkRewind } from '../../../site/data/postgres/copy/check-rewind.ts';
import { listPrimaryFiles } from '../../../site/data/postgres/copy/primary-files.ts';
import {
  readDatabaseNeeds,
  readServerNeeds,
} from '../../../site/data/postgres/keeper/host-catalog.ts';
import { obstacleToTls } from '../../../site/data/postgres/server/own-certificate.ts';
import { connectLocally, sql, using } from '../../../site/data/postgres/server/connection.ts';
import { runAsOwner } from '../../../site/data/postgres/server/programs.ts';
import {
  mustRun,
  processesTitled,
  type Server,
} from '../../../site/data/postgres/server/server.ts';
import { shutDown } from '../../../site/data/postgres/server/shut-down.ts';
import { obstacleToStart } from '../../../site/data/postgres/server/start-check.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

describeWith(['linux', 'root', 'postgresql'], 'checks before a step', () => {
  let directory: Awaited<ReturnType<typeof makeTemporaryDirectory>>;
  let server: Server & { port: number; password: string };

  beforeAll(async () => {
    directory = await makeTemporaryDirectory('checks');
    await runCommand('chown', ['postgres:', directory.path]);
    const pgdata = join(directory.path, 'data');
    server = {
      pgdata,
      bindir: '/usr/lib/postgresql/15/bin',
      config: join(pgdata, 'postgresql.conf'),
      owner: statSync(directory.path),
      port: 5432,
      password: 'a-password',
    };
    await mustRun(server, 'initdb', ['-N', '-E', 'UTF8', '--locale=C.UTF-8', pgdata]);
    appendFileSync(server.config, `listen_addresses = ''\nunix_socket_directories = '${pgdata}'\n`);
    writeFileSync(
      join(pgdata, 'pg_hba.conf'),
      'local all geobooth scram-sha-256\nlocal all all trust\n',
    );
    await mustRun(server, 'pg_ctl', ['start', '-D', pgdata, '-l', `${pgdata}.log`]);
    await sql(server, `create role geobooth login superuser password '${server.password}'`);
    await runAsOwner(server.owner, ['mkdir', `${pgdata}.geobooth`]);
  });
  afterAll(async () => {
    await shutDown(server, 0);
    await directory.remove();
  });

  test('a socket rules out a rewind, but not a copy', async () => {
    expect(await checkRewind(server, server.pgdata)).toContain('.s.PGSQL.5432');
    expect(await listPrimaryFiles(server, server.pgdata, 'copy')).not.toEqual([]);
  });

  const needsOf = (database: string) =>
    readDatabaseNeeds(server, { database, major: 15 }, new Map());

  test('the order of a collation is measured without md5(), with the result of earlier releases', async () => {
    await sql(server, "create database fips template template0 encoding 'LATIN1' locale 'C'");
    const inFips = (text: string) => sql(server, text, { database: 'fips' });
    await inFips('create table public.names (name text collate "de-x-icu" primary key)');
    const [[sorted]] = await inFips(
      `select string_agg(word || lower(word collate "de-x-icu") || upper(word collate "de-x-icu"), ' ' order by word collate "de-x-icu", word collate "C")
      from generate_series(32, 126) n, unnest(array[chr(n), 'a' || chr(n) || 'b', '1' || chr(n) || '1', 'c' || chr(n)]) word`,
    );
    await inFips('alter function md5(text) rename to refused');
    expect((await needsOf('fips')).collations).toMatchObject([
      {
        name: 'ICU de (LATIN1)',
        order: { sample: createHash('md5').update(sorted).digest('hex').slice(0, 12) },
      },
    ]);
    await inFips('alter function pg_collation_actual_version rename to gone');
    expect((await needsOf('fips')).collations).toMatchObject([{ order: { isMissing: false } }]);
  });

  test('nothing that an ordinary role sets, names or creates for its session changes what the keeper finds', async () => {
    await sql(server, 'create role startup login');
    await sql(server, 'create database shop owner startup');
    await sql(server, "alter role startup set session_preload_libraries = 'auto_explain'");
    const found = async () => ({
      server: await using(connectLocally(server), readServerNeeds),
      database: await needsOf('shop'),
      processes: processesTitled(server, /: (?:startup|checkpointer)/).length,
    });
    const before = await found();
    expect(before.server.settings).toContainEqual({
      name: 'session_preload_libraries',
      value: 'auto_explain',
    });
    const client = new Client({ host: server.pgdata, user: 'startup', database: 'shop' });
    await client.connect();
    onTestFinished(() => client.end());
    await client.query(`alter role startup set application_name = '/var/tmp/file';
      alter role startup set local_preload_libraries = '/var/tmp/library';
      alter database shop set local_preload_libraries = 'missing'; alter database shop set role = startup;
      alter database shop set exit_on_error = on; alter database shop set quote_all_identifiers = on;
      alter database shop set standard_conforming_strings = off; alter database shop set client_encoding = 'SJIS';
      create collation pg_temp.own (provider = icu, locale = 'sv', version = '1');
      create temp table names (a text collate pg_temp.own unique, b text collate "da-x-icu" primary key check (b < 'x' collate "fi-x-icu"));
      create temp table parts (a text collate "es-x-icu") partition by range (a);
      create type pg_temp.span as range (subtype = text, collation = "pl-x-icu");
      create text search dictionary pg_temp.words (template = simple, stopwords = danish)`);
    expect(await found()).toEqual(before);
    expect(await sql(server, 'select current_user', { database: 'shop' })).toEqual([['postgres']]);
  });

  test.each([
    ['ssl_ca_file', 'absent.crt'],
    ['ssl_crl_file', 'PG_VERSION'],
    ['ssl_ciphers', 'none-such'],
  ])('TLS is not switched on with an unusable %s', async (name, value) => {
    expect(await obstacleToTls(server)).toBeNull();
    await sql(server, `alter system set ${name} = '${value}'`);
    onTestFinished(() => sql(server, `alter system reset ${name}`));
    expect(await obstacleToTls(server)).toContain('would not start with TLS');
  });

  test('a key in the data directory is accepted if it is private and fits the certificate', async () => {
    const openssl = async (line: string) => {
      const ended = await runAsOwner(server.owner, ['openssl', ...line.split(' ')], {
        cwd: server.pgdata,
      });
      expect(ended.code, ended.stderr).toBe(0);
    };
    const obstacle = () => obstacleToStart(server, { ssl: 'on' });
    await openssl(
      'req -x509 -newkey ed25519 -nodes -subj /CN=db -keyout server.key -out server.crt',
    );
    expect(await obstacle()).toBeNull();
    await openssl('genpkey -algorithm ed25519 -out server.key');
    expect(await obstacle()).toContain('private key');
    chmodSync(join(server.pgdata, 'server.key'), 0o640);
    expect(await obstacle()).toContain('group or world access');
  });
});
