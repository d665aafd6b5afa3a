/** Decides whether the primary could commit now, whether a standby is ready, and whether a restart could help. */
import { differingSettings, haveSameRules } from '../documents/notes.ts';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { namesIn } from '../../../../core/ring/report/named-state.ts';
import { actionTable } from './actions.ts';
import type { Data, RunningServer, SessionFacts } from './facts.ts';
import { findRepair, newCopyCommand } from './repair.ts';
import { isAsynchronous } from './nearby.ts';
import { awaitedSites, catchUpBytes } from './replication.ts';
import { commonLsn } from './primary.ts';
import { lastedMs, type KeeperRound } from './round.ts';
import { isResting } from './standby.ts';
import { findVolumeFaultsOfStandby, outageOfVolumes } from './volumes.ts';

/** A saturated server is slow, but confirms something within this time. */
const STALLED_MS = 10_000;
/** A server that ignores connections for this long on a working disk is restarted. */
const HUNG_MS = 30_000;
/** Most failures of actions end with the next attempt. */
const PERSISTENT_MS = 5000;

/** Why the primary could not commit; null: it could. It needs no write to the database to find that out. */
export function outageOfPrimary(
  round: KeeperRound,
  server: RunningServer,
  data: Data,
): string | null {
  const { memory, diskSilentMs } = round;
  if (!server.isOpen) return 'it is recovering or shutting down';
  const fault = outageOfVolumes(round) ?? outageOfCatchUp(round);
  if (fault !== null) return fault;
  const confirmed = confirmedLsnOf(round, server, data);
  const hasAdvanced = confirmed !== memory.confirmedLsn;
  memory.confirmedLsn = confirmed;
  const cause =
    diskSilentMs > 0 && server.session?.hasWaiters !== true
      ? 'its disk takes no writes'
      : causeOfWait(round, server);
  if (server.login?.kind === 'silent' && server.login.forMs >= STALLED_MS && !hasAdvanced)
    return 'the server does not answer';
  // With a setting that names nobody, the standbys advance although no commit succeeds.
  const isBlocked =
    cause !== null &&
    (!hasAdvanced || isStandbyMissing(server.session) || isReleasePending(server.session));
  return isBlocked && lastedMs(round, 'blocked') >= STALLED_MS ? cause : null;
}

function outageOfCatchUp(round: KeeperRound): string | null {
  const bytes = catchUpBytes(round);
  return bytes > 0 && lastedMs(round, 'catching-up') >= STALLED_MS
    ? `commits wait until the standbys have received another ${sizeText(bytes)} of WAL, which a move would not speed up`
    : null;
}

const confirmedLsnOf = (round: KeeperRound, { session }: RunningServer, data: Data): number =>
  round.ring === null || session === null
    ? data.wal.end
    : commonLsn(round, awaitedSites(round, round.ring), data);

const isStandbyMissing = (session: SessionFacts | null): boolean =>
  session?.names
    .match(/geobooth_\w+/g)
    ?.some((name) => !session.senders.some((one) => one.name === name && one.isStreaming)) === true;

/** Commits keep waiting until the checkpointer has read the empty setting, and new ones make the WAL grow meanwhile. */
export const isReleasePending = (session: SessionFacts | null): boolean =>
  session?.names === '' && session.waitsForStandby === true;

function causeOfWait(
  { diskSilentMs }: KeeperRound,
  { session, login }: RunningServer,
): string | null {
  if (session === null) return login?.kind === 'refused' ? null : 'the server does not answer';
  if (isStandbyMissing(session)) return 'commits wait for a standby that is not connected';
  if (!session.hasWaiters) return null;
  return diskSilentMs > 0 ? 'its disk takes no writes' : 'commits wait for a disk or a standby';
}

/** Why the cluster has to restart the resource; null: that would not help. */
export function failureOfServer(round: KeeperRound, isPromoting: boolean): string | null {
  const { server, memory, intent, needsHigherLimits } = round;
  if (memory.running.main !== undefined) return null;
  if (server === null)
    return (memory.expectsServer && !needsHigherLimits) || (intent === 'primary' && !isPromoting)
      ? 'the server has ended'
      : null;
  if (!isPromoting && server.role !== intent)
    return 'the server was started or promoted without geobooth';
  return isHung(round, server) ? 'the server does not answer' : null;
}

function isHung(round: KeeperRound, { login }: RunningServer): boolean {
  const { memory, data, diskSilentMs } = round;
  const before = memory.lastLsn;
  memory.lastLsn = 'wal' in data ? data.wal.end : 0;
  return (
    login?.kind === 'silent' &&
    diskSilentMs === 0 &&
    memory.lastLsn === before &&
    lastedMs(round, 'closed') >= HUNG_MS
  );
}

