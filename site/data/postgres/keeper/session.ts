/** Keeps a connection to the server of this site open, and tests regularly whether a new one would be accepted. */
import { errnoCode } from '../../../../core/host/errno.ts';
import { type Server } from '../server/server.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { Postmaster } from '../server/server.ts';
import type { RunningServer } from '../decide/facts.ts';
import { connectLocally, rowOf, sqlStateOf, type SqlConnection } from '../server/connection.ts';
import { ROLE } from '../server/replication-settings.ts';

const Activity = Type.Object({
  isStandby: Type.Boolean(),
  flushLsn: Type.Number(),
  recordLsn: Type.Number(),
  names: Type.String(),
  isCommitSafe: Type.Boolean(),
  isStreaming: Type.Boolean(),
  waitsForDisk: Type.Boolean(),
  waitingTransaction: Type.Union([Type.Number(), Type.Null()]),
  isPaused: Type.Boolean(),
  isReplayIdle: Type.Boolean(),
  hasConflict: Type.Boolean(),
  /** The process of the checkpointer while it sleeps where it reads its settings; otherwise 0. */
  sleeper: Type.Integer(),
  senders: Type.Array(
    Type.Object({
      pid: Type.Integer(),
      name: Type.String(),
      isForeign: Type.Boolean(),
      isStreaming: Type.Boolean(),
      isAwaited: Type.Boolean(),
      hasSlot: Type.Boolean(),
      flushLsn: Type.Number(),
      replayLsn: Type.Number(),
    }),
  ),
});
export type Activity = Static<typeof Activity>;

export const IS_CONFLICT = `backend_type = 'startup' and (wait_event_type in ('Lock', 'BufferPin') or wait_event like 'RecoveryConflict%')`;

/** A setting for the keeper's own role or database hides the default of the server, and the owner of a database can make one. */
const COMMIT_MODE = `select case when source not in ('user', 'database', 'database user') then setting
  else coalesce((select lower(setting) from pg_file_settings where lower(name) = 'synchronous_commit' and applied order by seqno desc limit 1), 'on') end "mode"
  from pg_settings where name = 'synchronous_commit'`;

/** The server ignores the case when it compares the name of a standby. `COMMIT PREPARED` waits without a transaction of its own. */
const ACTIVITY = `with commits as materialized (${COMMIT_MODE}) select pg_is_in_recovery() "isStandby",
  case when pg_is_in_recovery() then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) else pg_current_wal_flush_lsn() end - '0/0' "flushLsn",
  case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_insert_lsn() end - '0/0' "recordLsn",
  current_setting('synchronous_standby_names') "names",
  (table commits) ~ '^(on|true|yes|1|remote_apply)$' "isCommitSafe",
  count(*) filter (where wait_event in ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')) > 0 "isReplayIdle",
  exists (select from pg_stat_wal_receiver where status = 'streaming') "isStreaming",
  count(*) filter (where lower(wait_event) in ('walwrite', 'walsync') and backend_xid is not null) > 0 "waitsForDisk",
  min(coalesce(backend_xid::text::bigint, -pid)) filter (where wait_event_type = 'IPC' and wait_event = 'SyncRep') "waitingTransaction",
  count(*) filter (where wait_event = 'RecoveryPause') > 0 "isPaused",
  count(*) filter (where ${IS_CONFLICT}) > 0 "hasConflict",
  coalesce(min(pid) filter (where wait_event in ('CheckpointerMain', 'CheckpointWriteDelay')), 0) sleeper,
  (select coalesce(json_agg(sender), '[]') from (select pid, lower(application_name) "name", usename is distinct from '${ROLE}' "isForeign", state = 'streaming' and flush_lsn is not null "isStreaming",
      sync_priority > 0 "isAwaited", exists (select from pg_replication_slots where active_pid = pid) "hasSlot",
      coalesce(case (table commits) when 'remote_apply' then replay_lsn else flush_lsn end - '0/0', 0) "flushLsn",
      coalesce(replay_lsn - '0/0', 0) "replayLsn"
    from pg_stat_replication where application_name ~* '^geobooth_') sender) senders
  from pg_stat_get_activity(null)`;

export interface LocalSession {
  /** null: there is no connection, or no answer in time. */
  readonly activity: (postmaster: Postmaster | null) => Promise<Activity | null>;
  readonly login: () => RunningServer['login'];
  readonly connection: () => SqlConnection | null;
}

const ANSWER_MS = 3000;
/** The pauses between two logins while there is a connection, after a refusal, and while the server recovers. */
const LOGIN_EVERY_MS = { test: 15_000, refused: 2000, closed: 200 } as const;
const CANNOT_CONNECT_NOW = '57P03';

/** The login, the database or the socket of the keeper is at fault, so clients may well get in. Any other error hits them too. */
const isOnlyForKeeper = (thrown: unknown): boolean =>
  thrown instanceof PostgresFailure ||
  /^(?:28...|3D000|42501|53300|55000|ENOENT|EACCES)$/.test(sqlStateOf(thrown) ?? errnoCode(thrown));

/** Resolves with null after that time. */
export async function orNullAfter<T>(limitMs: number, work: Promise<T>): Promise<T | null> {
  let timer: NodeJS.Timeout | undefined;
  try {
    return await Promise.race([
      work,
      new Promise<null>((resolve) => {
        timer = setTimeout(resolve, limitMs, null);
      }),
    ]);
  } finally {
    clearTimeout(timer);
  }
}

export function localSession(server: Server, onNews: () => void): LocalSession {
  let kept: SqlConnection | null = null;
  let refusal: {
    readonly sinceMs: number;
    readonly why: string;
    readonly kind: 'refused' | 'silent';
  } | null = null;
  let [triedMs, isTrying, askedMs] = [-Infinity, false, Infinity];
  const isStuck = (): boolean => performance.now() - askedMs > ANSWER_MS;
  const connection = (): SqlConnection | null => (kept?.isOpen() === true ? kept : null);
  const logIn = async (): Promise<void> => {
    [triedMs, isTrying] = [performance.now(), true];
    try {
      const fresh = await connectLocally(server);
      refusal = null;
      if (connection() !== null && !isStuck()) return fresh.close();
      kept?.close();
      kept = fresh;
      onNews();
    } catch (thrown) {
      if (sqlStateOf(thrown) !== CANNOT_CONNECT_NOW)
        refusal = {
          sinceMs: refusal?.sinceMs ?? performance.now(),
          why: reasonOf(thrown),
          kind: isOnlyForKeeper(thrown) ? 'refused' : 'silent',
        };
    } finally {
      isTrying = false;
    }
  };
  const activity: LocalSession['activity'] = async (postmaster) => {
    const open = connection();
    if (postmaster?.isReady !== true) return (refusal = null);
    const everyMs =
      LOGIN_EVERY_MS[refusal !== null ? 'refused' : open === null ? 'closed' : 'test'];
    if (!isTrying && performance.now() - triedMs >= everyMs) void logIn();
    if (open === null || askedMs !== Infinity) return null;
    askedMs = performance.now();
    return orNullAfter(
      ANSWER_MS,
      rowOf(open, Activity, ACTIVITY, 'activity')
        .catch(() => null)
        .finally(() => (askedMs = Infinity)),
    );
  };
  const login: LocalSession['login'] = () => {
    const nowMs = performance.now();
    if (isTrying && nowMs - triedMs > ANSWER_MS)
      return { kind: 'silent', forMs: nowMs - triedMs, why: 'it does not answer' };
    return refusal && { ...refusal, forMs: nowMs - refusal.sinceMs };
  };
  return { activity, login, connection };
}
