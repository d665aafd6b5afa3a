// The backup server of the manual, which streams WAL through a declared slot to the host `client`.
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { lsnText, parseTimelineHistory } from '../../../site/data/postgres/decide/wal.ts';
import {
  historyFile,
  segmentLsn,
  segmentsIn,
  timelineOf,
} from '../../../site/data/postgres/server/wal-files.ts';
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { operationsSections } from '../chapter/typed-pages.ts';
import { addresses, asPostgres, type DatabaseHosts, type Name } from './database-hosts.ts';
import { typeLines } from './stage.ts';

export const WAL_FOLDER = '/var/lib/postgresql/wal';
const [SCRIPT, LOG] = ['/var/lib/postgresql/receive-wal', '/var/lib/postgresql/receive-wal.log'];
const SEGMENT_BYTES = 16 << 20;

/** Declares the slot `backups`, and waits until its client streams. The first server is the primary. Returns a function that stops the client. */
export async function startWalReceiver(hosts: DatabaseHosts, servers: readonly Name[]) {
  const [primary] = servers;
  const [declare, receive] = operationsSections.get('Stream WAL to a backup server');
  const rule = `host replication replica ${addresses.client}/32 trust`;
  await hosts.sql(
    primary,
    "select 'create role replica login replication' where to_regrole('replica') is null \\gexec",
  );
  for (const site of servers) {
    const file = await hosts.sql(site, 'show hba_file');
    await hosts.say(site, `grep -qF '${rule}' ${file} || echo '${rule}' >>${file}`);
    await hosts.sql(site, 'select pg_reload_conf()');
  }
  await hosts.say(
    'client',
    `cat >${SCRIPT}; chmod 644 ${SCRIPT}`,
    readFileSync('docs/examples/receive-wal', 'utf8'),
  );
  await typeLines(hosts, [{ ...declare, host: primary }]);
  const line = receive.command
    .replace('/usr/share/geobooth/examples/receive-wal', SCRIPT)
    .replace(/host=\S+/, `host=${servers.map((site) => addresses[site]).join()}`);
  const group = await typeLines(hosts, [
    { host: 'client', command: `setsid ${line} >${LOG} 2>&1 </dev/null & echo $!` },
  ]);
  const isActive = "select active from pg_replication_slots where slot_name = 'backups'";
  await waitUntil(
    'the stream of WAL',
    async () => (await hosts.sql(primary, isActive)) === 't',
    PATIENCE,
  );
  return () => hosts.say('client', `kill -- -${group}`);
}

/** Ends the primary's segment, and reads every record from the first received segment up to there, along the primary's history. */
export async function expectNoWalGap(hosts: DatabaseHosts, primary: Name): Promise<void> {
  const [, last = ''] = (
    await hosts.sql(
      primary,
      "select pg_logical_emit_message(false, 'end', '');\nselect pg_walfile_name(pg_switch_wal())",
    )
  ).split('\n');
  const files = await waitUntil(
    `the segment ${last} at the backup server`,
    async () => {
      const names = (await hosts.say('client', `ls ${WAL_FOLDER}`)).split('\n');
      if (names.includes(last)) return names.filter((name) => /^[0-9A-F]{24}$/.test(name));
      throw new Error(await hosts.say('client', `tail -n 5 ${LOG}`));
    },
    PATIENCE,
  );
  const timeline = timelineOf(last);
  const history =
    timeline === 1 ? '' : await hosts.say('client', `cat ${WAL_FOLDER}/${historyFile(timeline)}`);
  const from = Math.min(...files.map((name) => segmentLsn(name, SEGMENT_BYTES)));
  const until = segmentLsn(last, SEGMENT_BYTES) + SEGMENT_BYTES;
  const needed = segmentsIn(
    { branches: parseTimelineHistory(timeline, history), from, until },
    SEGMENT_BYTES,
  );
  expect(
    needed.filter((name) => !files.includes(name)),
    'missing segments',
  ).toEqual([]);
  // pg_waldump follows only one timeline, so all segments get its number.
  const links = needed.map((name) => `ln -s ${WAL_FOLDER}/${name} $links/00000001${name.slice(8)}`);
  await asPostgres(
    hosts,
    'client',
    `links=$(mktemp -d)\n${links.join('\n')}\npg_waldump --quiet -p $links -s ${lsnText(from)} -e ${lsnText(until)}\nrm -r $links`,
  );
}
