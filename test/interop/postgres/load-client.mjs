// Commits 200 rows a second over eight connections, at whichever of the given servers accepts writes.
// Arguments: the port and the addresses. Lines: KIND ADDRESS ID TIMELINE START-MS END-MS
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';

const LIFE_MS = 7_200_000;
const [CONNECTIONS, EVERY_MS] = [8, 40];
const [port, ...hosts] = process.argv.slice(2);
/** A single address is that of a pooler, which may hold a client for any time. */
const isPooled = hosts.length === 1;
const writable = new Set(isPooled ? hosts : []);
let count = 0;

async function insert(client, kind, host) {
  const startMs = Date.now();
  const id = `${startMs}-${(count += 1)}`;
  const { rows } = await client.query(
    `insert into ${kind}s values ('${id}') returning left(pg_walfile_name(pg_current_wal_lsn()), 8) as timeline`,
  );
  console.log(kind, host, id, rows[0].timeline, startMs, Date.now());
}

async function repeat(host, options, isWanted, work) {
  while (performance.now() < LIFE_MS) {
    await pause(10 + Math.random() * EVERY_MS);
    if (!isWanted()) continue;
    const limits = isPooled ? {} : { connectionTimeoutMillis: 1000, query_timeout: 10_000 };
    const client = new pg.Client({
      host,
      port,
      user: 'app',
      database: 'postgres',
      options,
      ...limits,
    });
    try {
      await client.on('error', () => undefined).connect();
      while (performance.now() < LIFE_MS) await Promise.all([work(client), pause(EVERY_MS - 1)]);
    } catch (thrown) {
      console.log(
        'error',
        host,
        thrown.message.replaceAll(/\s/g, '_'),
        '-',
        Date.now(),
        Date.now(),
      );
      if (!isPooled) writable.delete(host);
      client.connection.stream.destroy();
    }
  }
}

/** It does not wait for a standby, so it also finds a second primary whose commits would hang. */
async function probe(client, host) {
  if (!writable.has(host) && (await client.query('select pg_is_in_recovery() as is')).rows[0].is)
    return;
  writable.add(host);
  await insert(client, 'probe', host);
}

for (const host of hosts) {
  if (!isPooled)
    void repeat(
      host,
      '-c synchronous_commit=local',
      () => true,
      (client) => probe(client, host),
    );
  for (let index = 0; index < CONNECTIONS; index += 1)
    void repeat(
      host,
      '',
      () => writable.has(host),
      (client) => insert(client, 'commit', host),
    );
}
