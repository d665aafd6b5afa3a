/** The keeper finds the same end of the WAL as PostgreSQL. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { controlDetails, readControl } from '../../../site/data/postgres/server/control-file.ts';
import { mustRun, postmasterOf } from '../../../site/data/postgres/server/server.ts';
import { shutDown } from '../../../site/data/postgres/server/shut-down.ts';
import { lsnOf } from '../../../site/data/postgres/decide/wal.ts';
import { dataReader } from '../../../site/data/postgres/server/read-data.ts';
import { segmentFile } from '../../../site/data/postgres/server/wal-files.ts';
import { otherPostgres } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

const needs = ['linux', 'root', 'postgresql', 'other-postgresql'] as const;
const MESSAGE = (bytes: number) =>
  `select pg_logical_emit_message(true, '', repeat('x', ${bytes}));`;

describeWith(needs, 'the end of the WAL', () => {
  test.each(['/usr/lib/postgresql/15/bin', otherPostgres])('of %s', async (bindir) => {
    const directory = await makeTemporaryDirectory('wal');
    await runCommand('chown', ['postgres:', directory.path]);
    const pgdata = join(directory.path, 'data');
    const server = {
      pgdata,
      bindir,
      config: join(pgdata, 'postgresql.conf'),
      owner: statSync(directory.path),
    };
    onTestFinished(async () => {
      await shutDown(server, 0);
      await directory.remove();
    });
    await mustRun(server, 'initdb', ['-N', '--wal-segsize=1', pgdata]);
    // With these settings, the server writes no WAL of its own accord.
    await mustRun(server, 'pg_ctl', [
      'start',
      '-D',
      pgdata,
      '-l',
      `${pgdata}.log`,
      '-o',
      `-h '' -k ${directory.path} -c wal_level=minimal -c max_wal_senders=0 -c autovacuum=off`,
    ]);
    const details = await controlDetails(server);
    const scanned = (replayLsn = 0) =>
      dataReader(server)({
        control: readControl(server),
        details,
        pid: null,
        end: null,
        replayLsn,
      }).wal.end;
    let lines: string[] = [];
    for (const script of [
      MESSAGE(1),
      MESSAGE(3_500_000),
      'select pg_switch_wal();',
      'checkpoint;',
      MESSAGE(8100).repeat(300),
      MESSAGE(9) + MESSAGE(2_000_000),
    ]) {
      const { socketFolder = '', port = '' } = postmasterOf(server) ?? {};
      const args = ['-XAtq', '-v', 'ON_ERROR_STOP=1', '-h', socketFolder, '-p', port, 'postgres'];
      const input = `${script}\nselect pg_current_wal_flush_lsn()`;
      lines = (await mustRun(server, 'psql', args, { input })).split('\n');
      expect(scanned(), script.slice(0, 70)).toBe(lsnOf(lines.at(-1) ?? ''));
    }
    await shutDown(server, 0);
    const [before = 0, torn = 0] = lines.map(lsnOf);
    const path = join(pgdata, 'pg_wal', segmentFile([], torn - 100, details.segmentBytes));
    writeFileSync(path, readFileSync(path).fill(0, (torn - 100) % details.segmentBytes));
    // A commit record follows the short message.
    expect(scanned() - before).toBeGreaterThan(0);
    expect(scanned() - before).toBeLessThan(100);
    // An intact old record after the end, as in a reused file, is no part of the WAL.
    const end = scanned();
    const last = join(pgdata, 'pg_wal', segmentFile([], end, details.segmentBytes));
    const [from, to] = [before % details.segmentBytes, end % details.segmentBytes];
    writeFileSync(last, readFileSync(last).copyWithin(to, from, to));
    expect([scanned(), scanned(end)]).toEqual([end, end]);
  });
});
