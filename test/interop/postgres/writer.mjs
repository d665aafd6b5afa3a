// Writes to the PostgreSQL servers of all sites at once, and prints a line for every commit that one of them acknowledges.
// Arguments: the addresses. Lines: KIND ADDRESS ID TIMELINE START-MS END-MS
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';

const LIFE_MS = 3_600_000;
const TIMELINE = 'left(pg_walfile_name(pg_current_wal_lsn()), 8) as timeline';

/** `probe` does not wait for a standby, so it also finds a second primary whose commits would hang. */
async function write(kind, host) {
  const options = kind === 'probe' ? '-c synchronous_commit=local' : '';
  const limits = { connectionTimeoutMillis: 1000, query_timeout: 8000 };
  while (performance.now() < LIFE_MS) {
    const client = new pg.Client({ host, user: 'app', database: 'postgres', options, ...limits });
    client.on('error', () => undefined);
    try {
      await client.connect();
      // A standby keeps the connection, and refuses each write until it is promoted.
      while (performance.now() < LIFE_MS) {
        const [id, startMs] = [randomUUID(), Date.now()];
        const insert = `insert into ${kind}s select $1 where not pg_is_in_recovery() returning ${TIMELINE}`;
        const standby = await client.query('select pg_is_in_recovery() as is');
        const { rows } = standby.rows[0].is ? { rows: [] } : await client.query(insert, [id]);
        rows.forEach(({ timeline }) => console.log(kind, host, id, timeline, startMs, Date.now()));
        await pause(kind === 'probe' ? 100 : 50);
      }
    } catch {
      client.connection.stream.destroy();
      await pause(100);
    }
  }
}

// PGPORT names the port of a pooler, which refuses the options of a probe.
const kinds = process.env.PGPORT === undefined ? ['commit', 'probe'] : ['commit'];
for (const host of process.argv.slice(2)) for (const kind of kinds) void write(kind, host);
