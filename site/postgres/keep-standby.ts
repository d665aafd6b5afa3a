/** The keeper's work at a standby: it follows the holder of the ticket, after a rewind if their WAL has diverged. */
import { join } from 'node:path';
import { readAsOwner } from '../../core/host/postgres/owner.ts';
import { alterSettings, connectionTo } from '../../core/host/postgres/replication-settings.ts';
import {
  PostgresFailure,
  localConnection,
  postmasterOf,
  sql,
  sqlText,
} from '../../core/host/postgres/server.ts';
import type { CopiesDocument } from '../../core/ring/member/copies-document.ts';
import type { Keeper, Round } from './keeper-round.ts';
import { type Resource, readNote, setPhase } from './resource.ts';
import { forgetCrash, isCrashedPrimary } from './crashed-primary.ts';
import { rewind, stopForWork, writeCheckpoint } from './rewind.ts';
import { limitsToRaise } from './standby-limits.ts';
import { standbyName } from './standby-rules.ts';
import { startServer, walFiles, walFolder } from './start-server.ts';
import {
  type Position,
  firstDivergence,
  historyFile,
  isHistory,
  lsnOf,
  segmentAt,
  timelineOf,
} from './timelines.ts';

/** The primary notices the loss of a standby after this time, and commits wait until then. */
const SENDER_TIMEOUT = '3s';
const START_MS = 10_000;
/** After a change of the holder, the standby asks for the new primary without a pause for this long. */
const EAGER_MS = 10_000;
const REWIND_AGAIN_MS = 10_000;

const followText = (resource: Resource, self: string, holder: string, timeline: number): string =>
  `${connectionTo(resource, holder, resource.port)} application_name=${standbyName(self, timeline)} options='-c wal_sender_timeout=${SENDER_TIMEOUT}'`;

const OWN_STATE = `select (select received_tli from pg_stat_wal_receiver where status = 'streaming'),
  (select wait_event from pg_stat_activity where backend_type = 'startup'), current_setting('primary_conninfo');`;

/** The standby has replayed all WAL that it has. */
const isIdle = (event: string): boolean =>
  /^Recovery(?:RetrieveRetryInterval|WalStream)$/.test(event);

interface Following {
  readonly self: CopiesDocument['sites'][number];
  readonly holder: string;
  /** Its present `primary_conninfo`. */
  readonly conninfo: string;
  readonly isIdle: boolean;
  readonly isStreaming: boolean;
}

export function keepStandby(keeper: Keeper): Round {
  const { resource, ring } = keeper;
  let [lastHolder, sinceMs, rewindAtMs] = ['', 0, 0];

  async function follow(own: Following): Promise<void> {
    const { self, holder } = own;
    const primary = await primaryAt(resource, holder);
    if (primary === null) return;
    const conninfo = followText(resource, self.address, holder, primary.timeline);
    const verdict = await compare(resource, primary, own);
    if (verdict.kind === 'unusable') {
      await ring.report({ site: self.address, state: 'unusable', lagBytes: null });
      throw new PostgresFailure(`cannot follow ${holder}: ${verdict.why}`);
    }
    if (verdict.kind === 'follow' && own.conninfo !== conninfo) {
      await alterSettings(resource, { primary_conninfo: conninfo });
      keeper.say(`following ${holder} on timeline ${String(primary.timeline)}`);
    }
    // Until the site is marked, its data may be needed: the holder has acknowledged nothing without it.
    const mayRewind = self.isBehind && primary.isCheckpointed && performance.now() >= rewindAtMs;
    if (verdict.kind !== 'diverged' || !mayRewind) return;
    rewindAtMs = performance.now() + REWIND_AGAIN_MS;
    await rewind(keeper, { self: self.address, holder, conninfo, ...verdict });
  }

  return async () => {
    await restartIfWanted(resource);
    if (postmasterOf(resource)?.isReady !== true) {
      await openCrashedPrimary(keeper);
      return 'calm';
    }
    forgetCrash(resource);
    const [seen, own] = await Promise.all([ring.read(), sql(resource, OWN_STATE)]);
    const [received = '', event = '', ...rest] = own.split('|');
    if (event === 'RecoveryPause' && (await stopForHigherLimits(keeper))) return 'busy';
    const self = seen.sites.find(({ isSelf }) => isSelf);
    const [holder, conninfo] = [seen.holder ?? '', rest.join('|')];
    if (self === undefined) return 'calm';
    const isFollowing = conninfo === followText(resource, self.address, holder, Number(received));
    if (holder !== lastHolder || isFollowing) [lastHolder, sinceMs] = [holder, performance.now()];
    if (isFollowing) return 'calm';
    if (holder !== '' && holder !== self.address)
      await follow({ self, holder, conninfo, isIdle: isIdle(event), isStreaming: received !== '' });
    return performance.now() - sinceMs < EAGER_MS ? 'busy' : 'calm';
  };
}

