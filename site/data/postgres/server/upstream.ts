/** Asks the primary at the holder for its history. This uses only what every release has granted to the role `geobooth`. */
import * as Type from 'typebox';
import { PostgresFailure, reasonOf } from './failure.ts';
import { sqlText, type Server } from './server.ts';
import type { ActionResult, KeeperAction } from '../decide/actions.ts';
import { parseTimelineHistory } from '../decide/wal.ts';
import {
  connectToSite,
  rowOf,
  sqlStateOf,
  type SiteLogin,
  type SqlConnection,
} from './connection.ts';
import { segmentLsn, timelineOf } from './wal-files.ts';

const Answer = Type.Object({
  file: Type.String(),
  lsn: Type.Number(),
  system: Type.String(),
  checkpoint: Type.Integer(),
  segment: Type.Number(),
  oldest: Type.String(),
  history: Type.String(),
});

const QUERY = `select file, lsn - '0/0' lsn, (pg_control_system()).system_identifier::text "system", (pg_control_checkpoint()).timeline_id "checkpoint",
  pg_size_bytes(current_setting('wal_segment_size')) segment,
  (select name from pg_ls_dir('pg_wal', true, false) name where name ~ '^[0-9A-F]{24}$' order by substr(name, 9) collate "C" limit 1) oldest,
  coalesce(encode(pg_read_binary_file('pg_wal/' || left(file, 8) || '.history', 0, 1048576, true), 'hex'), '') history
from (select pg_walfile_name(pg_current_wal_lsn()) file, pg_current_wal_flush_lsn() lsn where not pg_is_in_recovery()) now`;

const createSlotQuery = (name: string): string =>
  `select pg_create_physical_replication_slot(${sqlText(name)}, true) where not exists (select from pg_replication_slots where slot_name = ${sqlText(name)})`;

const DUPLICATE_OBJECT = '42710';

/** The keepers at both ends create it. */
export async function createSlot(connection: SqlConnection, name: string): Promise<void> {
  await connection.run(createSlotQuery(name)).catch((thrown: unknown) => {
    if (sqlStateOf(thrown) !== DUPLICATE_OBJECT) throw thrown;
  });
}

/** A standby asks again and again while it waits for a promotion. */
const KEPT_MS = 3000;

type Question = Extract<KeeperAction, { kind: 'ask-primary' }>;

export function upstreamAsker(
  resource: Server & SiteLogin,
): (question: Question) => Promise<ActionResult> {
  let kept: {
    readonly hosts: string;
    readonly host: string;
    readonly connection: SqlConnection;
  } | null = null;
  let timer: NodeJS.Timeout | undefined;
  const connect = async (hosts: readonly string[]): Promise<NonNullable<typeof kept>> => {
    const reasons: string[] = [];
    kept?.connection.close();
    for (const host of hosts) {
      try {
        return { hosts: hosts.join(), host, connection: await connectToSite(resource, host) };
      } catch (thrown) {
        reasons.push(`${host}: ${reasonOf(thrown)}`);
      }
    }
    throw new PostgresFailure(reasons.join('; '));
  };
  return async ({ hosts, slot }) => {
    clearTimeout(timer);
    if (kept?.hosts !== hosts.join() || !kept.connection.isOpen()) kept = await connect(hosts);
    const { host, connection } = kept;
    try {
      const row = await rowOf(connection, Answer, QUERY);
      if (row !== null && slot !== null) await createSlot(connection, slot);
      timer = setTimeout(connection.close, KEPT_MS);
      if (row === null) return {};
      const timeline = timelineOf(row.file);
      const wal = {
        system: String(BigInt.asUintN(64, BigInt(row.system))),
        branches: parseTimelineHistory(
          timeline,
          Buffer.from(row.history, 'hex').toString('latin1'),
        ),
        end: row.lsn,
      };
      return {
        upstream: {
          host,
          wal,
          oldestLsn: segmentLsn(row.oldest, row.segment),
          isCheckpointed: row.checkpoint === timeline,
        },
      };
    } catch (thrown) {
      connection.close();
      throw thrown;
    }
  };
}