/** Whatever the keeper cannot do or cannot see. */
export function findTroubles(round: KeeperRound): void {
  const { server, inspection, obstacles, warnings, setup } = round;
  const { configError = null, pendingRestart = [] } = inspection ?? {};
  findFailedStandby(round);
  if (configError !== null)
    obstacles.push({
      code: 'database-misconfigured',
      message: `the configuration of PostgreSQL does not load: ${configError}`,
    });
  const login = server?.login;
  if (login?.kind === 'refused')
    obstacles.push({
      code: 'keeper-locked-out',
      message: `the keeper cannot log in: ${login.why}; pg_hba.conf must let the owner of the server in over the local socket, with the method peer`,
    });
  if (login?.kind === 'silent' && login.forMs >= STALLED_MS)
    obstacles.push({
      code: 'keeper-locked-out',
      message: `the server accepts no new connection: ${login.why}`,
    });
  if (server?.session?.isCommitSafe === false && !isAsynchronous(setup))
    warnings.push({
      code: 'database-misconfigured',
      message:
        'synchronous_commit is neither on nor remote_apply, so no standby of this server can be current',
    });
  if (pendingRestart.length > 0)
    warnings.push({
      code: 'restart-pending',
      message: `the server needs a restart for: ${pendingRestart.join(', ')}`,
      next: `geo postgres restart ${setup.ticket}`,
    });
  findFailingActions(round);
}

/** The cluster learns of the failure only with its next monitor. */
function findFailedStandby({ memory: { failure }, intent, obstacles }: KeeperRound): void {
  if (failure !== null && intent === 'standby')
    obstacles.push({ code: 'keeper-failing', message: `the standby has failed: ${failure}` });
}

function findFailingActions({ memory, warnings }: KeeperRound): void {
  for (const kind of namesIn(memory.failures)) {
    const failure = memory.failures[kind];
    // A promotion reads the archive only once.
    if (
      failure !== undefined &&
      (failure.lastMs - failure.firstMs >= PERSISTENT_MS || kind === 'find-timeline')
    )
      warnings.push({
        code: 'keeper-failing',
        message: `the keeper cannot ${actionTable[kind][1]}: ${failure.why}`,
      });
  }
}

export function findTroublesOfPrimary({ inspection, ring, warnings, setup }: KeeperRound): void {
  const unsynced = isAsynchronous(setup) ? [] : (inspection?.unsynced ?? []);
  if (unsynced.length > 0)
    warnings.push({
      code: 'commits-unsynced',
      message: `synchronous_commit is lowered for ${unsynced.join(', ')}, so a failover can lose those commits`,
    });
  if (inspection?.configuration?.settings['default_transaction_read_only'] === 'on')
    warnings.push({
      code: 'database-misconfigured',
      message: 'default_transaction_read_only is on, so clients cannot write',
    });
  if (inspection?.hasUnlogged === true)
    warnings.push({
      code: 'lost-in-move',
      message: 'a move or a failover empties the unlogged tables',
    });
  if (ring?.takesFloor === false && !ring.isProvisional)
    warnings.push({
      code: 'floor-unsupported',
      message:
        'the ring cannot recognise a site that returns with old data until all members run geobooth 0.4.0 or later',
    });
}

export function findTroublesOfStandby(round: KeeperRound, data: Data): void {
  const {
    server,
    memory: { followProblem },
    obstacles,
  } = round;
  if (followProblem?.kind === 'ahead')
    obstacles.push({
      code: 'data-ahead',
      message: `${followProblem.why}; save what you need from it, and then run there: ${newCopyCommand(round)}`,
    });
  if (followProblem?.kind === 'unusable')
    obstacles.push({
      code: 'copy-unusable',
      message: followProblem.why,
      next: newCopyCommand(round),
    });
  findRepair(round);
  findVolumeFaultsOfStandby(round);
  // A standby that streams can be promoted, although it may not open until a large transaction has ended.
  if (server === null ? !isResting(round, data) : !server.isOpen && !server.isStreaming)
    obstacles.push({ code: 'database-starting', message: 'the server is starting' });
  else if (
    server?.isOpen === true &&
    server.session === null &&
    server.login?.kind !== 'refused' &&
    lastedMs(round, 'blind') >= STALLED_MS
  )
    obstacles.push({ code: 'database-stalled', message: 'the server does not answer' });
  findDifferences(round);
}

/** Memory, costs, logging and the pace of background work may well differ with the hardware. The check of the host compares TLS. */
const TUNING =
  /^(?:log(?:ging)?_|syslog_|track_|autovacuum_|vacuum_|bgwriter_|checkpoint_|effective_|jit|io_|huge_|max_parallel_|max_standby_|dynamic_shared_)|_(?:mem|buffers|cost|concurrency|wal_size|flush_after)$|^(?:hot_standby_feedback|ssl)$/;

function findDifferences({ ring, inspection, warnings, setup }: KeeperRound): void {
  const [own, theirs] = [inspection?.configuration, ring?.holder?.note?.configuration];
  if (!own || !theirs) return;
  const names = [
    ...(haveSameRules([own, theirs]) ? [] : ['pg_hba.conf']),
    ...differingSettings([own, theirs]).filter((name) => !TUNING.test(name)),
  ];
  if (names.length > 0)
    warnings.push({
      code: 'database-differs',
      message: `the configuration differs from that of the primary: ${names.join(', ')}`,
      next: `geo postgres config ${setup.ticket}`,
    });
}