/** The keeper begins after the start has waited for the server, so this costs only a server that is slow to open. */
async function openCrashedPrimary({ resource, say }: Keeper): Promise<void> {
  if (postmasterOf(resource) === null || !isCrashedPrimary(resource)) return;
  say('the server does not open after its crash; finishing its recovery in single-user mode');
  await stopForWork(resource);
  await writeCheckpoint(resource);
  forgetCrash(resource);
}

/** The next round starts the server with the limits that it needs. A replay that an operator has paused is left alone. */
async function stopForHigherLimits({ resource, say }: Keeper): Promise<boolean> {
  const raised = await limitsToRaise(resource, (setting) => sql(resource, `show ${setting}`));
  if (raised.length === 0) return false;
  say(`the primary has higher limits; restarting with ${raised.join(', ')}`);
  await stopForWork(resource);
  return true;
}

/** If the start fails, the next monitor finds a standby without a server, and the cluster recovers it. */
async function restartIfWanted(resource: Resource): Promise<void> {
  if (readNote(resource, 'phase') !== 'restarting') return;
  try {
    await startServer(resource, START_MS);
  } finally {
    setPhase(resource, 'standby');
  }
}

interface Primary extends Position {
  readonly system: string;
  readonly segmentBytes: number;
  readonly oldestSegment: string;
  /** It has finished a checkpoint on its timeline. */
  readonly isCheckpointed: boolean;
}

const PRIMARY_STATE = `select file, lsn, (pg_control_system()).system_identifier, (pg_control_checkpoint()).timeline_id,
  pg_size_bytes(current_setting('wal_segment_size')),
  (select min(substr(name, 9) collate "C") from pg_ls_dir('pg_wal', true, false) name where name ~ ${sqlText('^[0-9A-F]{24}$')}),
  encode(pg_read_binary_file('pg_wal/' || left(file, 8) || '.history', 0, 1048576, true), 'hex')
from (select pg_walfile_name(pg_current_wal_lsn()) as file, pg_current_wal_lsn() as lsn where not pg_is_in_recovery()) now;`;

/** null: its server has not been promoted yet. */
async function primaryAt(resource: Resource, holder: string): Promise<Primary | null> {
  const connection = `${connectionTo(resource, holder, resource.port)} dbname=postgres`;
  const text = await sql(resource, PRIMARY_STATE, { connection });
  if (text === '') return null;
  const [
    file = '',
    lsn = '',
    system = '',
    checkpoint,
    segmentBytes,
    oldestSegment = '',
    history = '',
  ] = text.split('|');
  const timeline = timelineOf(file);
  return {
    timeline,
    lsn: lsnOf(lsn),
    history: Buffer.from(history, 'hex').toString('latin1'),
    system,
    segmentBytes: Number(segmentBytes),
    oldestSegment,
    isCheckpointed: Number(checkpoint) === timeline,
  };
}

type Verdict =
  | { readonly kind: 'follow' | 'wait' }
  | { readonly kind: 'unusable'; readonly why: string }
  /** The WAL files from `first` to `last` have records that the primary does not have. */
  | { readonly kind: 'diverged'; readonly first: string; readonly last: string };

const historyOf = (resource: Resource, timeline: number): string =>
  readAsOwner(resource.owner, join(walFolder(resource), historyFile(timeline))) ?? '';

function laterHistories(resource: Resource, timeline: number): ReadonlyMap<number, string> {
  const all = walFiles(resource).filter(isHistory).map(timelineOf);
  return new Map(all.filter((one) => one > timeline).map((one) => [one, historyOf(resource, one)]));
}

async function compare(resource: Resource, primary: Primary, now: Following): Promise<Verdict> {
  // Only the replication protocol tells on which timeline a standby is.
  const connection = `${localConnection(resource)} replication=database`;
  const text = await sql(resource, 'IDENTIFY_SYSTEM; select pg_last_wal_replay_lsn();', {
    connection,
  });
  const [[system, number] = [], [lsn = ''] = []] = text.split('\n').map((line) => line.split('|'));
  const timeline = Number(number);
  const history = historyOf(resource, timeline);
  const own = { timeline, lsn: lsnOf(lsn), history };
  const unusable = (why: string): Verdict => ({ kind: 'unusable', why });
  if (system !== primary.system) return unusable('the data here is from another database system');
  const isSameTimeline = timeline === primary.timeline;
  if (isSameTimeline && history !== primary.history)
    return unusable(
      'one of the servers was promoted without geobooth, so both have the same timeline',
    );
  if (!isSameTimeline && !now.isIdle) return { kind: 'wait' };
  const from = isSameTimeline
    ? null
    : firstDivergence(own, laterHistories(resource, timeline), primary);
  const last = segmentAt(own.lsn, primary.segmentBytes);
  const first = segmentAt(from ?? own.lsn, primary.segmentBytes);
  // A rewind would succeed without that WAL, but the server could not start afterwards.
  const isNeeded = from !== null || (now.isIdle && !now.isStreaming);
  if (isNeeded && first < primary.oldestSegment)
    return unusable('it no longer has the WAL that this standby needs');
  return from === null ? { kind: 'follow' } : { kind: 'diverged', first, last };
}
