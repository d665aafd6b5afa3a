/** A standby replays the WAL that a keeper has passed to it, and can then be promoted. */
import { appendFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { latestTimeline } from '../../../site/data/postgres/decide/wal.ts';
import { dataReader } from '../../../site/data/postgres/server/read-data.ts';
import { appendChunk, readChunk } from '../../../site/data/postgres/keeper/wal-chunks.ts';
import { sql } from '../../../site/data/postgres/server/connection.ts';
import { controlDetails, readControl } from '../../../site/data/postgres/server/control-file.ts';
import { mustRun } from '../../../site/data/postgres/server/server.ts';
import { shutDown } from '../../../site/data/postgres/server/shut-down.ts';
import { otherPostgres } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { runCommand } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

const ROWS = 'insert into public.t select md5(n::text) from generate_series(1, 12000) n';
const LONG_RECORD =
  "select pg_logical_emit_message(true, '', string_agg(md5(n::text), '')) from generate_series(1, 40000) n";

describeWith(['linux', 'root', 'postgresql', 'other-postgresql'], 'WAL from another site', () => {
  test.each(['/usr/lib/postgresql/15/bin', otherPostgres])(
    'is replayed by %s, across segments and timelines',
    async (bindir) => {
      const directory = await makeTemporaryDirectory('transfer');
      await runCommand('chown', ['postgres:', directory.path]);
      const serverIn = (name: string) => {
        const pgdata = join(directory.path, name);
        return {
          pgdata,
          bindir,
          config: join(pgdata, 'postgresql.conf'),
          owner: statSync(directory.path),
        };
      };
      const [source, target] = [serverIn('source'), serverIn('target')];
      type Server = typeof source;
      onTestFinished(async () => {
        await Promise.all([source, target].map((one) => shutDown(one, 0)));
        await directory.remove();
      });
      const control = (server: Server, ...words: string[]) =>
        mustRun(server, 'pg_ctl', [...words, '-D', server.pgdata]);
      const startStandby = (server: Server) => {
        writeFileSync(join(server.pgdata, 'standby.signal'), '', { mode: 0o666 });
        return runCommand('chown', ['postgres:', join(server.pgdata, 'standby.signal')]).then(() =>
          control(
            server,
            'start',
            '-l',
            `${server.pgdata}.log`,
            '-o',
            `-p ${server === source ? 5001 : 5002}`,
          ),
        );
      };
      await mustRun(source, 'initdb', ['-N', '--wal-segsize=1', source.pgdata]);
      appendFileSync(
        source.config,
        `listen_addresses = ''\nunix_socket_directories = '${directory.path}'\nwal_keep_size = 1GB\nwal_retrieve_retry_interval = 100ms\n`,
      );
      await runCommand('cp', ['-a', source.pgdata, target.pgdata]);
      await Promise.all([source, target].map(startStandby));
      await control(source, 'promote');
      for (const text of [
        'create table public.t (v text)',
        ROWS,
        'select pg_switch_wal()',
        LONG_RECORD,
        ROWS,
      ])
        await sql(source, text);
      await shutDown(source, 0);

      const details = await controlDetails(source);
      const placeOf = (server: Server) => ({
        server,
        segmentBytes: details.segmentBytes,
        wal: dataReader(server)({
          control: readControl(server),
          details,
          pid: null,
          end: null,
          replayLsn: 0,
        }).wal,
      });
      const [theirs, own] = [placeOf(source), placeOf(target)];
      for (let from = own.wal.end; from < theirs.wal.end;) {
        const chunk = readChunk(theirs, {
          site: 'source',
          timeline: latestTimeline(own.wal).timeline,
          from,
        });
        expect(chunk.until).toBeGreaterThan(from);
        appendChunk(own, theirs.wal.branches, chunk);
        from = chunk.until;
      }
      expect(placeOf(target).wal).toEqual(theirs.wal);
      const count = () => sql(target, 'select count(*) from public.t').catch(() => null);
      await expect.poll(count, { timeout: 30_000 }).toEqual([['24000']]);
      await control(target, 'promote');
      await sql(target, ROWS);
      expect(await count()).toEqual([['36000']]);
    },
  );
});
