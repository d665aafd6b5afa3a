/** The checks before a start, a rewind and a copy, against a server whose socket is in its data directory. */
import { appendFileSync, chmodSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkRewind } from '../../../site/data/postgres/copy/check-rewind.ts';
import { listPrimaryFiles } from '../../../site/data/postgres/copy/primary-files.ts';
import { sql } from '../../../site/data/postgres/server/connection.ts';
import { runAsOwner } from '../../../site/data/postgres/server/programs.ts';
import { mustRun, type Server } from '../../../site/data/postgres/server/server.ts';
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
    await mustRun(server, 'initdb', ['-N', pgdata]);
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
