// Commits at whichever of the given servers accept writes, and prints a line for the ledger of test/lab/writes.ts for each commit.
// Arguments: the port, the number of connections, the milliseconds between the commits of each, and the addresses.
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import pg from 'pg';

const LIFE_MS = 7_200_000;
const TIMELINE = 'left(pg_walfile_name(pg_current_wal_lsn()), 8) as timeline';
const [port, connections, everyMs] = process.argv.slice(2, 5).map(Number);
const hosts = process.argv.slice(5);
/** A pooler finds the primary itself, and refuses the options of a probe. */
const isPooled = port !== 5432;
/** A client with no other address waits for as long as its pooler holds it. */
const limits =
  isPooled && hosts.length === 1 ? {} : { connectionTimeoutMillis: 1000, query_timeout: 10_000 };
const writable = new Set();

async function insert(client, kind, host) {
  const [id, startMs] = [randomUUID(), Date.now()];
  const { rows } = await client.query(
    `insert into ${kind}s values ('${id}') returning ${TIMELINE}`,
  );
  console.log(kind, host, id, rows[0].timeline, startMs, Date.now());
}

async function repeat(host, options, isWanted, work) {
  while (performance.now() < LIFE_MS) {
    await pause(10 + Math.random() * everyMs);
    if (!isWanted()) continue;
    const login = { host, port, user: 'app', database: 'postgres', options };
    const client = new pg.Client({ ...login, ...limits });
    try {
      await client.on('error', () => undefined).connect();
      while (performance.now() < LIFE_MS) await Promise.all([work(client), pause(everyMs - 1)]);
    } catch (thrown) {
      console.log(
        'error',
        host,
        thrown.message.replaceAll(/\s/g, '_'),
        '-',
        Date.now(),
        Date.now(),
      );
      writable.delete(host);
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

const always = () => true;
for (const host of hosts) {
  const isWanted = () => isPooled || writable.has(host);
  if (!isPooled)
    void repeat(host, '-c synchronous_commit=local', always, (client) => probe(client, host));
  for (let index = 0; index < connections; index += 1)
    void repeat(host, '', isWanted, (client) => insert(client, 'commit', host));
}
